using System.Security.Cryptography;
using Quorate.Server.Platform.Live;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>The members of <see cref="ITopic"/> that do not depend on the subscriber.</summary>
internal interface IViewReadings
{
    long Version { get; }

    TopicRead Snapshot();

    TopicRead? Since(long version);
}

/// <summary>The latest page of a view, and its differences from the pages before it.</summary>
/// <param name="audit">Called for each subscriber that receives rows.</param>
internal sealed class ViewReadings<TRow>(Action<IEnumerable<SystemRow>, HttpContext> audit) : IViewReadings
    where TRow : SystemRow
{
    /// <summary>A subscriber that is further behind gets a snapshot.</summary>
    private const int KeptVersions = 16;

    /// <summary>
    /// Versions begin at a random number, so that a version of another gateway or of an earlier subscription is unknown
    /// here. They stay exact in JavaScript.
    /// </summary>
    private volatile Reading _latest = new(Random.Shared.NextInt64(1L << 52), new([], null), [[]]);

    public long Version => _latest.Version;

    /// <summary>One caller at a time.</summary>
    /// <returns>Whether the page differs from the latest one.</returns>
    public bool Add(Page<TRow> page)
    {
        var latest = _latest;
        RowHash[] rows = [.. page.Items.Select(HashOf)];
        if (rows.SequenceEqual(latest.Hashes[0])
            && page.Total == latest.Page.Total
            && (page.Missing ?? []).SequenceEqual(latest.Page.Missing ?? []))
        {
            return false;
        }

        _latest = new(latest.Version + 1, page, [rows, .. latest.Hashes.Take(KeptVersions - 1)]);
        return true;
    }

    public TopicRead Snapshot()
    {
        var latest = _latest;
        return ReadOf(latest, latest.Page.Items, [], [], isDelta: false);
    }

    public TopicRead? Since(long version)
    {
        var latest = _latest;
        if (version == latest.Version)
        {
            return null;
        }

        if (version > latest.Version || version <= latest.Version - latest.Hashes.Length)
        {
            return Snapshot() with { Missed = 0 };
        }

        var before = latest.Hashes[latest.Version - version];
        var now = latest.Hashes[0];
        var positions = ChangedPositions(before, now);
        var removed = before.Select(row => row.Identity).Except(now.Select(row => row.Identity));
        return ReadOf(latest, positions.ConvertAll(at => latest.Page.Items[at]), positions, [.. removed], isDelta: true);
    }

    /// <summary>Rows contain lists, so the equality of records does not compare their content.</summary>
    private static RowHash HashOf(TRow row)
    {
        var hash = SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes((TRow)WithoutClock(row), ApiJson.Options));
        return new(new RowIdentity(row.Id, row.Region), BitConverter.ToUInt128(hash));
    }

    /// <summary>
    /// Removes what advances although the object is idle: an age, the time of its poll, and a flat history.
    /// </summary>
    private static SystemRow WithoutClock(SystemRow row) => row switch
    {
        SystemQueue queue => queue with
        {
            ReadAt = null,
            Trend = WithoutFlatHistory(queue.Trend),
            Queue = queue.Queue is { } own ? WithoutFlatHistory(own with { OldestAgeMs = null }) : null,
        },
        SystemLag lag => lag with { ReadAt = null, Trend = WithoutFlatHistory(lag.Trend) },
        _ => row,
    };

    private static RowTrend? WithoutFlatHistory(RowTrend? trend) =>
        trend?.History is { } history && IsFlat(history.Values) ? trend with { History = null } : trend;

    private static QueueView WithoutFlatHistory(QueueView queue) =>
        queue.RecentDepths is { } depths && IsFlat(depths) ? queue with { RecentDepths = null } : queue;

    private static bool IsFlat<T>(IEnumerable<T> values) => values.Distinct().Count() <= 1;

    /// <summary>The rows that a delta must contain. All others are unchanged, and keep their order among each other.</summary>
    private static List<int> ChangedPositions(RowHash[] before, RowHash[] now)
    {
        var earlier = before.Index().ToLookup(row => row.Item.Identity);
        var counts = now.CountBy(row => row.Identity).ToDictionary();
        var positions = new List<int>();
        var lastKept = -1;
        foreach (var (position, row) in now.Index())
        {
            // A client replaces all rows of an identity, so rows that share one are always sent.
            if (counts[row.Identity] == 1
                && earlier[row.Identity].ToArray() is [var same]
                && same.Item == row
                && same.Index > lastKept)
            {
                lastKept = same.Index;
            }
            else
            {
                positions.Add(position);
            }
        }

        return positions;
    }

    private TopicRead ReadOf(Reading reading, IReadOnlyList<TRow> items, List<int> positions, RowIdentity[] removed, bool isDelta)
    {
        var page = reading.Page;
        var total = page.Total ?? 0;
        var payload = new RowsPayload<TRow>(items, positions, removed, total, total > page.Items.Count, page.Missing ?? []);
        return new(reading.Version, payload, isDelta) { Audit = subscriber => audit(items, subscriber) };
    }

    private readonly record struct RowHash(RowIdentity Identity, UInt128 Content);

    /// <param name="Hashes">The rows of this version, then those of each version before it.</param>
    private sealed record Reading(long Version, Page<TRow> Page, RowHash[][] Hashes);
}
