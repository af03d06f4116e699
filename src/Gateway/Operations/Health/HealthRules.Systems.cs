using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Health;

/// <summary>The problems of other systems. One that does not answer keeps those of its last reading: nobody knows that they have ended.</summary>
internal static partial class HealthRules
{
    private static IEnumerable<Finding> SystemsAway(HealthFacts facts) =>
        from system in facts.Systems
        where system.View.Freshness is SystemFreshness.Down or SystemFreshness.Denied
        let state = system.View.Freshness == SystemFreshness.Denied ? "denies access" : "is unreachable"
        select new Finding(system.View.Name, $"{system.View.Name} {state}.", Detail: system.View.Gaps[0].Why);

    private static IEnumerable<Finding> SystemFaults(HealthFacts facts) =>
        [.. SystemsRejectingWrites(facts), .. LeaderlessDatabases(facts), .. DegradedSystems(facts), .. Evictions(facts)];

    /// <summary>A row with a known cause has a finding of its own. A full one counts here as well.</summary>
    private static IEnumerable<Finding> DegradedSystems(HealthFacts facts) =>
        from system in facts.Systems
        let members = Unexplained(system, SystemFacets.Members)
        let leaders = Unexplained(system, SystemFacets.Leaders)
        let full = system.Rows[SystemFacets.Members].Where(row => row.State == SystemStates.Full).ToList()
        select new Finding(
            system.View.Name,
            full.Count > 0
                ? $"{system.View.Name} rejects writes because it is out of space on {string.Join(", ", full.Select(row => row.Name))}."
                : $"{system.View.Name} has {Many(members, "unhealthy member")} and {Many(leaders, "leaderless or under-replicated partition")}.",
            members + leaders)
        {
            Cause = full.FirstOrDefault()?.Cause,
        };

    private static int Unexplained(SystemPicture system, string facet) => system.View.Troubled.GetValueOrDefault(facet)
        - system.Rows[facet].Count(row => row is { Cause: not null, State: SystemStates.Ok or SystemStates.Leaderless });

    /// <summary>A leader's row repeats the reason of its member, if members have reasons at all.</summary>
    private static IEnumerable<Finding> SystemsRejectingWrites(HealthFacts facts) =>
        from system in facts.Systems
        let members = system.Rows[SystemFacets.Members].Where(row => row.RejectsWrites is not null).OrderBy(row => row.Type == "replica").ToList()
        let rows = members.Count > 0 ? members : system.Rows[SystemFacets.Leaders].Where(row => row.RejectsWrites is not null).ToList()
        where rows.Count > 0
        let others = rows.Count > 1 ? $" This also affects {Many(rows.Count - 1, members.Count > 0 ? "other member" : "other partition")}." : ""
        select new Finding($"{system.View.Name}/writes", $"{system.View.Name} rejects writes. {rows[0].RejectsWrites}{others}", rows.Count, rows[0].Name)
        {
            IsCritical = true,
            Cause = rows[0].Cause,
        };

    private static IEnumerable<Finding> LeaderlessDatabases(HealthFacts facts) =>
        from cluster in RowsOf<SystemLeader>(facts)
        where cluster.Cause == SystemCauses.NoLeader
        let message = $"The Patroni cluster '{cluster.Name}' in {cluster.System} has no leader, so its PostgreSQL servers may reject writes."
        select new Finding(cluster.Id, message, 1, cluster.Name) { IsCritical = true, Cause = cluster.Cause };

    private static IEnumerable<Finding> Evictions(HealthFacts facts) =>
        from system in facts.Systems
        let members = system.Rows[SystemFacets.Members].OfType<SystemMember>().Where(member => member.EvictedKeys > 0).ToList()
        where members.Count > 0
        let keys = members.Sum(member => member.EvictedKeys ?? 0)
        let message = $"{system.View.Name} evicted {Many(keys, "key")} in the last {SystemMember.EvictionMinutes} minutes. Locks and queues may be lost."
        select new Finding($"{system.View.Name}/evictions", message, keys, members[0].Name) { Cause = SystemCauses.Evictions };

    private static IEnumerable<Finding> SystemConflicts(HealthFacts facts) =>
        from conflict in RowsOf<SystemConflict>(facts)
        let claims = string.Join("; ", conflict.Claims)
        select new Finding(conflict.Id, $"Conflict on '{conflict.Name}' in {conflict.System}: {conflict.Type.Replace('_', ' ')} ({claims}).", Detail: claims);

    /// <summary>A gateway that has just started needs some time to detect a stall. Until it sees progress, it keeps the known alerts.</summary>
    private static IEnumerable<Finding> StuckReaders(HealthFacts facts) =>
        from reader in RowsOf<SystemLag>(facts)
        let isKept = reader is { State: SystemStates.CatchingUp, CaughtUpInSeconds: null } && facts.Known.ContainsKey((ProblemKinds.ReaderStuck, reader.Id))
        let state = isKept ? SystemStates.Stalled : reader.State
        let isStuck = state is SystemStates.Stopped or SystemStates.Stalled
        where isStuck || reader.Lost > 0
        let unit = reader.Unit[..^1]
        select new Finding(
            reader.Id,
            $"'{reader.Name}' in {reader.System} {(isStuck ? $"has {state} and " : "")}is {Many(reader.Behind, unit)} behind '{reader.Reads}'."
                + (reader.Lost is { } lost ? $" It lost up to {Many(lost, unit)}, deleted unread." : "")
                + (reader.Caveats?.Contains(SystemCaveats.NoCommit) == true ? " Partitions without a commit count from their start." : ""),
            reader.Behind + (reader.Lost ?? 0))
        {
            Cause = reader.Lost > 0 ? SystemCauses.RecordsLost : null,
        };

    private static IEnumerable<Finding> ReadersBehind(HealthFacts facts) =>
        from reader in RowsOf<SystemLag>(facts)
        where reader.State is SystemStates.Slow or SystemStates.CatchingUp
        select new Finding(reader.Id, $"'{reader.Name}' in {reader.System} is {Many((long)reader.BehindSeconds, "second")} behind '{reader.Reads}'.", Math.Round(reader.BehindSeconds));

    private static IEnumerable<Finding> UntrimmedLog(HealthFacts facts) => facts.Topology.Engine is { SnapshotFailure: { } why } engine
        ? [new(null, $"The log in {engine.Address} cannot be trimmed and keeps growing.", Detail: why)]
        : facts.Topology.Consortium?.Blocks.SnapshotFailure is { } error
        ? [new(null, "Old blocks cannot be trimmed, because the snapshot failed.", Detail: error)]
        : [];

    private static IEnumerable<TRow> RowsOf<TRow>(HealthFacts facts) => facts.Systems.SelectMany(system => system.Rows[SystemFacets.Of(typeof(TRow))]).Cast<TRow>();
}
