namespace Quorate.Dashboard.Model;

/// <summary>What a queue is doing.</summary>
public enum QueueMood
{
    /// <summary>Nothing comes and nothing goes.</summary>
    Idle,

    /// <summary>As much is acked as comes in.</summary>
    Flowing,

    /// <summary>More becomes ready than is taken.</summary>
    Growing,

    /// <summary>Messages wait and nobody takes them.</summary>
    Stuck,

    /// <summary>It refuses, or drops, what does not fit.</summary>
    Full,

    /// <summary>Consumers hold messages, and no message arrives or completes.</summary>
    Busy,

    /// <summary>An operator has stopped its deliveries.</summary>
    Paused,
}

/// <summary>Why a queue is as it is, for somebody who has five seconds.</summary>
public static class QueueStory
{
    /// <summary>Messages that wait for so long with nobody taking them need attention.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <param name="trend">Of the ready messages. What is delayed does not count: its time has not come.</param>
    public static QueueMood MoodOf(QueueView view, RowTrend? trend, DateTimeOffset now)
    {
        var rates = view.Rates;
        if (view.IsPaused)
        {
            return QueueMood.Paused;
        }

        var limit = view.Configuration.MaxLength;
        if (limit is { } most && view.Ready + view.Delayed >= most)
        {
            return QueueMood.Full;
        }

        if (view.Ready > 0 && rates.Delivered <= 0 && now - view.OldestEnqueuedAt >= Patience && ActiveConsumers(view, now) == 0)
        {
            return QueueMood.Stuck;
        }

        if (trend?.GrowthPerSecond > 0)
        {
            return QueueMood.Growing;
        }

        var hasTraffic = rates.Enqueued > 0 || rates.Acked > 0 || rates.Delivered > 0;
        var isBetweenBatches = trend is { GrowthPerSecond: < 0 } or { InPerSecond: > 0 } or { OutPerSecond: > 0 };
        if (hasTraffic || isBetweenBatches)
        {
            return QueueMood.Flowing;
        }

        return view.InFlight > 0 ? QueueMood.Busy : QueueMood.Idle;
    }

    /// <summary>Resource key of the sentence; what it says must not contradict the figures in it.</summary>
    public static string SentenceOf(QueueView view, RowTrend? trend, QueueMood mood) => mood switch
    {
        QueueMood.Full => $"Queue.Story.Full.{view.Configuration.Overflow}",
        QueueMood.Growing when trend?.InPerSecond <= trend?.OutPerSecond => "Queue.Story.Returning",
        QueueMood.Flowing when trend?.GrowthPerSecond < 0 => "Queue.Story.Shrinking",
        QueueMood.Flowing when trend?.GrowthPerSecond is null => "Queue.Story.Undecided",
        _ => $"Queue.Story.{mood}",
    };

    /// <summary>Counts the consumers that have messages in flight, are waiting, or were active recently.</summary>
    public static int ActiveConsumers(QueueView view, DateTimeOffset now) =>
        view.Consumers.Count(consumer => ConsumerPresence.IsPresent(consumer, now));
}
