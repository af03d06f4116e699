using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Server.Platform.Hosting;
using static Quorate.Common.Problems.ProblemTarget;

namespace Quorate.Gateway.Operations.Health.Rules;

internal sealed record SystemFacts(params IReadOnlyList<SystemPicture> Systems) : AreaFacts
{
    /// <summary>False until the gateway has loaded the systems that were added through the API.</summary>
    public bool IsComplete { get; init; } = true;

    /// <summary>When the gateway started; null once it has had the time to discover every row.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>For each system, when this gateway first read it, or the set of its healthy members last changed.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> ChangedAt { get; init; } = new Dictionary<string, DateTimeOffset>();

    /// <inheritdoc cref="FaultStarts.Observe"/>
    public IReadOnlyDictionary<string, DateTimeOffset> NewFaults { get; init; } = new Dictionary<string, DateTimeOffset>();

    /// <inheritdoc cref="SystemReach.ReadByOthers"/>
    public IReadOnlyCollection<string> ReadByOthers { get; init; } = [];

    /// <summary>Returns this gateway's name, which is created on first use.</summary>
    public Func<string> Gateway { get; init; } = () => "";

    public IEnumerable<Assessed<SystemLag, ReaderAssessment>> Readers => Systems.SelectMany(system => system.Readers.Values);

    public IEnumerable<TRow> Rows<TRow>() =>
        Systems.SelectMany(system => system.Rows[SystemFacets.Of(typeof(TRow))]).Cast<TRow>();

    /// <summary>
    /// After a start or an edit, a system is unknown until it has been read, and so is a row that a partial reading
    /// lacks.
    /// </summary>
    public override bool IsUnknown(HealthProblem problem)
    {
        var target = problem.Target;
        return target.IsAttached && SystemOf(target) switch
        {
            null => !IsComplete,

            // These two replace each other, and do not depend on a reading.
            var system when problem.Kind == ProblemKinds.GatewayPartitioned =>
                SystemReach.IsDown(system.View) && target.Name == Gateway(),
            _ when problem.Kind == ProblemKinds.SystemAway && ReadByOthers.Contains(target.System) => false,
            { View.ReadAt: null } => true,
            var system when CoverageFindings.MayHide(system, problem) => true,
            _ when IsUnread(RowOf(target)) => true,
            _ when problem.Kind == ProblemKinds.ReaderStuck && ReaderFindings.MayPersist(problem, ReaderOf(target)) => true,

            // A gateway that has just started needs several polls to call a silent broker unreachable.
            var system when problem.Cause == SystemCauses.NoResponse =>
                system.Rows[SystemFacets.Members].Any(row => row.State == SystemStates.Unknown),
            var system => system.View.Gaps.Count > 0 && PrecedesDiscovery(problem, system) && target.Row is not null
                && RowOf(target) is null or { State: SystemStates.Unknown },
        };
    }

    public override DateTimeOffset ReadAt(HealthProblem problem) =>
        problem.Kind is ProblemKinds.SystemAway or ProblemKinds.GatewayPartitioned
            ? Now
            : SystemOf(problem.Target)?.View.ReadAt ?? Now;

    public override AlertEvidence? EvidenceOf(HealthProblem problem)
    {
        var servers = SystemOf(problem.Target)?.Rows[SystemFacets.Members].Where(_ => problem.Kind == ProblemKinds.SystemDegraded);
        var named = problem.Evidence.System?.Server;
        var server = servers?.FirstOrDefault(row => row.Name == named || row.State == SystemStates.Full);
        return AlertFigures.OfRow(server ?? RowOf(problem.Target), ReadAt(problem));
    }

    public override AlertEnding? EndingOf(HealthProblem problem)
    {
        var target = problem.Target;
        return (SystemOf(target), RowOf(target)) switch
        {
            _ when !target.IsAttached => null,
            (null, _) => new(AlertEndings.Removed, $"{target.System} was no longer attached.") { Detached = true },
            _ when problem.Kind == ProblemKinds.GatewayPartitioned && target.Name != Gateway() =>
                new(AlertEndings.Unobserved, $"Gateway {target.Name} stopped reporting."),
            _ when ReadByOthers.Contains(target.System) =>
                new(AlertEndings.Cleared, $"{target.System} responded to at least one gateway."),
            ({ View.Freshness: SystemFreshness.Live }, _) when problem.Kind == ProblemKinds.SystemAway =>
                new(AlertEndings.Cleared, $"{target.System} is back."),
            (_, null) when target is { Row: not null, Facet: SystemFacets.Lag or SystemFacets.Queues } =>
                new(AlertEndings.Removed, $"{target.System} no longer listed '{target.Name}'."),
            ({ } system, _) when problem.Kind == ProblemKinds.SystemDegraded => SystemEndings.Of(problem, system),
            _ when problem.Kind == ProblemKinds.SystemUnreadable =>
                new(AlertEndings.Cleared, $"The gateway no longer found a failing request to {target.System}."),
            _ when problem.Kind == ProblemKinds.SystemConflict =>
                new(AlertEndings.Cleared, $"{target.System} no longer reported the conflict."),
            (_, { } row) => AlertFigures.EndingOf(row),
            _ => null,
        };
    }

