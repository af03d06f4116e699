using static System.FormattableString;

namespace Quorate.Gateway.Health;

/// <summary>Finds one kind of problem.</summary>
/// <param name="After">How long it has to last before anybody is told: what ends by itself needs no human.</param>
/// <param name="Advice">What to do about it, in a sentence.</param>
internal sealed record HealthRule(string Kind, string Severity, TimeSpan After, Func<HealthFacts, IEnumerable<Finding>> Find, string Advice)
{
    /// <summary>That of its kind, unless somebody wrote it.</summary>
    public string Name { get; init; } = Kind;

    /// <summary>What says the same in PromQL. A rule over the state is judged here alone, and its verdict is a metric.</summary>
    public string Expression { get; init; } = $"quorate_problems{{kind=\"{Kind}\"}} > 0";

    public bool Enabled { get; init; } = true;
}

/// <param name="Since">Null when the facts do not say it: since it was found first.</param>
internal readonly record struct Finding(string? Subject, string Message, double? Value = null, string? Detail = null, DateTimeOffset? Since = null);

/// <summary>Everything that this gateway calls a problem, the worst first. Console, API and metrics have their problems from here.</summary>
internal static class HealthRules
{
    /// <summary>Losses of a leader within <see cref="Recently"/> from which on they are a problem of their own.</summary>
    private const int ManyLeadersLost = 3;

    private const double SlowFsyncMs = 100;
    private const double NearlyFull = 0.9;

    /// <summary>Messages without a consumer from which on they threaten the quota that everybody shares.</summary>
    private const long HugeBacklog = 100_000;

    /// <summary>So many times the usual wait for a lock is too long.</summary>
    private const int TimesTheUsual = 3;

    public static readonly TimeSpan Recently = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan AtOnce = TimeSpan.Zero;

    /// <summary>Longer than an election or a restart takes.</summary>
    private static readonly TimeSpan Restart = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan TenSeconds = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HalfAMinute = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan AMinute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan TwoMinutes = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan FiveMinutes = TimeSpan.FromMinutes(5);

