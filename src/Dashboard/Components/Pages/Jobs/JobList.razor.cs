using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Jobs;

/// <summary>The jobs of one state, optionally of one error group or a search, and the actions on all of them.</summary>
public partial class JobList
{
    private const int PageSize = 50;

    /// <summary>A request reads a limited number of jobs, and may find none. The list follows this many cursors before the user must continue.</summary>
    private const int MaxRequests = 20;

    private DataTable<JobView> _table = default!;
    private IReadOnlyList<string>? _actions;
    private string? _payloadsHidden;
    private long? _countAtRead;
    private long _scanned;
    private bool _hasMore;
    private bool _isDisposed;

    [Parameter, EditorRequired]
    public required JobQueueState Queue { get; set; }

    /// <summary>One of <see cref="JobStates"/>.</summary>
    [Parameter, EditorRequired]
    public required string State { get; set; }

    /// <inheritdoc cref="Controls.DataTable{TRow}.OnPointed"/>
    [Parameter]
    public EventCallback<bool> OnPointed { get; set; }

    [Parameter]
    public string? ErrorGroup { get; set; }

    [Parameter]
    public string? Search { get; set; }

    /// <summary>Selects the jobs that failed in this second or later; null for all.</summary>
    [Parameter]
    public DateTimeOffset? FailedSince { get; set; }

    /// <summary>Reports the actions that apply to all jobs in the state.</summary>
    [Parameter]
    public EventCallback<IReadOnlyList<string>> OnActions { get; set; }

    private bool IsSearched => ErrorGroup is not null || Search is not null;

    private bool IsFiltered => IsSearched || FailedSince is not null;

    private bool IsScheduled => State is JobStates.Delayed or JobStates.Retrying or JobStates.Reserved;

    /// <summary>A search can read many jobs, so only an action or the user repeats it.</summary>
    private object Version => IsSearched ? (State, Queue.ActedAt) : Queue.VersionOf(State);

    private bool IsOutdated => IsSearched && _countAtRead is not null && _countAtRead != Queue.Jobs.CountOf(State);

    private SystemActionRequest Listed => new()
    {
        State = State,
        ErrorGroup = ErrorGroup,
        All = ErrorGroup is null ? true : null,
        Text = Search,
        FailedSince = FailedSince,
    };

    private string Selection => Text[IsFiltered ? "Jobs.OfFilter" : "Jobs.OfState", Text.Word("JobState", State)];

    private string TimeTitle => State switch
    {
        _ when IsScheduled => Text["Jobs.RunsIn"],
        JobStates.Active => Text["Jobs.Started"],
        JobStates.Failed or JobStates.Completed => Text["Jobs.Finished"],
        _ => Text["Jobs.Created"],
    };

    public void Dispose()
    {
        _isDisposed = true;
        GC.SuppressFinalize(this);
    }

    private static string[] CommonActions(IReadOnlyList<JobView> jobs) =>
        [.. SystemActions.All.Where(action => jobs.All(job => job.Actions.Contains(action)))];

    private DateTimeOffset? TimeOf(JobView job) => State switch
    {
        _ when IsScheduled => job.RunAt,
        JobStates.Active => job.StartedAt,
        JobStates.Failed or JobStates.Completed => job.FinishedAt,
        _ => job.CreatedAt,
    };

    private void GoSearch(string? text) => Navigation.NavigateTo(Navigation.With((JobQueuePage.TextParameter, text)), replace: true);

    private async Task<JobView> WholeAsync(JobView job, CancellationToken cancellation) =>
        job.IsTruncated ? await Client.GetJobAsync(Queue.Row.System, Queue.Row.Name, job.Id, State, cancellation) : job;

    private async Task<Page<JobView>> ReadAsync(string? cursor)
    {
        if (cursor is null)
        {
            _countAtRead = Queue.Jobs.CountOf(State);
        }

        var (errorGroup, search, scanned) = (ErrorGroup, Search, cursor is null ? 0 : _scanned);
        for (var requests = 1; ; requests++)
        {
            var row = Queue.Row;
            var page = await (FailedSince is { } since
                ? Client.ListFailingJobsAsync(row.System, row.Name, State, since, search, errorGroup, PageSize, cursor)
                : Client.ListJobsAsync(row.System, row.Name, State, search, errorGroup, PageSize, cursor));
            (cursor, scanned) = (page.NextCursor, scanned + page.Scanned);
            if (_isDisposed || (errorGroup, search) != (ErrorGroup, Search))
            {
                return new(page.Items, cursor);
            }

            if (page.Items.Count > 0 || cursor is null || requests == MaxRequests)
            {
                (_scanned, _hasMore, _actions) = (scanned, cursor is not null, page.Actions);
                _payloadsHidden = page.PayloadsHidden;
                await OnActions.InvokeAsync(page.Actions);
                return new(page.Items, cursor);
            }
        }
    }
}