    public override SystemPicture? SystemOf(ProblemTarget target) =>
        Systems.FirstOrDefault(system => system.View.Name == target.System);

    public SystemRow? RowOf(ProblemTarget target) =>
        target.Row is null ? null : SystemOf(target)?.Find(target.Facet!, target.Row);

    public ReaderAssessment? ReaderOf(ProblemTarget target) => target.Facet == SystemFacets.Lag
        ? SystemOf(target)?.Readers.GetValueOrDefault(target.Row ?? "")?.Assessment
        : null;

    /// <summary>A group whose only doubt is a possible transaction marker has no backlog, and does not count.</summary>
    private static bool IsUnread(SystemRow? row) =>
        row is { State: SystemStates.Unknown } and ({ LastState: not null } or SystemLag { IsAtLeast: true });

    private bool PrecedesDiscovery(HealthProblem problem, SystemPicture system) => problem.Since < StartedAt
        || (problem.Since < system.FirstReadAt && Now - system.FirstReadAt < HealthRules.Recently);
}

/// <summary>Attached systems. A system that does not respond keeps the problems of its last reading.</summary>
internal sealed class SystemRules(SystemSet systems, SystemReach reach, GatewayId gateway, TimeProvider time) : IRuleArea
{
    /// <summary>
    /// A failover leaves two primaries until the former one is demoted. Sentinel takes up to 20 s for that. The time is
    /// shorter than the pause between two polls, so that it does not delay the alert of an unviewed system.
    /// </summary>
    private static readonly TimeSpan Failover = TimeSpan.FromSeconds(28);

    /// <summary>A gateway that has just started needs this time to compare its first poll with the other gateways.</summary>
    private static readonly TimeSpan FirstPoll = TimeSpan.FromSeconds(30);

    private readonly Restarts _restarts = new();
    private readonly FaultStarts _faults = new();
    private readonly DateTimeOffset _startedAt = time.GetUtcNow();

    AreaFacts IRuleArea.Read(DateTimeOffset now) => Read(now);

    public SystemFacts Read(DateTimeOffset now)
    {
        var isComplete = systems.HasStored;
        var isNew = now - _startedAt < HealthRules.Recently;
        var pictures = systems.Others.ToList();
        return new(pictures)
        {
            Now = now,
            IsComplete = isComplete,
            StartedAt = isNew ? _startedAt : null,
            ChangedAt = _restarts.OfSystems(pictures, now),
            NewFaults = _faults.Observe(pictures),
            ReadByOthers = reach.ReadByOthers,
            Gateway = () => gateway.Value,
        };
    }

    [Finds(ProblemKinds.SystemAway)]
    public static IEnumerable<Finding> Away(SystemFacts facts) =>
        from system in facts.Systems
        where SystemReach.IsDown(system.View) && !facts.ReadByOthers.Contains(system.View.Name)
        let firstPoll = system.View.ReadAt is null ? FirstPoll : default
        select new Finding(OfSystem(system.View.Name), FailureOf(system.View))
        {
            Grace = SystemReach.GraceOfStart(system.View, facts.StartedAt) ?? firstPoll,
        };

    [Finds(ProblemKinds.GatewayPartitioned)]
    public static IEnumerable<Finding> AwayOnlyHere(SystemFacts facts) =>
        from system in facts.Systems
        where SystemReach.IsDown(system.View) && facts.ReadByOthers.Contains(system.View.Name)
        select new Finding(OfGateway(system.View.Name, facts.Gateway()), FailureOf(system.View))
        {
            Grace = SystemReach.GraceOfStart(system.View, facts.StartedAt) ?? default,
        };

    [Finds(ProblemKinds.SystemDegraded)]
    public static IEnumerable<Finding> Degraded(SystemFacts facts) =>
        [.. RejectedWrites(facts), .. LeaderlessDatabases(facts), .. UnhealthyRows(facts), .. EvictedKeys(facts)];

    [Finds(ProblemKinds.SystemUnreadable)]
    public static IEnumerable<Finding> Unreadable(SystemFacts facts) =>
        facts.Systems.Select(system => CoverageFindings.Of(system, facts.Open)).OfType<Finding>();

    [Finds(ProblemKinds.SystemConflict)]
    public static IEnumerable<Finding> Conflicts(SystemFacts facts) =>
        from conflict in facts.Rows<SystemConflict>()
        select new Finding(Of(conflict), new() { System = new() { ConflictType = conflict.Type, Claims = conflict.Claims } })
        {
            Grace = conflict.Type == "two_primaries" ? Failover : default,
        };

    [Finds(ProblemKinds.ReaderStuck)]
    public static IEnumerable<Finding> StuckReaders(SystemFacts facts) =>
        facts.Readers.Where(ReaderFindings.IsStuck).Select(reader => ReaderFindings.Stuck(reader, facts));

