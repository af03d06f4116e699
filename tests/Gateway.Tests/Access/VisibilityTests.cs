using System.Net;

namespace Quorate.Gateway.Tests.Access;

/// <summary>What is left of each answer for somebody who may read some names.</summary>
[Collection(nameof(PermissionCluster))]
public sealed class VisibilityTests(PermissionCluster cluster)
{
    private ApiClient Admin => cluster.Gateway.Api;

    [Fact]
    public async Task Answers_ForADeveloperOfAPrefix_NameHisThingsAndNoOthers()
    {
        string[] names = ["mine", "secret"];
        foreach (var name in names)
        {
            await Admin.PostAsync(Routes.Collections, $$"""{"name":"{{name}}","conflictStrategy":"Manual"}""");
            await Admin.PutAsync(Routes.Key($"{name}/k"), """{"value":1}""");
            await Admin.GetAsync(Routes.CacheKey($"{name}:k"));
            await Admin.PostAsync(Routes.EventsOf(name), """{"payload":1}""");
            await Admin.PutAsync(Routes.Queue(name), """{"maxDeliveries":1}""");
            await Admin.PostAsync($"{Routes.Queue(name)}/messages", """{"messages":[{"body":1}]}""");
            var receipt = (await Admin.PostAsync($"{Routes.Queue(name)}/dequeue", "{}"))["messages"][0].GetProperty("receipt");
            await Admin.PostAsync($"{Routes.Queue(name)}/nack", $$"""{"receipts":["{{receipt}}"]}""");
            await Eventually.HoldsAsync(async () => (await Admin.GetAsync($"{Routes.Collection(name)}?region=us")).Status == HttpStatusCode.OK);
        }

        var token = await cluster.TokenAsync("developer:mine");
        await Admin.PostAsync(Routes.LinkFault("eu", "us", "cut"));
        foreach (var (name, region) in names.SelectMany(_ => (string[])["eu", "us"], (name, region) => (name, region)))
        {
            (await Admin.PutAsync($"{Routes.Document(name, "mine")}?region={region}", $$"""{"value":"{{region}}"}""")).Ok();
        }

        await AssertNarrowedAsync($"{Routes.Regions}/us/queue", GetAsync);
        await Admin.PostAsync(Routes.LinkFault("eu", "us", "heal"));
        foreach (var path in (string[])[Routes.Kv, Routes.KvFolders, Routes.Queues, Routes.Collections, Routes.Conflicts, Routes.Problems, Routes.Timeline, Routes.Metrics, Routes.CacheStats, Routes.EventStatistics])
        {
            await AssertNarrowedAsync(path, GetAsync);
        }

        foreach (var topic in (string[])["systems:conflicts", Topics.Problems, Topics.Events, Topics.Cache, "systems:queues", Topics.Bus + "#"])
        {
            await AssertNarrowedAsync(topic, cluster.SnapshotAsync);
        }

        await AssertNarrowedAsync(Routes.Overview, GetAsync);
        await AssertNarrowedAsync(Topics.Overview, cluster.SnapshotAsync);

        using var developer = await cluster.AsAsync("developer:mine");
        var foreign = $"{Routes.Conflicts}/{(await Admin.GetAsync($"{Routes.Conflicts}?collection=secret"))["items"][0].GetProperty("id")}";
        Assert.Equal(HttpStatusCode.NotFound, (await developer.GetAsync(foreign)).Status);
        AssertForbidden(await developer.PostAsync($"{foreign}/undo"));

        async Task<string?> GetAsync(string asker, string path)
        {
            using var http = new HttpClient { BaseAddress = cluster.Gateway.Address, DefaultRequestHeaders = { Authorization = new("Bearer", asker) } };
            return await http.GetStringAsync(path);
        }

        async Task AssertNarrowedAsync(string what, Func<string, string, Task<string?>> read)
        {
            await Eventually.HoldsAsync(async () => (await read(cluster.Gateway.Token!, what))!.Contains("secret") && (await read(token, what))!.Contains("mine"));
            Assert.False((await read(token, what))!.Contains("secret"), what);
        }
    }

