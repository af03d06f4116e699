using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Archive = "/api/v1/archive";
    public const string ArchiveExport = Archive + "/export";
    public const string Series = "/api/v1/series";
    public const string SeriesExport = Series + "/export";
    public const string Changes = "/api/v1/changes";
    public const string Annotations = "/api/v1/annotations";
    public const string Past = "/api/v1/past";
}

/// <summary>The status of this gateway's writes to the archive (the history database).</summary>
/// <param name="Database">One of <c>sqlite</c>, <c>postgresql</c>, <c>none</c>.</param>
/// <param name="MissingSince">Since when the gateway has been buffering its data; null if the database is up to date.</param>
/// <param name="Failure">The error that prevents writing to the database.</param>
/// <param name="BufferedBytes">The buffer's size on disk, including data retained in case the database is restored from a backup.</param>
public sealed record ArchiveStatus(string Database, DateTimeOffset? MissingSince, string? Failure, long BufferedBytes, long MaxBufferedBytes)
{
    /// <summary>How far back the data reaches that <c>Archive:MaxBytes</c> has shortened. Other data has its full retention.</summary>
    public IReadOnlyList<ArchiveReach> Reach { get => field ?? []; init; }
}

/// <summary>Data whose oldest part was evicted at the archive's size limit.</summary>
/// <param name="Data">A resolution of metrics, such as <c>points-60s</c>, or a kind of record, such as <c>overview</c>.</param>
/// <param name="Since">Nothing from this time on was evicted.</param>
public sealed record ArchiveReach(string Data, DateTimeOffset Since);

/// <param name="StepSeconds">The interval that each point covers, in seconds.</param>
/// <param name="Lines">The matching series, ordered by name. If more than 50 match, the 50 with the highest peaks.</param>
/// <param name="Total">The total number of matching series.</param>
public sealed record SeriesView(DateTimeOffset From, DateTimeOffset To, long StepSeconds, IReadOnlyList<SeriesLine> Lines, int Total)
{
    /// <summary>The parts of the range in which no gateway recorded anything, oldest first.</summary>
    public IReadOnlyList<TimeGap> Gaps { get; init; } = [];

    /// <summary>One of <see cref="SeriesAbsences"/>: why there are no data points, too few, or only zeros. Null otherwise.</summary>
    public string? Absence { get; init; }

    /// <summary>Points from this time on are missing because the gateway has not written its buffer yet; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? DelayedSince { get; init; }
}

/// <summary>A period that was not recorded.</summary>
public sealed record TimeGap(DateTimeOffset From, DateTimeOffset To);

public static class SeriesAbsences
{
    /// <summary>The metric, a label or a label value does not exist.</summary>
    public const string UnknownSeries = "unknown_series";

    /// <summary>No gateway recorded anything in the range.</summary>
    public const string NotRecorded = "not_recorded";

    /// <summary>The series is being recorded now, but was not in the range.</summary>
    public const string NotYetRecorded = "not_yet_recorded";

    /// <summary>The object exists, but is not among those whose history is kept.</summary>
    public const string NotTracked = "not_tracked";

    /// <summary>All selected series are zero. Releases up to 0.7.0 stored no points for such a period.</summary>
    public const string Idle = "idle";

    /// <summary>No recorded object matches the query in the range.</summary>
    public const string NoSeries = "no_series";

    /// <summary>The objects were idle, untracked or absent in a part of the range.</summary>
    public const string Partial = "partial";
}

/// <param name="Name">
/// The metric name with its labels, as in <c>/metrics</c>. For counters (names ending in <c>_total</c>), the values are rates per second.
/// </param>
/// <param name="Points">The data points, oldest first. Intervals without measurements are omitted.</param>
public sealed record SeriesLine(string Name, IReadOnlyDictionary<string, string> Labels, IReadOnlyList<SeriesPoint> Points);

/// <param name="At">The start of the point's interval.</param>
/// <param name="Mean">For an attached system and an interval of up to a minute, this is the newest reading.</param>
public sealed record SeriesPoint(DateTimeOffset At, double Min, double Max, double Mean, double Last)
{
    /// <summary>When <c>last</c> was read from an attached system; absent for other series.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ReadAt { get; init; }
}

/// <param name="Text">The annotation text. 1 to 512 bytes.</param>
/// <param name="At">The time to annotate, within the last 30 days. Null: now.</param>
/// <example>{ "text": "checkout 4.12 deployed" }</example>
public sealed record AnnotateRequest(string Text, DateTimeOffset? At = null);

/// <summary>A point-in-time view of the cluster, limited to what the caller may read.</summary>
/// <param name="At">When the history snapshot was taken: at most 2 minutes before the requested time.</param>
/// <param name="Truncated">Whether there were more than 20,000 locks, queues or conflicts. If so, only the first by name are included.</param>
public sealed record PastView(
    DateTimeOffset At, Topology Topology, IReadOnlyList<PastLock> Locks, IReadOnlyList<PastQueue> Queues,
    IReadOnlyList<PastConflict> Conflicts, bool Truncated)
{
    /// <summary>The job queues of attached systems. At most 20,000 are included.</summary>
    public IReadOnlyList<PastJobQueue> JobQueues { get; init; } = [];
}

/// <param name="Waiters">The waiters in queue order.</param>
public sealed record PastLock(string Name, IReadOnlyList<string> Holders, IReadOnlyList<string> Waiters, long FencingToken);

public sealed record PastQueue(string Name, long Ready, long InFlight, long Delayed, long Dead);

/// <summary>A job queue in a point-in-time view. A null value is not available: the library does not record it, or the system could not be read.</summary>
/// <param name="Name">The name of the queue's row.</param>
public sealed record PastJobQueue(string System, string Name, long? Ready, long? Active, long? Delayed, long? Failed, bool? IsPaused, int? Workers);

/// <summary>A conflict that was open.</summary>
public sealed record PastConflict(string Id, string Collection, string Key, IReadOnlyList<string> Regions);
