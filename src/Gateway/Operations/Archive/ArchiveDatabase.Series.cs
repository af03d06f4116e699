using Quorate.Gateway.Operations.Archive.Blocks;

namespace Quorate.Gateway.Operations.Archive;

/// <summary>Reads series from blocks and from pending batches.</summary>
internal abstract partial class ArchiveDatabase
{
    /// <summary>The row of <c>positions</c> for <see cref="ZerosRecordedSinceAsync"/>.</summary>
    public const string ZerosRow = "fence zeros since";

    /// <summary>Before this Unix second, a series that stayed at zero has no points.</summary>
    public Task<long> ZerosRecordedSinceAsync(CancellationToken cancel) => PositionAsync(ZerosRow, cancel);

    /// <summary>
    /// The series that have samples between two Unix seconds, rounded outwards to hours, each with its highest value.
    /// The result can include some that the selector does not match.
    /// </summary>
    public Task<List<SeriesPeak>> SeriesAsync(
        SeriesSelector selector, string region, long from, long to, CancellationToken cancel)
    {
        var hour = PointRow.Tiers[^1].Step;
        var start = from / hour * hour;
        var end = (to / hour * hour) + hour;
        return PeaksAsync(hour, selector, region, start, end, cancel);
    }

    /// <summary>All series of a metric.</summary>
    public Task<List<SeriesPeak>> SeriesAsync(
        string name, string region, long from, long to, CancellationToken cancel) =>
        SeriesAsync(new SeriesSelector(name, []), region, from, to, cancel);

    /// <summary>
    /// The series whose blocks of one tier have points from a Unix second until before another. The result can include
    /// some that the selector does not match.
    /// </summary>
    public async Task<List<SeriesPeak>> PeaksAsync(
        int step, SeriesSelector selector, string region, long from, long to, CancellationToken cancel)
    {
        var name = selector.Name;
        var mayMatch = PrefilterOf(selector);
        var peaks = new Dictionary<string, double>();
        var blocks = await BlocksAsync(step, BlockRow.MetricOf(region, name), from, to, cancel);
        foreach (var (labels, bytes) in PointsIn(blocks, mayMatch, cancel))
        {
            Raise(labels, SeriesCodec.DecodeMaxima(step, bytes, from, to));
        }

        foreach (var series in SamplesIn(blocks, BlockRow.NameOf(region, name), mayMatch, cancel))
        {
            cancel.ThrowIfCancellationRequested();
            var points = PointRow.Of(step, 0, [SeriesCodec.DecodeSamples(series)]);
            Raise(series.Key, points.Where(point => point.At >= from && point.At < to).Select(point => point.Max));
        }

        return [.. peaks.Select(peak => SeriesPeak.Of(region, name + peak.Key, peak.Value))];

        void Raise(string labels, IEnumerable<double> values)
        {
            if (values.Any())
            {
                peaks[labels] = Math.Max(values.Max(), peaks.GetValueOrDefault(labels, double.MinValue));
            }
        }
    }

    /// <param name="series">Of the named metric.</param>
    /// <param name="from">In Unix seconds, inclusive.</param>
    /// <param name="to">In Unix seconds, exclusive.</param>
    public async Task<List<PointRow>> PointsAsync(
        int step, string name, string region, List<SeriesPeak> series, long from, long to, CancellationToken cancel)
    {
        var ids = series.ToDictionary(each => each.Text[name.Length..], each => each.Id);
        List<PointRow> points = [];
        var blocks = await BlocksAsync(step, BlockRow.MetricOf(region, name), from, to, cancel);
        foreach (var (labels, bytes) in PointsIn(blocks, ids.ContainsKey, cancel))
        {
            points.AddRange(SeriesCodec.DecodePoints(step, ids[labels], bytes));
        }

        var pending = SamplesIn(blocks, BlockRow.NameOf(region, name), ids.ContainsKey, cancel);
        foreach (var (labels, id) in ids)
        {
            points.AddRange(PointRow.Of(step, id, [SeriesCodec.DecodeSamples(pending[labels])]));
        }

        var bySeries = points.Where(point => point.At >= from && point.At < to).GroupBy(point => point.Series);
        return [.. bySeries.SelectMany(PointRow.MergeByTime)];
    }

    /// <summary>
    /// Reads the blocks of a metric that overlap a period, and all pending rows. It must be one statement, because a
    /// rollup between two would hide samples or count them twice.
    /// </summary>
    protected abstract Task<List<BlockRow>> BlocksAsync(
        int step, long metric, long from, long to, CancellationToken cancel);

    /// <summary>Searches the stored text of the labels, because parsing each would cost more than decoding.</summary>
    private static Predicate<string> PrefilterOf(SeriesSelector selector)
    {
        var wanted = selector.Labels.Select(label => new SeriesSelector("", [label]).Text[1..^1]).ToList();
        return labels => wanted.TrueForAll(label => labels.Contains(label, StringComparison.Ordinal));
    }

    private IEnumerable<KeyValuePair<string, byte[]>> PointsIn(
        List<BlockRow> blocks, Predicate<string> keeps, CancellationToken cancel)
    {
        var rolledUp = blocks.Where(block => block.Step != BlockRow.Pending).OrderBy(block => block.Part);
        return rolledUp.SelectMany(block => SeriesIn(block, _ => true, keeps, cancel) ?? []);
    }

    /// <summary>
    /// The samples of one metric by labels, oldest first: of two samples with one time, the later one wins.
    /// </summary>
    private ILookup<string, byte[]> SamplesIn(
        List<BlockRow> blocks, string metric, Predicate<string> keeps, CancellationToken cancel)
    {
        var pending = blocks.Where(block => block.Step == BlockRow.Pending).OrderBy(block => block.At);
        return pending.SelectMany(block => SeriesIn(block, name => name == metric, keeps, cancel) ?? [])
            .ToLookup(entry => entry.Key, entry => entry.Value);
    }

    /// <summary>The encoded series of a block, by labels. Every reader of blocks finds corruption here.</summary>
    /// <param name="hasMetric">Selects the metrics of a pending batch.</param>
    /// <returns>Null if the block is corrupt.</returns>
    private List<KeyValuePair<string, byte[]>>? SeriesIn(
        BlockRow block, Predicate<string> hasMetric, Predicate<string> keeps, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        try
        {
            var entries = Bundle.Unpack(block.Data);
            if (block.Step == BlockRow.Pending)
            {
                entries = entries.Where(metric => hasMetric(metric.Key))
                    .SelectMany(metric => Bundle.Unpack(metric.Value));
            }

            var series = entries.Where(entry => keeps(entry.Key)).ToList();
            foreach (var (_, bytes) in Bundle.IsSealed(block.Data) ? [] : series)
            {
                SeriesCodec.Verify(block.Step, bytes);
            }

            return series;
        }
        catch (Exception error) when (CorruptRow.IsCause(error))
        {
            Corrupt.Add(CorruptRow.Of(block));
            return null;
        }
    }
}
