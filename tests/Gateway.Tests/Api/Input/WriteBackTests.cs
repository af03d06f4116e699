using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Gateway.Tests.Api.OpenApi;

namespace Quorate.Gateway.Tests.Api.Input;

/// <summary>Read, modify, write back: only the edited member changes. In paths and bodies, * stands for a name of the test's own.</summary>
[Collection(ClusterCollection.Name)]
public sealed class WriteBackTests(ClusterFixture cluster)
{
    private const string Expiring = """{"value":1,"ttlMs":600000}""";
    private const string Grants = """[{"area":"keys","level":"read","prefix":"a/"}]""";

    private static readonly string[] ChangedByAnyWrite =
    [
        "revision", "contentRevision", "version", "rev", "generation", "sequence", "hlc", "clock", "createdAt",
        "modifiedAt", "updatedAt", "writtenAt", "expiresInMs", "layer",
    ];

    private readonly string _name = $"back{Guid.NewGuid():N}";
    private readonly ApiClient _api = cluster.Api;

    public static TheoryData<string, string, string> Resources => new()
    {
        { "kv/*", Expiring, """{"value":2}""" },
        { "cache/*", Expiring, """{"value":2}""" },
        { "counters/*", """{"value":1}""", """{"value":2}""" },
        { "state/*", """{"value":1}""", """{"value":2}""" },
        { "collections/*/docs/d", """{"value":1}""", """{"value":2}""" },
        { "limits/*", """{"permits":1,"windowMs":1234}""", """{"permits":2}""" },
        { "workflows/*", """{"steps":[{"name":"a","backoffMs":7},{"name":"b","kind":"timer","delayMs":5}],"keepMs":5000}""", """{"timeoutMs":900}""" },
        { "procedures/*", $$"""{"source":"function run() {}","grants":{{Grants}}}""", """{"source":"function run(tx) {}"}""" },
        { "ledger/accounts/*", """{"lowBalance":0}""", "{}" },
        { "ledger/accounts/*", """{"issuer":true}""", "{}" },
        { "ledger/meters/*", """{"account":"*a","to":"*b","areas":["queues"]}""", """{"pricePerByte":4}""" },
        { "access/accounts/*", """{"roles":["viewer"]}""", "{}" },
        { "access/roles/*", $$"""{"grants":{{Grants}}}""", "{}" },
        { "views/*", """{"systems":["quorate"],"prefixes":["a/"]}""", """{"prefixes":["b/"]}""" },
        { "alerts/rules/*", """{"expression":"quorate_keys > 9","severity":"warning","advice":"a","forMs":7000,"enabled":false}""", """{"advice":"b"}""" },
    };

    [Theory]
    [MemberData(nameof(Resources))]
    public async Task Resource_EditedAndWrittenBack_KeepsEverythingElse(string path, string body, string edit)
    {
        await PrepareAsync(path);
        var created = await OkAsync($"PUT {path}", body);
        var hasGet = ApiDescription.Committed.Find("GET", $"/api/v1/{path}") is not null;
        var edited = With(hasGet ? await OkAsync($"GET {path}") : created, edit);

        var written = await OkAsync($"PUT {path}", edited);

        AssertSame(edited, hasGet ? await OkAsync($"GET {path}") : written);
        await OkAsync(path == "state/*" ? $"GET {path}" : $"DELETE {path}");
    }

    [Theory]
    [MemberData(nameof(Resources))]
    public async Task Resource_WrittenBackWithoutItsRevisionAndItsNulls_IsAccepted(string path, string body, string edit)
    {
        await PrepareAsync(path);
        var created = await OkAsync($"PUT {path}", body);
        var hasGet = ApiDescription.Committed.Find("GET", $"/api/v1/{path}") is not null;
        var read = JsonNode.Parse(With(hasGet ? await OkAsync($"GET {path}") : created, edit))!.AsObject();
        foreach (var (name, _) in read.Where(each => each.Value is null || each.Key is "revision" or "version" or "rev").ToList())
        {
            read.Remove(name);
        }

        await OkAsync($"PUT {path}", read.ToJsonString());

        await OkAsync(path == "state/*" ? $"GET {path}" : $"DELETE {path}");
    }

    [Fact]
    public async Task EventRouting_WrittenBack_KeepsItsRules()
    {
        var before = await OkAsync("GET events:routing");
        await OkAsync("PUT events:routing", """{"rules":[{"pattern":"*","action":"forward","target":"*x"}]}""");
        var read = (await OkAsync("GET events:routing")).GetRawText();

        AssertSame(read, await OkAsync("PUT events:routing", read));
        await OkAsync("PUT events:routing", $$"""{"rules":{{before.GetProperty("rules")}}}""");
    }

