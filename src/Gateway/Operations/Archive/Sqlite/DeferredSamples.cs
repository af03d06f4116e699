namespace Quorate.Gateway.Archive;

/// <summary>
/// The samples that are in the buffer on disk, but not yet in SQLite. A write rewrites up to four pages for each
/// series, however few samples it adds. The writer therefore collects several batches, and queries include them.
/// </summary>
/// <param name="Gateway">The name of the position that says which batches the database has.</param>
internal sealed record DeferredSamples(string Gateway)
{
    public static readonly DeferredSamples None = new("");

    public IEnumerable<ArchiveBatch> Batches => Parts.Select(part => part.Batch);

    private Part[] Parts { get; init; } = [];

    public DeferredSamples With(string gateway, IEnumerable<ArchiveBatch> batches) =>
        new(gateway) { Parts = [.. Parts, .. batches.Select(batch => new Part(batch with { Records = [] }))] };

    /// <summary>The series of a metric with samples from one Unix second until before another.</summary>
    public IEnumerable<SeriesPeak> PeaksOf(string name, string region, long from, long to)
    {
        foreach (var (id, series) in Parts.SelectMany(part => part.ById))
        {
            if (series.Region != region || !series.IsOf(name))
            {
                continue;
            }

            var values = series.Values.Where((_, index) => series.Times[index] >= from && series.Times[index] < to);
            if (values.Any())
            {
                yield return new(id, series.Text, values.Max());
            }
        }
    }

    /// <param name="position">The newest batch that the database has.</param>
    public IEnumerable<PointRow> PointsOf(int step, long series, long position)
    {
        var unwritten = Parts.Where(part => part.Batch.Number > position);
        var samples = unwritten.Select(part => part.ById.GetValueOrDefault(series)).OfType<BatchSeries>();
        return PointRow.Of(step, series, samples);
    }

    private sealed class Part(ArchiveBatch batch)
    {
        public ArchiveBatch Batch => batch;

        public Dictionary<long, BatchSeries> ById => field ??= batch.Series.ToDictionary(each => each.ToRow().Id);
    }
}
