using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.History;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>Archives the evaluated rows of every region with each snapshot of the overview, and reads them as <see cref="StateEvaluator"/> does.</summary>
internal sealed class RowHistory(
    StateEvaluator evaluator, RecordingLog recording, ArchiveStore archive, ArchiveWriter writer, RegionSet regions,
    RegionServices services)
{
    /// <summary>The gateway's own region comes first, as in <see cref="StateEvaluator"/>.</summary>
    private IEnumerable<string> AllRegions => regions.Options.All.OrderBy(id => id != regions.First.Id);

    /// <summary>Returns one record for each region and facet. Regions in this process are read before the first await, and compressed after it.</summary>
    public async Task<List<RecordRow>> TakeAsync(SnapshotId snapshot)
    {
        var parts = await Task.WhenAll(AllRegions.SelectMany(_ => SystemFacets.All, async (region, facet) =>
        {
            var topology = facet == SystemFacets.Members && regions.Find(region) is { } served
                ? services.Of(served).GetRequiredService<ITopologySource>().Current
                : null;
            return (Key: KeyOf(snapshot, region, facet), Facet: new ArchivedFacet(await evaluator.ReadAsync(facet, region, isWatched: false), topology));
        }));
        return await Task.Run(() => parts.Select(part => RecordRow.Of(
            RecordKinds.Rows, regions.First.Id, snapshot.At, part.Key, part.Facet.Pack(snapshot.At))).ToList());
    }

    /// <param name="region">Null for all regions.</param>
    /// <returns>The state, which is not filtered by permissions.</returns>
    /// <exception cref="RefusedRequestException">That time was not recorded, or the archive is unavailable.</exception>
    public async Task<FacetState> ReadAsync(string facet, string? region, DateTimeOffset at, CancellationToken cancel)
    {
        var snapshot = await recording.FindAsync(at, cancel) ?? throw Missing(at, RecordKinds.OverviewSamples);
        var parts = new List<(string Region, ArchivedFacet? Facet)>();
        foreach (var id in region is null ? AllRegions : [region])
        {
            parts.Add((id, await archive.ReadAsync((database, limit) => ReadAsync(database, snapshot, id, facet, limit), cancel)));
        }

        if (parts.TrueForAll(part => part.Facet is null))
        {
            throw Missing(at, RecordKinds.Rows, RecordKinds.Picture);
        }

        var states = parts.ConvertAll(part => part.Facet?.State ?? new FacetState(
            facet, [], [new(SystemView.Own, IdOf(part.Region), UnknownReasons.Partial, "The region's rows were not recorded at that time.", null)], [], []));
        var merged = states is [var only] ? only : FacetState.Merge(states);
        return merged with
        {
            Rows = facet is SystemFacets.Locks or SystemFacets.Conflicts ? [.. merged.Rows.Select(Hide)] : merged.Rows,
            RecordedAt = snapshot.At,
            Topologies = facet == SystemFacets.Members ? [.. parts.Select(part => part.Facet?.Topology).OfType<Topology>()] : null,
        };
    }

    /// <summary>Lock holders can have been archived under a laxer policy. The system's latest one applies to them.</summary>
    public bool HidesHolders(string system, string? region)
    {
        if (system == SystemView.Own)
        {
            return false;
        }

        // The policy of a system in another process is not known here.
        var served = region is null ? regions.First : regions.Find(region);
        return served is null
            || services.Of(served).GetRequiredService<IPayloadPolicies>().LastPolicyOf(system, recorded: null) is not null;
    }

    private static string KeyOf(SnapshotId snapshot, string region, string facet) => RecordRow.KeyOf($"{snapshot.Gateway}\n{region}\n{facet}");

    private SystemRow Hide(SystemRow row) => HidesHolders(row.System, row.Region) ? PayloadViews.Hide(row) : row;

    private RefusedRequestException Missing(DateTimeOffset at, params string[] kinds) =>
        new(SnapshotAbsence.Explain(at, writer, kinds));

    private string? IdOf(string region) => regions.Options.AreOff ? null : region;

    /// <summary>SQLite evicts the rows first. Without them, the smaller history snapshot supplies what it has.</summary>
    private async Task<ArchivedFacet?> ReadAsync(
        ArchiveDatabase database, SnapshotId snapshot, string region, string facet, CancellationToken cancel)
    {
        var query = snapshot.Query(RecordKinds.Rows, regions.First.Id, KeyOf(snapshot, region, facet));
        foreach (var record in await database.RecordsAsync(query, cancel))
        {
            try
            {
                return ArchivedFacet.Unpack(facet, record.Read<byte[]>());
            }
            catch (Exception error) when (CorruptRow.IsCause(error))
            {
                database.Corrupt.Add(CorruptRow.Of(record));
            }
        }

        var past = await Pictures.DrawAsync(database, region, snapshot.At, Rights.All, cancel);
        return past is null ? null : ArchivedFacet.Of(facet, IdOf(region), past);
    }
}
