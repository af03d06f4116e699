using static System.FormattableString;

namespace Quorate.Gateway.Health;

/// <summary>Finds one kind of problem.</summary>
/// <param name="After">How long it has to last before anybody is told: what ends by itself needs no human.</param>
/// <param name="Expression">What it looks for. Where that ends in a comparison, only findings count that meet it.</param>
/// <param name="Advice">What to do about it, in a sentence.</param>
internal sealed record HealthRule(string Kind, string Severity, TimeSpan After, Func<HealthFacts, IEnumerable<Finding>> Find, string Expression, string Advice)
{
    /// <summary>That of its kind, unless somebody wrote it.</summary>
    public string Name { get; init; } = Kind;

    public bool Enabled { get; init; } = true;

    public IEnumerable<Finding> Problems(HealthFacts facts) =>
        Threshold.Parse(Expression) is { } threshold ? Find(facts).Where(found => threshold.Holds(found.Measure ?? found.Value ?? 0)) : Find(facts);
}

/// <param name="Since">Null when the facts do not say it: since it was found first.</param>
/// <param name="Measure">What the rule compares, unless that is the value.</param>
internal readonly record struct Finding(string? Subject, string Message, double? Value = null, string? Detail = null, DateTimeOffset? Since = null, double? Measure = null);