    [Fact]
    public async Task BuiltInRules_AreAcceptedAsTheyAreListed()
    {
        var rules = (await OkAsync("GET alerts/rules")).GetProperty("items");

        Assert.NotEmpty(rules.EnumerateArray());
        foreach (var rule in rules.EnumerateArray().Where(each => each.GetProperty("builtIn").GetBoolean()))
        {
            var path = $"/api/v1/alerts/rules/{rule.GetProperty("name")}?dryRun=true";
            var written = (await _api.PutAsync(path, rule.GetRawText())).Ok();
            Assert.Equal($"{rule.GetProperty("expression")}", $"{written.Json.GetProperty("expression")}");
        }
    }

    [Fact]
    public async Task Override_AndItsRule_AreAcceptedAsTheyAreListed()
    {
        const string Path = "alerts/rules/queue_full/overrides/object/*";
        await OkAsync($"PUT {Path}", """{"threshold":95,"forMs":7000}""");
        var rule = (await OkAsync("GET alerts/rules")).GetProperty("items").EnumerateArray()
            .Single(each => each.GetProperty("name").ValueEquals(ProblemKinds.QueueFull));
        var edited = With(rule.GetProperty("overrides")[0], """{"threshold":99}""");

        await OkAsync("PUT alerts/rules/queue_full?dryRun=true", rule.GetRawText());
        AssertSame(edited, (await OkAsync($"PUT {Path}", edited)).GetProperty("override"));
        await OkAsync($"DELETE {Path}");
    }

    [Fact]
    public async Task ConnectionOfASystem_SentBack_IsAConditionalWrite()
    {
        var connection = new SystemConnection(_name, "redis://127.0.0.1:1", Revision: 7);

        var answer = await SendAsync("PUT systems/*", JsonSerializer.Serialize(connection, ContractJson.Options));

        answer.Problem(HttpStatusCode.PreconditionFailed, ErrorCodes.RevisionMismatch);
    }

    [Fact]
    public void EveryResource_HasATest()
    {
        // UnknownInputTests covers queues. A blob is not JSON, and no response contains the address of a channel or a system.
        // RedisValueTests covers the values of an attached Redis.
        string[] others = ["queues/*", "events:routing", "blobs/*", "alerts/channels/*", "systems/*", "systems/*/values/*"];
        var tested = Resources.Select(row => (string)row[0]).Concat(others).Append("alerts/rules/*/overrides/*/*")
            .Select(path => ApiDescription.Committed.Find("PUT", $"/api/v1/{path}")!.Name);

        var puts = ApiDescription.Committed.Operations.Select(each => each.Name).Where(name => name.StartsWith("PUT /api/", StringComparison.Ordinal));

        Assert.Empty(puts.Except(tested));
    }

    [Theory]
    [InlineData("kv/*", Expiring, """{"op":"put"}""")]
    [InlineData("cache/*", Expiring, """{"op":"put","cache":"*"}""")]
    [InlineData("counters/*", """{"value":1}""", """{"op":"set","counter":"*"}""")]
    [InlineData("collections/*/docs/d", """{"value":1}""", """{"op":"put"}""")]
    public async Task Resource_WrittenBackAsAnOperation_KeepsEverythingElse(string path, string body, string operation)
    {
        await PrepareAsync(path);
        await OkAsync($"PUT {path}", body);
        foreach (var (route, value) in ((string, int)[])[("txn", 2), ("batch", 3)])
        {
            var edited = With(await OkAsync($"GET {path}"), $$"""{"value":{{value}}}""");

            await ApplyAsync(route, With(JsonElement.Parse(edited), operation));

            AssertSame(edited, await OkAsync($"GET {path}"));
        }

        await OkAsync($"DELETE {path}");
    }

    [Theory]
    [InlineData("txn")]
    [InlineData("batch")]
    public async Task ResultOfAGet_WrittenBack_KeepsTheExpiryAndTheSession(string route)
    {
        var session = (await OkAsync("POST sessions", """{"ttlMs":600000}""")).GetProperty("id").GetString();
        await OkAsync("PUT kv/*", $$"""{"value":1,"ttlMs":600000,"sessionId":"{{session}}"}""");
        var expected = With(await OkAsync("GET kv/*"), """{"value":2}""");

        await ApplyAsync(route, With(await ApplyAsync(route, """{"op":"get","key":"*"}"""), """{"op":"put","key":"*","value":2}"""));

        AssertSame(expected, await OkAsync("GET kv/*"));
        await SendAsync($"DELETE sessions/{session}");
    }

