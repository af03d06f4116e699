using System.Net;
using System.Text.Json.Nodes;

namespace Quorate.Gateway.Tests.Api.Input;

/// <summary>A write changes only what its caller has seen or named.</summary>
[Collection(ClusterCollection.Name)]
public sealed class StaleObjectTests(ClusterFixture cluster)
{
    private const string Steps = """ "steps":[{"name":"a"}] """;
    private const string Grants = """ "grants":[{"area":"keys","level":"read","prefix":"p/"}] """;
    private const string Rule = """ "expression":"quorate_keys > 1e9","severity":"info","advice":"a" """;

    private readonly string _name = $"stale{Guid.NewGuid():N}";

    [Theory]
    [InlineData("kv/*", """{"value":1}""", """{"value":2}""")]
    [InlineData("cache/*", """{"value":1}""", """{"value":2}""")]
    [InlineData("counters/*", """{"value":1}""", """{"value":2}""")]
    [InlineData("state/*", """{"value":1}""", """{"value":2}""")]
    [InlineData("queues/*", "{}", """{"maxLength":2}""")]
    [InlineData("limits/*", """{"permits":1,"windowMs":1000}""", """{"permits":2}""")]
    [InlineData("workflows/*", $"{{{Steps}}}", """{"keepMs":5000}""")]
    [InlineData("procedures/*", """{"source":"function run() {}"}""", """{"source":"function run(tx) {}"}""")]
    [InlineData("ledger/accounts/*", "{}", """{"lowBalance":2}""")]
    [InlineData("access/accounts/*", """{"roles":["viewer"]}""", """{"roles":[]}""")]
    public async Task Object_ThatHasChanged_CannotBeSentBack(string path, string first, string second)
    {
        await PutAsync(path, first);
        var stale = (await GetAsync(path)).ToJsonString();
        await PutAsync(path, second);
        var current = await GetAsync(path);

        var answer = await cluster.Api.PutAsync(Route(path), stale);

        answer.Problem(HttpStatusCode.PreconditionFailed, ErrorCodes.RevisionMismatch);
        await PutAsync(path, current.ToJsonString());
        await cluster.Api.DeleteAsync(Route(path));
    }

    [Theory]
    [InlineData("kv/*", """{"value":1}""", "revision")]
    [InlineData("workflows/*", $"{{{Steps}}}", "revision")]
    [InlineData("procedures/*", """{"source":"function run() {}"}""", "version")]
    public async Task Object_WithoutItsCondition_IsCopiedToAnotherName(string path, string body, string condition)
    {
        await PutAsync(path, body);
        var read = (await GetAsync(path)).AsObject();
        read.Remove(condition);

        await PutAsync($"{path}-copy", read.ToJsonString());

        (await cluster.Api.DeleteAsync(Route($"{path}-copy"))).Ok();
        (await cluster.Api.DeleteAsync(Route(path))).Ok();
    }

    [Fact]
    public async Task Procedure_ThatWasCreatedAgain_CannotBeSentBack()
    {
        await PutAsync("procedures/*", """{"source":"function run() {}"}""");
        var stale = (await GetAsync("procedures/*")).ToJsonString();
        (await cluster.Api.DeleteAsync(Route("procedures/*"))).Ok();
        await PutAsync("procedures/*", """{"source":"function run(tx) {}"}""");

        var answer = await cluster.Api.PutAsync(Route("procedures/*"), stale);

        answer.Problem(HttpStatusCode.PreconditionFailed, ErrorCodes.RevisionMismatch);
    }

    [Theory]
    [InlineData("kv/*", """ "op":"put","key":"*" """)]
    [InlineData("cache/*", """ "op":"put","cache":"*" """)]
    [InlineData("counters/*", """ "op":"set","counter":"*" """)]
    public async Task Operation_WithAStaleRevision_ChangesNothing(string path, string target)
    {
        var stale = (await PutAsync(path, """{"value":1}"""))["revision"];
        await PutAsync(path, """{"value":2}""");
        var operation = $$"""{ {{target}}, "value":3, "revision":{{stale}} }""".Replace("*", _name);
        var other = $$"""{"op":"put","key":"{{_name}}-other","value":1}""";

        var transaction = await cluster.Api.PostAsync("/api/v1/txn", $$"""{"then":[{{other}},{{operation}}]}""");
        var batch = (await cluster.Api.PostAsync("/api/v1/batch", $$"""{"operations":[{{operation}}]}""")).Ok();

        transaction.Problem(HttpStatusCode.PreconditionFailed, ErrorCodes.RevisionMismatch, "then[1]");
        Assert.Equal(ErrorCodes.RevisionMismatch, batch["results"][0].GetProperty("code").GetString());
        Assert.Equal(2, (int)(await GetAsync(path))["value"]!);
        (await cluster.Api.GetAsync(Route("kv/*-other"))).Ok(HttpStatusCode.NotFound);
    }