/// <summary>Everything that this gateway calls a problem, the worst first. Console, API and metrics have their problems from here.</summary>
internal static partial class HealthRules
{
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
            "not cluster.has_quorum", "Start the voters that are away, or mend the network to them; the cluster goes on by itself."),
        new(ProblemKinds.QuotaFull, ProblemSeverities.Critical, AtOnce, facts => Quota(facts, RoomLevels.Full, "writes that grow are refused until something is deleted"),
            "state.level is full", "Delete what is not needed, or give every node more memory."),
        new(ProblemKinds.DiskFull, ProblemSeverities.Critical, AtOnce, facts => Disks(facts, DiskStates.Full, "full, and takes no new entries"),
            "node.disk is full", "Free space in its data directory; the node goes on by itself."),
        new(ProblemKinds.QueueFull, ProblemSeverities.Critical, TenSeconds, FullQueues,
            "queue.percent_of_limit >= 90", "Start more consumers, raise its limits, or purge it."),
        new(ProblemKinds.QueueAbandoned, ProblemSeverities.Critical, AMinute, UnattendedQueues,
            "queue.unattended_messages >= 100000", "Start a consumer, or purge the queue, before it uses up the quota."),
        new(ProblemKinds.GlassBroken, ProblemSeverities.Critical, AtOnce, Emergencies,
            "account.has_broken_glass", "See in the audit what is done. If there is no emergency, take the role away."),
        new(ProblemKinds.SystemConflict, ProblemSeverities.Critical, TenSeconds, SystemConflicts,
            "system.has_conflict", "Decide which of them is right, and stop or demote the other."),
        new(ProblemKinds.NoSpareVoter, ProblemSeverities.Warning, Restart, NoSpareVoter,
            "not cluster.has_spare_voter", "Bring the missing voter back, or add another."),
        new(ProblemKinds.NodeAway, ProblemSeverities.Warning, Restart, NodesAway,
            "node.health is unreachable, stopped or isolated", "Start it, check its network, or remove it if it is gone for good."),
        new(ProblemKinds.LeadersLost, ProblemSeverities.Warning, AtOnce, LeadersLost,
            "cluster.leaders_lost_in_10_minutes >= 3", "See what the terms have in common: a slow disk, a busy machine, a bad network."),
        new(ProblemKinds.DiskLow, ProblemSeverities.Warning, AtOnce, facts => Disks(facts, DiskStates.Low, "nearly full"),
            "node.disk has less than 10 % or four log segments free", "Free space in its data directory."),
        new(ProblemKinds.QuotaNear, ProblemSeverities.Warning, AtOnce, facts => Quota(facts, RoomLevels.Near, "when it is used up, writes that grow are refused"),
            "state.level is near", "Delete what is not needed, or give every node more memory."),
        new(ProblemKinds.NodeTooSmall, ProblemSeverities.Warning, AtOnce, SmallNodes,
            "node.is_too_small", "Give it as much memory as the others have."),
        new(ProblemKinds.ClockOff, ProblemSeverities.Warning, Restart, WrongClocks,
            $"node.clock_off_ms > {NodeView.ClockBudgetMs}", "Set its time service right. Leases do not suffer from it."),
        new(ProblemKinds.QueueUnattended, ProblemSeverities.Warning, AMinute, UnattendedQueues,
            "queue.unattended_messages < 100000", "Start a consumer, or purge the queue."),
        new(ProblemKinds.QueueBehind, ProblemSeverities.Warning, FiveMinutes, QueuesBehind,
            "queue.messages_behind > 0", "Start more consumers, or see what keeps them."),
        new(ProblemKinds.QueueGrowing, ProblemSeverities.Warning, Recently, GrowingQueues,
            "queue.messages_while_growing > 0", "Start more consumers, or slow down who fills it."),
        new(ProblemKinds.LockAwaited, ProblemSeverities.Warning, TenSeconds, AwaitedLocks,
            "lock.times_the_usual_hold_or_wait >= 3", "See whether the holder still works; the lock can be taken from it by force."),
        new(ProblemKinds.DeadLetters, ProblemSeverities.Warning, AtOnce, DeadLetters,
            "queue.dead_letters > 0", "Look at one, mend the cause, then redrive them."),
        new(ProblemKinds.RegionAway, ProblemSeverities.Warning, Restart, RegionsAway,
            "region.phase is disconnected", "Check the network to the coordinator; what waits is sent by itself."),
        new(ProblemKinds.FollowerAway, ProblemSeverities.Warning, Restart, FollowersAway,
            "follower.lag_seconds_while_away > 10", "Start it, or remove it so that the log does not wait for it."),
        new(ProblemKinds.ChunksDamaged, ProblemSeverities.Warning, HalfAMinute, DamagedChunks,
            "node.damaged_chunks > 0", "Check the node's disk."),
        new(ProblemKinds.RedisAway, ProblemSeverities.Warning, Restart, RedisAway,
            "redis.state is down", "Check Redis; what it missed is written once it is back."),
        new(ProblemKinds.RegionBehind, ProblemSeverities.Warning, TwoMinutes, RegionsBehind,
            "region.lag_seconds > 30", "It catches up by itself; see what takes the time."),
        new(ProblemKinds.FollowerBehind, ProblemSeverities.Warning, TwoMinutes, FollowersBehind,
            "follower.lag_seconds > 30", "It catches up by itself; see what takes the time."),
        new(ProblemKinds.SystemAway, ProblemSeverities.Warning, TenSeconds, SystemsAway,
            "system.freshness is down or denied", "Check the system, its network and the credentials."),
        new(ProblemKinds.SystemDegraded, ProblemSeverities.Warning, HalfAMinute, DegradedSystems,
            "system.troubled_members_and_leaders > 0", "Bring the missing broker, server or member back."),
        new(ProblemKinds.ReaderStuck, ProblemSeverities.Warning, HalfAMinute, StuckReaders,
            "reader.behind_while_stuck > 0", "Start its consumers, or look at the message that it stands at."),
        new(ProblemKinds.ReaderBehind, ProblemSeverities.Warning, TwoMinutes, ReadersBehind,
            "reader.lag_seconds > 300", "Start more consumers, or see what keeps them."),
        new(ProblemKinds.LogUntrimmed, ProblemSeverities.Warning, AMinute, UntrimmedLog,
            "not engine.is_trimmed", "Allow the gateway to write snapshots and delete records there."),
        new(ProblemKinds.CertificateEnding, ProblemSeverities.Warning, AtOnce, EndingCertificates,
            "certificate.days_left < 14", "Put a new one into its directory; it is read without a restart."),
        new(ProblemKinds.BackupOld, ProblemSeverities.Warning, AtOnce, OldBackup,
            "backup.age_hours > 24", "Download one, and have a job do so each day."),
        new(ProblemKinds.ArchiveBehind, ProblemSeverities.Warning, AMinute, ArchiveBehind,
            "archive.is_behind", "Check the database. What waits in the buffer is written once it is back."),
        new(ProblemKinds.ChannelFailing, ProblemSeverities.Warning, Restart, FailingChannels,
            "channel.is_failing", "Check its address, then send a test."),
        new(ProblemKinds.RunsStuck, ProblemSeverities.Warning, AtOnce, StuckRuns,
            "cluster.stuck_runs > 0", "Mend what the compensation failed on, then resume the run."),
        new(ProblemKinds.ApprovalsOpen, ProblemSeverities.Warning, AtOnce, OpenApprovals,
            "cluster.open_approvals > 0", "Agree or refuse within 15 minutes."),
        new(ProblemKinds.DeletionsHeld, ProblemSeverities.Info, AtOnce, HeldDeletions,
            "region.held_deletions > 0", "Release or refuse them."),
        new(ProblemKinds.ConflictsOpen, ProblemSeverities.Info, AtOnce, OpenConflicts,
            "region.open_conflicts > 0", "Choose a version of each."),
        new(ProblemKinds.DiskSlow, ProblemSeverities.Info, HalfAMinute, SlowDisks,
            "node.fsync_p99_ms > 100", "See what else uses the disk. Nobody waits for it while a majority is faster."),
        new(ProblemKinds.ChunksMissing, ProblemSeverities.Info, AMinute, MissingChunks,
            "node.missing_chunks > 0", "See whether the nodes that have them are up."),
    ];

    private static IEnumerable<Finding> NoQuorum(HealthFacts facts) => facts.Topology is { HasQuorum: false }
        ? [new(null, facts.Topology.Engine is { } engine ? $"Writes wait for {engine.Address}. {engine.Failure}".TrimEnd() : "No leader has a majority behind it, so writes are refused.", null)]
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

    private static IEnumerable<Finding> LeadersLost(HealthFacts facts) => facts.LeadersLost is { Count: > 0 } lost
        ? [new(null, $"The cluster lost its leader {lost.Count} times within {Recently.TotalMinutes:0} minutes.", lost.Count, Since: lost[0])]
        : [];

    private static IEnumerable<Finding> SlowDisks(HealthFacts facts) =>
        from node in facts.Topology.Nodes
        where node.FsyncP99Ms is not null
        select new Finding(node.Id, Invariant($"The disk of {node.Id} is slow: it takes {node.FsyncP99Ms:0} ms to make an entry durable."), node.FsyncP99Ms);

    private static IEnumerable<Finding> WrongClocks(HealthFacts facts) =>
        from node in facts.Topology.Engine?.Gateways.Select(each => (Id: each.Name, WallClockAheadMs: (long?)each.WallClockAheadMs)) ?? facts.Topology.Nodes.Select(each => (each.Id, each.WallClockAheadMs))
        where node.WallClockAheadMs is not null
        let off = Math.Abs(node.WallClockAheadMs!.Value)
        select new Finding(node.Id, Invariant($"The clock of {node.Id} is {off / 1000.0:0.0} s {(node.WallClockAheadMs > 0 ? "fast" : "slow")}."), node.WallClockAheadMs, Measure: off);

    private static IEnumerable<Finding> SmallNodes(HealthFacts facts) =>
        from node in facts.Topology.State.TooSmall
        select new Finding(node, $"{node} has too little memory for the replicated state, and does not become a voter.");

    private static IEnumerable<Finding> FullQueues(HealthFacts facts) =>
        from queue in facts.Queues
        where queue.Fill > 0
        let percent = Math.Round(100 * queue.Fill)
        select new Finding(queue.Name, Invariant($"'{queue.Name}' is at {percent} % of its limit: messages that do not fit are refused."), percent, Measure: 100 * queue.Fill);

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

    /// <summary>For a lock without a past, a wait of ten seconds is usual.</summary>
    private static IEnumerable<Finding> AwaitedLocks(HealthFacts facts) =>
        from item in facts.Locks
        let waited = facts.Now - item.Since
        select new Finding(
            item.Name,
            $"{Waits(item.Waiters, "client")} for the lock '{item.Name}'{(item.Holder is null ? "" : $", which {item.Holder} holds")}.",
            item.Waiters,
            item.Holder,
            item.Since,
            new[] { waited / item.UsualWait, (facts.Now - item.HeldSince) / item.UsualHold }.Max() ?? waited / TenSeconds);

    private static IEnumerable<Finding> RegionsAway(HealthFacts facts) =>
        from region in facts.Regions
        where region.Phase == RegionPhases.Disconnected
        select new Finding(
            region.Id, $"Region {region.Id} is cut off from the others; {Waits(region.QueueSize, "change")} to be sent.", region.QueueSize, region.Error);

    /// <summary>One that is cut off lacks changes for that reason.</summary>
    private static IEnumerable<Finding> RegionsBehind(HealthFacts facts) =>
        from link in facts.Links
        where link.State == RegionLinkStates.Behind
        group link by link.To into links
        let worst = links.MaxBy(link => link.LagSeconds)!
        select new Finding(
            links.Key, $"Region {links.Key} lacks {Many(worst.LagOperations, "change")} of {worst.From}.", worst.LagOperations, worst.From, Measure: worst.LagSeconds);

    private static IEnumerable<Finding> HeldDeletions(HealthFacts facts) =>
        from region in facts.Regions
        where region.Held > 0
        select new Finding(region.Id, $"In region {region.Id} {Waits(region.Held, "deletion")} for a decision.", region.Held);

    private static IEnumerable<Finding> Emergencies(HealthFacts facts) =>
        from emergency in facts.Emergencies.DistinctBy(each => each.Account)
        select new Finding(emergency.Account, $"{emergency.Account} broke the glass, and is an administrator who needs no approvals.", Detail: emergency.Reason);

    private static IEnumerable<Finding> StuckRuns(HealthFacts facts) => facts.StuckRuns > 0 ? [new(null, $"{Many(facts.StuckRuns, "workflow run")} could not be undone.", facts.StuckRuns)] : [];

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
        where follower.State == FollowerStates.Disconnected
        select new Finding(
            follower.Id,
            $"Follower {follower.Id} does not ask for changes any more; it lacks {Many(follower.LagOperations, "change")}.",
            follower.LagOperations,
            Since: follower.LastContact,
            Measure: follower.LagSeconds);

    private static IEnumerable<Finding> FollowersBehind(HealthFacts facts) =>
        from follower in facts.Followers
        where follower.State != FollowerStates.Disconnected
        select new Finding(
            follower.Id, $"Follower {follower.Id} lacks {Many(follower.LagOperations, "change")}.", follower.LagOperations, Measure: follower.LagSeconds);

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

    private static IEnumerable<Finding> OldBackup(HealthFacts facts) => facts.Now - facts.BackedUpAt is { TotalHours: var hours }
        ? [new(null, Invariant($"No backup was made for {hours:0} hours."), Math.Round(hours), Measure: hours)]
        : [];

    private static IEnumerable<Finding> EndingCertificates(HealthFacts facts) =>
        from certificate in facts.Certificates.Concat(from node in facts.Topology.Nodes where node.CertificateEndsAt is not null select KeyValuePair.Create(node.Id, node.CertificateEndsAt!.Value))
        let day = Invariant($"{certificate.Value:yyyy-MM-dd}")
        select new Finding(certificate.Key, $"The certificate {certificate.Key} ends on {day}.", Detail: day, Measure: (certificate.Value - facts.Now).TotalDays);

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
