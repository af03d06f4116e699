namespace Quorate.Dashboard.Components.Pages.Jobs;

public partial class JobErrors
{
    private const int FirstGroups = 5;
    private const int FirstQueues = 5;

    /// <summary>Counting reads every failed job. Above this number, only an action or the user starts a new count.</summary>
    private const int MaxFollowed = 5000;

    private static readonly TimeSpan CountInterval = TimeSpan.FromMilliseconds(250);

    private Throttle? _counting;
    private JobFailures? _failures;
    private (long? Jobs, DateTimeOffset? ActedAt) _counted;
    private string? _failure;
    private List<JobErrorGroup> _groups = [];
    private bool _isPointedAt;
    private bool _showsAll;

    [Parameter, EditorRequired]
    public required string SystemName { get; set; }

    /// <summary>Null for all queues of the system.</summary>
    [Parameter]
    public JobQueueState? Queue { get; set; }

    /// <summary>The number of jobs in the state. A change starts a new count.</summary>
    [Parameter, EditorRequired]
    public long? Jobs { get; set; }

    [Parameter, EditorRequired]
    public required string State { get; set; }

    /// <summary>Selects the jobs that failed in this second or later; null for all.</summary>
    [Parameter]
    public DateTimeOffset? FailedSince { get; set; }

    /// <summary>The id of the group whose jobs are listed; null for all.</summary>
    [Parameter]
    public string? Chosen { get; set; }

    /// <summary>The actions that apply to a whole group; null if they are not known yet.</summary>
    [Parameter]
    public IReadOnlyList<string>? Supported { get; set; }

    /// <summary>The expected errors of the queue's override.</summary>
    [Parameter]
    public IReadOnlyList<string>? Expected { get; set; }

    /// <summary>Withholds new groups, which would move the list below.</summary>
    [Parameter]
    public bool KeepsHeight { get; set; }

    private ReadAges.Part ReadAge => field ??= Ticker.Reads.Add();

    public void Dispose()
    {
        _counting?.Dispose();
        ReadAge.Dispose();
        GC.SuppressFinalize(this);
    }

    protected override Task OnParametersSetAsync()
    {
        Arrange();
        if (_counting is null || Queue?.ActedAt != _counted.ActedAt
            || (Jobs != _counted.Jobs && !(_failures?.Total > MaxFollowed)))
        {
            _counted = (Jobs, Queue?.ActedAt);
            _counting ??= new Throttle(Time, CountInterval, CountAsync);
            return _counting.RunAsync();
        }

        return Task.CompletedTask;
    }

    private void Count() => _ = _counting!.AskAsync();

    /// <summary>Each request continues the gateway's count.</summary>
    private async Task CountAsync(CancellationToken stop)
    {
        _failure = await ReadAge.ReadAsync(async () => _failures = await ReadAsync(stop), Text);
        Arrange();
        StateHasChanged();
        if (_failure is null && _failures is { IsComplete: false })
        {
            Count();
        }
    }

    private Task<JobFailures> ReadAsync(CancellationToken stop) => FailedSince is { } since
        ? Client.GetJobFailuresInStateAsync(SystemName, Queue!.Row.Name, State, since, JobGroupings.Pattern, stop)
        : Client.GetJobFailuresByPatternAsync(SystemName, Queue?.Row.Name, State, cancellation: stop);

    /// <summary>Under the pointer, the groups keep their places, so that a button stays with its error.</summary>
    private void Arrange()
    {
        var places = _groups.ConvertAll(group => group.Id);
        _groups = [.. _failures?.Groups ?? []];
        if (places.Count == 0 || !(_isPointedAt || KeepsHeight))
        {
            return;
        }

        var isKnown = _groups.ToLookup(group => places.Contains(group.Id));
        _groups = [.. isKnown[true].OrderBy(group => places.IndexOf(group.Id))];
        if (!KeepsHeight)
        {
            _groups.AddRange(isKnown[false]);
        }
    }

    private SystemActionRequest RequestOf(JobErrorGroup errors) =>
        new() { ErrorGroup = errors.Id, State = State, FailedSince = FailedSince };

    private void Release()
    {
        _isPointedAt = false;
        Arrange();
    }

    /// <summary>The largest queues of a group, and all of them once the group is chosen.</summary>
    private List<KeyValuePair<string, long>> QueuesOf(JobErrorGroup errors) =>
        [.. errors.Queues?.OrderByDescending(each => each.Value).Take(Chosen is null ? FirstQueues : int.MaxValue) ?? []];

    private string AddressOf(string? errorGroup) => Navigation.With((JobQueuePage.ErrorParameter, errorGroup), (JobQueuePage.JobParameter, null));
}
