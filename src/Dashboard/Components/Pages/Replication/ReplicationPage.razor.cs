using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages;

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
    private async Task<string?> ReadWorstAsync(FacetSummary summary)
    {
        if (ShowsRegions || summary.Total == 0)
        {
            _worst = null;
            _candidates = [];
            return null;
        }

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
        return null;
    }

    private string? Attention()
    {
        if (Summary is null || IsConsortium)
        {
            return null;
        }

        return TrendWords.Attention(TrendWords.AllAsShown(_candidates, _rows), Summary.Troubled, Text, Clock.Now);
    }

    private string? Headline(FacetSummary summary)
    {
        var shown = TrendWords.AsShown(_worst, _rows);
        if (shown is SystemLag { Node: { Condition: NodeConditions.CatchingUp } node })
        {
            return Text["Lag.NodeIs", node.Id, ConditionWords.Of(node, Text)];
        }

        if (TrendWords.Growing(shown, Text) is { } growing)
        {
            return growing;
        }

        if (shown is SystemLag { Trend.EmptyInSeconds: not null } worst)
        {
            return Text["Trend.Recovers", TrendWords.NameOf(worst), TrendWords.Of(worst, Text)];
        }

        var isLive = Client.PointInTime is null && (SystemPlaces.MatchesFeed(Navigation.Uri, summary) || ShowsRegions);
        var stores = isLive ? Others.Current(Topics.Lag) : null;
        var well = summary.Dormant is { Rows: > 0 } ? Text["Dormant.LagWell"] : Text["Facet.lag.Well"];
        return stores is null ? summary.Total == 0 ? null : well
            : IsConsortium ? Text["Consensus.AllCurrent"]
            : ShowsRegions ? Headlines.Regions(stores, Text)
            : Headlines.Followers(stores, Text, _rows)
                ?? Headlines.Regions(stores, Text) ?? (summary.Total == 0 ? null : well);
    }

    private async Task TriggerAsync(string? region)
    {
        (_working, _failure, _answer) = (true, null, null);
        try
        {
            _answer = await Client.In(region).TriggerSyncAsync(new TriggerSyncRequest(WaitMs: TriggerWaitMs));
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