    [Theory]
    [InlineData("""{"value":1,"version":1}""", "version")]
    [InlineData("""{"value":1,"revision":"1"}""", "revision")]
    [InlineData("""{"value":1,"revision":-1}""", "revision")]
    public async Task Condition_ThatCannotBeChecked_IsRefused(string body, string field) =>
        (await cluster.Api.PutAsync(Route("kv/*"), body))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);

    [Theory]
    [InlineData("queues/*", """{"maxLength":5}""", """{"maxDeliveries":2}""", "maxLength", true)]
    [InlineData("limits/*", """{"permits":1,"windowMs":1234}""", """{"permits":2}""", "windowMs", false)]
    [InlineData("workflows/*", $$"""{ {{Steps}},"timeoutMs":900}""", $"{{{Steps}}}", "timeoutMs", true)]
    [InlineData("ledger/accounts/*", """{"lowBalance":7}""", "{}", "lowBalance", true)]
    [InlineData("access/accounts/*", """{"roles":["viewer"]}""", "{}", "roles", true)]
    [InlineData("access/roles/*", $"{{{Grants}}}", "{}", "grants", true)]
    [InlineData("views/*", """{"prefixes":["a/"]}""", """{"systems":["quorate"]}""", "prefixes", true)]
    [InlineData("alerts/rules/*", $$"""{ {{Rule}},"forMs":7000}""", $"{{{Rule}}}", "forMs", false)]
    [InlineData("alerts/rules/queue_full/overrides/object/*", """{"forMs":7000}""", """{"threshold":9}""", "forMs", true)]
    public async Task Setting_ThatIsOmitted_Stays(string path, string first, string second, string name, bool nullResets)
    {
        var before = SettingOf(await PutAsync(path, first));

        Assert.Equal(before, SettingOf(await PutAsync(path, second)));

        if (nullResets)
        {
            Assert.NotEqual(before, SettingOf(await PutAsync(path, $$"""{"{{name}}":null}""")));
        }

        (await cluster.Api.DeleteAsync(Route(path))).Ok();

        string? SettingOf(JsonNode response) =>
            (response["configuration"] ?? response["override"] ?? response)[name]?.ToJsonString();
    }

    [Fact]
    public async Task Settings_ThatCallersChangeAtOnce_AllStay()
    {
        string[] changes =
            ["""{"maxLength":5}""", """{"maxBytes":6000}""", """{"maxDeliveries":7}""", """{"visibilityMs":8}""", "{}"];

        await Task.WhenAll(changes.Select(change => PutAsync("queues/*", change)));

        var settings = (await GetAsync("queues/*"))["configuration"]!.ToJsonString();
        Assert.All(changes, change => Assert.Contains(change.Trim('{', '}'), settings, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Client_KeepsNullSettings_UnlessItReplaces()
    {
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new Quorate.Client.QuorateClient(http);
        await client.PutQueueAsync(_name, new(MaxLength: 5));

        Assert.Equal(5, (await client.PutQueueAsync(_name, new())).Configuration.MaxLength);
        Assert.Null((await client.Replacing().PutQueueAsync(_name, new())).Configuration.MaxLength);
    }

    private string Route(string path) => $"/api/v1/{path.Replace("*", _name)}";

    private async Task<JsonNode> GetAsync(string path) =>
        JsonNode.Parse((await cluster.Api.GetAsync(Route(path))).Ok().Text)!;

    private async Task<JsonNode> PutAsync(string path, string body) =>
        JsonNode.Parse((await cluster.Api.PutAsync(Route(path), body)).Ok().Text)!;
}
