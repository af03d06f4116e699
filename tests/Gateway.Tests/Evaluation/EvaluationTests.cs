using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Client;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Tests.Evaluation;

public sealed class EvaluationTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Queues_BeyondTheTwentyListedProblems_AreAllAlerting_AndPagedAcrossRegions()
    {
        await using var gateway = await ClusterFixture.StartAsync("--Regions:Embedded=eu,us");
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var (client, all) = (new QuorateClient(http), new QuorateClient(http).In("all"));
        await client.In("us").PutAlertRuleAsync(ProblemKinds.QueueUnattended, new(ProblemSeverities.Critical, "Start a consumer.", 0));
        await Task.WhenAll(Enumerable.Range(0, 30).SelectMany(i => (string[])["eu", "us"], async (i, region) =>
        {
            await client.In(region).PutQueueAsync($"q{i}", new QueueConfiguration());
            await client.In(region).EnqueueAsync($"q{i}", [new NewQueueMessage(JsonElement.Parse("1"))]);
        }));

        await Eventually.HoldsAsync(async () => await all.GetFacetSummaryAsync(SystemFacets.Queues) is { Total: 60, Troubled: 30 });

        foreach (var sort in (string[])["name", "-name", "-state"])
        {
            var rows = new List<SystemQueue>();
            string? cursor = null;
            do
            {
                var page = await all.ListSystemRowsAsync<SystemQueue>(limit: 7, cursor: cursor, sort: sort);
                rows.AddRange(page.Items);
                cursor = page.NextCursor;
            }
            while (cursor is not null);

            Assert.Equal((60, 60), (rows.Count, rows.DistinctBy(row => (row.Region, row.Id)).Count()));
            Assert.All(rows, row => Assert.Equal((row.Region == "us", 1L), (row.Severity == RowSeverities.Critical, row.Queue!.Ready)));
        }

        Assert.Equal(30, (await all.ListSystemRowsAsync<SystemQueue>(search: SystemStates.Alerting)).Total);
        Assert.Equal(0, (await all.ListSystemRowsAsync<SystemQueue>(search: "rate")).Total);
        Assert.Equal(60, (await all.ListSystemRowsAsync<SystemQueue>(search: SystemView.Own)).Total);
        Assert.Equal([("eu", 0), ("us", 30)], (await all.ListSystemsAsync()).Items.Select(each => (each.Region, each.Troubled[SystemFacets.Queues])));
        Assert.Equal(2, (await all.ListSystemRowsAsync<SystemLag>()).Total);
        (await gateway.Api.GetAsync(Routes.FacetSummary + "?facet=queue")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "facet");
        await GuardedFixture.RefusedAsync(ErrorCodes.SystemNotFound, all.GetFacetSummaryAsync(SystemFacets.Queues, "none"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task RemoteRegion_IsListedWithinTheCallersPermissions_AndAsLastKnownOnceItIsUnreachable()
    {
        var (eu, us) = (FreePort.Next(), FreePort.Next());
        await using var first = await StartAsync("eu", eu, "us", us);
        using var http = new HttpClient { BaseAddress = first.Address };
        var admin = new QuorateClient(http, first.Token);
        await admin.PutRoleAsync("orders", [new AccessGrant(AccessAreas.Locks, AccessLevels.Read, "orders/")]);
        await admin.PutAccountAsync("clerk", ["orders"]);
        var clerk = new QuorateClient(http, (await admin.IssueTokenAsync("clerk")).Token).In("all");
        await using (await StartAsync("us", us, "eu", eu))
        {
            await admin.In("us").AcquireLockAsync("orders/1", new AcquireLockRequest("worker", TtlMs: 900_000));
            await admin.In("us").AcquireLockAsync("payroll", new AcquireLockRequest("worker", TtlMs: 900_000));

            await Eventually.HoldsAsync(async () => await admin.In("all").GetFacetSummaryAsync(SystemFacets.Locks) is { Total: 2, Unknown: [] });
            var row = Assert.Single((await clerk.ListSystemRowsAsync<SystemLock>()).Items);
            Assert.Equal(("orders/1", "us", SystemStates.Ok), (row.Name, row.Region, row.State));
            await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, clerk.ListSystemRowsAsync<SystemQueue>());

            var reader = new RemoteRegionReader(first.Service<RegionsElsewhere>(), TimeProvider.System) { MaxRows = 1 };
            await Eventually.HoldsAsync(async () => await reader.ReadAsync("us", SystemFacets.Locks, isWatched: true) is
                { Rows.Count: 1, Unknown: [{ Region: "us", Reason: UnknownReasons.Partial } cap] } capped
                && cap.Detail.Contains("worst 1 of 2 rows", StringComparison.Ordinal) && capped.Summary().Severity == RowSeverities.Unknown);
        }

        await Eventually.HoldsAsync(async () => await clerk.ListSystemRowsAsync<SystemLock>() is
            { Items: [{ State: SystemStates.Unknown, LastState: SystemStates.Ok, Holders: ["worker"] }], Missing: [{ Region: "us" }] });
        var summary = await clerk.GetFacetSummaryAsync(SystemFacets.Locks);
        Assert.Equal((RowSeverities.Unknown, UnknownReasons.Unreachable), (summary.Severity, Assert.Single(summary.Unknown).Reason));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task RemoteRegion_WithoutViewers_StaysIdle_AndIsUnknownOnceItStopsResponding()
    {
        var (eu, us) = (FreePort.Next(), FreePort.Next());
        var second = await StartAsync("us", us, "eu", eu);
        await using var first = await StartAsync("eu", eu, "us", us);
        var evaluator = first.Service<StateEvaluator>();
        await using (second)
        {
            var watch = second.Service<SystemSet>().Require(SystemView.Own);
            await Eventually.HoldsAsync(async () => await evaluator.ReadAsync(SystemFacets.Queues, "us", isWatched: false) is { Unknown: [] });
            Assert.False(watch.IsWatched);
            await Eventually.HoldsAsync(async () => await evaluator.ReadAsync(SystemFacets.Locks, "us") is { Unknown: [] } && watch.IsWatched);
        }

        await Eventually.HoldsAsync(async () => await evaluator.ReadAsync(SystemFacets.Members, "us", isWatched: false) is
            { Unknown: [{ Reason: UnknownReasons.Unreachable }] });
        Assert.Equal(UnknownReasons.Unreachable, Assert.Single((await evaluator.ReadAsync(SystemFacets.Queues, "us", isWatched: false)).Unknown).Reason);
    }

    [RedisFact]
    public async Task CallerLimitedToOwnLocks_LearnsNothingOfAttachedSystems()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET lock:orders/2 worker");
        await using var gateway = await ClusterFixture.StartAsync(
            "--Cluster:Embedded:Nodes=1", "--Auth:Mode=Tokens", $"--Systems:shop=redis://{redis.Address}");
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var admin = new QuorateClient(http, gateway.Token);
        await admin.PutRoleAsync("orders", [new AccessGrant(AccessAreas.Locks, AccessLevels.Read, "orders/")]);
        await admin.PutAccountAsync("clerk", ["orders"]);
        var clerk = new QuorateClient(http, (await admin.IssueTokenAsync("clerk")).Token);
        await admin.AcquireLockAsync("orders/1", new AcquireLockRequest("worker", TtlMs: 900_000));
        await admin.AcquireLockAsync("payroll", new AcquireLockRequest("worker", TtlMs: 900_000));
        await Eventually.HoldsAsync(async () => await admin.GetFacetSummaryAsync(SystemFacets.Locks) is { Total: 3 });

        Assert.Equal("quorate/orders/1", Assert.Single((await clerk.ListSystemRowsAsync<SystemLock>()).Items).Id);
        Assert.True(await clerk.GetFacetSummaryAsync(SystemFacets.Locks) is { Total: 1, Systems: [] });
        Assert.Equal(0, (await clerk.GetFacetSummaryAsync(SystemFacets.Members)).Total);
        Assert.Equal(1, (await admin.GetFacetSummaryAsync(SystemFacets.Locks, "shop")).Total);
        await GuardedFixture.RefusedAsync(ErrorCodes.SystemNotFound, clerk.GetFacetSummaryAsync(SystemFacets.Locks, "shop"));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task SystemThatWasNeverRead_IsNamedInItsEmptyLists_WithTheReason()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("CONFIG SET requirepass right");
        await using var gateway = await ClusterFixture.StartAsync(
            "--Cluster:Embedded:Nodes=1", $"--Systems:shop=redis://reader:wrong@{redis.Address}", $"--Systems:gone=redis://127.0.0.1:{FreePort.Next()}");
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);

        foreach (var (system, reason) in ((string, string)[])[("shop", UnknownReasons.Denied), ("gone", UnknownReasons.Unreachable)])
        {
            // The first reading competes with the gateway's start, and can time out before Redis has rejected the password.
            var freshness = reason == UnknownReasons.Denied ? SystemFreshness.Denied : SystemFreshness.Down;
            await Eventually.HoldsAsync(() => gateway.Service<SystemSet>().Require(system).View.Freshness == freshness);
            (await gateway.Api.GetAsync(Routes.OfSystem(system))).Ok();
            var page = await client.ListSystemRowsAsync<SystemLock>(system);
            Assert.Empty(page.Items);
            Assert.Equal([(system, reason)], page.Missing!.Select(missing => (missing.System!, missing.Reason!)));
            Assert.Equal(RowSeverities.Unknown, (await client.GetFacetSummaryAsync(SystemFacets.Locks, system)).Severity);
        }

        Assert.Equal(["gone", "shop"], (await client.ListSystemRowsAsync<SystemQueue>()).Missing!.Select(each => each.System).Except([SystemView.Own]).Order());
        await Eventually.HoldsAsync(async () => await client.ListSystemRowsAsync<SystemQueue>(SystemView.Own) is { Missing: null });
    }

    [RedisFact]
    public async Task OverdueReadingsAndVerdicts_MakeEveryRowUnknown()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var gateway = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1", $"--Systems:shop=redis://{redis.Address}");
        await Eventually.HoldsAsync(async () =>
            await gateway.Service<RegionEvaluator>().ReadAsync(SystemFacets.Members, isWatched: true) is { Rows.Count: 2, Unknown: [] });
        var later = ActivatorUtilities.CreateInstance<RegionEvaluator>(gateway.Service<IServiceProvider>(), new ClockOneHourAhead());

        var state = await later.ReadAsync(SystemFacets.Members, isWatched: false);

        Assert.Equal([(SystemView.Own, UnknownReasons.Stale), ("shop", UnknownReasons.Stale)], state.Unknown.Select(scope => (scope.System, scope.Reason)));
        Assert.Equal([SystemStates.Unknown, SystemStates.Unknown], state.Rows.Select(row => row.State));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task BlobTopic_ReportsTheNodesOfItsOwnRegion()
    {
        await using var gateway = await ClusterFixture.StartAsync("--Regions:Embedded=eu,us", "--Regions:NodesPerRegion=3");
        using var http = new HttpClient { BaseAddress = gateway.Address };

        await new QuorateClient(http).In("us").ActOnNodeAsync("n1", FaultActions.Stop);

        await Eventually.HoldsAsync(() => (ReachableIn("eu"), ReachableIn("us")) == (3, 2));

        int ReachableIn(string region)
        {
            var feed = gateway.Service<RegionServices>().Of(gateway.Service<RegionSet>().Require(region)).GetRequiredService<ChangeFeed>();
            return ((BlobStatus)feed.Find(Topics.Blobs)!.Snapshot().Payload).Nodes.Count(node => node.Reachable);
        }
    }

    [Fact]
    public void RivalPrimaries_AndTheirShard_AreNotHealthy()
    {
        SystemRow[] rows = [Server("a:1"), Server("b:1"), Server("c:1"), SystemLeader.Of("shop", "sentinel", "b:1", ["b:1"], 1)];
        SystemRow[] conflicts =
            [new SystemConflict("shop", "two_primaries", SystemStates.Conflict, ["a:1", "b:1"]), new SystemConflict("c:1", "two_owners", "conflict", ["c:1"])];

        var system = new SystemPicture(null!, rows.Concat(conflicts).ToLookup(row => SystemFacets.Of(row.GetType())));
        var projected = rows.Select(row => RowProjector.Project(row, [], isCurrent: true, system));

        Assert.Equal([true, true, false, true], projected.Select(row => RowSeverities.IsTroubled(row.Severity)));

        static SystemMember Server(string address) => new(address, "primary", SystemStates.Ok, address);
    }

    [Theory]
    [InlineData("kafka://a:9092", 1)]
    [InlineData("kafka://b:9092", 2)]
    public void ExternalSystem_ThatTwoRegionsMonitor_IsListedOnce_OnlyIfItsAddressIsTheSame(string second, int rows)
    {
        var merged = FacetState.Merge([In("eu", "kafka://a:9092", SystemStates.Ok), In("us", second, SystemStates.Leaderless)]);

        Assert.Equal((rows, rows, RowSeverities.Critical), (merged.Rows.Count, merged.Systems.Count, merged.Summary().Severity));

        static FacetState In(string region, string address, string state) => new(
            SystemFacets.Queues,
            [new SystemQueue("orders", "topic", state, 1, null) { System = "bus", Region = region }],
            [],
            [],
            [new SystemView("bus", "kafka", address, "live", null, [], [], false, new Dictionary<string, int>(), new Dictionary<string, int>(), 0)
                { Region = region }]);
    }

    [Theory]
    [InlineData("""quorate_queue_messages{queue="a b",state="ready"}""", SystemFacets.Queues, "quorate/a b")]
    [InlineData("""quorate_system_lag{reader="g",source="a/b",system="bus"}""", SystemFacets.Lag, "bus/g/a%2Fb")]
    [InlineData("""quorate_node_up{node="n1"}""", SystemFacets.Members, "quorate/n1")]
    [InlineData("quorate_lock_waiters", SystemFacets.Locks, null)]
    [InlineData("quorate_keys", null, null)]
    public void CustomRule_MarksTheRowThatItsSeriesNames(string series, string? facet, string? row)
    {
        var target = ProblemTarget.OfSubject(ProblemKinds.Custom, $"rule {series}");

        Assert.Equal((facet, row), (target.Facet, target.Row));
    }

    private static Task<ClusterFixture> StartAsync(string self, int listen, string other, int peer) => ClusterFixture.StartAsync(
        "--Cluster:Embedded:Nodes=1",
        "--Auth:Mode=Tokens",
        $"--Regions:Self={self}",
        $"--Regions:Listen=127.0.0.1:{listen}",
        $"--Regions:Peers={other}=http://127.0.0.1:{peer}",
        "--Regions:Coordinator=eu",
        "--Regions:Secret=a shared secret");

    private sealed class ClockOneHourAhead : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddHours(1);
    }
}
