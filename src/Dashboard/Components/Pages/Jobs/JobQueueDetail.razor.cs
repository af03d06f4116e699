using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Jobs;

/// <summary>One job queue, named by the id of its row: its figures, its jobs and its recent history.</summary>
public partial class JobQueueDetail
{
    private static readonly string[] MainStates = [JobStates.Ready, JobStates.Delayed, JobStates.Active, JobStates.Failed];

    private readonly JobCharts _charts = new();
    private IReadOnlyList<(string Metric, IReadOnlyList<Series> Lines)> _drawn = [];
    private IReadOnlyList<string>? _bulkActions;
    private IReadOnlyList<string>? _expected;
    private SystemView? _system;
    private Task? _seeding;

    /// <summary>The state of the list that the user points at.</summary>
    private string? _pointedList;

    /// <summary>Chosen once, so that the list does not change when the last failed job is retried.</summary>
    private string? _firstState;

    /// <summary>The state whose jobs are listed.</summary>
    [Parameter]
    public string? State { get; set; }

    [Parameter]
    public string? ErrorGroup { get; set; }

    [Parameter]
    public string? Search { get; set; }

    [Parameter]
    public DateTimeOffset? FailedSince { get; set; }

    /// <summary>The id of the job whose panel is open.</summary>
    [Parameter]
    public string? Job { get; set; }

    protected override string? FollowedSystem => SystemName;

    protected override bool Polls => View?.IsActing == true;

    private string SystemName => Name.Split('/')[0];

    private string QueueName => Name.Split('/', 2)[1];

    private DateTimeOffset? Since => Current == JobStates.Completed ? null : FailedSince;

    private bool IsUnknown => View?.Row.State == SystemStates.Unknown;

    private string? StaleClass => IsUnknown || Failure is not null ? "stale" : null;

    /// <summary>The number of jobs in the open tab. A state without a line shows the ready jobs.</summary>
    private Series? LineOfTab
    {
        get
        {
            var lines = _drawn.Where(chart => chart.Metric == JobCharts.Jobs).SelectMany(chart => chart.Lines).ToList();
            return lines.Find(line => line.Name == Text.Word("JobState", Current ?? "")) ?? lines.FirstOrDefault();
        }
    }

    /// <summary>Null if the queue has no state whose jobs can be listed.</summary>
    private string? Current => View?.Jobs.States.FirstOrDefault(state => state == State) ?? _firstState;

    /// <summary>A prerendered page also waits for its charts.</summary>
    protected override async Task OnInitializedAsync()
    {
        await base.OnInitializedAsync();
        if (!RendererInfo.IsInteractive && _seeding is not null)
        {
            StateHasChanged();
            await _seeding;
        }
    }

    protected override async Task<JobQueueState> ReadAsync()
    {
        var found = SystemName == "" ? null : await Client.In(Shown.Listed).ListSystemRowsAsync<SystemQueue>(SystemName, id: Name);
        var row = found?.Items.FirstOrDefault();
        _system = Store.Systems.FirstOrDefault(system => system.Name == SystemName && (row is null || system.Region is null || system.Region == row.Region));
        if (row is not { Jobs: { } jobs })
        {
            // A request for its jobs makes the gateway find a queue that no scan has reached. The next poll then lists it.
            if (!Known && SystemName != "")
            {
                await Failures.OfAsync(async () => { await Client.ListJobsAsync(SystemName, QueueName, JobStates.Ready, limit: 1); }, Text);
            }

            return null!;
        }

        // The feed has only the systems that its own region monitors.
        var client = Scope.In(row.Region).Client;
        var monitored = _system ??= (await client.ListSystemsAsync()).Items.First(system => system.Name == SystemName);
        var operations = monitored.Actions.Count == 0 ? [] : (await client.ListJobOperationsAsync(SystemName)).Items;
        _seeding ??= SeedAsync(client);
        _firstState ??= JobWords.FirstState(row, jobs);
        _charts.Add(row, row.ReadAt ?? monitored.ReadAt, Clock.Now);
        _drawn = _charts.Draw(Text);
        return new JobQueueState(row, jobs, monitored, [.. operations.Where(operation => operation.Queue == row.Name)]);
    }

    private static bool HasCountedTab(JobQueueView jobs, string state) =>
        jobs.States.Contains(state) && jobs.CountOf(state) is not null;

    /// <summary>The preview names whatever else prevents the removal.</summary>
    private static bool LooksUnused(JobQueueView jobs) =>
        jobs is { Workers: null or 0, Ready: 0, Reserved: null or 0 } && jobs.Actions.Contains(SystemActions.RemoveQueue);

    private static string PauseAction(JobQueueView jobs) => jobs.IsPaused == true ? SystemActions.ResumeQueue : SystemActions.PauseQueue;

    private void NoteExpected(IReadOnlyList<AlertOverrideView> overrides) =>
        _expected = overrides.FirstOrDefault(each => each.Rule == ProblemKinds.JobsFailed)?.ExpectedErrors;

    private async Task SeedAsync(QuorateClient client)
    {
        await _charts.SeedAsync(client, JobCharts.Metrics, [("source", QueueName), ("system", SystemName)], Clock.RangeEnd, Text);
        _drawn = _charts.Draw(Text);
        StateHasChanged();
    }

    /// <summary>Requests go to the region that monitors the system.</summary>
    private IEnumerable<Choice> Tabs(JobQueueView jobs) =>
        from state in jobs.States
        select new Choice(state, Text.Word("JobState", state), Here(Addresses.JobQueue(Name, state)));
}
