namespace Quorate.Dashboard.Components.Pages.Incidents;

/// <summary>Reads the timeline separately from the incident, so that a slow archive does not delay the cause and the repairs.</summary>
public partial class IncidentHistory
{
    private const int ChartsPerStep = 3;
    private const int MaxMarks = 6;

    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FollowInterval = TimeSpan.FromSeconds(5);

    /// <summary>The timeline extends a minute past the incident's end, and the archive receives its entries with a delay.</summary>
    private static readonly TimeSpan FollowAfterEnd = TimeSpan.FromSeconds(90);

    private IncidentTimeline? _timeline;
    private IReadOnlyList<ChartMark> _marks = [];
    private ElementReference _moment;
    private Throttle? _reading;
    private object? _version;
    private DateTimeOffset _readAt;
    private DateTimeOffset? _at;
    private int _shownCharts = 1;
    private string? _failure;
    private bool _isArchiveOff;
    private bool _needsFocus;

    [Parameter, EditorRequired]
    public required IncidentDetails Details { get; set; }

    [Parameter]
    public bool ShowsRegions { get; set; }

    [Parameter]
    public EventCallback OnDone { get; set; }

    /// <summary>The affected objects, which place the chart.</summary>
    [Parameter, EditorRequired]
    public required RenderFragment<RenderFragment> ChildContent { get; set; }

    private List<(HealthProblem Problem, string Query)> Charts =>
    [
        .. (from alert in Details.Alerts.OrderBy(alert => alert.State != AlertStates.Firing)
            let query = IncidentPlaces.SeriesOf(alert)
            where query is not null
            select (alert.Problem, query)).DistinctBy(chart => (chart.Problem.Region, chart.query)),
    ];

    private DateTimeOffset Start => Details.Alerts.Select(alert => alert.Problem.BeganAt).Append(Details.Incident.Start).Min();

    private ReadAges.Part ReadAge => field ??= Ticker.Reads.Add();

    public void Dispose()
    {
        _reading?.Dispose();
        ReadAge.Dispose();
        GC.SuppressFinalize(this);
    }

    protected override Task OnParametersSetAsync()
    {
        var incident = Details.Incident;
        var version = (incident.Id, incident.AlertCount, incident.FiringCount, Details.Repairs.Count, incident.AcknowledgedAt);
        var isGrowing = incident.End is not { } end || _readAt < end + FollowAfterEnd;
        if (!version.Equals(_version) || (isGrowing && Clock.Now - _readAt >= FollowInterval))
        {
            _version = version;
            return ReadSoonAsync();
        }

        return Task.CompletedTask;
    }

    /// <summary>The focus scrolls the overview into sight.</summary>
    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (_needsFocus)
        {
            _needsFocus = false;
            await _moment.FocusAsync();
        }
    }

    /// <summary>A query without labels covers several objects, which its legend names.</summary>
    private static string CaptionOf(HealthProblem problem, string query) =>
        string.Join(" · ", new[] { query.Contains('{', StringComparison.Ordinal) ? problem.Subject : null, problem.Region }.OfType<string>());

    private Task ReadSoonAsync()
    {
        _readAt = Clock.Now;
        _reading ??= new Throttle(Time, MinInterval, ReadAsync);
        return _reading.RunAsync();
    }

    private async Task ReadAsync(CancellationToken stop)
    {
        _failure = await ReadAge.ReadAsync(
            async () => _timeline = await Client.GetIncidentTimelineAsync(Details.Incident.Id, stop), Text);
        if (_timeline?.ArchiveFailure is not null && !_isArchiveOff)
        {
            // A disabled archive is a setting, not an error that a retry could fix.
            await Failures.OfAsync(async () => _isArchiveOff = (await Client.GetArchiveAsync(stop)).Database == "none", Text);
        }

        Mark();
        StateHasChanged();
    }

    private void Show(DateTimeOffset at)
    {
        _at = at;
        _needsFocus = !_isArchiveOff && _timeline is not null;
    }

    /// <summary>The incident fills most of the chart, after a lead-in that shows the usual values.</summary>
    private DateTimeOffset ChartStart(IncidentTimeline axis)
    {
        var start = Start;
        if (WrongClock.IsAhead(start, axis.To))
        {
            return axis.From;
        }

        var leadIn = TimeSpan.FromMinutes(1 + Math.Floor((axis.To - start).TotalMinutes / 3));
        return start - leadIn > axis.From ? start - leadIn : axis.From;
    }

    /// <summary>The start, and the latest repairs, returns and end.</summary>
    private void Mark()
    {
        var later = Details.Repairs.Select(repair => new ChartMark(repair.Event.At, Text.Brief(repair)))
            .Concat(Details.Episodes.Skip(1).Select(episode => new ChartMark(episode.Start, Text["Incident.Reopened"]))).ToList();
        if (Details.Incident.End is { } end)
        {
            later.Add(new(end, Text[Details.Unrepaired() is null ? "Incident.Resolved" : "Failures.Ended"]));
        }

        _marks = [new(Start, Text["Incident.Started"]), .. later.OrderBy(mark => mark.At).TakeLast(MaxMarks - 1)];
    }
}
