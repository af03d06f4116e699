using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Gateway.Operations.Archive.Sqlite;
using static System.FormattableString;

namespace Quorate.Gateway.Operations.Upgrades;

/// <summary>
/// Converts the points that releases up to 0.7.0 archived into blocks. Each transaction moves one tier of a few series,
/// so an interrupted conversion resumes where it stopped, and several gateways can run it at the same time.
/// </summary>
internal sealed class PointConversion(OldPointTables tables, ISet<CorruptRow> corrupt)
{
    /// <summary>A series has up to 43,200 points in a tier, and a transaction must end within the limit of a read.</summary>
    private const int SeriesPerTransaction = 8;

    /// <param name="corrupt">Receives what cannot be read.</param>
    /// <param name="onFound">Called if there is something to convert.</param>
    public static async Task RunAsync(
        ArchiveOptions options, ISet<CorruptRow> corrupt, Action onFound, CancellationToken cancel)
    {
        await using var tables = new OldPointTables(options);
        await tables.OpenAsync(cancel);
        var conversion = new PointConversion(tables, corrupt);
        await conversion.UnlessCorruptAsync(async () =>
        {
            foreach (var metric in (await tables.SeriesAsync(cancel)).GroupBy(series => (series.Region, series.Name)))
            {
                onFound();
                foreach (var some in metric.Chunk(SeriesPerTransaction))
                {
                    await conversion.ConvertAsync(some, cancel);
                }
            }

            await tables.DropPartitionsAsync(cancel);
        });
    }

    private static string IdsOf(SeriesRow[] series) => string.Join(", ", series.Select(each => Invariant($"{each.Id}")));

    private static byte[] Encode(int step, IEnumerable<PointRow> points) =>
        SeriesCodec.EncodePoints(step, [.. PointRow.MergeByTime(points).OrderBy(point => point.At)]);

    /// <param name="series">Of one metric and region.</param>
    private async Task ConvertAsync(SeriesRow[] series, CancellationToken cancel)
    {
        var isWhole = true;
        foreach (var (step, _) in PointRow.Tiers)
        {
            isWhole &= await UnlessCorruptAsync(() => MoveAsync(series, step, cancel));
        }

        if (isWhole)
        {
            await tables.ExecuteAsync($"DELETE FROM series WHERE id IN ({IdsOf(series)})", cancel);
        }
        else if (series.Length > 1)
        {
            // The corrupt page may belong to only one of them.
            foreach (var one in series)
            {
                await ConvertAsync([one], cancel);
            }
        }
    }

    private async Task MoveAsync(SeriesRow[] series, int step, CancellationToken cancel)
    {
        await using var transaction = await tables.BeginAsync(cancel);
        if (!tables.IsSqlite)
        {
            // This row excludes rollups and other conversions. A paused gateway must not hold it for long.
            await tables.ExecuteAsync("SET LOCAL idle_in_transaction_session_timeout = '30s'", cancel);
            await AdvanceAsync("rollup", long.MaxValue, cancel);
        }

        var points = await tables.TakeAsync(step, IdsOf(series), corrupt, cancel);
        var labels = series.ToDictionary(each => each.Id, each => each.Text[each.Name.Length..]);
        var metric = BlockRow.MetricOf(series[0].Region, series[0].Name);
        foreach (var window in points.GroupBy(point => BlockRow.StartOf(step, point.At)))
        {
            var encoded = window.GroupBy(point => labels[point.Series]).ToDictionary(each => each.Key, each => Encode(step, each));

            // Readers merge the parts of a window, so the blocks that it already has stay as they are.
            var parts = Invariant($"FROM blocks WHERE step = {step} AND at = {window.Key} AND metric = {metric}");
            var row = Invariant($"{step}, {window.Key}, {metric}, coalesce(max(part) + 1, 0), @data");
            await tables.ExecuteAsync($"INSERT INTO blocks SELECT {row} {parts}", cancel, Bundle.Seal(encoded));
        }

        if (points.Count > 0)
        {
            // Those releases did not record a series that stayed at zero.
            await AdvanceAsync(ArchiveDatabase.ZerosRow, points.Max(point => point.LastAt) + 1, cancel);
        }

        await transaction.CommitAsync(cancel);
    }

    private Task AdvanceAsync(string position, long value, CancellationToken cancel) => tables.ExecuteAsync(
        Invariant($"INSERT INTO positions VALUES ('{position}', {value}) ")
        + "ON CONFLICT (name) DO UPDATE SET value = excluded.value WHERE positions.value <= excluded.value",
        cancel);

    /// <summary>What is on a corrupt page of SQLite stays unconverted, and must not block the rest of the archive.</summary>
    private async Task<bool> UnlessCorruptAsync(Func<Task> convert)
    {
        try
        {
            await convert();
            return true;
        }
        catch (Exception error) when (tables.IsSqlite && (SqliteArchive.IsCorruptPage(error) || CorruptRow.IsCause(error)))
        {
            corrupt.Add(CorruptRow.Page);
            return false;
        }
    }
}
