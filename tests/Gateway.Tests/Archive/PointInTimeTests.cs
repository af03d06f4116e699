using System.Net;
using Quorate.Client;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Gateway.Operations.History;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Archive;

public sealed class PointInTimeTests
{
    private const string Quickly = "--Archive:IntervalMs=100";

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task LockHolders_ThatWereArchivedWhileOpen_FollowTheLaterPolicy()
    {
        const string Holder = "ann-miller";
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync($"SET lock:orders {Holder}");
        await using var gateway = await ClusterFixture.StartAsync(Quickly, "--Cluster:Embedded:Nodes=1");
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);
        await client.PutSystemAsync("shop", $"redis://{redis.Address}?payloads=open");
        var then = DateTimeOffset.UtcNow;
        await Eventually.HoldsAsync(async () =>
        {
            await client.GetOverviewAsync();
            var summary = await TryAsync(client.AsOf(DateTimeOffset.UtcNow).GetFacetSummaryAsync(SystemFacets.Locks));
            then = summary?.RecordedAt ?? then;
            return summary is { Total: 1 } && (await client.AsOf(then).GetOverviewAsync()).Locks.Rows is [{ Holders: [Holder] }];
        });
        var past = client.AsOf(then);
        Assert.Equal([Holder], Assert.Single((await past.ListSystemRowsAsync<SystemLock>()).Items).Holders);

        await client.PutSystemAsync("shop", $"redis://{redis.Address}");

        Assert.Equal([PayloadPolicies.Placeholder], Assert.Single((await past.ListSystemRowsAsync<SystemLock>()).Items).Holders);
        Assert.Equal(PayloadPolicies.Placeholder, Assert.Single((await past.GetOverviewAsync()).Locks.Rows).Holders.Single());
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Rows_OfEveryRegionAndSystem_KeepTheirStates_AfterARestart_AsFarAsTheCallerMayReadThem()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET lock:orders/2 worker");
        await using var gateway = await ClusterFixture.StartAsync(
            Quickly, "--Regions:Embedded=eu,us", "--Regions:NodesPerRegion=1", "--Auth:Mode=Tokens", $"--Systems:shop=redis://{redis.Address}");
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var admin = new QuorateClient(http, gateway.Token);
        await admin.PutRoleAsync("orders", [new AccessGrant(AccessAreas.Locks, AccessLevels.Read, "orders/")]);
        await admin.PutRoleAsync("history", [new AccessGrant(AccessAreas.Cluster, AccessLevels.Read)]);
        await admin.PutAccountAsync("clerk", ["orders", "history"]);
        await admin.PutAccountAsync("worker", ["orders"]);
        var (token, limited) = ((await admin.IssueTokenAsync("clerk")).Token, (await admin.IssueTokenAsync("worker")).Token);
        await admin.PutSavedViewAsync("orders", new(Prefixes: ["orders/", "lock:orders/"]));
        await admin.AcquireLockAsync("orders/1", new AcquireLockRequest("worker", TtlMs: 900_000));
        await admin.In("us").AcquireLockAsync("payroll", new AcquireLockRequest("worker", TtlMs: 900_000));

        FacetSummary? summary = null;
        await Eventually.HoldsAsync(async () =>
        {
            await admin.GetOverviewAsync();
            summary = await TryAsync(admin.In("all").AsOf(DateTimeOffset.UtcNow).GetFacetSummaryAsync(SystemFacets.Locks));

            // A snapshot's overview is read before its rows, so it can still lack a source that the rows have.
            return summary is { Total: 3, Unknown: [], RecordedAt: { } at } && (await admin.AsOf(at).GetOverviewAsync()).Locks.Unknown.Count == 0;
        });
        var then = summary!.RecordedAt!.Value;
        await admin.In("us").ForceReleaseLockAsync("payroll");
        await gateway.RestartAsync();
        await Eventually.HoldsAsync(() => !gateway.Cluster.IsReplaying);

        using var restarted = new HttpClient { BaseAddress = gateway.Address };
        var past = new QuorateClient(restarted, gateway.Token).AsOf(then);
        Assert.Equal(
            ["quorate/orders/1 eu ok", "quorate/payroll us ok", "shop/lock:orders/2 eu ok"],
            (await past.In("all").ListSystemRowsAsync<SystemLock>()).Items.Select(row => $"{row.Id} {row.Region} {row.State}"));
        Assert.Equal("payroll", Assert.Single((await past.In("us").ListSystemRowsAsync<SystemLock>(SystemView.Own)).Items).Lock!.Name);
        Assert.Equal(2, (await past.In("all").GetFacetSummaryAsync(SystemFacets.Members)).Topologies!.Count);
        Assert.Equal(then.ToUnixTimeMilliseconds(), (await past.GetOverviewAsync()).At.ToUnixTimeMilliseconds());
        await Assert.ThrowsAsync<InvalidOperationException>(() => past.ForceReleaseLockAsync("orders/1"));

