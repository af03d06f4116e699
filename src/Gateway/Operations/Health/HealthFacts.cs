using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Locks;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Permissions;
using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Health;

/// <summary>What the rules judge, as it is at one moment.</summary>
/// <param name="LeadersLost">When leaders were elected lately because the one before had gone, oldest first.</param>
/// <param name="Queues">Those with messages that are ready, delayed or dead.</param>
/// <param name="Locks">Those that somebody waits for.</param>
internal sealed record HealthFacts(
    DateTimeOffset Now,
    Topology Topology,
    IReadOnlyList<DateTimeOffset> LeadersLost,
    IReadOnlyList<QueueFacts> Queues,
    IReadOnlyList<LockFacts> Locks,
    IReadOnlyList<FollowerView> Followers,
    IReadOnlyList<RegionView> Regions,
    IReadOnlyList<RegionLinkView> Links,
    IReadOnlyList<NodeBlobsView> Chunks,
    RedisCacheStats Redis)
{
    /// <summary>Those built in as they were tuned, and those that somebody wrote; the worst first.</summary>
    public IReadOnlyList<HealthRule> Rules { get; init; } = HealthRules.All;

    /// <summary>Since when problems are known to any gateway.</summary>
    public IReadOnlyDictionary<(string Rule, string? Subject), DateTimeOffset> Known { get; init; } = new Dictionary<(string, string?), DateTimeOffset>();

    public IReadOnlyList<SeriesSample> Samples { get; init; } = [];

    /// <summary>When the last backup was made; without one, when the oldest term began that is known.</summary>
    public DateTimeOffset? BackedUpAt { get; init; }

    /// <summary>When they end, by file.</summary>
    public IReadOnlyList<KeyValuePair<string, DateTimeOffset>> Certificates { get; init; } = [];

    public ArchiveStatus? Archive { get; init; }

    public IReadOnlyList<AlertChannelView> Channels { get; init; } = [];

    /// <summary>Those that still need votes.</summary>
    public IReadOnlyList<ApprovalFacts> Approvals { get; init; } = [];

    public int StuckRuns { get; init; }

    public IReadOnlyList<TaskQueueView> TaskQueues { get; init; } = [];

    public IReadOnlyList<LedgerAccount> LowAccounts { get; init; } = [];

    public IReadOnlyList<ClusterLinkView> ClusterLinks { get; init; } = [];

    public IReadOnlyList<Emergency> Emergencies { get; init; } = [];

    public IReadOnlyList<SystemPicture> Systems { get; init; } = [];

    public IReadOnlyList<JobQueueFacts> JobQueues { get; init; } = [];

    public ApplicationFacts Applications { get; init; } = ApplicationFacts.None;
}

/// <param name="Request">Method and path.</param>
internal sealed record ApprovalFacts(string Account, string Request);

/// <param name="OldestAt">When the oldest message came in that is next; null when none is ready.</param>
/// <param name="LastTakenAt">When a consumer asked for messages last; now while one waits, null when none ever did.</param>
/// <param name="Fill">Part of the nearer limit at which it refuses messages; 0 when it never does.</param>
internal sealed record QueueFacts(string Name, long Ready, long Dead, DateTimeOffset? OldestAt, DateTimeOffset? LastTakenAt, double Fill = 0)
{
    /// <summary>Whether more are ready than a minute or two ago; null: not known yet.</summary>
    public bool? Grows { get; init; }
}

/// <param name="Since">Since when the first waits.</param>
/// <param name="Holder">One of those who hold it; null when nobody does.</param>
/// <param name="UsualWait">Null when too few have waited for it lately to tell.</param>
internal sealed record LockFacts(string Name, int Waiters, DateTimeOffset Since, string? Holder, TimeSpan? UsualWait = null)
{
    private const int Enough = 3;

    public DateTimeOffset? HeldSince { get; init; }

    public TimeSpan? UsualHold { get; init; }

    /// <summary>The median of the time from one step of an owner to another: one bad hour does not become the measure of the next.</summary>
    public static TimeSpan? Usual(LockTransitionKind from, LockTransitionKind to, ReadOnlySpan<LockTransition> history)
    {
        var (begun, times) = (new Dictionary<string, long>(), new List<long>());
        foreach (var step in history)
        {
            if (step.Kind == from)
            {
                begun[step.Owner] = step.Time.UnixMs;
            }
            else if (step.Kind != LockTransitionKind.Renewed && begun.Remove(step.Owner, out var since) && step.Kind == to)
            {
                times.Add(step.Time.UnixMs - since);
            }
        }

        return times.Count < Enough ? null : TimeSpan.FromMilliseconds(times.Order().ElementAt(times.Count / 2));
    }
}
