namespace Quorate.Dashboard.Components.Pages;

/// <summary>Who leads each log, shard, topic and election, and what changed.</summary>
public partial class LeadersPage
{
    private const int SampledRows = 10;

    private static readonly int[] AxisMinutes = [1, 5, 15, 60, 6 * 60, 24 * 60];

    /// <summary>The rows that changed last.</summary>
    private IReadOnlyList<SystemLeader> _latest = [];
    private string? _affected;

    [Inject]
    private ShownRegion Shown { get; set; } = default!;

    /// <summary>An account that reads only elections receives no topology.</summary>
    private string Topic => !LimitedAccess.ReadsCluster(User) && LimitedAccess.ReadsPartOf(User, AccessAreas.Elections)
        ? Topics.Elections
        : Topics.Topology;

    private DateTimeOffset Now => Summary?.RecordedAt ?? Clock.Now;

    /// <summary>The axis omits the time before the first record, which would fill it after a start.</summary>
    private TimeSpan Axis
    {
        get
        {
            var recorded = Now - _latest.Min(row => row.Timeline?[0].From) ?? TimeRange.Default.Length!.Value;
            var step = AxisMinutes.Select(minutes => TimeSpan.FromMinutes(minutes))
                .FirstOrDefault(each => each >= recorded, recorded);
            return Range.Length < step ? Range.Length.Value : step;
        }
    }

    private List<OverviewTerm> TermsOf(SystemLeader row)
    {
        var now = Now;
        if (row.State != SystemStates.Unknown)
        {
            return LeaderWords.Terms(row, now, now);
        }

        var scope = Summary?.Unknown.FirstOrDefault(each => each.System == row.System && each.Region == row.Region);
        return LeaderWords.Terms(row, scope?.KnownAt ?? row.Timeline?[^1].From ?? now, now);
    }

    private string? Headline()
    {
        if (Summary is null)
        {
            return null;
        }

        var claim = Summary.Total == 0 ? null : Text["Facet.leaders.Well"];
        if (Summary.Elections is { Vacant: > 0 and var vacant })
        {
            claim = Text.Count("Board.Vacant", vacant);
        }
        else if (Summary.Elections is null && Client.PointInTime is null
            && SystemPlaces.MatchesFeed(Navigation.Uri, Summary))
        {
            claim = Others.Current(Topics.Topology) is { } stores ? Headlines.Leaders(stores, Text) : null;
        }

        if (claim is null || _latest is not [{ LastChange: { } change }, ..])
        {
            return claim;
        }

        return Text["Map.ChangedAgo", claim, Text.Duration((Now - change.At).Duration())];
    }

    private async Task ReadSamplesAsync()
    {
        _latest = await ReadAsync("-lastChange");

        // The headline already names a single vacant election.
        var isNamed = Summary is { Troubled: 1, Elections.Troubled: 1 };
        _affected = Summary?.Troubled > 0 && !isNamed ? MapWords.Affected(await ReadAsync("-state"), Text) : null;
    }

    /// <summary>The table reports a failure, because it calls the same route.</summary>
    private async Task<IReadOnlyList<SystemLeader>> ReadAsync(string sort)
    {
        Page<SystemLeader>? page = null;
        await Failures.OfAsync(
            async () => page = await Client.In(Shown.Listed).ListTopicLeadersAsync<SystemLeader>(
                Navigation.SavedView(), SystemPlaces.Chosen(Navigation.Uri), SampledRows, sort),
            Text);
        return page?.Items ?? [];
    }
}