        var clerk = new QuorateClient(restarted, token).In("all").AsOf(then);
        Assert.Equal("quorate/orders/1", Assert.Single((await clerk.ListSystemRowsAsync<SystemLock>()).Items).Id);
        var denied = await Assert.ThrowsAsync<QuorateException>(() => new QuorateClient(restarted, limited).AsOf(then).ListSystemRowsAsync<SystemLock>());
        Assert.Equal(ErrorCodes.Forbidden, denied.Code);

        var inView = (await past.GetSavedViewOverviewAsync("orders")).Locks;
        Assert.Equal(2, inView.Held);
        Assert.Equal(["lock:orders/2", "orders/1"], inView.Rows.Select(row => row.Name).Order());
        Assert.Equal(2, (await past.In("all").GetViewSummaryAsync("orders", SystemFacets.Locks, system: null)).Total);
    }

    [Fact]
    public async Task Snapshot_IsValidOnlyWhileItsGatewayRecorded_AndOneWithoutRowsHasUnknownStates()
    {
        await using var gateway = await ClusterFixture.StartAsync(Quickly, "--Cluster:Embedded:Nodes=1");
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);
        await client.AcquireLockAsync("checkout", new AcquireLockRequest("worker", TtlMs: 900_000));
        await Eventually.HoldsAsync(async () => (await client.GetFacetSummaryAsync(SystemFacets.Locks)).Total == 1);

        // Suspended from 70 to 107, and killed after 107.
        var start = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.AddDays(-1).ToUnixTimeSeconds());
        gateway.Service<ArchiveIntake>().Add(
            new Pictures("local", "old").Take(gateway.Cluster, [], gateway.Service<ITopologySource>().Current, start),
            RecordRow.Of("recording-ends", "local", start.AddSeconds(70), "old", 0),
            Samples(0, isContinuous: false), Samples(60, isContinuous: true), Samples(107, isContinuous: true), Samples(200, isContinuous: false));
        await Eventually.HoldsAsync(async () => await FindAsync(200) == 200);

        int[] moments = [-1, 0, 59, 69, 71, 106, 107, 130];
        Assert.Equal([null, 0, 0, 60, null, null, 107, null], await Task.WhenAll(moments.Select(FindAsync)));
        var old = client.AsOf(start.AddSeconds(30));
        Assert.True(
            Assert.Single((await old.ListSystemRowsAsync<SystemLock>()).Items) is { Name: "checkout", Holders: ["worker"], State: SystemStates.Unknown });
        Assert.True(await old.GetFacetSummaryAsync(SystemFacets.Locks) is { Severity: RowSeverities.Unknown, Unknown: [{ Reason: UnknownReasons.Partial }] });

        var locks = Routes.SystemRows(SystemFacets.Locks);
        foreach (var time in (DateTimeOffset[])[start.AddSeconds(90), DateTimeOffset.UtcNow.AddSeconds(110), DateTimeOffset.MinValue])
        {
            (await gateway.Api.GetAsync($"{locks}?at={time.UtcDateTime:O}")).Problem(HttpStatusCode.NotFound, ErrorCodes.NotArchived);
            (await gateway.Api.GetAsync($"{Routes.Overview}?at={time.UtcDateTime:O}")).Problem(HttpStatusCode.NotFound, ErrorCodes.NotArchived);
        }

        (await gateway.Api.GetAsync($"{locks}?at=yesterday")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "at");

        RecordRow Samples(int second, bool isContinuous) =>
            RecordRow.Of(RecordKinds.OverviewSamples, "local", start.AddSeconds(second), "old", new[] { new { isContinuous } });

        async Task<int?> FindAsync(int second) =>
            (int?)((await gateway.Service<RecordingLog>().FindAsync(start.AddSeconds(second), default))?.At - start)?.TotalSeconds;
    }

    [Fact]
    public void Rows_BeyondTheLimit_KeepTheWorst_AndMarkTheirSystemAsIncomplete()
    {
        var rows = Enumerable.Range(0, ArchivedFacet.MaxRows + 1)
            .Select(number => SystemLock.Of($"{number:D5}", "lock", ["worker"], number == ArchivedFacet.MaxRows ? 1 : 0, null) with { System = "shop" });
        var facet = new ArchivedFacet(new FacetState(SystemFacets.Locks, [.. rows], [], [], []), null);

        var state = ArchivedFacet.Unpack(SystemFacets.Locks, facet.Pack(DateTimeOffset.UnixEpoch)).State;

        Assert.Equal((ArchivedFacet.MaxRows, SystemStates.Contended), (state.Rows.Count, state.Rows[^1].State));
        Assert.True(state.Unknown is [{ System: "shop", Reason: UnknownReasons.Partial }]);
    }

    private static async Task<FacetSummary?> TryAsync(Task<FacetSummary> read)
    {
        try
        {
            return await read;
        }
        catch (QuorateException error) when (error.Code == ErrorCodes.NotArchived)
        {
            return null;
        }
    }
}
