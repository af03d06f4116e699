using System.Collections.Concurrent;
using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive;

/// <summary>Merges pending batches into the blocks of every tier.</summary>
internal abstract partial class ArchiveDatabase
{
    /// <summary>Every query decodes all pending batches, and every rollup rewrites the open blocks.</summary>
    public const int RollupBatches = 60;

    private const long RollupMs = 300_000;

    public async Task<bool> IsRollupDueAsync(CancellationToken cancel)
    {
        var pending = await PendingAsync(RollupBatches, cancel);
        return pending.Count == RollupBatches || (pending is [var first, .., var last] && last - first >= RollupMs);
    }

    /// <param name="limit">The number of batches, which are taken oldest first.</param>
    public async Task RollUpAsync(int limit, CancellationToken cancel)
    {
        await using var transaction = await BeginTransactionAsync(cancel);
        await BoundTransactionAsync(cancel);

        // The election does not exclude the gateways of other regions.
        await AdvanceAsync(new("rollup", long.MaxValue), cancel);
        var numbers = await PendingAsync(limit, cancel);
        if (numbers.Count == 0)
        {
            return;
        }

        var batches = await WindowsAsync(BlockRow.Pending, numbers[0], numbers[^1], cancel);
        var stored = new Dictionary<(int Step, long At), List<BlockRow>>();
        List<object[]> rows = [];
        foreach (var bundles in MetricsIn(batches, cancel))
        {
            var metric = RecordRow.HashOf(bundles.Key);
            foreach (var added in EncodeTiers(bundles, cancel).GroupBy(each => (each.Step, each.At)))
            {
                var (step, at) = added.Key;
                if (!stored.ContainsKey(added.Key))
                {
                    stored[added.Key] = await WindowsAsync(step, at, at, cancel);
                }

                var open = stored[added.Key].Where(block => block.Metric == metric).MaxBy(block => block.Part);
                rows.Add(Extend(open, added, metric, cancel).ToValues());
            }
        }

        // By key, because another gateway can have added an older batch meanwhile.
        var keys = string.Join(", ", batches.Select(row => FormattableString.Invariant($"({row.At}, {row.Metric})")));
        await ExecuteAsync(Sql($"DELETE FROM blocks WHERE step = 0 AND (at, metric) IN (VALUES {keys})"), cancel);
        const string Replace = "ON CONFLICT (step, at, metric, part) DO UPDATE SET data = excluded.data";

        // The blocks of a tier expire together, so they should share pages.
        await InsertAsync("blocks", [.. rows.OrderBy(row => row[0])], Replace, cancel);
        await CommitAsync(cancel);
    }

    /// <summary>The numbers of the oldest pending batches, in order.</summary>
    protected abstract Task<List<long>> PendingAsync(int limit, CancellationToken cancel);

    /// <summary>The rows of all metrics whose <see cref="BlockRow.At"/> is in an inclusive range.</summary>
    protected abstract Task<List<BlockRow>> WindowsAsync(int step, long first, long last, CancellationToken cancel);

    /// <summary>
    /// Only one series is decoded at a time, which keeps the heap small. Series with equal samples share the result.
    /// </summary>
    private static IEnumerable<Addition> EncodeTiers(IEnumerable<byte[]> bundles, CancellationToken cancel)
    {
        var encoded = new ConcurrentDictionary<string, List<Addition>>();
        foreach (var series in bundles.SelectMany(Bundle.Unpack).ToLookup(entry => entry.Key, entry => entry.Value))
        {
            cancel.ThrowIfCancellationRequested();
            foreach (var addition in encoded.GetOrAdd(KeyOf(series), _ => [.. EncodeTiers(series)]))
            {
                yield return addition with { Labels = series.Key };
            }
        }
    }

    private static IEnumerable<Addition> EncodeTiers(IGrouping<string, byte[]> series)
    {
        var samples = SeriesCodec.DecodeSamples(series);
        foreach (var (step, _) in PointRow.Tiers)
        {
            foreach (var window in PointRow.Of(step, 0, [samples]).GroupBy(each => BlockRow.StartOf(step, each.At)))
            {
                yield return new(step, window.Key, series.Key, SeriesCodec.EncodePoints(step, [.. window]));
            }
        }
    }

    private static string KeyOf(params IEnumerable<byte[]> parts) =>
        string.Join(' ', parts.Select(part => Convert.ToBase64String(part)));

    private static byte[] Merge(int step, byte[] earlier, byte[] added)
    {
        var both = SeriesCodec.DecodePoints(step, 0, earlier).Concat(SeriesCodec.DecodePoints(step, 0, added));
        return SeriesCodec.EncodePoints(step, [.. PointRow.MergeByTime(both)]);
    }

    /// <summary>
    /// The bundles of each metric, oldest first. A corrupt batch is left out, and deleted with the others.
    /// </summary>
    private ILookup<string, byte[]> MetricsIn(List<BlockRow> batches, CancellationToken cancel)
    {
        // The checksum of a sealed batch covers its metrics, so they need not be unpacked twice.
        var intact =
            batches.Where(row => SeriesIn(row, _ => !Bundle.IsSealed(row.Data), _ => true, cancel) is not null);
        return intact.OrderBy(row => row.At).SelectMany(row => Bundle.Unpack(row.Data))
            .ToLookup(entry => entry.Key, entry => entry.Value);
    }

    /// <param name="open">
    /// The window's last block. If it is full or corrupt, it stays, and the next part begins.
    /// </param>
    private BlockRow Extend(
        BlockRow? open, IGrouping<(int Step, long At), Addition> additions, long metric, CancellationToken cancel)
    {
        var block = new BlockRow(additions.Key.Step, additions.Key.At, metric, (open?.Part + 1) ?? 0, []);
        Dictionary<string, byte[]> series = [];
        var hasRoom = open is { Data.Length: < BlockRow.FullBytes };
        var stored = hasRoom ? SeriesIn(open!, _ => true, _ => true, cancel) : null;
        if (stored is not null)
        {
            block = open!;
            series = stored.DistinctBy(entry => entry.Key).ToDictionary();
        }

        var merged = new ConcurrentDictionary<string, byte[]>();
        foreach (var (step, _, labels, added) in additions)
        {
            var earlier = series.GetValueOrDefault(labels);
            series[labels] = added;
            if (earlier is not null)
            {
                series[labels] = merged.GetOrAdd(KeyOf(earlier, added), _ => Merge(step, earlier, added));
            }
        }

        return block with { Data = Bundle.Seal(series) };
    }

    private sealed record Addition(int Step, long At, string Labels, byte[] Points);
}