    [Theory]
    [InlineData("""{"ttlMs":7200000}""", 7_200_000L)]
    [InlineData("""{"expiresInMs":null}""", 600_000L)]
    [InlineData("""{"ttlMs":null}""", 0L)]
    [InlineData("""{"expiresAt":null,"expiresInMs":null}""", 0L)]
    [InlineData("""{"expiresAt":null}""", 0L)]
    public async Task EditedExpiry_IsHonored(string edit, long leftMs)
    {
        await OkAsync("PUT kv/*", Expiring);

        await OkAsync("PUT kv/*", With(await OkAsync("GET kv/*"), edit));

        Assert.InRange(await LeftMsAsync(), leftMs / 2, leftMs + 1000);
        await OkAsync("PUT kv/*", """{"value":1}""");
        Assert.Equal(0, await LeftMsAsync());
    }

    [Theory]
    [InlineData("""{"expiresInMs":7200000}""")]
    [InlineData("""{"expiresInMs":1000}""")]
    [InlineData("""{"expiresAt":"2031-01-01"}""")]
    public async Task EditedExpiry_ThatIsNotValid_IsRejected_AndTheKeyStillExpires(string edit)
    {
        await OkAsync("PUT kv/*", Expiring);

        var answer = await SendAsync("PUT kv/*", With(await OkAsync("GET kv/*"), edit));

        Assert.StartsWith("expires", answer.Ok(HttpStatusCode.BadRequest)["field"].GetString(), StringComparison.Ordinal);
        Assert.InRange(await LeftMsAsync(), 300_000, 601_000);
    }

    [Theory]
    [InlineData("PUT kv/*", """{"value":1,"expiresAt":"2020-01-01T00:00:00Z"}""", 1)]
    [InlineData("PUT kv/*", """{"value":1,"expiresInMs":0}""", 1)]
    [InlineData("PUT kv/*", """{"value":1,"expiresInMs":600000}""", 0)]
    [InlineData("PUT cache/*", """{"value":1,"expiresAt":"2020-01-01T00:00:00Z"}""", 1)]
    [InlineData("POST txn", """{"then":[{"op":"put","key":"*","value":1,"expiresAt":"2020-01-01T00:00:00Z"}]}""", 1)]
    [InlineData("POST batch", """{"operations":[{"op":"put","key":"*","value":1,"expiresInMs":0},{"op":"put","cache":"*","value":1,"expiresInMs":0}]}""", 1)]
    public async Task Put_ThatExpiresAtOnce_HasOneWarning(string request, string body, int warnings) => Assert.Equal(
        warnings, (await SendAsync(request, body)).Ok()
            .Headers.Warning.Count(warning => warning.Text.Contains("expires at once")));

    [Fact]
    public async Task Key_WrittenBackAndRetried_KeepsItsExpiry()
    {
        await OkAsync("PUT kv/*", Expiring);
        var read = (await OkAsync("GET kv/*")).GetRawText();

        var first = (await _api.PutAsync(Routes.Key(_name), read, (Headers.IdempotencyKey, _name))).Ok();
        var retry = (await _api.PutAsync(Routes.Key(_name), read, (Headers.IdempotencyKey, _name))).Ok();

        Assert.Equal(first.Text, retry.Text);
        Assert.InRange(await LeftMsAsync(), 300_000, 601_000);
        Assert.True((await OkAsync("GET kv/*/history")).GetProperty("items")[1].TryGetProperty("permanent", out _));
        await OkAsync("DELETE kv/*");
    }

