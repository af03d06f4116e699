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
internal readonly record struct Finding(
    string? Subject, string Message, double? Value = null, string? Detail = null, DateTimeOffset? Since = null, double? Measure = null)
{
    /// <summary>Raises a warning to critical. Such a finding needs its own subject, so that it is a new alert and is notified.</summary>
    public bool IsCritical { get; init; }

    /// <summary>One of <see cref="SystemCauses"/>. It selects the advice.</summary>
    public string? Cause { get; init; }
}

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
            "not cluster.has_quorum", "Start the stopped voters or restore the network to them. The cluster then recovers automatically."),
        new(ProblemKinds.DoubleSigning, ProblemSeverities.Critical, AtOnce, DoubleSigners,
            "member.has_signed_twice", "Contact the member's organization. Vote to replace its key or to remove it."),
        new(ProblemKinds.MemberSlashed, ProblemSeverities.Critical, AtOnce, SlashedMembers,
            "member.hours_since_slashing < 24", "Contact the member's organization. Admit it again only with a new key, after it has found the cause."),
        new(ProblemKinds.StateDiverged, ProblemSeverities.Critical, AtOnce, DivergedMembers,
            "member.has_diverged", "Have the member check its release and hardware, and rebuild its state. If it diverges again, vote to remove it."),
        new(ProblemKinds.AnchorConflict, ProblemSeverities.Critical, AtOnce, AnchorConflicts,
            "anchoring.has_conflict", "The history was rewritten or rolled back. Keep the data directories, and inform the parties that rely on the anchors."),
        new(ProblemKinds.QuotaFull, ProblemSeverities.Critical, AtOnce, facts => Quota(facts, RoomLevels.Full, "Writes that add data are rejected"),
            "state.level is full", "Delete unneeded data, or give every node more memory."),
        new(ProblemKinds.DiskFull, ProblemSeverities.Critical, AtOnce, facts => Disks(facts, DiskStates.Full, "full and accepts no new entries"),
            "node.disk is full", "Free up space in the node's data directory. The node then resumes automatically."),
        new(ProblemKinds.QueueFull, ProblemSeverities.Critical, TenSeconds, FullQueues,
            "queue.percent_of_limit >= 90", "Start more consumers, raise the queue's limits, or purge the queue."),
        new(ProblemKinds.QueueAbandoned, ProblemSeverities.Critical, AMinute, UnattendedQueues,
            "queue.unattended_messages >= 100000", "Start a consumer or purge the queue before it exhausts the quota."),
        new(ProblemKinds.GlassBroken, ProblemSeverities.Critical, AtOnce, Emergencies,
            "account.has_broken_glass", "Review the account's actions in the audit log. If there is no emergency, revoke the role."),
        new(ProblemKinds.LinkFrozen, ProblemSeverities.Critical, AtOnce, FrozenLinks,
            "link.is_frozen", "Contact the peer's members. Then vote to resume or close the link."),
        new(ProblemKinds.SystemConflict, ProblemSeverities.Critical, TenSeconds, SystemConflicts,
            "system.has_conflict", "Decide which primary or owner is correct, and stop or demote the other."),
        new(ProblemKinds.SystemAway, ProblemSeverities.Critical, TenSeconds, SystemsAway,
            "system.freshness is down or denied", "Check the system, its network and the credentials."),
        new(ProblemKinds.NoSpareVoter, ProblemSeverities.Warning, Restart, NoSpareVoter,
            "not cluster.has_spare_voter", "Restore the failed voter, or add another voter."),
        new(ProblemKinds.NodeAway, ProblemSeverities.Warning, Restart, NodesAway,
            "node.health is unreachable, stopped or isolated", "Start the node or check its network. If the node is permanently lost, remove it."),
        new(ProblemKinds.MemberMissingVotes, ProblemSeverities.Warning, Restart, MissingVotes,
            "member.is_connected_and_not_voting", "Have the member check its log, disk and load. If it does not resume, vote to remove it."),
        new(ProblemKinds.StakeUnweighted, ProblemSeverities.Warning, AtOnce, UnweightedStake,
            "cluster.has_too_few_members_for_stake", "Admit members until there are at least four."),
        new(ProblemKinds.LeadersLost, ProblemSeverities.Warning, AtOnce, LeadersLost,
            "cluster.leaders_lost_in_10_minutes >= 3", "Check the former leaders for a slow disk, an overloaded machine or an unreliable network."),
        new(ProblemKinds.DiskLow, ProblemSeverities.Warning, AtOnce, facts => Disks(facts, DiskStates.Low, "nearly full"),
            "node.disk has less than 10 % or four log segments free", "Free up space in the node's data directory."),
        new(ProblemKinds.QuotaNear, ProblemSeverities.Warning, AtOnce, facts => Quota(facts, RoomLevels.Near, "At 100%, writes that add data are rejected"),
            "state.level is near", "Delete unneeded data, or give every node more memory."),
        new(ProblemKinds.NodeTooSmall, ProblemSeverities.Warning, AtOnce, SmallNodes,
            "node.is_too_small", "Give the node as much memory as the other nodes."),
        new(ProblemKinds.ClockOff, ProblemSeverities.Warning, Restart, WrongClocks,
            $"node.clock_off_ms > {NodeView.ClockBudgetMs}", "Fix time synchronization on the machine. Leases are not affected."),
        new(ProblemKinds.QueueUnattended, ProblemSeverities.Warning, AMinute, UnattendedQueues,
            "queue.unattended_messages < 100000", "Start a consumer or purge the queue."),
        new(ProblemKinds.QueueBehind, ProblemSeverities.Warning, FiveMinutes, QueuesBehind,
            "queue.messages_behind > 0", "Start more consumers, or find out why they are slow."),
        new(ProblemKinds.QueueGrowing, ProblemSeverities.Warning, Recently, GrowingQueues,
            "queue.messages_while_growing > 0", "Start more consumers, or throttle the producers."),
        new(ProblemKinds.LockAwaited, ProblemSeverities.Warning, TenSeconds, AwaitedLocks,
            "lock.times_the_usual_hold_or_wait >= 3", "Check whether the holder is still working. If it is not, force-release the lock."),
        new(ProblemKinds.DeadLetters, ProblemSeverities.Warning, AtOnce, DeadLetters,
            "queue.dead_letters > 0", "Inspect a dead letter, fix the cause, and redrive the messages."),
        new(ProblemKinds.RegionAway, ProblemSeverities.Warning, Restart, RegionsAway,
            "region.phase is disconnected", "Check the network to the coordinator. Pending changes are sent automatically after the region reconnects."),
        new(ProblemKinds.FollowerAway, ProblemSeverities.Warning, Restart, FollowersAway,
            "follower.lag_seconds_while_away > 10", "Start the read replica, or remove it so that the change log can be trimmed."),
        new(ProblemKinds.ChunksDamaged, ProblemSeverities.Warning, HalfAMinute, DamagedChunks,
            "node.damaged_chunks > 0", "Check the node's disk."),
        new(ProblemKinds.RedisAway, ProblemSeverities.Warning, Restart, RedisAway,
            "redis.state is down", "Check Redis. Missed writes are applied after it recovers."),
        new(ProblemKinds.RegionBehind, ProblemSeverities.Warning, TwoMinutes, RegionsBehind,
            "region.lag_seconds > 30", "Replication catches up automatically. Check the network and the load if the lag persists."),
        new(ProblemKinds.FollowerBehind, ProblemSeverities.Warning, TwoMinutes, FollowersBehind,
            "follower.lag_seconds > 30", "Replication catches up automatically. Check the network and the load if the lag persists."),
        new(ProblemKinds.SystemDegraded, ProblemSeverities.Warning, HalfAMinute, SystemFaults,
            "system.troubled_members_and_leaders > 0", "Restore the failed broker, server or member."),
        new(ProblemKinds.ReaderStuck, ProblemSeverities.Warning, HalfAMinute, StuckReaders,
            "reader.behind_while_stuck > 0", "Start the group's consumers, or inspect the message at its current position."),
        new(ProblemKinds.ReaderBehind, ProblemSeverities.Warning, TwoMinutes, ReadersBehind,
            "reader.lag_seconds > 300", "Start more consumers, or find out why they are slow."),
        new(ProblemKinds.JobsUnattended, ProblemSeverities.Warning, AMinute, UnattendedJobs,
            "job_queue.ready_without_workers > 0", "Start a worker for the queue."),
        new(ProblemKinds.JobsGrowing, ProblemSeverities.Warning, Recently, GrowingJobs,
            "job_queue.ready_while_growing > 0", "Resume the queue if it is paused. Otherwise start more workers, or throttle the producers."),
        new(ProblemKinds.JobsBehind, ProblemSeverities.Warning, TwoMinutes, JobsBehind,
            "job_queue.wait_seconds > 300", "Check that workers are running. Start more of them, or find out why they are slow."),
        new(ProblemKinds.JobsFailed, ProblemSeverities.Warning, AtOnce, FailedJobs,
            "job_queue.failed > 0", "Inspect the errors, fix their cause, and retry or delete the jobs."),
        new(ProblemKinds.JobsPaused, ProblemSeverities.Warning, AMinute, PausedJobs,
            "job_queue.ready_while_paused > 0", "Resume the queue, or silence this alert while the pause is intended."),
        new(ProblemKinds.LogUntrimmed, ProblemSeverities.Warning, AMinute, UntrimmedLog,
            "not engine.is_trimmed", "Allow the gateway to write snapshots and delete records in the log backend."),
        new(ProblemKinds.AnchoringFailed, ProblemSeverities.Warning, Restart, AnchoringFailures,
            "anchoring.is_failing", "Check the chain's endpoint and the account's balance. Anchoring then resumes automatically."),
        new(ProblemKinds.CertificateEnding, ProblemSeverities.Warning, AtOnce, EndingCertificates,
            "certificate.days_left < 14", "Put a renewed certificate in the same directory. It is loaded without a restart."),
        new(ProblemKinds.BackupOld, ProblemSeverities.Warning, AtOnce, OldBackup,
            "backup.age_hours > 24", "Take a backup now, and schedule one every 12 hours."),
        new(ProblemKinds.ArchiveBehind, ProblemSeverities.Warning, AMinute, ArchiveBehind,
            "archive.is_behind", "Check the database. Buffered history is written after it recovers."),
        new(ProblemKinds.ChannelFailing, ProblemSeverities.Warning, Restart, FailingChannels,
            "channel.is_failing", "Check the channel's address, then send a test notification."),
        new(ProblemKinds.RunsStuck, ProblemSeverities.Warning, AtOnce, StuckRuns,
            "cluster.stuck_runs > 0", "Fix the cause of the failed compensation, then resume the run."),
        new(ProblemKinds.RunsFailed, ProblemSeverities.Warning, AtOnce, FailingWorkflows,
            "workflow.failed_runs > 0", "Read the errors of the runs and fix their cause. Then resume the runs or start new ones."),
        new(ProblemKinds.ElectionVacant, ProblemSeverities.Warning, HalfAMinute, VacantElections,
            "election.hours_since_leader_lost < 24", "Start a candidate, and find out why the last leader stopped renewing."),
        new(ProblemKinds.TasksUnattended, ProblemSeverities.Warning, AMinute, UnattendedTasks,
            "task_queue.unattended_tasks > 0", "Start a worker for the task queue, or cancel the runs."),
        new(ProblemKinds.LedgerAccountLow, ProblemSeverities.Warning, Restart, LowLedgerAccounts,
            "ledger_account.is_low", "Transfer credits to the account, or lower its alert threshold."),
        new(ProblemKinds.LinkExpired, ProblemSeverities.Warning, AtOnce, ExpiredLinks,
            "link.has_expired", "Confirm the peer's members, vote to resume the link, and start a relay."),
        new(ProblemKinds.LinkStalled, ProblemSeverities.Warning, HalfAMinute, StalledLinks,
            "link.state is no_relay, lagging or blocked", "Start a relay or read its errors, and check the queues at both ends."),
        new(ProblemKinds.ApprovalsOpen, ProblemSeverities.Warning, AtOnce, OpenApprovals,
            "cluster.open_approvals > 0", "Approve or reject each request within 15 minutes."),
        new(ProblemKinds.DeletionsHeld, ProblemSeverities.Info, AtOnce, HeldDeletions,
            "region.held_deletions > 0", "Apply or reject the held deletions."),
        new(ProblemKinds.ConflictsOpen, ProblemSeverities.Info, AtOnce, OpenConflicts,
            "region.open_conflicts > 0", "Resolve each conflict by choosing a version."),
        new(ProblemKinds.DiskSlow, ProblemSeverities.Info, HalfAMinute, SlowDisks,
            "node.fsync_p99_ms > 100", "Check what else is using the disk. Writes are not delayed while a majority of voters is faster."),
        new(ProblemKinds.ChunksMissing, ProblemSeverities.Info, AMinute, MissingChunks,
            "node.missing_chunks > 0", "Check that the nodes that store these chunks are running."),
    ];

    private static IEnumerable<Finding> NoQuorum(HealthFacts facts) => facts.Topology is { HasQuorum: false }
        ? [facts.Topology.Consortium is { } view ? Halted(view) : new(null, facts.Topology.Engine is { } engine
            ? $"Writes are blocked by the log backend at {engine.Address}."
            : "The cluster has no quorum, so writes are rejected.", Detail: facts.Topology.Engine?.Failure)]
        : [];

    private static IEnumerable<Finding> Quota(HealthFacts facts, string level, string consequence) =>
        facts.Topology.State is { QuotaBytes: > 0 and var quota } state && state.Level == level
            ? [new(null, Invariant($"The replicated state uses {100.0 * state.Bytes / quota:0}% of its quota. {consequence}."), (double)state.Bytes / quota)]
            : [];

    private static IEnumerable<Finding> Disks(HealthFacts facts, string state, string words) =>
        from node in facts.Topology.Nodes
        where node.Disk?.State == state
        select new Finding(node.Id, Invariant($"The disk of {node.Id} is {words}: {node.Disk!.FreeBytes >> 20:N0} MiB free."), node.Disk!.FreeBytes);

    /// <summary>A cluster of one or two voters never has one to spare; that is how it was set up.</summary>
    private static IEnumerable<Finding> NoSpareVoter(HealthFacts facts) => facts.Topology.Consortium is { } view ? NoToleranceLeft(view)
        : facts.Topology is { HasQuorum: true, FaultTolerance: 0, Voters: > 2 } cluster
        ? [new(null, $"One more failure will stop writes: {cluster.HealthyVoters} of {cluster.Voters} voters are healthy.", cluster.HealthyVoters)]
        : [];

    /// <summary>Without a quorum nobody hears from a leader: that is one problem, and not one for each node.</summary>
    private static IEnumerable<Finding> NodesAway(HealthFacts facts) => facts.Topology.Consortium is { } view ? MembersAway(view) :
        from node in facts.Topology.Nodes
        let words = node.Health switch
        {
            NodeHealths.Unreachable => "is down (not responding)",
            NodeHealths.Stopped => "is down (stopped)",
            NodeHealths.Isolated when facts.Topology.HasQuorum => "is partitioned from the leader",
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
        select new Finding(node.Id, Invariant($"The disk of {node.Id} is slow: fsync takes {node.FsyncP99Ms:0} ms (p99)."), node.FsyncP99Ms);

    private static IEnumerable<Finding> WrongClocks(HealthFacts facts) =>
        from node in facts.Topology.Engine?.Gateways.Select(each => (Id: each.Name, WallClockAheadMs: (long?)each.WallClockAheadMs)) ?? facts.Topology.Nodes.Select(each => (each.Id, each.WallClockAheadMs))
        where node.WallClockAheadMs is not null
        let off = Math.Abs(node.WallClockAheadMs!.Value)
        select new Finding(node.Id, Invariant($"The clock of {node.Id} is {off / 1000.0:0.0} s {(node.WallClockAheadMs > 0 ? "fast" : "slow")}."), node.WallClockAheadMs, Measure: off);

    private static IEnumerable<Finding> SmallNodes(HealthFacts facts) =>
        from node in facts.Topology.State.TooSmall
        select new Finding(node, $"{node} has too little memory for the replicated state and cannot become a voter.");

    private static IEnumerable<Finding> FullQueues(HealthFacts facts) =>
        from queue in facts.Queues
        where queue.Fill > 0
        let percent = Math.Round(100 * queue.Fill)
        select new Finding(
            queue.Name, Invariant($"Queue '{queue.Name}' is at {percent}% of its limit. Messages beyond the limit are rejected."),
            percent, Measure: 100 * queue.Fill);

    private static IEnumerable<Finding> UnattendedQueues(HealthFacts facts) =>
        from queue in facts.Queues
        where IsUnattended(queue, facts.Now)
        select new Finding(
            queue.Name,
            $"Queue '{queue.Name}' has {Many(queue.Ready, "ready message")} but no consumer.",
            queue.Ready,
            Since: queue.LastTakenAt > queue.OldestAt ? queue.LastTakenAt : queue.OldestAt);

    private static IEnumerable<Finding> QueuesBehind(HealthFacts facts) =>
        from queue in facts.Queues
        where queue.Ready > 0 && !IsUnattended(queue, facts.Now)
        select new Finding(
            queue.Name, $"The consumers of queue '{queue.Name}' are behind by {Many(queue.Ready, "message")}.", queue.Ready, Since: queue.OldestAt);

    private static bool IsUnattended(QueueFacts queue, DateTimeOffset now) => queue.Ready > 0 && (queue.LastTakenAt is not { } at || now - at >= AMinute);

    private static IEnumerable<Finding> DeadLetters(HealthFacts facts) =>
        from queue in facts.Queues
        where queue.Dead > 0
        select new Finding(queue.Name, $"Queue '{queue.Name}' has {Many(queue.Dead, "dead letter")}.", queue.Dead);

    /// <summary>For a lock without a past, a wait of ten seconds is usual.</summary>
    private static IEnumerable<Finding> AwaitedLocks(HealthFacts facts) =>
        from item in facts.Locks
        let waited = facts.Now - item.Since
        select new Finding(
            item.Name,
            $"{Waits(item.Waiters, "client")} for lock '{item.Name}'{(item.Holder is null ? "" : $", held by {item.Holder}")}.",
            item.Waiters,
            item.Holder,
            item.Since,
            new[] { waited / item.UsualWait, (facts.Now - item.HeldSince) / item.UsualHold }.Max() ?? waited / TenSeconds);

    private static IEnumerable<Finding> RegionsAway(HealthFacts facts) =>
        from region in facts.Regions
        where region.Phase == RegionPhases.Disconnected
        select new Finding(
            region.Id, $"Region {region.Id} is disconnected and has {Many(region.QueueSize, "unsent change")}.", region.QueueSize, region.Error);

    /// <summary>One that is cut off lacks changes for that reason.</summary>
    private static IEnumerable<Finding> RegionsBehind(HealthFacts facts) =>
        from link in facts.Links
        where link.State == RegionLinkStates.Behind
        group link by link.To into links
        let worst = links.MaxBy(link => link.LagSeconds)!
        select new Finding(
            links.Key, $"Region {links.Key} is {Many(worst.LagOperations, "change")} behind {worst.From}.",
            worst.LagOperations, worst.From, Measure: worst.LagSeconds);

    private static IEnumerable<Finding> HeldDeletions(HealthFacts facts) =>
        from region in facts.Regions
        where region.Held > 0
        select new Finding(region.Id, $"The deletion guard in region {region.Id} is holding {Many(region.Held, "deletion")}.", region.Held);

    private static IEnumerable<Finding> Emergencies(HealthFacts facts) =>
        from emergency in facts.Emergencies.DistinctBy(each => each.Account)
        select new Finding(emergency.Account, $"{emergency.Account} has break-glass access and can act without approval.", Detail: emergency.Reason);

    private static IEnumerable<Finding> StuckRuns(HealthFacts facts) =>
        facts.StuckRuns > 0 ? [new(null, $"Compensation has failed in {Many(facts.StuckRuns, "workflow run")}.", facts.StuckRuns)] : [];

    private static IEnumerable<Finding> OpenApprovals(HealthFacts facts) => facts.Approvals is [var first, ..]
        ? [new(null, $"{Waits(facts.Approvals.Count, "request")} for approval. The first is from {first.Account}.", facts.Approvals.Count)]
        : [];

    /// <summary>All regions come to know the same ones; until then, those of the region that knows most.</summary>
    private static IEnumerable<Finding> OpenConflicts(HealthFacts facts) => facts.Regions.MaxBy(region => region.Conflicts) is { Conflicts: > 0 and var open } region
        ? [new(region.Id, $"{Waits(open, "document conflict")} to be resolved.", open)]
        : [];

    /// <summary>One that lacks nothing may well be asking another gateway.</summary>
    private static IEnumerable<Finding> FollowersAway(HealthFacts facts) =>
        from follower in facts.Followers
        where follower.State == FollowerStates.Disconnected
        select new Finding(
            follower.Id,
            $"Read replica {follower.Id} is disconnected and {Many(follower.LagOperations, "change")} behind.",
            follower.LagOperations,
            Since: follower.LastContact,
            Measure: follower.LagSeconds);

    private static IEnumerable<Finding> FollowersBehind(HealthFacts facts) =>
        from follower in facts.Followers
        where follower.State != FollowerStates.Disconnected
        select new Finding(
            follower.Id, $"Read replica {follower.Id} is {Many(follower.LagOperations, "change")} behind.",
            follower.LagOperations, Measure: follower.LagSeconds);

    private static IEnumerable<Finding> MissingChunks(HealthFacts facts) =>
        from node in facts.Chunks
        where node.Reachable && node.Missing > 0
        select new Finding(node.Node, $"{node.Node} is missing {Many(node.Missing, "blob chunk")}.", node.Missing);

    private static IEnumerable<Finding> DamagedChunks(HealthFacts facts) =>
        from node in facts.Chunks
        where node.Corrupt > node.Repaired
        let damaged = node.Corrupt - node.Repaired
        select new Finding(node.Node, $"{node.Node} has {Many(damaged, "corrupt blob chunk")} that could not be repaired.", damaged);

    private static IEnumerable<Finding> RedisAway(HealthFacts facts) => facts.Redis is { State: RedisStates.Down } redis
        ? [new(redis.Address, $"Redis at {redis.Address} is unreachable. The cache continues without it.", Detail: redis.Failure, Since: redis.Since)]
        : [];

    /// <summary>A gateway that has just started believes what was found before.</summary>
    private static IEnumerable<Finding> GrowingQueues(HealthFacts facts) =>
        from queue in facts.Queues
        where (queue.Grows ?? facts.Known.ContainsKey((ProblemKinds.QueueGrowing, queue.Name))) && !IsUnattended(queue, facts.Now)
        select new Finding(queue.Name, $"Queue '{queue.Name}' keeps growing: {Waits(queue.Ready, "message")}.", queue.Ready);

    private static IEnumerable<Finding> OldBackup(HealthFacts facts) => facts.Now - facts.BackedUpAt is { TotalHours: var hours }
        ? [new(null, Invariant($"No backup has been taken for {hours:0} hours."), Math.Round(hours), Measure: hours)]
        : [];

    private static IEnumerable<Finding> EndingCertificates(HealthFacts facts) =>
        from certificate in facts.Certificates.Concat(from node in facts.Topology.Nodes where node.CertificateEndsAt is not null select KeyValuePair.Create(node.Id, node.CertificateEndsAt!.Value))
        let day = Invariant($"{certificate.Value:yyyy-MM-dd}")
        select new Finding(certificate.Key, $"Certificate {certificate.Key} expires on {day}.", Detail: day,
            Measure: (certificate.Value - facts.Now).TotalDays);

    private static IEnumerable<Finding> ArchiveBehind(HealthFacts facts) => facts.Archive is { MissingSince: not null } archive && facts.Topology.HasQuorum
        ? [new(null, "History cannot be written to the database.", Detail: archive.Failure)]
        : [];

    private static IEnumerable<Finding> FailingChannels(HealthFacts facts) =>
        from channel in facts.Channels
        where channel.Failure is not null
        select new Finding(channel.Name, $"Notifications cannot be sent to {channel.Name}.", Detail: channel.Failure);

    private static string Many(long count, string thing) => Invariant($"{count:N0} {thing}{(count == 1 ? "" : "s")}");

    private static string Waits(long count, string thing) => $"{Many(count, thing)} {(count == 1 ? "is" : "are")} waiting";
}
