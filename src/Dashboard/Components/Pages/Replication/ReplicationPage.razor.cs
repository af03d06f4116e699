using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Replication;

/// <summary>How far each follower is behind the log of changes, now and over the last minutes; and how regions follow each other.</summary>
public partial class ReplicationPage
{
    private const string FollowersView = "followers";
    private const string RegionsView = "regions";
    private const int Candidates = 10;
    private const int CloseSeconds = 5;

    /// <summary>How long the button waits for followers to catch up.</summary>
    private const long TriggerWaitMs = 5000;

    private TriggerSyncResponse? _answer;
    private DateTimeOffset _answeredAt;
    private string? _failure;
    private bool _working;
    private SystemLag? _worst;
    private IReadOnlyList<SystemLag> _rows = [];
    private IReadOnlyList<SystemLag> _candidates = [];

    [SupplyParameterFromQuery(Name = "view")]
    private string? View { get; set; }

    [SupplyParameterFromQuery(Name = "region")]
    private string? Region { get; set; }

    [SupplyParameterFromQuery(Name = "state")]
    private string? State { get; set; }

    [SupplyParameterFromQuery(Name = SystemPlaces.SystemField)]
    private string? SystemName { get; set; }

    private FacetSummary? Summary { get; set; }

    private bool ShowsOwn => SystemName is null or "" or SystemPlaces.All or SystemView.Own;

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Lag];

    /// <summary>Byzantine mode has neither regions nor read replicas.</summary>
    private bool IsConsortium => Store.Topology?.Consortium is not null;

    private bool ShowsRegions => View == RegionsView && !IsConsortium;

    private IEnumerable<Choice> Views =>
    [
        new(FollowersView, Text["Facet.lag"], Addresses.Replication),
        new(RegionsView, Text["Regions.Title"], Addresses.Regions()),
    ];

    /// <summary>Selects the rows of the first chart and of the headline, whatever the table's order.</summary>
    private async Task ReadWorstAsync()
    {
        if (ShowsRegions || Summary is not { Total: > 0 } summary)
        {
            _worst = null;
            _candidates = [];
            return;
        }

        // The table reports a failure, because it calls the same route.
        await Failures.OfAsync(() => ReadWorstAsync(summary), Text);
    }

    private async Task ReadWorstAsync(FacetSummary summary)
    {
        // Only the time lag compares records with bytes.
        var sort = summary.Troubled > 0 ? "-state" : "-behindSeconds";
        var page = await Client.In(Shown.Listed).ListViewRowsAsync<SystemLag>(
            Navigation.SavedView(), SystemPlaces.Chosen(Navigation.Uri), Candidates, sort: sort, dormant: false);
        var worst = page.Items.MaxBy(row => RowSeverities.IsTroubled(row.Severity));
        var charted = page.Items.FirstOrDefault(row => row.Id == _worst?.Id && row.Region == _worst.Region);

        // Healthy rows overtake each other all the time, and the chart must not alternate between them.
        var isClose = summary.Troubled == 0 && worst?.BehindSeconds - charted?.BehindSeconds < CloseSeconds;
        _worst = isClose ? charted : worst;
        _candidates = page.Items;
    }

    private string? Headline(FacetSummary summary)
    {
        if (ShowsRegions)
        {
            return Client.PointInTime is null && Others.Current(Topics.Lag) is { } stores
                ? Headlines.Regions(stores, Text)
                : null;
        }

        var shown = TrendWords.AsShown(_worst, _rows);
        if (TrendWords.Growing(shown, Text) is { } growing)
        {
            return growing;
        }

        if (shown is SystemLag { Trend.EmptyInSeconds: not null } recovering && !LagWords.HasStillState(recovering))
        {
            return Text["Trend.Recovers", TrendWords.NameOf(recovering), TrendWords.Of(recovering, Text)];
        }

        var readers = TrendWords.AllAsShown(_candidates, _rows).Cast<SystemLag>().ToList();
        return readers.MaxBy(row => row.BehindSeconds) switch
        {
            _ when summary.Total == 0 => null,
            _ when IsConsortium && SystemPlaces.MatchesFeed(Navigation.Uri, summary) => Text["Consensus.AllCurrent"],
            { BehindSeconds: >= 1 } worst => Text["Fact.Behind", TrendWords.NameOf(worst), Text.Lag(worst.TimeLag)],
            _ when summary.Dormant is { Rows: > 0 } => Text["Dormant.LagWell"],
            _ when readers is [] || readers.Exists(row => row.IsAtLeast) => Text["Facet.lag.Well"],
            _ => Text["Lag.None"],
        };
    }

    private async Task TriggerAsync(string? region)
    {
        (_working, _failure, _answer) = (true, null, null);
        try
        {
            _answer = await Client.In(region).TriggerSyncAsync(new TriggerSyncRequest(WaitMs: TriggerWaitMs));
            _answeredAt = Clock.Now;
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            _failure = Failures.Describe(exception, Text);
        }
        finally
        {
            _working = false;
        }
    }
}
