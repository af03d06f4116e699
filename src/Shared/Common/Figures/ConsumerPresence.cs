namespace Quorate.Common.Figures;

/// <summary>Decides whether a consumer is present, for the health rules and the console alike.</summary>
internal static class ConsumerPresence
{
    /// <summary>An occasional consumer has nothing in flight most of the time.</summary>
    public static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    /// <summary>A consumer that holds or awaits a message is active now, however long ago it sent a request.</summary>
    public static DateTimeOffset? ActiveAt(long inFlight, long waiting, DateTimeOffset? last, DateTimeOffset now) =>
        inFlight > 0 || waiting > 0 ? now : last;

    public static bool IsPresent(DateTimeOffset? activeAt, DateTimeOffset now) => now - activeAt < MaxPause;

    public static bool IsPresent(QueueConsumerView consumer, DateTimeOffset now) =>
        IsPresent(ActiveAt(consumer.InFlight, consumer.Waiting, consumer.LastActiveAt ?? consumer.LastSeen, now), now);
}
