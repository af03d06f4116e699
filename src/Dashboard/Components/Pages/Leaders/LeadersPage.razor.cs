namespace Quorate.Dashboard.Components.Pages.Leaders;

/// <summary>Who leads each log, shard, topic and election, and what changed.</summary>
public partial class LeadersPage
{
    private const int SampledRows = 10;

    /// <summary>A fault that was detected later than this after an election did not cause it.</summary>
    private static readonly TimeSpan MaxDetection = TimeSpan.FromSeconds(15);

    private static readonly int[] AxisMinutes = [1, 5, 15, 60, 6 * 60, 24 * 60];

    /// <summary>The rows that changed last.</summary>
    private IReadOnlyList<SystemLeader> _latest = [];

    /// <summary>The members that need attention, by the name of their etcd.</summary>
    private Dictionary<string, List<SystemMember>> _faultyMembers = [];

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

    /// <summary>A Raft log lacks a replica or a leader because of its nodes, so the headline names them.</summary>
    private string? SentenceOf(SystemRow row)
    {
        if (row is { Type: "raft", State: SystemStates.UnderReplicated }
            && _faultyMembers.TryGetValue(row.System, out var members))
        {
            return FactWords.Headline(members, 0, Text);
        }

        var isOwnLog = row is { System: SystemView.Own, Type: "raft", State: not SystemStates.Unknown };
        if (!isOwnLog || Client.PointInTime is not null
            || Others.StoreOf(row.Region) is not { Topology: { } cluster } store)
        {
            return null;
        }

        var faulty = cluster.Nodes
            .Where(node => node.Condition is not (NodeConditions.Healthy or NodeConditions.NoQuorum)).ToList();
        var facts =
            FactWords.Headline(faulty.Select(node => NetworkDrawing.RowOf(node) with { Region = row.Region }), 0, Text);
        if (store.Terms is not [{ LeaderlessMs: { } gap } last, var former, ..] || last.Leader != cluster.Leader)
        {
            return facts;
        }

        var isFailover =
            faulty.Exists(node => node.Id == former.Leader && node.ConditionSince - last.From < MaxDetection);
        return isFailover ? Text["Fact.TookOver", facts, last.Leader, Text.Milliseconds(gap)] : facts;
    }

    /// <summary>The table reports a failure, because it calls the same route.</summary>
    private async Task ReadLatestAsync()
    {
        Page<SystemLeader>? page = null;
        await Failures.OfAsync(
            async () => page = await Client.In(Shown.Listed).ListTopicLeadersAsync<SystemLeader>(
                Navigation.SavedView(), SystemPlaces.Chosen(Navigation.Uri), SampledRows, "-lastChange"),
            Text);
        _latest = page?.Items ?? [];
        await ReadFaultyMembersAsync();
    }

    /// <summary>After a failure, the headline describes the log instead.</summary>
    private async Task ReadFaultyMembersAsync()
    {
        Dictionary<string, List<SystemMember>> faulty = [];
        var degraded = (Summary?.Systems ?? [])
            .Where(system => system.Kind == "etcd" && system.Troubled.GetValueOrDefault(SystemFacets.Leaders) > 0);
        foreach (var system in degraded)
        {
            await Failures.OfAsync(
                async () =>
                {
                    var members = await Client.ListSystemRowsAsync<SystemMember>(system.Name);
                    faulty[system.Name] = [.. members.Items.Where(FactWords.IsNotable)];
                },
                Text);
        }

        _faultyMembers = faulty;
    }
}
