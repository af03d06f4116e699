using Quorate.Gateway.Tests.Live;

namespace Quorate.ConsoleActions.Tests;

public sealed class TwoRegionsOfThreeNodes() : TestGateway("--Regions:Embedded=eu,us", "--Regions:NodesPerRegion=3");

/// <summary>A status page that subscribes to the six views before anything goes wrong.</summary>
[Trait("Category", "Slow")]
public sealed class ViewScenarioTests(TwoRegionsOfThreeNodes gateway) : ConsoleTest(gateway), IClassFixture<TwoRegionsOfThreeNodes>
{
    private static readonly Dictionary<string, string> Pages = new()
    {
        [SystemFacets.Members] = "/topology",
        [SystemFacets.Leaders] = "/leaders",
        [SystemFacets.Locks] = "/locks",
        [SystemFacets.Queues] = "/queues",
        [SystemFacets.Lag] = "/replication",
        [SystemFacets.Conflicts] = "/conflicts",
    };

    private QuorateClient Us => Api.In("us");

    [RedisFact]
    public async Task Subscriber_UnderFaultsOfEachView_HasTheRowsOfRestAndOfTheConsole()
    {
        await using var members = Subscribe<SystemMember>();
        await using var leaders = Subscribe<SystemLeader>();
        await using var locks = Subscribe<SystemLock>();
        await using var queues = Subscribe<SystemQueue>();
        await using var lag = Subscribe<SystemLag>();
        await using var conflicts = Subscribe<SystemConflict>();
        await using var redis = await RedisServer.StartAsync();
        await Api.PutSystemAsync("shop", $"redis://{redis.Address}");
        await MatchAsync(members, rows => rows.Count == 7);

        // A contended lock, whose id also exists in the other region.
        await Api.AcquireLockAsync("report", new("first", TtlMs: 600_000));
        await Us.AcquireLockAsync("report", new("first", TtlMs: 600_000));
        var waiting = Us.AcquireLockAsync("report", new("second", TtlMs: 600_000, WaitMs: 60_000));
        await MatchAsync(locks, rows => rows is [{ Region: "us", State: SystemStates.Contended }, { Region: "eu" }]);
        await Us.ForceReleaseLockAsync("report", "a test");
        await waiting;

        // A growing queue, which overtakes another.
        await Api.PutQueueAsync("mail", new QueueConfiguration());
        await redis.SayAsync("RPUSH jobs 1 2 3");
        foreach (var depth in (int[])[2, 4])
        {
            await Api.EnqueueAsync("mail", [new(Json("1")), new(Json("2"))]);
            await MatchAsync(queues, rows => rows.Count == 2 && rows.Any(row => row.Name == "mail" && row.Depth == depth));
        }

        // A stopped consumer.
        await Api.UpdateAlertRuleAsync(ProblemKinds.ReaderStuck, new(ForMs: 0));
        await redis.SayAsync("XADD orders 1-1 a 1", "XADD orders 1-2 a 2", "XGROUP CREATE orders billing 1-1");
        await MatchAsync(lag, rows => rows.Any(row => row is { Name: "billing", State: SystemStates.Stopped, Behind: 1 }));

        await CreateConflictAsync();
        await MatchAsync(conflicts, rows => rows is [{ Name: "notes/a" }]);

        // A failover.
        var former = Gateway.Server.Leader.Id.Value;
        await Api.ActOnNodeAsync(former, "stop");
        await MatchAsync(leaders, rows => rows.Any(
            row => row is { System: SystemView.Own, Region: "eu", Election: null, Leader: { } leader } && leader != former));
        await MatchAsync(members, rows => rows[0] is { Region: "eu", State: not SystemStates.Ok } && rows[0].Name == former);
        await MatchAsync(lag, rows => rows.Any(row => row is { Region: "eu", State: SystemStates.Down } && row.Name == former));
        await MatchAsync(locks, rows => rows.Count == 2 && rows.All(row => row.State == SystemStates.Ok));
        await MatchAsync(queues, rows => rows.Count == 3);
        await MatchAsync(conflicts, rows => rows.Count == 1);
    }

    private ViewSubscriber<TRow> Subscribe<TRow>()
        where TRow : SystemRow
    {
        var feed = new LiveFeed(new() { GatewayUrl = () => Gateway.Server.Address, AccessToken = () => Gateway.Server.Token });
        return new(stop => feed.SubscribeToView<TRow>(new() { Region = "all", Sort = "-state" }, stop));
    }

    private async Task MatchAsync<TRow>(ViewSubscriber<TRow> subscriber, Func<IReadOnlyList<TRow>, bool> holds)
        where TRow : SystemRow
    {
        await subscriber.MatchAsync(() => Api.In("all").ListSystemRowsAsync<TRow>(sort: "-state"), holds);

        var facet = SystemFacets.Of(typeof(TRow));
        await Eventually.HoldsAsync(async () =>
        {
            var listed = PanelOf(await Api.GetOverviewAsync()).Rows.Select(row => (row.Id, row.State, row.Severity)).ToList();
            return listed.Count > 0 && !listed.Except(subscriber.Rows.Select(row => (row.Id, row.State, row.Severity))).Any();
        });
        await OpenAsync(Pages[facet]);
        SeeOnlyRows($"system-{facet}-row", () => [.. subscriber.Rows.Select(row => (row.Id, StateOf(row)))]);

        static OverviewPanel<TRow> PanelOf(OverviewView view) =>
            new OverviewPanel[] { view.Topology, view.Leaders, view.Locks, view.Queues, view.Lag, view.Conflicts }
                .OfType<OverviewPanel<TRow>>().Single();

        // The page of conflicts shows a status in place of the state.
        static string StateOf(SystemRow row) =>
            row is SystemConflict ? "[data-testid='conflict-status']" : $"[data-state='{row.State}'][data-severity='{row.Severity}']";
    }

    private async Task CreateConflictAsync()
    {
        await Us.CreateCollectionAsync("notes", ConflictStrategies.Manual);
        await Eventually.HoldsAsync(async () => (await Api.ListCollectionsAsync()).Items.Any(each => each.Name == "notes"));
        await Api.CutLinkAsync("eu", "us", "a test");
        await Eventually.HoldsAsync(async () => (await Api.GetRegionsAsync()).Links.Any(link => link.Cut));
        await Api.PutDocumentAsync("notes", "a", Json("1"));
        await Us.PutDocumentAsync("notes", "a", Json("2"));
        await Api.HealLinkAsync("eu", "us");
    }
}
