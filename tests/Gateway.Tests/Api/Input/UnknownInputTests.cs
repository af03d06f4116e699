using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Server.Platform.Api.Input;

namespace Quorate.Gateway.Tests.Api.Input;

[Collection(ClusterCollection.Name)]
public sealed class UnknownInputTests(ClusterFixture cluster)
{
    private const string Unsupported = "Unknown ";

    private readonly string _name = $"input-{Guid.NewGuid():N}";

    [Theory]
    [InlineData("PUT access/roles/r", """{"grants":[{"area":"keys","level":"write","prefixes":["app/"]}]}""", "grants[0].prefixes", "mean 'prefix'")]
    [InlineData("PUT access/roles/r", """{"grants":[{"area":"keys","level":"write"}],"prefix":"app/"}""", "prefix", "mean 'grants[].prefix'")]
    [InlineData("POST access/accounts/a/tokens", """{"scopes":["read"]}""", "scopes", Unsupported)]
    [InlineData("POST txn", """{"compares":[{"key":"k","revision":1}],"then":[]}""", "compares", "mean 'compare'")]
    [InlineData("POST txn", """{"compare":[{"key":"k","exists":true,"owner":"me"}]}""", "compare[0].owner", Unsupported)]
    [InlineData("POST txn", """{"compare":[{"lock":"l","held":true,"op":"!="}]}""", "compare[0].op", "must be =")]
    [InlineData("POST txn", """{"compare":[{"election":"e","leader":"me","op":"!="}]}""", "compare[0].op", "must be =")]
    [InlineData("POST txn", """{"compare":[{"queue":"q","exists":true,"op":"!="}]}""", "compare[0].op", "must be =")]
    [InlineData("POST batch", """{"compare":[],"operations":[{"op":"get","key":"k"}]}""", "compare", Unsupported)]
    [InlineData("POST batch", """{"operations":[{"op":"get","key":"k"},{"ttl":5,"op":"put","key":"k","value":1}]}""", "operations[1].ttl", "mean 'ttlMs'")]
    [InlineData("POST batch", """{"operations":[{"op":"put","key":"k","value":1,"expire":5}]}""", "operations[0].expire", "Did you mean")]
    [InlineData("POST batch", """{"operations":[{"op":"put","key":"k","value":1,"ifValue":0}]}""", "operations[0].ifValue", Unsupported)]
    [InlineData("POST batch", """{"operations":[{"op":"get","collection":"c","key":"k"}]}""", "operations[0].collection", Unsupported)]
    [InlineData("POST batch", """{"operations":[{"op":"put","colection":"c","key":"k","value":1}]}""", "operations[0].colection", "mean 'collection'")]
    [InlineData("POST batch", """{"operations":[{"op":"put","collection":"c","key":"k","value":1,"ttlMs":5}]}""", "operations[0].ttlMs", Unsupported)]
    [InlineData("POST proposals", """{"subject":"s","voters":[],"change":{"then":[{"op":"put","ttl":5}]}}""", "change.then[0].ttl", "mean 'ttlMs'")]
    [InlineData("PUT workflows/w", """{"steps":[{"name":"a"},{"name":"deploy","dependsOn":["a"]}]}""", "steps[1].dependsOn", Unsupported)]
    [InlineData("PUT workflows/w", """{"steps":[{"name":"a"},{"name":"deploy","needs":["a"]}]}""", "steps[1].needs", Unsupported)]
    [InlineData("POST queues/q/purge", """{"state":"ready","ids":[1]}""", "ids", Unsupported)]
    [InlineData("POST queues/q/purge", """{"state":"ready","olderThanMs":5}""", "olderThanMs", Unsupported)]
    [InlineData("DELETE queues/q?dryRun=true", null, "dryRun", Unsupported)]
    [InlineData("POST queues/q/purge?dry-run", """{"state":"ready"}""", "dry-run", "mean 'dryRun'")]
    [InlineData("POST queues/q/purge?max=1", """{"state":"ready"}""", "max", "mean the body member 'max'")]
    [InlineData("POST conflicts:resolve", """{"strategy":"Fork","dryRun":true}""", "dryRun", "mean the query parameter 'dryRun'")]
    [InlineData("PUT queues/q", """{"maxAttempts":3}""", "maxAttempts", Unsupported)]
    [InlineData("POST queues/q/messages", """{"messages":[{"body":1,"delay":5}]}""", "messages[0].delay", "mean 'delayMs'")]
    [InlineData("POST queues/q/messages", """{"messages":[{"body":1}],"delayMs":5}""", "delayMs", "mean 'messages[].delayMs'")]
    [InlineData("PUT kv/k", """{"value":1,"ttl":5}""", "ttl", "mean 'ttlMs'")]
    [InlineData("PUT kv/k", """{"value":1,"t\u0074l":5}""", "ttl", "mean 'ttlMs'")]
    [InlineData("PUT kv/k", """{"value":1,"SessionId":"1"}""", "SessionId", "mean 'sessionId'")]
    [InlineData("PUT kv/k", """{"value":1,"ifRevision":5}""", "ifRevision", Unsupported)]
    [InlineData("PUT kv/k", """{"value":1,"fencingToken":5}""", "fencingToken", Unsupported)]
    [InlineData("PUT kv/k", """{"\ud800":0,"value":1}""", "\\ud800", Unsupported)]
    [InlineData("PUT kv/k", """{"value":1,"ifMatch":5}""", "ifMatch", "mean the header 'If-Match'")]
    [InlineData("DELETE kv/k", """{"ifRevision":5}""", "ifRevision", Unsupported)]
    [InlineData("DELETE kv/k?prefix=true", null, "prefix", Unsupported)]
    [InlineData("GET kv?pageSize=5", null, "pageSize", Unsupported)]
    [InlineData("GET sessions?prefix=a", null, "prefix", Unsupported)]
    [InlineData("GET access/roles?offset=1", null, "offset", Unsupported)]
    [InlineData("PUT workflows/w", """{"steps":[{"name":"a"},{"name":"deploy","waitFor":["a"]}]}""", "steps[1].waitFor", Unsupported)]
    [InlineData("PUT workflows/w", """{"steps":[{"name":"deploy","approvers":["a"]}]}""", "steps[0].approvers", Unsupported)]
    [InlineData("PUT workflows/w", """{"steps":[{"name":"deploy","condition":"approved"}]}""", "steps[0].condition", Unsupported)]
    [InlineData("PUT workflows/w?validate=true", """{"steps":[{"name":"a"}]}""", "validate", Unsupported)]
    [InlineData("DELETE queues/q?onlyIfEmpty=true", null, "onlyIfEmpty", Unsupported)]
    [InlineData("PUT kv/k", """{"value":1,"leaseId":5}""", "leaseId", Unsupported)]
    [InlineData("POST procedures/p/call", """{"arguments":{"item":"lamp"}}""", "arguments", "mean 'args'")]
    [InlineData("POST procedures/p/dry-run", """{"input":{"item":"lamp"}}""", "input", Unsupported)]
    [InlineData("POST limits/l/acquire", """{"tokens":5}""", "tokens", Unsupported)]
    [InlineData("PUT alerts/rules/no_quorum", """{"threshold":5}""", "threshold", Unsupported)]
    [InlineData("POST queues/q/messages", """{"messages":[{"body":1,"visibleAt":"2030-01-01T00:00:00Z"}]}""", "messages[0].visibleAt", Unsupported)]
    [InlineData("POST batch", """{"operations":[{"op":"put","key":"k","value":1,"collectionName":"c"}]}""", "operations[0].collectionName", "collection'")]
    [InlineData("PUT kv/k", """{"value":1,"vaule":2}""", "vaule", "mean 'value'")]
    [InlineData("PUT kv/k", """{"value":1,"previousValue":2}""", "previousValue", Unsupported)]
    [InlineData("PUT kv/k", """{"value":1,"ttlMs":5,"ttlUnit":"s"}""", "ttlUnit", "mean 'ttlMs'")]
    public async Task UnknownName_IsRejectedByName_WithTheNearestKnownOne(string request, string? body, string field, string hint)
    {
        var answer = await SendAsync(request, body);

        Assert.Contains(hint, answer.Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field)["detail"].GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task UnknownName_ChangesNothing()
    {
        (await SendAsync("PUT queues/*", "{}")).Ok();
        (await SendAsync("POST queues/*/messages", """{"messages":[{"body":1},{"body":2}]}""")).Ok();

        (await SendAsync("POST queues/*/purge", """{"state":"ready","ids":[1]}""")).Ok(HttpStatusCode.BadRequest);
        (await SendAsync("POST queues/*/purge?dry-run", """{"state":"ready"}""")).Ok(HttpStatusCode.BadRequest);

        Assert.Equal(2, (await SendAsync("GET queues/*", null)).Ok()["ready"].GetInt32());
    }

    [Fact]
    public async Task Body_InUtf16_IsRejected()
    {
        var body = new StringContent("""{"owner":"me","ttl":5}""", Encoding.Unicode, "application/json");

        var answer = await cluster.Api.SendAsync(HttpMethod.Post, $"{Routes.Lock(_name)}/acquire", body);

        Assert.Contains("UTF-8", answer.Ok(HttpStatusCode.UnsupportedMediaType).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("PUT kv/*", """{"value":{"ttl":1,"dryRun":true,"ids":[{"prefixes":1}]},"ttl\u004ds":60000}""")]
    [InlineData("POST locks/*/acquire", """{"Owner":"me","TTLMS":60000}""")]
    [InlineData("POST txn", """{"compare":[{"Key":"*","Exists":false,"lock":null}],"then":[{"op":"put","key":"*","value":{"ttl":1},"queue":null}]}""")]
    [InlineData("POST batch", """{"operations":[{"op":"enqueue","queue":"*","messages":[{"body":{"delay":1},"headers":{"delay":"1"}}]}]}""")]
    [InlineData("GET kv?PREFIX=*&Limit=1", null)]
    [InlineData("GET access/roles?region=eu", null)]
    public async Task UsersValuesAndHonouredSpellings_AreAccepted(string request, string? body) =>
        Assert.Empty((await SendAsync(request, body)).Ok().Headers.Warning);

    [Theory]
    [InlineData("PUT kv/*", """{"value":1,"comment":"c","traceId":{"ttl":1}}""", "comment")]
    [InlineData("PUT kv/*", """{"value":1,"dryRun":false}""", "dryRun")]
    [InlineData("POST locks/*/acquire", """{"owner":"me","note":"n"}""", "note")]
    [InlineData("POST batch", """{"operations":[{"op":"delete","key":"*","value":1}]}""", "operations[0].value")]
    [InlineData("PUT workflows/*", """{"steps":[{"name":"a","description":"d"}]}""", "steps[0].description")]
    [InlineData("GET kv?_=17&limit=1", null, "_")]
    [InlineData("GET access/roles?limit=100", null, "limit")]
    [InlineData("POST locks/*/acquire", """{"owner":"a","ownerHost":"h"}""", "ownerHost")]
    [InlineData("POST locks/*/acquire", """{"owner":"a","ownerTeam":"t","order":7,"waitReason":"r"}""", "ownerTeam")]
    [InlineData("PUT kv/*", """{"value":1,"ifRevision":null,"ifNotExists":false,"delayMs":0}""", "ifRevision")]
    [InlineData("POST txn", """{"then":[{"op":"put","key":"*","value":1,"ownerTeam":"t"}]}""", "then[0].ownerTeam")]
    [InlineData("POST txn", """{"then":[{"op":"put","key":"*","value":1,"delta":0,"queue":"","messages":[],"pending":false}]}""", "then[0].delta")]
    [InlineData("POST batch", """{"atomic":true,"operations":[{"op":"get","key":"*"}]}""", "atomic")]
    [InlineData("POST batch", """{"operations":[{"op":"add","counter":"*","delta":1,"ttlMs":5}]}""", "operations[0].ttlMs")]
    [InlineData("PUT counters/*?ttlMs=5", """{"value":1}""", "ttlMs")]
    [InlineData("POST events/*", """{"payload":1,"sessionId":"7"}""", "sessionId")]
    [InlineData("PUT kv/*", """{"value":1,"expiresAt":"2031-01-01"}""", "expiresAt")]
    [InlineData("PUT kv/*", """{"value":1,"expiresAt":"9999-01-01T00:00:00Z"}""", "expiresAt")]
    [InlineData("PUT kv/*", """{"expiresAt":{"year":2031},"value":1}""", "expiresAt")]
    [InlineData("PUT cache/*", """{"expiresInMs":"soon","value":1}""", "expiresInMs")]
    [InlineData("GET access/roles?offset=0", null, "offset")]
    [InlineData("POST access/accounts/a/tokens", """{"purpose":"p","expiresAt":"2031-01-01T00:00:00Z"}""", "expiresAt")]
    [InlineData("PUT access/accounts/*", """{"roles":[],"disabled":true}""", "disabled")]
    [InlineData("PUT access/roles/*", """{"grants":[{"area":"queues","level":"read","topic":"a"}]}""", "grants[0].topic")]
    [InlineData("PUT kv/*", """{"value":1,"overwrite":false}""", "overwrite")]
    [InlineData("PUT collections/c/docs/*", """{"value":{},"merge":true}""", "merge")]
    [InlineData("POST queues/*/messages", """{"messages":[{"body":1,"eta":"2031-01-01T00:00:00Z"}]}""", "messages[0].eta")]
    [InlineData("POST locks/*/acquire", """{"owner":"me","expiresAt":"2031-01-01T00:00:00Z"}""", "expiresAt")]
    [InlineData("POST elections/*/campaign", """{"candidate":"me","expiresAt":"2031-01-01T00:00:00Z"}""", "expiresAt")]
    [InlineData("POST sessions", """{"name":"s","expiresAt":"2031-01-01T00:00:00Z"}""", "expiresAt")]
    [InlineData("PUT ledger/accounts/*", """{"balance":100}""", "balance")]
    [InlineData("PUT kv/*", """{"value":1,"expiresAt":1924992000}""", "expiresAt")]
    [InlineData("PUT kv/*", """{"value":1,"ttlMs":60000,"expiresAt":"soon"}""", "expiresAt")]
    [InlineData("DELETE kv/*", "ifRevision=5", "body")]
    [InlineData("GET kv?prefix=a&prefix=b", null, "prefix")]
    [InlineData("GET events?after=", null, "after")]
    [InlineData("DELETE kv/*", "[5]", "body")]
    public async Task InputThatWouldBeIgnored_IsRejected(string request, string? body, string field) =>
        (await SendAsync(request, body)).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);

    [Theory]
    [InlineData("kv/*", """{"value":1,"ttlMs":60000}""")]
    [InlineData("cache/*", """{"value":1,"ttlMs":60000}""")]
    [InlineData("counters/*", """{"value":1}""")]
    [InlineData("state/*", """{"value":1}""")]
    [InlineData("limits/*", """{"permits":1,"windowMs":1000}""")]
    [InlineData("queues/*", "{}")]
    [InlineData("workflows/*", """{"steps":[{"name":"a"}]}""")]
    public async Task Response_WrittenBack_IsAccepted(string path, string body)
    {
        (await SendAsync($"PUT {path}", body)).Ok();

        var read = (await SendAsync($"GET {path}", null)).Ok().Text;

        Assert.Empty((await SendAsync($"PUT {path}", read)).Ok().Headers.Warning);
        (await SendAsync($"PUT {path}", $"{read[..^1]},\"note\":1}}")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "note");
    }

    [Fact]
    public async Task Queue_ModifiedAndWrittenBack_KeepsItsOtherSettings()
    {
        const string Settings = """{"maxDeliveries":7,"visibilityMs":1000,"maxLength":9,"maxBytes":4096,"overflow":"dropOldest","dedupWindowMs":5,"retryDelayMs":6,"maxRetryDelayMs":8}""";
        (await SendAsync("PUT queues/*", Settings)).Ok();
        var read = (await SendAsync("GET queues/*", null)).Ok().Text;

        (await SendAsync("PUT queues/*", read.Replace("\"maxDeliveries\":7", "\"maxDeliveries\":8"))).Ok();

        Assert.Equal(Settings.Replace('7', '8'), (await SendAsync("GET queues/*", null)).Ok()["configuration"].GetRawText());
    }

    [Fact]
    public async Task Grant_SentBackToRenewAndRelease_IsAccepted()
    {
        var grant = (await SendAsync("POST locks/*/acquire", """{"owner":"me"}""")).Ok().Text;

        (await SendAsync("POST locks/*/renew", grant)).Ok();
        (await SendAsync("POST locks:renew", $$"""{"owner":"me","locks":[{{grant}}]}""")).Ok();
        (await SendAsync("POST locks/*/release", grant)).Ok();
    }

    [Fact]
    public async Task Error_ShortensALongName()
    {
        var body = new JsonObject { ["value"] = 1, [new string('名', 50_000)] = 1 };

        (await SendAsync("PUT kv/*", body.ToJsonString()))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, new string('名', 100) + "...");
    }

    [Fact]
    public async Task Probe_WithAnyQuery_Succeeds() => (await cluster.Api.GetAsync(Routes.Live + "?status=1&dryRun=true")).Ok();

    [Fact]
    public void WellFormedBody_IsCheckedWithoutAllocating()
    {
        var schema = new ObjectSchema(typeof(TransactionRequest), [], []);
        var body = JsonElement.Parse("""{"compare":[{"key":"k","revision":1}],"then":[{"op":"enqueue","queue":"q","messages":[{"body":{"a":1}}]}]}""");
        schema.FindUnknown(body);

        var before = GC.GetAllocatedBytesForCurrentThread();
        var unknown = schema.FindUnknown(body);
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.Equal(0, allocated);
        Assert.Null(unknown);
    }

    /// <param name="request">Method and target. Here and in the body, * stands for a name of this test's own.</param>
    private Task<Answer> SendAsync(string request, string? body)
    {
        var parts = request.Replace("*", _name, StringComparison.Ordinal).Split(' ');
        var content = body is null ? null : ApiClient.Json(body.Replace("*", _name, StringComparison.Ordinal));
        return cluster.Api.SendAsync(new HttpMethod(parts[0]), $"/api/v1/{parts[1]}", content);
    }
}
