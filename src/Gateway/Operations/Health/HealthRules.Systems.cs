namespace Quorate.Gateway.Health;

/// <summary>The problems of other systems. One that does not answer keeps those of its last reading: nobody knows that they have ended.</summary>
internal static partial class HealthRules
{
    private static IEnumerable<Finding> SystemsAway(HealthFacts facts) =>
        from system in facts.Systems
        where system.View.Freshness is SystemFreshness.Down or SystemFreshness.Denied
        select new Finding(system.View.Name, $"{system.View.Name} cannot be read. {system.View.Gaps[0].Why}", Detail: system.View.Gaps[0].Why);

    private static IEnumerable<Finding> DegradedSystems(HealthFacts facts) =>
        from system in facts.Systems
        let members = system.View.Troubled.GetValueOrDefault(SystemFacets.Members)
        let leaders = system.View.Troubled.GetValueOrDefault(SystemFacets.Leaders)
        let full = string.Join(", ", system.Rows[SystemFacets.Members].Where(row => row.State == SystemStates.Full).Select(row => row.Name))
        select new Finding(
            system.View.Name,
            full != ""
                ? $"{system.View.Name} rejects writes because it is out of space on {full}."
                : $"{system.View.Name} has {Many(members, "unhealthy member")} and {Many(leaders, "leaderless or under-replicated partition")}.",
            members + leaders);

    private static IEnumerable<Finding> SystemsRejectingWrites(HealthFacts facts) =>
        from system in facts.Systems
        let rows = system.Rows[SystemFacets.Members].Concat(system.Rows[SystemFacets.Leaders]).Where(row => row.RejectsWrites is not null).ToList()
        where rows.Count > 0
        let others = rows.Count > 1 ? $" This also affects {Many(rows.Count - 1, rows[^1] is SystemMember ? "other member" : "other partition")}." : ""
        select new Finding($"{system.View.Name}/writes", $"{system.View.Name} rejects writes. {rows[0].RejectsWrites}{others}", rows.Count, rows[0].Name)
        {
            IsCritical = true,
        };

    private static IEnumerable<Finding> SystemConflicts(HealthFacts facts) =>
        from conflict in RowsOf<SystemConflict>(facts)
        let claims = string.Join("; ", conflict.Claims)
        select new Finding(conflict.Id, $"Conflict on '{conflict.Name}' in {conflict.System}: {conflict.Type.Replace('_', ' ')} ({claims}).", Detail: claims);

    private static IEnumerable<Finding> StuckReaders(HealthFacts facts) =>
        from reader in RowsOf<SystemLag>(facts)
        let isStuck = reader.State is SystemStates.Stopped or SystemStates.Stalled
        where isStuck || reader.Lost > 0
        let unit = reader.Unit[..^1]
        select new Finding(
            reader.Id,
            $"'{reader.Name}' in {reader.System} {(isStuck ? $"has {reader.State} and " : "")}is {Many(reader.Behind, unit)} behind '{reader.Reads}'."
                + (reader.Lost is { } lost ? $" It lost up to {Many(lost, unit)}, deleted unread." : "")
                + (reader.Caveats?.Contains(SystemCaveats.NoCommit) == true ? " Partitions without a commit count from their start." : ""),
            reader.Behind + (reader.Lost ?? 0));

    private static IEnumerable<Finding> ReadersBehind(HealthFacts facts) =>
        from reader in RowsOf<SystemLag>(facts)
        where reader.State is SystemStates.Slow or SystemStates.CatchingUp
        select new Finding(reader.Id, $"'{reader.Name}' in {reader.System} is {Many((long)reader.BehindSeconds, "second")} behind '{reader.Reads}'.", Math.Round(reader.BehindSeconds));

    private static IEnumerable<Finding> UntrimmedLog(HealthFacts facts) => facts.Topology.Engine is { SnapshotFailure: { } why } engine
        ? [new(null, $"The log in {engine.Address} cannot be trimmed and keeps growing. {why}", Detail: why)]
        : facts.Topology.Consortium?.Blocks.SnapshotFailure is { } error
        ? [new(null, $"Old blocks cannot be trimmed, because the snapshot failed. {error}", Detail: error)]
        : [];

    private static IEnumerable<TRow> RowsOf<TRow>(HealthFacts facts) => facts.Systems.SelectMany(system => system.Rows[SystemFacets.Of(typeof(TRow))]).Cast<TRow>();
}
