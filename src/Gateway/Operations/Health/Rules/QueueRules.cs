using Quorate.Core.StateMachine.Queues;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Health.Resting;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;
using static Quorate.Common.Problems.Counts;
using static Quorate.Common.Problems.ProblemTarget;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <param name="OldestAt">When the next message was enqueued; null if none is ready.</param>
/// <param name="LastTakenAt">When a consumer was last active.</param>
/// <param name="Fill">The part of the nearer limit at which the queue rejects messages; 0 if it never does.</param>
internal sealed record QueueFacts(
    string Name, long Ready, long Dead, DateTimeOffset? OldestAt, DateTimeOffset? LastTakenAt, double Fill = 0)
{
    /// <summary>Whether a consumer holds or awaits a message.</summary>
    public bool IsTaken { get; init; }

    public bool IsPaused { get; init; }

    /// <inheritdoc cref="MessageQueue.LongestExtended"/>
    public ExtendedDelivery? Extended { get; init; }

    /// <summary>When it was last empty or paused. A message that was delayed or retried has not waited for longer.</summary>
    public DateTimeOffset? EmptyAt { get; init; }

    public RowTrend? Trend { get; init; }

    /// <inheritdoc cref="TrendTrack.MayDrain"/>
    public bool MayDrain { get; init; }

    /// <summary>When its dead letters died; null without any.</summary>
    public FailureTimes? DeadTimes { get; init; }
}

