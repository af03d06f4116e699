namespace Quorate.Dashboard.Model;

/// <summary>Where in the console something is done about a problem.</summary>
public static class ProblemPlaces
{
    /// <summary>The page that counts it; <see cref="Addresses.Overview"/> for kinds that a newer gateway invented.</summary>
    public static string PageOf(string kind) => kind switch
    {
        ProblemKinds.NoQuorum or ProblemKinds.NoSpareVoter or ProblemKinds.NodeAway or ProblemKinds.NodeTooSmall or ProblemKinds.ClockOff
            or ProblemKinds.DiskFull or ProblemKinds.DiskLow or ProblemKinds.DiskSlow or ProblemKinds.QuotaFull or ProblemKinds.QuotaNear => Addresses.Topology,
        ProblemKinds.DoubleSigning or ProblemKinds.StateDiverged or ProblemKinds.MemberMissingVotes => Addresses.Consensus,
        ProblemKinds.MemberSlashed or ProblemKinds.StakeUnweighted => Addresses.Stake,
        ProblemKinds.AnchoringFailed or ProblemKinds.AnchorConflict => Addresses.Consensus,
        ProblemKinds.LeadersLost => Addresses.Leaders,
        ProblemKinds.QueueFull or ProblemKinds.QueueAbandoned or ProblemKinds.QueueUnattended or ProblemKinds.QueueBehind or ProblemKinds.DeadLetters
            or ProblemKinds.QueueGrowing => Addresses.Queues,
        _ when ProblemKinds.IsOfJobs(kind) => Addresses.Queues,
        ProblemKinds.LockAwaited => Addresses.Locks,
        ProblemKinds.RegionAway or ProblemKinds.RegionBehind or ProblemKinds.DeletionsHeld or ProblemKinds.FollowerAway or ProblemKinds.FollowerBehind => Addresses.Replication,
        ProblemKinds.ConflictsOpen => Addresses.Conflicts,
        ProblemKinds.ChunksMissing or ProblemKinds.ChunksDamaged => Addresses.Blobs,
        ProblemKinds.SystemAway => Addresses.Systems,
        ProblemKinds.SystemDegraded => Addresses.Leaders,
        ProblemKinds.SystemConflict => Addresses.Conflicts,
        ProblemKinds.ReaderStuck or ProblemKinds.ReaderBehind => Addresses.Replication,
        ProblemKinds.LogUntrimmed => Addresses.Topology,
        ProblemKinds.RedisAway => Addresses.Cache,
        ProblemKinds.RunsStuck or ProblemKinds.RunsFailed => Addresses.Workflows,
        ProblemKinds.ElectionVacant => Addresses.Elections,
        ProblemKinds.TasksUnattended => Addresses.TaskQueues,
        ProblemKinds.LedgerAccountLow => Addresses.Ledger,
        ProblemKinds.LinkFrozen or ProblemKinds.LinkExpired or ProblemKinds.LinkStalled => Addresses.ClusterLinks,
        ProblemKinds.ApprovalsOpen => Addresses.Approvals,
        ProblemKinds.GlassBroken => Addresses.Audit,
        ProblemKinds.BackupOld => Addresses.Backups,
        ProblemKinds.CertificateEnding or ProblemKinds.ArchiveBehind or ProblemKinds.ChannelFailing or ProblemKinds.Custom => Addresses.Alerts,
        _ => Addresses.Overview,
    };

    /// <summary>The page, with the thing itself open where it has a panel.</summary>
    public static string AddressOf(HealthProblem problem) => (PageOf(problem.Kind), problem.Subject) switch
    {
        (var page, { } id) when problem.Kind is ProblemKinds.SystemConflict or ProblemKinds.ReaderStuck or ProblemKinds.ReaderBehind => SystemPlaces.Of(SystemPlaces.FacetOf(page)!, open: id),
        (_, { } id) when IsOfServer(problem) => KeyPlaces.Server(id.Split('/')[0], problem.Detail),
        (_, { } system) when problem.Kind == ProblemKinds.SystemDegraded => Addresses.With(Addresses.Leaders, ("filter", system.Split('/')[0])),
        (_, { } id) when ProblemKinds.IsOfJobs(problem.Kind) =>
            Addresses.JobQueue(id, problem.Kind == ProblemKinds.JobsFailed ? JobStates.Failed : JobStates.Ready),
        (Addresses.Systems, var system) => Addresses.With(Addresses.Systems, (SystemPlaces.OpenField, system)),
        (Addresses.Queues, { } queue) when problem.Kind == ProblemKinds.DeadLetters => Addresses.Queue(queue, MessageStates.Dead),
        (Addresses.Alerts, _) when problem.Kind == ProblemKinds.ChannelFailing => Addresses.With(Addresses.Alerts, ("view", "channels")),
        (Addresses.Conflicts, _) => Addresses.With(Addresses.Conflicts, ("status", ConflictStatuses.Open)),
        (Addresses.Consensus, { } member) => Addresses.ConsensusMember(member),
        (Addresses.Topology, { } node) => Addresses.Node(node),
        (Addresses.Queues, { } queue) => Addresses.Queue(queue),
        (Addresses.TaskQueues, { } queue) => Addresses.TaskQueue(queue),
        (Addresses.Ledger, { } account) => Addresses.LedgerAccount(account),
        (Addresses.ClusterLinks, { } link) => Addresses.With(Addresses.ClusterLinks, ("link", link)),
        (Addresses.Elections, { } name) => Addresses.Election(name),
        (Addresses.Workflows, { } name) => Addresses.With(Addresses.Workflows, ("status", RunStatuses.Failed), ("filter", name)),
        (Addresses.Locks, { } name) => Addresses.Lock(name),
        (Addresses.Replication, { } region) when problem.Kind is ProblemKinds.RegionAway or ProblemKinds.RegionBehind or ProblemKinds.DeletionsHeld => Addresses.Regions(region),
        var (page, _) => page,
    };

    internal static bool RejectsWrites(HealthProblem problem) => problem.Kind == ProblemKinds.SystemDegraded && problem.Subject?.Split('/') is [_, "writes"];

    /// <summary>Whether the server's page, with its memory, clients and persistence, explains a problem of a Redis.</summary>
    internal static bool IsOfServer(HealthProblem problem) => problem is
    {
        Kind: ProblemKinds.SystemDegraded,
        Cause: SystemCauses.OutOfMemory or SystemCauses.Evictions or SystemCauses.SaveFailed or SystemCauses.TooManyClients,
    };
}
