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

/// <summary>How far this gateway's measurements have reached the database.</summary>
/// <param name="Database">One of <c>sqlite</c>, <c>postgresql</c>, <c>none</c>.</param>
/// <param name="MissingSince">Since when everything waits in the buffer; null: the database is up to date.</param>
/// <param name="Failure">Why it waits.</param>
/// <param name="BufferedBytes">What the buffer takes on disk, with what it keeps for a database that is restored.</param>
public sealed record ArchiveStatus(string Database, DateTimeOffset? MissingSince, string? Failure, long BufferedBytes, long MaxBufferedBytes);

/// <param name="StepSeconds">The time that one point stands for.</param>
/// <param name="Lines">At most 50, by name.</param>
/// <param name="Total">Lines that match.</param>
public sealed record SeriesView(DateTimeOffset From, DateTimeOffset To, long StepSeconds, IReadOnlyList<SeriesLine> Lines, int Total);

/// <param name="Name">As at <c>/metrics</c>, with its labels. Of a counter, whose name ends in <c>_total</c>, the values are its rate per second.</param>
/// <param name="Points">Oldest first; none where nothing was measured.</param>
public sealed record SeriesLine(string Name, IReadOnlyDictionary<string, string> Labels, IReadOnlyList<SeriesPoint> Points);

/// <param name="At">When its step begins.</param>
public sealed record SeriesPoint(DateTimeOffset At, double Min, double Max, double Mean, double Last);

/// <param name="Text">What stands at the mark; 1 to 512 bytes.</param>
/// <param name="At">Within the last 30 days; null: now.</param>
/// <example>{ "text": "checkout 4.12 deployed" }</example>
public sealed record AnnotateRequest(string Text, DateTimeOffset? At = null);

/// <summary>The cluster at a moment of the past, as far as the caller may read it.</summary>
/// <param name="At">When the picture was taken: within the two minutes before the moment that was asked for.</param>
/// <param name="Truncated">There were more than 20,000 locks, queues or conflicts, and the first by name are shown.</param>
public sealed record PastView(DateTimeOffset At, Topology Topology, IReadOnlyList<PastLock> Locks, IReadOnlyList<PastQueue> Queues, IReadOnlyList<PastConflict> Conflicts, bool Truncated);

/// <param name="Waiters">The next first.</param>
public sealed record PastLock(string Name, IReadOnlyList<string> Holders, IReadOnlyList<string> Waiters, long FencingToken);

public sealed record PastQueue(string Name, long Ready, long InFlight, long Delayed, long Dead);

/// <summary>A conflict that was open.</summary>
public sealed record PastConflict(string Id, string Collection, string Key, IReadOnlyList<string> Regions);