/// <summary>The queues of the cluster.</summary>
internal sealed class QueueRules : IRuleArea
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly ClusterClient _cluster;
    private readonly TrendSet _trends;
    private readonly StateIndex<MessageQueue, QueueFacts> _queues;
    private readonly DeadLetterTimes _deadLetters = new();
    private DateTimeOffset _evictedAt;
    private DateTimeOffset _readAt;

    public QueueRules(ClusterClient cluster, TrendSet trends)
    {
        _cluster = cluster;
        _trends = trends;
        _queues = new(cluster, ObjectTables.Queues, queue => queue.Name) { Changes = { FollowsCalendar = true } };
        trends.QueueChanged += _queues.Changes.Add;
    }

    public AreaFacts? Read(DateTimeOffset now)
    {
        if (_cluster.IsReplaying)
        {
            return null;
        }

        var queues = _queues.Read(Of);
        _readAt = now;
        if (now - _evictedAt >= Minute)
        {
            _deadLetters.KeepOnly(queues.Values.Where(queue => queue.Dead > 0).Select(queue => queue.Name));
            _evictedAt = now;
        }

        return new Facts(queues);
    }

    [Finds(ProblemKinds.QueueFull)]
    public static IEnumerable<Finding> Full(Facts facts) =>
        from queue in facts.Judged
        where queue.Fill > 0
        let percent = Math.Round(100 * queue.Fill)
        let evidence = new QueueEvidence { PercentOfLimit = percent, IsFull = queue.Fill >= 1 }
        select new Finding(Named(queue.Name), new() { Queue = evidence }, percent, Measure: 100 * queue.Fill);

    [Finds(ProblemKinds.QueueAbandoned), Finds(ProblemKinds.QueueUnattended)]
    public static IEnumerable<Finding> Unattended(Facts facts) =>
        from queue in facts.Judged
        where IsUnattended(queue, facts.Now)
        let since = queue.LastTakenAt > queue.OldestAt ? queue.LastTakenAt : queue.OldestAt
        select new Finding(Named(queue.Name), ReadyOf(queue), queue.Ready, since);

    [Finds(ProblemKinds.QueueBehind)]
    public static IEnumerable<Finding> Behind(Facts facts) =>
        from queue in facts.Judged
        where queue is { Ready: > 0, IsPaused: false } && !IsUnattended(queue, facts.Now)
        select new Finding(Named(queue.Name), ReadyOf(queue), queue.Ready, Since: queue.OldestAt)
        {
            Grace = queue.MayDrain ? Finding.MaxGrace : default,
        };

    [Finds(ProblemKinds.QueueGrowing)]
    public static IEnumerable<Finding> Growing(Facts facts) =>
        from queue in facts.Judged
        where queue.Trend?.GrowthPerSecond is null or > 0 && !queue.IsPaused && !IsUnattended(queue, facts.Now)
        select Finding.OfGrowth(Named(queue.Name), ReadyOf(queue), queue.Ready, queue.Trend, facts.Now);

    [Finds(ProblemKinds.QueuePaused)]
    public static IEnumerable<Finding> Paused(Facts facts) =>
        from queue in facts.Judged
        where queue is { Ready: > 0, IsPaused: true }
        select new Finding(Named(queue.Name), ReadyOf(queue), queue.Ready);

    [Finds(ProblemKinds.MessageStuck)]
    public static IEnumerable<Finding> Stuck(Facts facts) =>
        from queue in facts.Judged
        where queue.Extended is not null
        let delivery = queue.Extended
        let evidence = new QueueEvidence { Message = delivery.Message, DeliveredAt = Times.Of(delivery.Since) }
        select new Finding(Named(queue.Name), new() { Queue = evidence }, Math.Floor(delivery.Timeouts));

    [Finds(ProblemKinds.DeadLetters)]
    public static IEnumerable<Finding> DeadLetters(Facts facts) =>
        from queue in facts.Judged
        where queue.Dead > 0
        select new Finding(Named(queue.Name), new() { Queue = new() { Dead = queue.Dead } }, queue.Dead)
        {
            Failures = queue.DeadTimes,
        };

    private static ProblemEvidence ReadyOf(QueueFacts queue) => new() { Queue = new() { Ready = queue.Ready } };

    private static bool IsUnattended(QueueFacts queue, DateTimeOffset now) =>
        queue is { Ready: > 0, IsTaken: false, IsPaused: false } && !ConsumerPresence.IsPresent(queue.LastTakenAt, now);

    private QueueFacts? Of(MessageQueue queue, ClusterState state)
    {
        var extended = queue.LongestExtended;
        if (queue.Length == 0 && queue.Dead == 0 && extended is null)
        {
            return null;
        }

        var last = queue.Consumers().Select(consumer => (LeaseTime?)queue.LastActiveAt(consumer)).Max();
        var before = _queues.Last.Find(queue.Name);
        var emptyAt = before is { Ready: 0 } or { IsPaused: true } ? _readAt : before?.EmptyAt;
        var oldestAt = Times.Of(queue.OldestEnqueuedAt);
        var track = _trends.TrackOf(queue.Name, null);
        var deadTimes = _deadLetters.Of(queue);
        if (_deadLetters.IsReading(queue.Name))
        {
            _queues.Changes.Add(queue.Name);
        }

        // A queue that drops its oldest messages is meant to be full.
        var fill = queue.Settings is { Overflow: QueueOverflow.Reject } limits
            ? Math.Max((double)queue.Length / limits.MaxLength ?? 0, (double)queue.Bytes / limits.MaxBytes ?? 0)
            : 0;
        return new(
            queue.Name, queue.Ready, queue.Dead, emptyAt > oldestAt ? emptyAt : oldestAt, Times.Of(last, state.Calendar), fill)
        {
            IsTaken = queue.InFlight > 0 || queue.Waiting > 0,
            IsPaused = queue.IsPaused,
            Extended = extended,
            EmptyAt = emptyAt,
            Trend = track.Trend,
            MayDrain = track.MayDrain,
            DeadTimes = deadTimes,
        };
    }

    /// <param name="All">The queues with messages that are ready, delayed, extended or dead.</param>
    public sealed record Facts(SortedByName<QueueFacts> All) : ObjectFacts<QueueFacts>(All)
    {
        public Facts(params IEnumerable<QueueFacts> queues)
            : this(SortedByName<QueueFacts>.Of(queues, queue => queue.Name))
        {
        }

        public override string Facet => SystemFacets.Queues;

        /// <summary>A queue becomes unattended when its last consumer has paused for too long.</summary>
        public override DateTimeOffset DueAt(string name, bool hasVerdict, DateTimeOffset now)
        {
            var absentAt = Find(name)?.LastTakenAt + ConsumerPresence.MaxPause;
            return absentAt > now ? absentAt.Value : DateTimeOffset.MaxValue;
        }

        public override AlertEvidence? EvidenceOf(HealthProblem problem) =>
            Find(problem.Subject) is not { } queue ? null : AlertFigures.Of(
                Now,
                AlertFigures.Value("ready", queue.Ready, "messages"),
                AlertFigures.Value("dead", queue.Dead, "messages"),
                AlertFigures.Time("oldest", queue.OldestAt));

        public override AlertEnding? EndingOf(HealthProblem problem)
        {
            if (problem.Kind == ProblemKinds.MessageStuck)
            {
                return new(AlertEndings.Cleared, "No message had then been in flight for that long.");
            }

            var queue = Find(problem.Subject);
            if (queue is null)
            {
                return new(AlertEndings.Cleared, "The queue was then empty or deleted.");
            }

            var ready = Many(queue.Ready, "ready message");
            var dead = Many(queue.Dead, "dead letter");
            return new(AlertEndings.Cleared, $"The queue then had {ready} and {dead}.");
        }

        private QueueFacts? Find(string? name) => All.Find(name ?? "");
    }
}
