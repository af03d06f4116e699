namespace Quorate.Dashboard.Model;

/// <summary>The last 15 minutes of a Redis server. The lines begin with the archive's data, and grow with each reading of the server's row.</summary>
internal sealed class ServerCharts
{
    public const int Steps = 180;

    private const int StepSeconds = 5;

    public static readonly TimeSpan Span = TimeSpan.FromSeconds(Steps * StepSeconds);

    private static readonly (string Metric, Func<SystemMember, double?> Read, Func<double?, string> Format)[] Lines =
    [
        ("quorate_system_server_memory_bytes", row => row.Bytes, value => Format.Bytes((long?)value)),
        ("quorate_system_server_operations_per_second", row => row.Statistics!.OperationsPerSecond, Format.PerSecond),
        ("quorate_system_server_hit_ratio", row => row.Statistics!.HitRatio, Format.Percent),
        ("quorate_system_server_clients", row => row.Statistics!.Clients, value => Format.Number(value)),
        ("quorate_system_server_evictions_per_second", row => row.Statistics!.EvictionsPerSecond, Format.PerSecond),
        ("quorate_system_server_replication_lag_bytes", row => row.Statistics!.ReplicationLagBytes, value => Format.Bytes((long?)value)),
    ];

    private readonly Dictionary<(string Metric, long Step), double> _values = [];
    private long _last;

    public static IEnumerable<string> Metrics => Lines.Select(line => line.Metric);

    /// <param name="server">Null for all servers of the system.</param>
    public static string Selector(string metric, string system, string? server) =>
        server is null ? PastQuery.Selector(metric, ("system", system)) : PastQuery.Selector(metric, ("server", server), ("system", system));

    public void Seed(string metric, SeriesView archived)
    {
        foreach (var point in archived.Lines.SelectMany(line => line.Points))
        {
            // The archive's step need not be a multiple of the chart's.
            var covered = StepOf(point.At.AddSeconds(archived.StepSeconds)) - StepOf(point.At);
            foreach (var later in Enumerable.Range(0, (int)Math.Clamp(covered, 1, Steps)))
            {
                _values.TryAdd((metric, StepOf(point.At) + later), point.Mean);
            }
        }
    }

    /// <param name="row">Null while the server does not respond, which leaves a gap.</param>
    public void Add(SystemMember? row, DateTimeOffset now)
    {
        _last = StepOf(now);
        _values.Keys.Where(key => key.Step <= _last - Steps).ToList().ForEach(key => _values.Remove(key));
        foreach (var (metric, read, _) in Lines)
        {
            if (row?.Statistics is not null && read(row) is { } value)
            {
                _values[(metric, _last)] = value;
            }
        }
    }

    /// <summary>One line for each metric, all over the same time.</summary>
    public IReadOnlyList<Series> Draw(Text text)
    {
        var first = Math.Clamp(_values.Keys.Min(key => (long?)key.Step) ?? _last, _last - Steps, _last);
        return Array.ConvertAll(Lines, line => new Series(text.Word("Series", line.Metric), line.Metric, "", line.Format,
        [
            .. Enumerable.Range(0, (int)(_last - first + 1)).Select(index => new Sample(
                DateTimeOffset.FromUnixTimeSeconds((first + index) * StepSeconds),
                _values.TryGetValue((line.Metric, first + index), out var value) ? value : null)),
        ]));
    }

    private static long StepOf(DateTimeOffset time) => time.ToUnixTimeSeconds() / StepSeconds;
}
