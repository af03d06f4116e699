using Quorate.Core.StateMachine.Queues;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;
using static Quorate.Common.Problems.Counts;
using static Quorate.Common.Problems.ProblemTarget;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <param name="OldestAt">When the next message was enqueued; null if none is ready.</param>
/// <param name="LastTakenAt">When a consumer was last active; now while one holds or awaits a message.</param>
/// <param name="Fill">The part of the nearer limit at which the queue rejects messages; 0 if it never does.</param>
internal sealed record QueueFacts(
    string Name, long Ready, long Dead, DateTimeOffset? OldestAt, DateTimeOffset? LastTakenAt, double Fill = 0)
{
    public RowTrend? Trend { get; init; }

    /// <inheritdoc cref="TrendTrack.MayDrain"/>
    public bool MayDrain { get; init; }

    /// <summary>When its dead letters died; null without any.</summary>
    public FailureTimes? DeadTimes { get; init; }
}

/// <summary>The queues of the cluster.</summary>
internal sealed class QueueRules(ClusterClient cluster, TrendSet trends, TimeProvider time) : IRuleArea
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly StateScan<MessageQueue, QueueFacts> _scan =
        new(cluster, time, (state, after) => state.Queues.Range("", after), queue => queue.Name);

    private readonly DeadLetterTimes _deadLetters = new();

    private DateTimeOffset _evictedAt;

    /// <summary>When each queue last had no ready message. One that was delayed or retried has not waited for longer.</summary>
    private Dictionary<string, DateTimeOffset?> _emptyAt = [];

    public AreaFacts? Read(DateTimeOffset now)
    {
        if (_scan.Read((queue, state) => Of(queue, now, state)) is not { } queues)
        {
            return null;
        }

        if (now - _evictedAt >= Minute)
        {
            _deadLetters.KeepOnly(queues.Where(queue => queue.Dead > 0).Select(queue => queue.Name));
            _evictedAt = now;
        }

        _emptyAt = queues.ToDictionary(
            queue => queue.Name, queue => queue.Ready == 0 ? now : _emptyAt.GetValueOrDefault(queue.Name));
        return new Facts(queues.ConvertAll(queue => queue with
        {
            OldestAt = _emptyAt[queue.Name] > queue.OldestAt ? _emptyAt[queue.Name] : queue.OldestAt,
            Trend = trends.Of(queue.Name, null),
            MayDrain = trends.TrackOf(queue.Name, null).MayDrain,
        }))
        {
            ScannedAt = _scan.At,
        };
    }

    [Finds(ProblemKinds.QueueFull)]
    public static IEnumerable<Finding> Full(Facts facts) =>
        from queue in facts.Queues
        where queue.Fill > 0
        let percent = Math.Round(100 * queue.Fill)
        let evidence = new QueueEvidence { PercentOfLimit = percent, IsFull = queue.Fill >= 1 }
        select new Finding(Named(queue.Name), new() { Queue = evidence }, percent, Measure: 100 * queue.Fill);

    [Finds(ProblemKinds.QueueAbandoned), Finds(ProblemKinds.QueueUnattended)]
    public static IEnumerable<Finding> Unattended(Facts facts) =>
        from queue in facts.Queues
        where IsUnattended(queue, facts.Now)
        let since = queue.LastTakenAt > queue.OldestAt ? queue.LastTakenAt : queue.OldestAt
        select new Finding(Named(queue.Name), ReadyOf(queue), queue.Ready, since);

    [Finds(ProblemKinds.QueueBehind)]
    public static IEnumerable<Finding> Behind(Facts facts) =>
        from queue in facts.Queues
        where queue.Ready > 0 && !IsUnattended(queue, facts.Now)
        select new Finding(Named(queue.Name), ReadyOf(queue), queue.Ready, Since: queue.OldestAt)
        {
            Grace = queue.MayDrain ? Finding.MaxGrace : default,
        };

    [Finds(ProblemKinds.QueueGrowing)]
    public static IEnumerable<Finding> Growing(Facts facts) =>
        from queue in facts.Queues
        where queue.Trend?.GrowthPerSecond is null or > 0 && !IsUnattended(queue, facts.Now)
        select Finding.OfGrowth(Named(queue.Name), ReadyOf(queue), queue.Ready, queue.Trend, facts.Now);

    [Finds(ProblemKinds.DeadLetters)]
    public static IEnumerable<Finding> DeadLetters(Facts facts) =>
        from queue in facts.Queues
        where queue.Dead > 0
        select new Finding(Named(queue.Name), new() { Queue = new() { Dead = queue.Dead } }, queue.Dead)
        {
            Failures = queue.DeadTimes,
        };

    private static ProblemEvidence ReadyOf(QueueFacts queue) => new() { Queue = new() { Ready = queue.Ready } };

    private static bool IsUnattended(QueueFacts queue, DateTimeOffset now) =>
        queue.Ready > 0 && !ConsumerPresence.IsPresent(queue.LastTakenAt, now);

    private QueueFacts? Of(MessageQueue queue, DateTimeOffset now, ClusterState state)
    {
        if (queue.Length == 0 && queue.Dead == 0)
        {
            return null;
        }

        var last = queue.Consumers().Select(consumer => (LeaseTime?)queue.LastActiveAt(consumer)).Max();
        var activeAt = ConsumerPresence.ActiveAt(queue.InFlight, queue.Waiting, Times.Of(last, state.Calendar), now);

        // A queue that drops its oldest messages is meant to be full.
        var fill = queue.Settings is { Overflow: QueueOverflow.Reject } limits
            ? Math.Max((double)queue.Length / limits.MaxLength ?? 0, (double)queue.Bytes / limits.MaxBytes ?? 0)
            : 0;
        return new(
            queue.Name, queue.Ready, queue.Dead, Times.Of(queue.OldestEnqueuedAt), activeAt, fill)
        {
            DeadTimes = _deadLetters.Of(queue),
        };
    }

    /// <param name="Queues">The queues with messages that are ready, delayed or dead.</param>
    public sealed record Facts(params IReadOnlyList<QueueFacts> Queues) : AreaFacts
    {
        public override AlertEvidence? EvidenceOf(HealthProblem problem) =>
            Queues.FirstOrDefault(each => each.Name == problem.Subject) is not { } queue ? null : AlertFigures.Of(
                Now,
                AlertFigures.Value("ready", queue.Ready, "messages"),
                AlertFigures.Value("dead", queue.Dead, "messages"),
                AlertFigures.Time("oldest", queue.OldestAt));

        public override AlertEnding? EndingOf(HealthProblem problem)
        {
            var queue = Queues.FirstOrDefault(each => each.Name == problem.Subject);
            if (queue is null)
            {
                return new(AlertEndings.Cleared, "The queue was then empty or deleted.");
            }

            var ready = Many(queue.Ready, "ready message");
            var dead = Many(queue.Dead, "dead letter");
            return new(AlertEndings.Cleared, $"The queue then had {ready} and {dead}.");
        }
    }
}
