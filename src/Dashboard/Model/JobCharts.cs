namespace Quorate.Dashboard.Model;

/// <summary>The last 15 minutes of a job queue. The lines begin with the archive's data, and grow with each reading of the queue's row.</summary>
internal sealed class JobCharts
{
    public const string Jobs = "quorate_system_jobs";
    public const string OldestAge = "quorate_system_job_oldest_age_seconds";
    public const string Workers = "quorate_system_job_workers";
    public const int Steps = 180;

    private const int StepSeconds = 5;

    public static readonly string[] Metrics = [Jobs, OldestAge];

    public static readonly TimeSpan Span = TimeSpan.FromSeconds(Steps * StepSeconds);

    private static readonly (string State, string Tone)[] States =
    [
        (JobStates.Ready, "hue-0"), (JobStates.Delayed, "hue-1"), (JobStates.Retrying, "p0"), (JobStates.Active, "hue-2"), (JobStates.Failed, "hue-3"),
    ];

    private readonly Dictionary<(string Line, long Step), double> _values = [];
    private long _last;

    public void Seed(string metric, SeriesView archived)
    {
        var values =
            from line in archived.Lines
            from point in line.Points
            from later in Enumerable.Range(0, (int)Math.Clamp(archived.StepSeconds / StepSeconds, 1, Steps))
            select (Key: (line.Labels.GetValueOrDefault("state", metric), StepOf(point.At) + later), point.Last);
        foreach (var (key, value) in values)
        {
            _values.TryAdd(key, value);
        }
    }

    /// <summary>A row whose state is unknown leaves a gap.</summary>
    public void Add(SystemQueue row, DateTimeOffset? readAt, DateTimeOffset now)
    {
        _last = StepOf(now);
        _values.Keys.Where(key => key.Step <= _last - Steps).ToList().ForEach(key => _values.Remove(key));
        if (row is { State: not SystemStates.Unknown, Jobs: { } jobs })
        {
            Array.ForEach(States, each => Set(each.State, jobs.CountOf(each.State)));
            double? whenEmpty = jobs is { Ready: 0, Library: not JobLibraries.Celery } ? 0 : null;
            Set(OldestAge, readAt - row.OldestAt is { } age ? Math.Max(0, age.TotalSeconds) : whenEmpty);
        }
    }

    /// <summary>The charts by metric. A value that was never available has no line, and a metric without lines has no chart.</summary>
    public IReadOnlyList<(string Metric, IReadOnlyList<Series> Lines)> Draw(Text text)
    {
        var first = Math.Min(_values.Keys.Min(key => (long?)key.Step) ?? _last, _last);
        (string Metric, IReadOnlyList<Series> Lines)[] charts =
        [
            (Jobs, [.. States.SelectMany(each => Line(each.State, text.Word("JobState", each.State), Jobs, each.Tone, value => Format.Number(value)))]),
            (OldestAge, Line(OldestAge, text["Queue.Oldest"], OldestAge, "", text.Seconds)),
        ];
        return [.. charts.Where(chart => chart.Lines.Count > 0)];

        Series[] Line(string line, string name, string metric, string tone, Func<double?, string> format)
        {
            var samples = Enumerable.Range(0, (int)(_last - first + 1)).Select(index => new Sample(
                DateTimeOffset.FromUnixTimeSeconds((first + index) * StepSeconds),
                _values.TryGetValue((line, first + index), out var value) ? value : null)).ToList();
            return samples.Exists(sample => sample.Value is not null) ? [new Series(name, metric, tone, format, samples)] : [];
        }
    }

    private static long StepOf(DateTimeOffset time) => time.ToUnixTimeSeconds() / StepSeconds;

    private void Set(string line, double? value)
    {
        if (value is { } known)
        {
            _values[(line, _last)] = known;
        }
    }
}
