using System.Text.Json.Nodes;
using Quorate.Gateway.Operations.Upgrades;
using Quorate.Server.Platform.Stored;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>
/// The stored form of an <see cref="OverviewSnapshot"/>. One member has the rows of all sources, by their type. The
/// lists of rows in its totals are empty.
/// </summary>
internal static class ArchivedOverview
{
    private const string RowsMember = "sourceRows";

    public static JsonObject Pack(OverviewSnapshot snapshot)
    {
        var sources = snapshot.Sources.Select(each => each.WithRows((_, _) => []));
        var totals = snapshot.Compact() with { Sources = [.. sources] };
        var stored = JsonSerializer.SerializeToNode(totals, StoredJson.Lenient)!.AsObject();
        stored[RowsMember] = JsonSerializer.SerializeToNode(snapshot.Sources.Select(RowsOf), StoredJson.Lenient);
        return stored;
    }

    /// <summary>Otherwise it has only the figures of <see cref="OldOverviewRows"/>.</summary>
    public static bool HasWholeRows(JsonObject stored) => stored.ContainsKey(RowsMember);

    public static OverviewSnapshot Unpack(JsonObject stored)
    {
        var totals = stored.DeepClone().AsObject();
        var rows = HasWholeRows(stored) ? Read(stored[RowsMember]!) : OldOverviewRows.Take(totals);
        var snapshot = totals.Deserialize<OverviewSnapshot>(StoredJson.Lenient)!;
        var sources = snapshot.Sources.Zip(rows, (source, own) =>
            source.WithRows((facet, _) => own.Where(row => SystemFacets.Of(row.GetType()) == facet)));
        return snapshot with { Sources = [.. sources] };
    }

    private static List<List<SystemRow>> Read(JsonNode stored) =>
        stored.Deserialize<List<SourceRows>>(StoredJson.Lenient)!.ConvertAll<List<SystemRow>>(
            rows => [.. rows.Members, .. rows.Leaders, .. rows.Locks, .. rows.Queues, .. rows.Lag, .. rows.Conflicts]);

    private static SourceRows RowsOf(SourceSummary source)
    {
        var rows = source.Facets.Values.SelectMany(totals => totals.Rows.Concat(totals.Elections?.Rows ?? [])).ToList();
        return new(
            [.. rows.OfType<SystemMember>()],
            [.. rows.OfType<SystemLeader>()],
            [.. rows.OfType<SystemLock>()],
            [.. rows.OfType<SystemQueue>()],
            [.. rows.OfType<SystemLag>()],
            [.. rows.OfType<SystemConflict>()]);
    }

    /// <summary>The stored format. Members can be added but not renamed.</summary>
    private sealed record SourceRows(
        SystemMember[] Members, SystemLeader[] Leaders, SystemLock[] Locks, SystemQueue[] Queues, SystemLag[] Lag,
        SystemConflict[] Conflicts);
}