    [Finds(ProblemKinds.ReaderBehind)]
    public static IEnumerable<Finding> ReadersBehind(SystemFacts facts) =>
        facts.Readers.Where(reader => reader.Assessment.IsBehind).Select(reader => ReaderFindings.Behind(reader, facts));

    private static ProblemEvidence FailureOf(SystemView system)
    {
        var gap = system.Gaps[0];
        var kind = system.Freshness == SystemFreshness.Denied ? FailureKinds.Denied : gap.Kind;
        return new() { System = new() { FailureKind = kind }, Error = gap.Why };
    }

    /// <summary>A row with a known cause has a finding of its own. A full one counts here as well.</summary>
    private static IEnumerable<Finding> UnhealthyRows(SystemFacts facts) =>
        from system in facts.Systems
        let members = Unexplained(system, SystemFacets.Members)
        let leaders = Unexplained(system, SystemFacets.Leaders)
        let full = system.Rows[SystemFacets.Members].Where(row => row.State == SystemStates.Full).ToList()
        let mayBeRestart = members <= 1 && full.Count == 0
            && !system.Rows[SystemFacets.Leaders].Any(row => row.State == SystemStates.Leaderless)
        let silent = system.Rows[SystemFacets.Members].Where(row => row.Cause == SystemCauses.NoResponse)
        let evidence = StateOf(system, full) with { UnhealthyMembers = members, UnhealthyLeaders = leaders }
        select new Finding(OfSystem(system.View.Name), new() { System = evidence }, members + leaders)
        {
            Cause = full.Concat(silent).FirstOrDefault()?.Cause,
            NewFaultAt = facts.NewFaults.GetValueOrDefault(system.View.Name),
            Grace = mayBeRestart ? Restarts.Grace : default,
            GraceFrom = facts.ChangedAt.GetValueOrDefault(system.View.Name),
        };

    private static SystemEvidence StateOf(SystemPicture system, List<SystemRow> full)
    {
        var unreachable = system.Rows[SystemFacets.Members].Where(row => row.IsSilent).ToList();
        return new()
        {
            Kind = system.View.Kind,
            Leaderless = system.Rows[SystemFacets.Leaders].Count(row => row.State == SystemStates.Leaderless),
            Unreachable = unreachable is [] ? null : unreachable.ConvertAll(row => row.Name),
            HavePeerContact = unreachable is [{ State: SystemStates.NotReachable }, ..],
            Full = full is [] ? null : full.ConvertAll(row => row.Name),
        };
    }

    private static int Unexplained(SystemPicture system, string facet) => system.View.Troubled.GetValueOrDefault(facet)
        - system.Rows[facet].Count(row => row is { Cause: not null, State: SystemStates.Ok }
            or { Cause: not (null or SystemCauses.NoResponse), State: SystemStates.Leaderless });

    /// <summary>A leader's row repeats the reason of its member, if members have reasons at all.</summary>
    private static IEnumerable<Finding> RejectedWrites(SystemFacts facts) =>
        from system in facts.Systems
        let members = system.Rows[SystemFacets.Members].Where(row => row.RejectsWrites is not null)
            .OrderBy(row => row.Type == "replica").ToList()
        let rows = members.Count > 0 ? members
            : system.Rows[SystemFacets.Leaders].Where(row => row.RejectsWrites is not null).ToList()
        where rows.Count > 0
        let evidence = new SystemEvidence
        {
            Server = rows[0].Name,
            Rejection = rows[0].RejectsWrites,
            IsUncertain = rows.TrueForAll(row => row.Cause == SystemCauses.NoResponse),
            OtherMembers = members.Count > 0 ? rows.Count - 1 : 0,
            OtherPartitions = members.Count > 0 ? 0 : rows.Count - 1,
        }
        select new Finding(OfSystem(system.View.Name, Writes), new() { System = evidence }, rows.Count)
        {
            IsCritical = true,
            Cause = rows[0].Cause,
            Grace = rows is [{ Type: "replica", Cause: SystemCauses.Loading }] ? Restarts.Grace : default,
        };

    private static IEnumerable<Finding> LeaderlessDatabases(SystemFacts facts) =>
        from cluster in facts.Rows<SystemLeader>()
        where cluster.Cause == SystemCauses.NoLeader
        let evidence = new SystemEvidence { Server = cluster.Name }
        select new Finding(Of(cluster), new() { System = evidence }, 1) { IsCritical = true, Cause = cluster.Cause };

    private static IEnumerable<Finding> EvictedKeys(SystemFacts facts) =>
        from system in facts.Systems
        let members = system.Rows[SystemFacets.Members].OfType<SystemMember>().Where(member => member.EvictedKeys > 0).ToList()
        where members.Count > 0
        let keys = members.Sum(member => member.EvictedKeys ?? 0)
        let evidence = new SystemEvidence { Server = members[0].Name, EvictedKeys = keys }
        select new Finding(OfSystem(system.View.Name, Evictions), new() { System = evidence }, keys) { Cause = Evictions };
}