    public static IReadOnlyList<HealthRule> All { get; } =
    [
        new(ProblemKinds.NoQuorum, ProblemSeverities.Critical, Restart, NoQuorum,
            "Start the voters that are away, or mend the network to them; the cluster goes on by itself."),
        new(ProblemKinds.QuotaFull, ProblemSeverities.Critical, AtOnce, facts => Quota(facts, RoomLevels.Full, "writes that grow are refused until something is deleted"),
            "Delete what is not needed, or give every node more memory."),
        new(ProblemKinds.DiskFull, ProblemSeverities.Critical, AtOnce, facts => Disks(facts, DiskStates.Full, "full, and takes no new entries"),
            "Free space in its data directory; the node goes on by itself."),
        new(ProblemKinds.QueueFull, ProblemSeverities.Critical, TenSeconds, FullQueues,
            "Start more consumers, raise its limits, or purge it."),
        new(ProblemKinds.QueueAbandoned, ProblemSeverities.Critical, AMinute, facts => UnattendedQueues(facts).Where(found => found.Value >= HugeBacklog),
            "Start a consumer, or purge the queue, before it uses up the quota."),
        new(ProblemKinds.GlassBroken, ProblemSeverities.Critical, AtOnce, Emergencies,
            "See in the audit what is done. If there is no emergency, take the role away."),
        new(ProblemKinds.NoSpareVoter, ProblemSeverities.Warning, Restart, NoSpareVoter,
            "Bring the missing voter back, or add another."),
        new(ProblemKinds.NodeAway, ProblemSeverities.Warning, Restart, NodesAway,
            "Start it, check its network, or remove it if it is gone for good."),
        new(ProblemKinds.LeadersLost, ProblemSeverities.Warning, AtOnce, LeadersLost,
            "See what the terms have in common: a slow disk, a busy machine, a bad network."),
        new(ProblemKinds.DiskLow, ProblemSeverities.Warning, AtOnce, facts => Disks(facts, DiskStates.Low, "nearly full"),
            "Free space in its data directory."),
        new(ProblemKinds.QuotaNear, ProblemSeverities.Warning, AtOnce, facts => Quota(facts, RoomLevels.Near, "when it is used up, writes that grow are refused"),
            "Delete what is not needed, or give every node more memory."),
        new(ProblemKinds.NodeTooSmall, ProblemSeverities.Warning, AtOnce, SmallNodes,
            "Give it as much memory as the others have."),
        new(ProblemKinds.ClockOff, ProblemSeverities.Warning, Restart, WrongClocks,
            "Set its time service right. Leases do not suffer from it."),
        new(ProblemKinds.QueueUnattended, ProblemSeverities.Warning, AMinute, facts => UnattendedQueues(facts).Where(found => found.Value < HugeBacklog),
            "Start a consumer, or purge the queue."),
        new(ProblemKinds.QueueBehind, ProblemSeverities.Warning, FiveMinutes, QueuesBehind,
            "Start more consumers, or see what keeps them."),
        new(ProblemKinds.QueueGrowing, ProblemSeverities.Warning, Recently, GrowingQueues,
            "Start more consumers, or slow down who fills it."),
        new(ProblemKinds.LockAwaited, ProblemSeverities.Warning, TenSeconds, AwaitedLocks,
            "See whether the holder still works; the lock can be taken from it by force."),
        new(ProblemKinds.DeadLetters, ProblemSeverities.Warning, AtOnce, DeadLetters,
            "Look at one, mend the cause, then redrive them."),
        new(ProblemKinds.RegionAway, ProblemSeverities.Warning, Restart, RegionsAway,
            "Check the network to the coordinator; what waits is sent by itself."),
        new(ProblemKinds.FollowerAway, ProblemSeverities.Warning, Restart, FollowersAway,
            "Start it, or remove it so that the log does not wait for it."),
        new(ProblemKinds.ChunksDamaged, ProblemSeverities.Warning, HalfAMinute, DamagedChunks,
            "Check the node's disk."),
        new(ProblemKinds.RedisAway, ProblemSeverities.Warning, Restart, RedisAway,
            "Check Redis; what it missed is written once it is back."),
        new(ProblemKinds.RegionBehind, ProblemSeverities.Warning, TwoMinutes, RegionsBehind,
            "It catches up by itself; see what takes the time."),
        new(ProblemKinds.FollowerBehind, ProblemSeverities.Warning, TwoMinutes, FollowersBehind,
            "It catches up by itself; see what takes the time."),
        new(ProblemKinds.CertificateEnding, ProblemSeverities.Warning, AtOnce, EndingCertificates,
            "Put a new one into its directory; it is read without a restart."),
        new(ProblemKinds.BackupOld, ProblemSeverities.Warning, AtOnce, OldBackup,
            "Download one, and have a job do so each day."),
        new(ProblemKinds.ArchiveBehind, ProblemSeverities.Warning, AMinute, ArchiveBehind,
            "Check the database. What waits in the buffer is written once it is back."),
        new(ProblemKinds.ChannelFailing, ProblemSeverities.Warning, Restart, FailingChannels,
            "Check its address, then send a test."),
        new(ProblemKinds.ApprovalsOpen, ProblemSeverities.Warning, AtOnce, OpenApprovals,
            "Agree or refuse within 15 minutes."),
        new(ProblemKinds.DeletionsHeld, ProblemSeverities.Info, AtOnce, HeldDeletions,
            "Release or refuse them."),
        new(ProblemKinds.ConflictsOpen, ProblemSeverities.Info, AtOnce, OpenConflicts,
            "Choose a version of each."),
        new(ProblemKinds.DiskSlow, ProblemSeverities.Info, HalfAMinute, SlowDisks,
            "See what else uses the disk. Nobody waits for it while a majority is faster."),
        new(ProblemKinds.ChunksMissing, ProblemSeverities.Info, AMinute, MissingChunks,
            "See whether the nodes that have them are up."),
    ];

