using Quorate.Gateway.Archive;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Systems;

namespace Quorate.Gateway.History;

/// <summary>
/// Archives the samples of attached systems with the times of their readings. Gateways poll at different times, and
/// the archive keeps the newest reading.
/// </summary>
internal sealed class PolledSeries(string region, SystemSet systems, ArchiveIntake archive)
{
    /// <summary>An older reading is a row that an earlier poll has read, and that the archive has.</summary>
    private static readonly TimeSpan MaxPollTime = TimeSpan.FromSeconds(30);

    private Dictionary<string, Poll> _polls = [];

    public static bool Includes(string metric) =>
        metric.StartsWith("quorate_system_", StringComparison.Ordinal) && !MetricCatalog.IsPerGateway(metric);

    /// <summary>Notes the polls from which the next samples come.</summary>
    public void Begin()
    {
        var earlier = _polls;
        _polls = [];
        foreach (var picture in systems.Others)
        {
            var known = earlier.GetValueOrDefault(picture.View.Name);
            _polls[picture.View.Name] = ReferenceEquals(known?.Picture, picture) ? known! : new(picture, []);
        }
    }

    public void Add(IEnumerable<SeriesSample> samples, DateTimeOffset now)
    {
        foreach (var system in samples.GroupBy(sample => sample.Series.Labels.GetValueOrDefault("system", "")))
        {
            // If a poll has ended meanwhile, a value can be of either reading. Before the first poll, none is a reading.
            var poll = _polls.GetValueOrDefault(system.Key);
            if (poll is { Picture.View.Freshness: not SystemFreshness.Connecting }
                && ReferenceEquals(poll.Picture, systems.Find(system.Key)?.Picture))
            {
                Add(poll, system, now);
            }
        }
    }

    /// <summary>Large systems are read in turns, so a row can be older than its poll.</summary>
    private static DateTimeOffset ReadAtOf(SeriesSelector series, SystemPicture picture, DateTimeOffset now)
    {
        if (!SystemMeter.Responds(picture.View))
        {
            return now;
        }

        var target = ProblemTarget.Of(rule: "", series).For(ProblemKinds.Custom);
        var row = target.Row is null ? null : picture.Find(target.Facet!, target.Row);
        var readAt = (row as SystemQueue)?.ReadAt ?? (row as SystemLag)?.ReadAt ?? picture.View.ReadAt;
        return readAt < now ? readAt.Value : now;
    }

    private void Add(Poll poll, IEnumerable<SeriesSample> samples, DateTimeOffset now)
    {
        List<SeriesSample> dated = [];
        foreach (var sample in samples)
        {
            if (!poll.ReadTimes.TryGetValue(sample.Series.Text, out var readAt))
            {
                readAt = ReadAtOf(sample.Series, poll.Picture, now);
                poll.ReadTimes[sample.Series.Text] = readAt;
                if (now - readAt < MaxPollTime)
                {
                    archive.Add(region, readAt, [sample with { ReadAt = readAt }]);
                }
            }

            dated.Add(sample with { ReadAt = readAt });
        }

        archive.Add(region, now, dated);
    }

    /// <param name="ReadTimes">By series.</param>
    private sealed record Poll(SystemPicture Picture, Dictionary<string, DateTimeOffset> ReadTimes);
}