    [Fact]
    public async Task List_OfSeveralPrefixes_IsReadPageByPage()
    {
        foreach (var key in (string[])["a/1", "a/2", "b/1", "c/1", "d/1"])
        {
            await Admin.PutAsync(Routes.Key(key), """{"value":1}""");
        }

        using var developer = await cluster.AsAsync("developer:c/", "developer:a/", "developer:a/1");
        var first = await developer.GetAsync($"{Routes.Kv}?limit=1");
        var rest = await developer.GetAsync($"{Routes.Kv}?cursor={first["nextCursor"]}");

        Assert.Equal(3, first["total"].GetInt32());
        Assert.Equal(["a/1", "a/2", "c/1"], new[] { first, rest }.SelectMany(page => page["items"].EnumerateArray()).Select(item => item.GetProperty("key").GetString()));
    }

    [Fact]
    public async Task Developer_OfAPrefix_HasSessionsLockSetsAndCollectionsOfHisOwn()
    {
        using var developer = await cluster.AsAsync("developer:shop");
        var (own, foreign) = ((await developer.PostAsync(Routes.Sessions, "{}"))["id"].GetString()!, (await Admin.PostAsync(Routes.Sessions, "{}"))["id"].GetString()!);

        (await developer.GetAsync(Routes.Session(own))).Ok();
        (await developer.PostAsync(Routes.AcquireLocks, """{"owner":"a","locks":[{"name":"shop1"},{"name":"shop2"}]}""")).Ok();
        (await developer.PostAsync(Routes.Collections, """{"name":"shop"}""")).Ok(HttpStatusCode.Created);
        Assert.Equal(HttpStatusCode.NotFound, (await developer.GetAsync(Routes.Session(foreign))).Status);
        AssertForbidden(await developer.DeleteAsync(Routes.Session(foreign)));
        AssertForbidden(await developer.PostAsync(Routes.AcquireLocks, """{"owner":"a","locks":[{"name":"shop3"},{"name":"bank"}]}"""));
        AssertForbidden(await developer.PostAsync(Routes.ReleaseLocks, """{"owner":"a","locks":[{"name":"bank","fencingToken":1}]}"""));
        AssertForbidden(await developer.PostAsync(Routes.Collections, """{"name":"bank"}"""));
        AssertForbidden(await developer.PutAsync(Routes.Key("shop"), """{"value":1}""", (Headers.Fencing, "bank:1")));
        AssertForbidden(await developer.GetAsync(Routes.Key("_state/bank")));
    }

    [Theory]
    [InlineData(AccessAreas.Data, "")]
    [InlineData(AccessAreas.Everything, "_")]
    public async Task SystemCollections_AreForWhoReadsEverything(string area, string prefix)
    {
        using var reader = await cluster.WithAsync(area, AccessLevels.Read, prefix);
        var log = $"{Routes.Collection(SystemCollections.SyncLog)}/docs";

        AssertForbidden(await reader.GetAsync(log));
        (await Admin.GetAsync(log)).Ok();
        await Eventually.HoldsAsync(async () => (await Admin.GetAsync($"{Routes.Audit}?account=admin&operationId=listDocuments")).Text.Contains("_sync_log"));
    }

    [Fact]
    public async Task SystemsOwnThings_AreInNoListOfAViewer()
    {
        (await Admin.PostAsync($"{Routes.ElectionOf("_system/test")}/campaign", """{"candidate":"a","ttlMs":300000}""")).Ok();
        var token = await cluster.TokenAsync("viewer");
        using var viewer = new ApiClient(cluster.Gateway.Address, token: token);

        foreach (var path in (string[])[Routes.Elections, $"{Routes.Collections}?prefix=_"])
        {
            Assert.Contains("_system/", (await Admin.GetAsync(path)).Text);
            Assert.DoesNotContain("_system/", (await viewer.GetAsync(path)).Ok().Text);
        }

        Assert.Contains("_system/", await cluster.SnapshotAsync(cluster.Gateway.Token!, Topics.Elections));
        Assert.DoesNotContain("_system/", await cluster.SnapshotAsync(token, Topics.Elections));
    }