    private static IEnumerable<Finding> NoQuorum(HealthFacts facts) => facts.Topology is { HasQuorum: false }
        ? [new(null, "No leader has a majority behind it, so writes are refused.", null)]
        : [];

    private static IEnumerable<Finding> Quota(HealthFacts facts, string level, string consequence) =>
        facts.Topology.State is { QuotaBytes: > 0 and var quota } state && state.Level == level
            ? [new(null, Invariant($"The replicated state takes {100.0 * state.Bytes / quota:0} % of its quota: {consequence}."), (double)state.Bytes / quota)]
            : [];

    private static IEnumerable<Finding> Disks(HealthFacts facts, string state, string words) =>
        from node in facts.Topology.Nodes
        where node.Disk?.State == state
        select new Finding(node.Id, Invariant($"The disk of {node.Id} is {words}: {node.Disk!.FreeBytes >> 20:N0} MiB are free."), node.Disk!.FreeBytes);

    /// <summary>A cluster of one or two voters never has one to spare; that is how it was set up.</summary>
    private static IEnumerable<Finding> NoSpareVoter(HealthFacts facts) => facts.Topology is { HasQuorum: true, FaultTolerance: 0, Voters: > 2 } cluster
        ? [new(null, $"One more failure stops writes: {cluster.HealthyVoters} of {cluster.Voters} voters are healthy.", cluster.HealthyVoters)]
        : [];

    /// <summary>Without a quorum nobody hears from a leader: that is one problem, and not one for each node.</summary>
    private static IEnumerable<Finding> NodesAway(HealthFacts facts) =>
        from node in facts.Topology.Nodes
        let words = node.Health switch
        {
            NodeHealths.Unreachable => "does not answer",
            NodeHealths.Stopped => "was stopped",
            NodeHealths.Isolated when facts.Topology.HasQuorum => "does not hear from the leader",
            _ => null,
        }
        where words is not null
        select new Finding(node.Id, $"{node.Id} {words}.", Detail: node.Health);

    private static IEnumerable<Finding> LeadersLost(HealthFacts facts) => facts.LeadersLost is { Count: >= ManyLeadersLost } lost
        ? [new(null, $"The cluster lost its leader {lost.Count} times within {Recently.TotalMinutes:0} minutes.", lost.Count, Since: lost[0])]
        : [];

    private static IEnumerable<Finding> SlowDisks(HealthFacts facts) =>
        from node in facts.Topology.Nodes
        where node.FsyncP99Ms > SlowFsyncMs
        select new Finding(node.Id, Invariant($"The disk of {node.Id} is slow: it takes {node.FsyncP99Ms:0} ms to make an entry durable."), node.FsyncP99Ms);

    private static IEnumerable<Finding> WrongClocks(HealthFacts facts) =>
        from node in facts.Topology.Nodes
        where node.IsClockOff
        select new Finding(node.Id, Invariant($"The clock of {node.Id} is {Math.Abs(node.WallClockAheadMs!.Value) / 1000.0:0.0} s {(node.WallClockAheadMs > 0 ? "fast" : "slow")}."), node.WallClockAheadMs);

    private static IEnumerable<Finding> SmallNodes(HealthFacts facts) =>
        from node in facts.Topology.State.TooSmall
        select new Finding(node, $"{node} has too little memory for the replicated state, and does not become a voter.");

    private static IEnumerable<Finding> FullQueues(HealthFacts facts) =>
        from queue in facts.Queues
        where queue.Fill >= NearlyFull
        let percent = Math.Round(100 * queue.Fill)
        select new Finding(queue.Name, Invariant($"'{queue.Name}' is at {percent} % of its limit: messages that do not fit are refused."), percent);