    [Fact]
    public async Task ListedKey_WithoutItsLargeValue_DoesNotEraseIt()
    {
        await OkAsync("PUT kv/*", $$"""{"value":"{{new string('x', 5000)}}"}""");
        var listed = (await OkAsync("GET kv?prefix=*")).GetProperty("items")[0];

        (await SendAsync("PUT kv/*", listed.GetRawText())).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "truncated");
        await OkAsync("PUT kv/*", With(listed, """{"value":1}"""));
        await ApplyAsync("batch", With(listed, """{"op":"delete"}"""));
    }

    [Fact]
    public async Task Task_SentBack_IsRenewedAndCompleted()
    {
        await OkAsync("PUT workflows/*", """{"steps":[{"name":"a","timeoutMs":600000}]}""");
        await OkAsync("POST workflows/*/runs", """{"id":"r","input":1}""");
        var task = (await OkAsync("POST task-queues/*/take", """{"worker":"w"}""")).GetProperty("task");

        await OkAsync("POST task-queues/*/renew", task.GetRawText());
        (await SendAsync("POST task-queues/*/complete", With(task, """{"ouptut":7}"""))).Ok(HttpStatusCode.BadRequest);
        await OkAsync("POST task-queues/*/complete", With(task, """{"output":7}"""));

        Assert.Equal(7, (await OkAsync("GET workflows/*/runs/r")).GetProperty("steps")[0].GetProperty("output").GetInt32());
    }

    [Fact]
    public async Task DequeuedMessages_AreEnqueuedWithoutADelay()
    {
        await OkAsync("PUT queues/*", "{}");
        await OkAsync("POST queues/*/messages", """{"messages":[{"body":1,"priority":3}]}""");
        var dequeued = await OkAsync("POST queues/*/dequeue", """{"visibilityMs":600000}""");

        await OkAsync("POST queues/*/messages", dequeued.GetRawText());
        await ApplyAsync("txn", With(dequeued, """{"op":"enqueue","queue":"*"}"""));

        Assert.Equal(2, (await OkAsync("GET queues/*")).GetProperty("ready").GetInt32());
        (await SendAsync("DELETE queues/*", dequeued.GetProperty("messages")[0].GetRawText())).Ok(HttpStatusCode.BadRequest);
        await OkAsync("DELETE queues/*");
    }

    [Theory]
    [InlineData("locks/*/acquire", """{"owner":"me"}""", """{"op":"release","lock":"*"}""")]
    [InlineData("elections/*/campaign", """{"candidate":"me"}""", """{"op":"resign"}""")]
    [InlineData("ledger/transfers", """{"id":"*","from":"*a","to":"*b","amount":5,"pending":true,"memo":"m"}""", """{"op":"void"}""")]
    public async Task Grant_SentBackAsAnOperation_IsApplied(string path, string body, string operation)
    {
        await PrepareAsync(path);

        Assert.True((await ApplyAsync("batch", With(await OkAsync($"POST {path}", body), operation))).GetProperty("ok").GetBoolean());
    }

    [Fact]
    public async Task RenewalOfATerm_RejectsAnotherTtlThanThatOfItsCampaign()
    {
        var term = await OkAsync("POST elections/*/campaign", """{"candidate":"me","ttlMs":60000}""");

        await OkAsync("POST elections/*/renew", With(term, """{"ttlMs":60000}"""));
        (await SendAsync("POST elections/*/renew", With(term, """{"ttlMs":90000}""")))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "ttlMs");
        await OkAsync("POST elections/*/resign", term.GetRawText());
    }

    /// <summary>JavaScript's <c>{...read, ...members}</c>.</summary>
    private static string With(JsonElement read, string members)
    {
        var merged = JsonObject.Create(read)!;
        foreach (var (name, value) in JsonNode.Parse(members)!.AsObject())
        {
            merged[name] = value?.DeepClone();
        }

        return merged.ToJsonString();
    }

    private static void AssertSame(string expected, JsonElement actual) =>
        Assert.All(JsonElement.Parse(expected).EnumerateObject().Where(member => !ChangedByAnyWrite.Contains(member.Name)), member =>
        {
            if (member.Name == "expiresAt")
            {
                // The time that a read shows moves when the cluster has no leader. KvExpiryTests compares the stored expiry exactly.
                Assert.Equal(member.Value.GetDateTimeOffset(), actual.GetProperty(member.Name).GetDateTimeOffset(), TimeSpan.FromSeconds(30));
            }
            else
            {
                Assert.True(JsonElement.DeepEquals(member.Value, actual.GetProperty(member.Name)), $"{member} became {actual.GetProperty(member.Name)}");
            }
        });

    private async Task PrepareAsync(string path)
    {
        if (path.StartsWith("collections", StringComparison.Ordinal))
        {
            await OkAsync("POST collections", """{"name":"*"}""");
        }
        else if (path is "ledger/meters/*" or "ledger/transfers")
        {
            await OkAsync("PUT ledger/accounts/*a", """{"issuer":true}""");
            await OkAsync("PUT ledger/accounts/*b", "{}");
        }
    }

    private async Task<long> LeftMsAsync() => (await OkAsync("GET kv/*")).Deserialize<KeyView>(ContractJson.Options)!.ExpiresInMs ?? 0;

    private async Task<JsonElement> ApplyAsync(string route, string operation) =>
        (await OkAsync($"POST {route}", $$"""{"{{(route == "txn" ? "then" : "operations")}}":[{{operation}}]}""")).GetProperty("results")[0];

    private async Task<JsonElement> OkAsync(string request, string? body = null)
    {
        var answer = await SendAsync(request, body);
        Assert.True(answer.Status is HttpStatusCode.OK or HttpStatusCode.Created, $"{request} {body}: {answer.Text}");
        return answer.Json;
    }

    private Task<Answer> SendAsync(string request, string? body = null)
    {
        var parts = request.Replace("*", _name, StringComparison.Ordinal).Split(' ');
        var content = body is null ? null : ApiClient.Json(body.Replace("*", _name, StringComparison.Ordinal));
        return _api.SendAsync(new HttpMethod(parts[0]), $"/api/v1/{parts[1]}", content);
    }
}
