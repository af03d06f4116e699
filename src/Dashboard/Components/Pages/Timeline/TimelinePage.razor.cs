using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Timeline;

/// <summary>What happened, searched by the gateway, and which of it was not good.</summary>
public partial class TimelinePage(TimeProvider time, OtherRegions others)
{
    public static readonly TimeSpan ShortestInterval = TimeSpan.FromMilliseconds(500);

    private const string Everything = "all";
    private const string Worries = "worries";

    private readonly Dictionary<RegionScope, RegionTimeline> _read = [];
    private Throttle? _reading;
    private string? _failure;
    private string? _asked;

    [SupplyParameterFromQuery]
    private string? Find { get; set; }

    [SupplyParameterFromQuery]
    private string? Level { get; set; }

    [SupplyParameterFromQuery]
    private string? Kind { get; set; }

    [SupplyParameterFromQuery]
    private string? Object { get; set; }

    [SupplyParameterFromQuery]
    private string? Who { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Events, Topics.Lag];

    private IReadOnlyList<RegionScope> Regions => others.All.IsEmpty ? [Scope] : others.All;

    private long Total => _read.Values.Sum(region => region.Found.Total);

    private IEnumerable<TimeGap> Gaps => _read.Values.SelectMany(region => region.Found.Gaps ?? []).Distinct();

    private IEnumerable<string> Kinds => ["", .. _read.Values.SelectMany(region => region.Found.Kinds).Distinct().Order(StringComparer.Ordinal)];

    private IEnumerable<Choice> Levels =>
    [
        new(Everything, Text["Timeline.Everything"], Navigation.With(("level", null))),
        new(Worries, Text["Timeline.Worries"], Navigation.With(("level", Worries))),
    ];

    /// <summary>Filters that a link brought, each with the parameter that it stands in.</summary>
    private IEnumerable<(string Field, string Words)> Chips =>
    [
        .. Object is { } name ? [("object", Text["Timeline.Object", name])] : Array.Empty<(string, string)>(),
        .. Who is { } who ? [("who", Text["Timeline.Person", who])] : Array.Empty<(string, string)>(),
    ];

    /// <summary>The answer in one sentence. It claims nothing about entries that the page has not read.</summary>
    private string Headline
    {
        get
        {
            var worries = _read.Values.Sum(region => region.Found.Worries);
            if (RegionTimeline.Stretches(_read.Values) is not [var first, ..] || (worries == 0 && _failure is not null))
            {
                return Text["Timeline.Title"];
            }

            var isFiltered = new[] { Find, Kind, Object, Who }.Any(filter => !string.IsNullOrEmpty(filter));
            if (isFiltered || TimeWindow.Of(Navigation.Uri).To is not null)
            {
                return worries > 0 ? Text.Count("Timeline.Matching", worries) : Text["Timeline.NoneMatching"];
            }

            var since = Clock.Minute(first.At);
            return worries > 0 ? Text.Count("Timeline.Headline", worries, since) : Text["Timeline.Quiet", since];
        }
    }

    [Inject]
    private Ticker Ticker { get; set; } = default!;

    private ReadAges.Part ReadAge => field ??= Ticker.Reads.Add();

    protected override void OnInitialized()
    {
        base.OnInitialized();
        _reading = new Throttle(time, ShortestInterval, _ => ReadAsync(isMore: false));
    }

    protected override async Task OnParametersSetAsync()
    {
        if (RendererInfo.IsInteractive && _asked != Navigation.Uri)
        {
            await ReadAsync(isMore: false);
        }
    }

    protected override Task OnLiveAsync(LiveBatch batch)
    {
        // The feed is that of one region. Of the others it tells once a second how they are.
        if (batch.Topics.Contains(others.All.IsEmpty ? Topics.Events : Topics.Lag))
        {
            _ = _reading!.AskAsync();
        }

        return Task.CompletedTask;
    }

    protected override void Disposing()
    {
        _reading?.Dispose();
        ReadAge.Dispose();
    }

    /// <param name="isMore">Whether earlier entries are added; otherwise what is new is put before them, or all begins anew.</param>
    private async Task ReadAsync(bool isMore)
    {
        var asked = _asked = Navigation.Uri;
        var window = TimeWindow.Of(asked);
        var began = ReadAge.BeginRead();
        var failures = await Task.WhenAll(Regions.Where(region => !isMore || _read.GetValueOrDefault(region)?.Next is not null).Select(region => Failures.OfAsync(
            async () =>
            {
                var found = await region.Client.GetTimelineAsync(
                    Kind, Level == Worries ? ProblemSeverities.Warning : null, Object, Who, Find, window.From, window.To, isMore ? _read[region].Next : null);
                if (asked == _asked)
                {
                    _read[region] = RegionTimeline.Of(_read.GetValueOrDefault(region), asked, found, others.All.IsEmpty ? null : region.Id, isMore);
                }
            },
            Text)));
        if (failures.All(failure => failure is null))
        {
            ReadAge.Succeed(began);
        }

        if (asked == _asked)
        {
            _failure = failures.FirstOrDefault(failure => failure is not null);
            StateHasChanged();
        }
    }

    private void Go(string name, string? value) => Navigation.NavigateTo(Navigation.With((name, value)), replace: true);
}