    private static IEnumerable<Finding> UnattendedQueues(HealthFacts facts) =>
        from queue in facts.Queues
        where IsUnattended(queue, facts.Now)
        select new Finding(
            queue.Name,
            $"Nobody takes messages from '{queue.Name}', where {Waits(queue.Ready, "message")}.",
            queue.Ready,
            Since: queue.LastTakenAt > queue.OldestAt ? queue.LastTakenAt : queue.OldestAt);

    private static IEnumerable<Finding> QueuesBehind(HealthFacts facts) =>
        from queue in facts.Queues
        where queue.Ready > 0 && !IsUnattended(queue, facts.Now)
        select new Finding(queue.Name, $"Consumers do not keep up with '{queue.Name}', where {Waits(queue.Ready, "message")}.", queue.Ready, Since: queue.OldestAt);

    private static bool IsUnattended(QueueFacts queue, DateTimeOffset now) => queue.Ready > 0 && (queue.LastTakenAt is not { } at || now - at >= AMinute);

    private static IEnumerable<Finding> DeadLetters(HealthFacts facts) =>
        from queue in facts.Queues
        where queue.Dead > 0
        select new Finding(queue.Name, $"'{queue.Name}' has {Many(queue.Dead, "message")} that could not be processed.", queue.Dead);

    private static IEnumerable<Finding> AwaitedLocks(HealthFacts facts) =>
        from item in facts.Locks
        where facts.Now - item.Since >= (item.UsualWait * TimesTheUsual ?? HalfAMinute)
        select new Finding(
            item.Name,
            $"{Waits(item.Waiters, "client")} for the lock '{item.Name}'{(item.Holder is null ? "" : $", which {item.Holder} holds")}.",
            item.Waiters,
            item.Holder,
            item.Since);

    private static IEnumerable<Finding> RegionsAway(HealthFacts facts) =>
        from region in facts.Regions
        where region.Phase == RegionPhases.Disconnected
        select new Finding(
            region.Id, $"Region {region.Id} is cut off from the others; {Waits(region.QueueSize, "change")} to be sent.", region.QueueSize, region.Error);

    /// <summary>One that is cut off lacks changes for that reason.</summary>
    private static IEnumerable<Finding> RegionsBehind(HealthFacts facts) =>
        from link in facts.Links
        where link.State == RegionLinkStates.Behind && link.LagSeconds > HalfAMinute.TotalSeconds
        group link by link.To into links
        let worst = links.MaxBy(link => link.LagSeconds)!
        select new Finding(
            links.Key, $"Region {links.Key} lacks {Many(worst.LagOperations, "change")} of {worst.From}.", worst.LagOperations, worst.From);

    private static IEnumerable<Finding> HeldDeletions(HealthFacts facts) =>
        from region in facts.Regions
        where region.Held > 0
        select new Finding(region.Id, $"In region {region.Id} {Waits(region.Held, "deletion")} for a decision.", region.Held);

    private static IEnumerable<Finding> Emergencies(HealthFacts facts) =>
        from emergency in facts.Emergencies.DistinctBy(each => each.Account)
        select new Finding(emergency.Account, $"{emergency.Account} broke the glass, and is an administrator who needs no approvals.", Detail: emergency.Reason);

    private static IEnumerable<Finding> OpenApprovals(HealthFacts facts) => facts.Approvals is [var first, ..]
        ? [new(null, $"{first.Account} asks somebody else to agree{(facts.Approvals.Count > 1 ? $", and {Many(facts.Approvals.Count - 1, "request")} more" : "")}.", facts.Approvals.Count)]
        : [];

    /// <summary>All regions come to know the same ones; until then, those of the region that knows most.</summary>
    private static IEnumerable<Finding> OpenConflicts(HealthFacts facts) => facts.Regions.MaxBy(region => region.Conflicts) is { Conflicts: > 0 and var open } region
        ? [new(region.Id, $"Regions disagree about {Many(open, "document")}, and nobody has decided yet.", open)]
        : [];

