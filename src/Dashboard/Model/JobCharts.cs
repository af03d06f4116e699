namespace Quorate.Dashboard.Model;

/// <summary>The charts of a job queue.</summary>
internal sealed class JobCharts() : LiveSeries("state")
{
    public const string Jobs = "quorate_system_jobs";
    public const string OldestAge = "quorate_system_job_oldest_age_seconds";
    public const string Overdue = "quorate_system_job_overdue";
    public const string Workers = "quorate_system_job_workers";

    public static readonly string[] Metrics = [Jobs, OldestAge, Overdue];

    private static readonly (string State, string Tone)[] States =
    [
        (JobStates.Ready, "hue-0"), (JobStates.Delayed, "hue-1"), (JobStates.Retrying, "p0"), (JobStates.Active, "hue-2"), (JobStates.Failed, "hue-3"),
    ];

    /// <summary>A row whose state is unknown leaves a gap.</summary>
    public void Add(SystemQueue row, DateTimeOffset? readAt, DateTimeOffset now)
    {
        Advance(now);
        var jobs = row.State == SystemStates.Unknown ? null : row.Jobs;
        foreach (var (state, _) in States)
        {
            Set(Jobs, state, jobs?.CountOf(state));
        }

        Set(Overdue, "", jobs?.Overdue);
        double? whenEmpty = jobs is { Ready: 0, Library: not JobLibraries.Celery } ? 0 : null;
        Set(OldestAge, "", jobs is not null && readAt - row.OldestAt is { } age ? Math.Max(0, age.TotalSeconds) : whenEmpty);
    }

    /// <summary>The charts by metric. A value that was never available has no line, and a metric without lines has no chart.</summary>
    public IReadOnlyList<(string Metric, IReadOnlyList<Series> Lines)> Draw(Text text)
    {
        var counts = States.SelectMany(each =>
            Line(Jobs, each.State, text.Word("JobState", each.State), each.Tone, value => Format.Number(value)));

        // Most queues never have an overdue job.
        var overdue = Line(Overdue, "", text["Jobs.Overdue"], "", value => Format.Number(value))
            .Where(line => line.Samples.Any(sample => sample.Value > 0));
        (string Metric, IReadOnlyList<Series> Lines)[] charts =
        [
            (Jobs, [.. counts]), (OldestAge, Line(OldestAge, "", text["Queue.Oldest"], "", text.Seconds)),
            (Overdue, [.. overdue]),
        ];
        return [.. charts.Where(chart => chart.Lines.Count > 0)];
    }
}