    [Fact]
    public async Task Approval_OfAWorkflow_BelongsToWhomTheWorkflowDoes()
    {
        foreach (var workflow in (string[])["sales", "team", "team/own"])
        {
            (await Admin.PutAsync(Routes.Workflow(workflow), """{"steps":[{"name":"ask","kind":"approval","voters":["boss"]}]}""")).Ok();
        }

        await Admin.PostAsync($"{Routes.Workflow("sales")}/runs", """{"id":"a/b","input":"classified"}""");
        await Admin.PostAsync($"{Routes.Workflow("team/own")}/runs", """{"input":"ours"}""");
        using var developer = await cluster.AsAsync("developer:sales/", "developer:team/");

        Assert.Contains("classified", (await Admin.GetAsync(Routes.Proposals)).Text);
        Assert.Equal("ours", Assert.Single((await developer.GetAsync(Routes.Proposals))["items"].EnumerateArray()).GetProperty("payload").GetString());
    }

    [Fact]
    public async Task Grant_InTheAreaKv_IsOneForKeys()
    {
        using var writer = await cluster.WithAsync("kv", AccessLevels.Write, "by-path/");

        (await writer.PutAsync(Routes.Key("by-path/1"), """{"value":1}""")).Ok();
    }

    [Fact]
    public async Task Write_HoweverItsPathIsSpelled_StandsInTheAuditOfItsObject()
    {
        (await Admin.PutAsync("/api/v1/kv/user:1%2fa", """{"value":1}""")).Ok();

        await Eventually.HoldsAsync(async () => (await Admin.GetAsync($"{Routes.Audit}?resource={Uri.EscapeDataString("kv/user%3A1%2Fa")}"))["items"].GetArrayLength() == 1);
    }

    [Fact]
    public async Task RoutingRules_OfWhoManagesAPrefix_StayWithinItAndLeaveOthersAlone()
    {
        (await Admin.PutAsync(Routes.EventRouting, Forward("bank.*", "bank.all"))).Ok();
        using var manager = await cluster.WithAsync(AccessAreas.Events, AccessLevels.Manage, "shop.");

        AssertForbidden(await manager.PutAsync(Routes.EventRouting, Forward("bank.*", "shop.copy")));
        AssertForbidden(await manager.PutAsync(Routes.EventRouting, Forward("shop.*", "bank.pay")));
        AssertForbidden(await manager.PutAsync(Routes.EventRouting, Forward("shop.#", "shop.copy")));
        Assert.DoesNotContain("bank", (await manager.PutAsync(Routes.EventRouting, Forward("shop.*", "shop.copy"))).Ok().Text);
        Assert.Equal(2, (await Admin.GetAsync(Routes.EventRouting))["rules"].GetArrayLength());

        const string Drop = """{"pattern":"shop.card","action":"drop"}""";
        await Admin.PutAsync(Routes.EventRouting, Forward("*.card", "public").Replace("[", $"[{Drop},"));
        (await manager.PutAsync(Routes.EventRouting, $$"""{"rules":[{{Drop}}]}""")).Ok();
        Assert.Equal(["drop", "forward"], (await Admin.GetAsync(Routes.EventRouting))["rules"].EnumerateArray().Select(rule => rule.GetProperty("action").GetString()));

        static string Forward(string pattern, string target) => $$"""{"rules":[{"pattern":"{{pattern}}","action":"forward","target":"{{target}}"}]}""";
    }

    private static void AssertForbidden(Answer answer) => answer.Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden);
}