    /// <summary>One that lacks nothing may well be asking another gateway.</summary>
    private static IEnumerable<Finding> FollowersAway(HealthFacts facts) =>
        from follower in facts.Followers
        where follower.State == FollowerStates.Disconnected && follower.LagSeconds > TenSeconds.TotalSeconds
        select new Finding(
            follower.Id,
            $"Follower {follower.Id} does not ask for changes any more; it lacks {Many(follower.LagOperations, "change")}.",
            follower.LagOperations,
            Since: follower.LastContact);

    private static IEnumerable<Finding> FollowersBehind(HealthFacts facts) =>
        from follower in facts.Followers
        where follower.LagSeconds > HalfAMinute.TotalSeconds && follower.State != FollowerStates.Disconnected
        select new Finding(
            follower.Id, $"Follower {follower.Id} lacks {Many(follower.LagOperations, "change")}.", follower.LagOperations);

    private static IEnumerable<Finding> MissingChunks(HealthFacts facts) =>
        from node in facts.Chunks
        where node.Reachable && node.Missing > 0
        select new Finding(node.Node, $"{node.Node} lacks {Many(node.Missing, "chunk")} of blobs, and no node has given them yet.", node.Missing);

    private static IEnumerable<Finding> DamagedChunks(HealthFacts facts) =>
        from node in facts.Chunks
        where node.Corrupt > node.Repaired
        let damaged = node.Corrupt - node.Repaired
        select new Finding(node.Node, $"{node.Node} has {Many(damaged, "damaged chunk")} of blobs that no node could replace.", damaged);

    private static IEnumerable<Finding> RedisAway(HealthFacts facts) => facts.Redis is { State: RedisStates.Down } redis
        ? [new(redis.Address, $"Redis at {redis.Address} does not answer; the cache goes on without it.", Detail: redis.Failure, Since: redis.Since)]
        : [];

    /// <summary>A gateway that has just started believes what was found before.</summary>
    private static IEnumerable<Finding> GrowingQueues(HealthFacts facts) =>
        from queue in facts.Queues
        where (queue.Grows ?? facts.Known.ContainsKey((ProblemKinds.QueueGrowing, queue.Name))) && !IsUnattended(queue, facts.Now)
        select new Finding(queue.Name, $"'{queue.Name}' grows from minute to minute; {Waits(queue.Ready, "message")}.", queue.Ready);

    private static IEnumerable<Finding> OldBackup(HealthFacts facts) => facts.BackedUpAt?.AddDays(1) is { } due && due < facts.Now
        ? [new(null, "No backup was made for more than a day.", Since: due)]
        : [];

    private static IEnumerable<Finding> EndingCertificates(HealthFacts facts) =>
        from certificate in facts.Certificates
        let day = Invariant($"{certificate.Value:yyyy-MM-dd}")
        where certificate.Value < facts.Now.AddDays(14)
        select new Finding(certificate.Key, $"The certificate {certificate.Key} ends on {day}.", Detail: day);

    private static IEnumerable<Finding> ArchiveBehind(HealthFacts facts) => facts.Archive is { MissingSince: not null } archive && facts.Topology.HasQuorum
        ? [new(null, $"History does not reach the database. {archive.Failure}".TrimEnd(), Detail: archive.Failure)]
        : [];

    private static IEnumerable<Finding> FailingChannels(HealthFacts facts) =>
        from channel in facts.Channels
        where channel.Failure is not null
        select new Finding(channel.Name, $"Alerts cannot be sent to {channel.Name}. {channel.Failure}", Detail: channel.Failure);

    private static string Many(long count, string thing) => Invariant($"{count:N0} {thing}{(count == 1 ? "" : "s")}");

    private static string Waits(long count, string thing) => $"{Many(count, thing)} wait{(count == 1 ? "s" : "")}";
}
