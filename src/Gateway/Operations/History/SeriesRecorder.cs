using System.Runtime.CompilerServices;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Archive;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Operations.History;

/// <summary>
/// Archives a region's samples. Those of attached systems have the times of their readings, because gateways poll at
/// different times, and the archive keeps the newest reading.
/// </summary>
internal sealed class SeriesRecorder(string region, SystemSet systems, ArchiveIntake archive, TimeProvider time)
{
    /// <summary>An older reading is a row that an earlier poll has read, and that the archive has.</summary>
    private static readonly TimeSpan MaxPollTime = TimeSpan.FromSeconds(30);

    /// <summary>The sampler keeps one selector for each series while it exists.</summary>
    private readonly ConditionalWeakTable<SeriesSelector, Known> _known = [];

    private List<SystemPicture> _polls = [];

    public static bool IsPolled(string metric) =>
        metric.StartsWith("quorate_system_", StringComparison.Ordinal) && !MetricCatalog.IsPerGateway(metric);

    /// <summary>Notes the polls from which the next samples come.</summary>
    public void Begin() => _polls = [.. systems.Others];

    public void Add(IReadOnlyList<SeriesSample> samples)
    {
        var now = time.GetUtcNow();
        var polls = _polls.Where(IsCurrent).ToDictionary(poll => poll.View.Name);
        foreach (var sample in samples)
        {
            var known = _known.GetOrAdd(sample.Series, static (series, id) => new Known(id, series), region);
            if (known.System is null)
            {
                archive.Add(known.Intake, now, sample.Value, now);
            }
            else if (polls.TryGetValue(known.System, out var poll))
            {
                AddPolled(sample, known, poll, now);
            }
        }
    }

    /// <summary>Large systems are read in turns, so a row can be older than its poll.</summary>
    private static DateTimeOffset ReadAtOf(Known series, SystemPicture picture, DateTimeOffset now)
    {
        if (!SystemMeter.Responds(picture.View))
        {
            return now;
        }

        var row = series.Row is null ? null : picture.Find(series.Facet!, series.Row);
        var readAt = (row as SystemQueue)?.ReadAt ?? (row as SystemLag)?.ReadAt ?? picture.View.ReadAt;
        return readAt < now ? readAt.Value : now;
    }

    /// <summary>If another poll has ended meanwhile, a value can be of either. Before the first, it is of none.</summary>
    private bool IsCurrent(SystemPicture poll) => poll.View.Freshness != SystemFreshness.Connecting
        && ReferenceEquals(poll, systems.Find(poll.View.Name)?.Picture);

    private void AddPolled(SeriesSample sample, Known known, SystemPicture poll, DateTimeOffset now)
    {
        if (!ReferenceEquals(known.Poll, poll.View))
        {
            known.Poll = poll.View;
            known.ReadAt = ReadAtOf(known, poll, now);
            if (now - known.ReadAt < MaxPollTime)
            {
                archive.Add(known.Intake, known.ReadAt, sample.Value, known.ReadAt);
            }
        }

        archive.Add(known.Intake, now, sample.Value, known.ReadAt);
    }

    /// <summary>What follows from the labels of a series, and its last reading.</summary>
    private sealed class Known
    {
        public Known(string region, SeriesSelector series)
        {
            Intake = new(region, series.Text);
            if (IsPolled(series.Name))
            {
                var target = ProblemTarget.Of(rule: "", series).For(ProblemKinds.Custom);
                System = series.Labels.GetValueOrDefault("system", "");
                Facet = target.Facet;
                Row = target.Row;
            }
        }

        public IntakeSeries Intake { get; }

        /// <summary>Null unless the values come from polls.</summary>
        public string? System { get; }

        public string? Facet { get; }

        public string? Row { get; }

        public SystemView? Poll { get; set; }

        public DateTimeOffset ReadAt { get; set; }
    }
}
