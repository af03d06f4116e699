using Quorate.Gateway.Operations.Archive;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.History;

/// <summary>Reads all series of a query in the order of their names, in batches that bound the memory.</summary>
internal sealed class SeriesExport
{
    private const int BatchSize = 100;

    private string _lastName = "";
    private bool _hasMore = true;

    /// <summary>The periods whose points were corrupt or evicted, in the batches so far.</summary>
    public List<TimeGap> Lost { get; } = [];

    public async IAsyncEnumerable<SeriesLine> ReadAsync(SeriesQuery query, HttpContext context)
    {
        var services = context.RequestServices;
        var archive = services.GetRequiredService<ArchiveStore>();
        var region = services.GetRequiredService<Region>().Id;
        var rights = context.Rights();

        // The time selects the resolution, which must be the same in all batches.
        var now = services.GetRequiredService<TimeProvider>().GetUtcNow();
        var batch = query with { Export = this };
        while (_hasMore)
        {
            var view = await archive.ReadAsync(
                (database, cancel) => batch.ReadAsync(database, region, rights, now, cancel), context.RequestAborted);
            foreach (var line in view.Lines)
            {
                yield return line;
            }
        }
    }

    /// <param name="series">All matching series, ordered by name.</param>
    /// <returns>The ids of the next batch.</returns>
    public List<long> TakeBatch(IEnumerable<(long Id, string Name)> series)
    {
        var batch = series.Where(each => string.CompareOrdinal(each.Name, _lastName) > 0).Take(BatchSize).ToList();
        _hasMore = batch.Count == BatchSize;
        if (_hasMore)
        {
            _lastName = batch[^1].Name;
        }

        return batch.ConvertAll(each => each.Id);
    }
}
