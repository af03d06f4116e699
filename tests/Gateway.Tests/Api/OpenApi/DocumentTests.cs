using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Quorate.Gateway.Tests.Compatibility.Names;

namespace Quorate.Gateway.Tests.Api.OpenApi;

[Collection(ClusterCollection.Name)]
public sealed partial class DocumentTests(ClusterFixture cluster) : IAsyncLifetime
{
    private ApiDescription _api = null!;

    public async Task InitializeAsync() => _api = new ApiDescription((await cluster.Api.GetAsync(Routes.OpenApi)).Ok().Text + "\n");

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task Document_IsTheCommittedOne()
    {
        var current = Path.Combine(AppContext.BaseDirectory, "openapi.current.json");
        await File.WriteAllTextAsync(current, _api.Text);

        var committed = ApiDescription.Committed;
        Assert.True(_api.Text == committed.Text, $"The API is not as docs/openapi.json says. If that is intended:\n  cp {current} docs/openapi.json");
    }

    [Fact]
    public void Document_DeclaresTheBearerToken()
    {
        using var document = JsonDocument.Parse(_api.Text);
        var name = Assert.Single(document.RootElement.GetProperty("security")[0].EnumerateObject()).Name;
        var scheme = document.RootElement.GetProperty("components").GetProperty("securitySchemes").GetProperty(name);

        Assert.Equal("bearer", scheme.GetProperty("scheme").GetString());
    }

    [Fact]
    public void Document_DescribesEveryTag()
    {
        using var document = JsonDocument.Parse(_api.Text);

        Assert.All(
            document.RootElement.GetProperty("tags").EnumerateArray(),
            tag => Assert.True(tag.TryGetProperty("description", out _), $"Describe {tag.GetProperty("name")} with WithTag."));
    }

    [Fact]
    public void Document_DescribesEveryEndpointOfTheApi()
    {
        var mapped = cluster.Endpoints
            .OfType<RouteEndpoint>()
            .Where(IsPublic)
            .Select(endpoint => $"{endpoint.Metadata.GetMetadata<HttpMethodMetadata>()!.HttpMethods[0]} {Path(endpoint)}")
            .ToHashSet();

        Assert.Contains("PUT /api/v1/kv/{key}", mapped);
        Assert.Equal(mapped.Order(StringComparer.Ordinal), _api.Operations.Select(operation => operation.Name).Order(StringComparer.Ordinal));

        static bool IsPublic(RouteEndpoint endpoint) =>
            Path(endpoint).StartsWith("/api/", StringComparison.Ordinal) || Path(endpoint).StartsWith("/_api/", StringComparison.Ordinal) || Path(endpoint).StartsWith("/healthz/", StringComparison.Ordinal);

        static string Path(RouteEndpoint endpoint) => "/" + endpoint.RoutePattern.RawText!.Trim('/');
    }

    [Fact]
    public void Document_IsCompleteEnoughToGenerateAClient()
    {
        Assert.Equal(_api.Operations.Count, _api.Operations.Select(operation => operation.Json.GetProperty("operationId").GetString()).Distinct().Count());
        Assert.Equal("/", Assert.Single(_api.Json.GetProperty("servers").EnumerateArray()).GetProperty("url").GetString());
        foreach (var operation in _api.Operations)
        {
            Assert.False(string.IsNullOrEmpty(operation.Json.GetProperty("summary").GetString()), operation.Name);
            var parameters = Parameters(operation.Name);
            Assert.All(PathParameter().Matches(operation.Name), match => Assert.Contains((match.Groups[1].Value, "path"), parameters.Keys));
            Assert.All(parameters.Values, parameter => Assert.False(string.IsNullOrEmpty(parameter.GetProperty("description").GetString()), operation.Name));
            Assert.All(operation.Json.GetProperty("responses").EnumerateObject(), response => Assert.True(
                response.Name is "204" or "304" || _api.Part(response.Value, "content")!.Value.EnumerateObject().All(content => content.Value.TryGetProperty("schema", out _)), operation.Name));
        }
    }

    [Fact]
    public void Document_NamesTheHeadersOfWrites()
    {
        foreach (var write in (string[])["PUT /api/v1/kv/{key}", "DELETE /api/v1/kv/{key}", "POST /api/v1/locks/{name}/acquire", "POST /api/v1/sessions"])
        {
            var headers = Parameters(write).Keys.Where(key => key.In == "header").Select(key => key.Name);

            Assert.Superset(new HashSet<string> { Headers.IdempotencyKey, Headers.Reason, Headers.SessionId, Headers.Sequence }, headers.ToHashSet());
        }

        Assert.Contains(("If-Match", "header"), Parameters("PUT /api/v1/kv/{key}").Keys);
    }

    [Theory]
    [InlineData("POST /api/v1/locks/{name}/acquire", "409", "lock_held", "deadlock")]
    [InlineData("PUT /api/v1/kv/{key}", "412", "revision_mismatch")]
    [InlineData("PUT /api/v1/kv/{key}", "400", "invalid_argument", "malformed_body")]
    [InlineData("GET /api/v1/kv/{key}", "503", "no_quorum")]
    [InlineData("POST /api/v1/lab/nodes/{id}/stop", "404", "not_found", "node_not_found")]
    [InlineData("GET /healthz/live", "400", "foreign_host")]
    public void Document_NamesTheCodesOfProblems(string operation, string status, params string[] codes)
    {
        var response = _api.Part(_api.Operations.Single(each => each.Name == operation).Json.GetProperty("responses"), status)!.Value;
        var schema = response.GetProperty("content").GetProperty("application/problem+json").GetProperty("schema");

        Assert.All(codes, code => Assert.Contains($"`{code}`", response.GetProperty("description").GetString(), StringComparison.Ordinal));
        Assert.Superset(codes.ToHashSet(), response.GetProperty("x-error-codes").EnumerateArray().Select(code => code.ToString()).ToHashSet());

        // Kiota drops a member that an error schema both inherits and declares.
        Assert.Equal("#/components/schemas/Problem", schema.GetProperty("$ref").GetString());
    }

    [Theory]
    [InlineData("holders", "[]", "[{}]")]
    [InlineData("cycle", "[]", "[{}]")]
    [InlineData("newestToken", "null", "1.5")]
    [InlineData("current", """{"revision":1}""", """{"revision":"1"}""")]
    [InlineData("current", """{"rev":"1"}""", """{"rev":1}""")]
    public void Document_TypesTheMembersOfProblems(string member, string valid, string invalid)
    {
        Assert.True(Accepts("Problem", member, valid));
        Assert.False(Accepts("Problem", member, invalid));
    }

    [Theory]
    [InlineData("GET /api/v1/series", "query")]
    [InlineData("GET /api/v1/series/export", "query")]
    [InlineData("GET /api/v1/alerts/preview", "expression")]
    public void Document_MarksRequiredParameters(string operation, string name) =>
        Assert.True(Parameters(operation)[(name, "query")].GetProperty("required").GetBoolean());

    /// <summary>NSwag does not infer this from an empty schema.</summary>
    [Fact]
    public void Document_AnyJsonValue_AdmitsNullExplicitly() => Assert.Equal([""], Words(Member("KeyView", "value").GetProperty("oneOf")[1]));

    [Theory]
    [InlineData("PutKeyRequest", "value")]
    [InlineData("PutStateRequest", "value")]
    [InlineData("PublishEventRequest", "payload")]
    [InlineData("NewQueueMessage", "body")]
    [InlineData("CampaignRequest", "candidate")]
    [InlineData("RenewLockRequest", "fencingToken", "owner")]
    [InlineData("TransactionCompare")]
    [InlineData("Operation", "op")]
    [InlineData("KeyView", "createRevision", "expiresAt", "expiresInMs", "key", "modifiedAt", "revision", "sessionId", "size", "truncated", "value", "version")]
    public void Document_RequiresWhatIsNeeded(string schema, params string[] members) =>
        Assert.Equal(members, Schema(schema).TryGetProperty("required", out var required) ? required.EnumerateArray().Select(name => name.GetString()) : []);

    [Theory]
    [InlineData("KeyView", "value")]
    [InlineData("KeyView", "expiresAt")]
    [InlineData("LockView", "history")]
    [InlineData("ConflictView", "current")]
    [InlineData("AcquireLockRequest", "ttlMs")]
    public void Document_SaysWhatCanBeNull(string schema, string member) => Assert.True(Accepts(schema, member, "null"));

    [Theory]
    [InlineData("KeyView", "revision")]
    [InlineData("RenewLockRequest", "fencingToken")]
    [InlineData("ConflictView", "versions")]
    [InlineData("Problem", "type")]
    [InlineData("Problem", "title")]
    [InlineData("Problem", "detail")]
    [InlineData("Problem", "traceId")]
    public void Document_SaysWhatCannotBeNull(string schema, string member) => Assert.False(Accepts(schema, member, "null"));

    [Theory]
    [InlineData("KeyRevisionView", "change", "put", "deleted", "expired")]
    [InlineData("AcquireLockRequest", "mode", "exclusive", "shared", "semaphore", "")]
    [InlineData("PurgeRequest", "state", "ready", "delayed", "inflight", "dead")]
    [InlineData("TransactionCompare", "op", "=", "!=", "<", ">", "")]
    public void Document_ListsTheWordsOfClosedSets(string schema, string member, params string[] words) => Assert.Equal(words, Words(Member(schema, member)));

    /// <summary>What has one of certain words in one place has so in all. Only names are names, and one of them is that of a priority.</summary>
    [Fact]
    public void Document_MembersOfOneName_HaveAllAClosedSetOrNone()
    {
        var texts =
            from schema in _api.Json.GetProperty("components").GetProperty("schemas").EnumerateObject()
            where schema.Value.TryGetProperty("properties", out _)
            from member in schema.Value.GetProperty("properties").EnumerateObject()
            where $"{schema.Name}.{member.Name}" is not ("CodedMessage.code" or "EventView.code") // Message codes are open, unlike error codes.
            where !(schema.Name.Contains("Procedure", StringComparison.Ordinal) && member.Name == "source") // Source code, not the origin of a value.
            where $"{schema.Name}.{member.Name}" != "SystemActionRequest.keyType" // The type of a Redis key, not of a record's.
            where !member.Value.TryGetProperty("x-error-codes", out _)
            where member.Name != "name" && member.Value.TryGetProperty("type", out var type) && type.GetString() == "string"
            group (Name: $"{schema.Name}.{member.Name}", IsClosed: ApiDescription.ValuesOf(member.Value) is not null) by member.Name;

        Assert.Empty(texts.Where(same => same.Any(member => member.IsClosed)).SelectMany(same => same.Where(member => !member.IsClosed)));
    }

    [Fact]
    public void Document_WhatWaits_CanBeAskedForSignsOfLife()
    {
        var waiting = _api.Operations.Where(operation =>
            operation.Json.TryGetProperty("requestBody", out var body)
            && body.GetProperty("content").TryGetProperty("application/json", out var content)
            && _api.Part(_api.Part(content, "schema")!.Value, "properties") is { } members
            && members.TryGetProperty("waitMs", out _)).ToArray();

        Assert.True(waiting.Length > 5);
        Assert.All(waiting, operation => Assert.Contains(("Prefer", "header"), Parameters(operation.Name).Keys));
    }

    [Theory]
    [InlineData(Routes.WatchKeys, "KvWatchPayload")]
    [InlineData(Routes.WatchEvents, "BusPayload")]
    [InlineData(Routes.WatchLocks, "LocksPayload")]
    [InlineData(Routes.WatchCluster, "Topology")]
    [InlineData("/api/v1/systems:queues:watch", "RowsPayloadOfSystemQueue")]
    public void Document_TypesTheEventsOfAStream(string path, string payload)
    {
        var answer = _api.Operations.Single(operation => operation.Name == $"GET {path}").Json.GetProperty("responses").GetProperty("200");
        var schema = answer.GetProperty("content").GetProperty("text/event-stream").GetProperty("schema");

        Assert.Equal(
            [$"#/components/schemas/{payload}", "#/components/schemas/Missed"],
            schema.GetProperty("properties").GetProperty("payload").GetProperty("anyOf").EnumerateArray().Select(one => one.GetProperty("$ref").GetString()));
    }

    [Fact]
    public void Document_HasASchemaForThePayloadOfEveryTopic()
    {
        var served = new LiveFeedNames(cluster.Service<IServiceProvider>()).PayloadTypes()
            .Select(topic => $"{topic.Name.TrimEnd('*')} #/components/schemas/{IdOf(topic.Type)}");
        var described = _api.Json.GetProperty("components").GetProperty("schemas").GetProperty("TopicPayloads").GetProperty("properties")
            .EnumerateObject().Select(topic => $"{topic.Name} {topic.Value.GetProperty("$ref")}");

        Assert.Equal(served.Order(StringComparer.Ordinal), described.Order(StringComparer.Ordinal));

        static string IdOf(Type type) => type.IsGenericType ? $"{type.Name.Split('`')[0]}Of{type.GenericTypeArguments[0].Name}" : type.Name;
    }

    [Fact]
    public void Document_EveryCodeOfABatch_IsListed() => Assert.Equal(
        typeof(ErrorCodes).GetFields().Select(code => (string)code.GetRawConstantValue()!), Words(Member("BatchResult", "code")));

    [Fact]
    public void Document_SpeaksOfMembersAsClientsKnowThem() => Assert.All(
        Descriptions(_api.Json), text => Assert.DoesNotMatch(@"Quorate\.|`[A-Z]\w+\.|System\.|<[a-z]+ |\{T\}", text));

    [Fact]
    public void Document_NumbersInPaths_AreNumbers()
    {
        foreach (var (operation, number) in ((string, string)[])[("GET /api/v1/kv/{key}/history/{revision}", "revision"), ("GET /api/v1/sessions/{id}/outcomes/{sequence}", "sequence")])
        {
            Assert.Equal("integer", Parameters(operation)[(number, "path")].GetProperty("schema").GetProperty("type").GetString());
        }
    }

    [Fact]
    public void Document_NewMembersInAnswers_AreAllowed() =>
        Assert.All(_api.Json.GetProperty("components").GetProperty("schemas").EnumerateObject(), schema => Assert.False(
            schema.Value.TryGetProperty("additionalProperties", out var others) && others.ValueKind == JsonValueKind.False, schema.Name));

    [Theory]
    [InlineData("GET", "200")]
    [InlineData("GET", "206")]
    [InlineData("HEAD", "200")]
    public void Document_BlobsAreOfAnyType(string method, string status) => Assert.Equal(
        ["application/octet-stream", "*/*"],
        _api.Operations.Single(operation => operation.Name == $"{method} /api/v1/blobs/{{id}}").Json.GetProperty("responses").GetProperty(status)
            .GetProperty("content").EnumerateObject().Select(content => content.Name));

    [Fact]
    public void Document_UploadsAreBytes()
    {
        var body = _api.Operations.Single(operation => operation.Name == "PUT /api/v1/blobs/{id}").Json.GetProperty("requestBody");

        Assert.Equal("application/octet-stream", Assert.Single(body.GetProperty("content").EnumerateObject()).Name);
    }

    [Fact]
    public void Document_CarriesTheCommentsOfTheContract() =>
        Assert.Contains("86,400,000", Member("AcquireLockRequest", "ttlMs").GetProperty("description").GetString(), StringComparison.Ordinal);

    [Fact]
    public void Document_DescribesAnOperationWithTheMembersOfAll()
    {
        Assert.Equal(OperationNames.All, Words(Member("Operation", "op")));
        Assert.Equal(
            [
                "amount", "cache", "candidate", "collection", "consumer", "counter", "delayMs", "delta", "election", "expiresAt", "expiresInMs",
                "fencingToken", "from", "id", "ifRevision",
                "ifValue", "key", "lock", "max", "memo", "messages", "min", "op", "owner", "payload", "pending",
                "queue", "receipts", "rev", "revision", "sessionId", "to",
                "topic", "ttlMs", "value", "visibilityMs",
            ],
            Schema("Operation").GetProperty("properties").EnumerateObject().Select(member => member.Name).Order(StringComparer.Ordinal));
        Assert.Contains("For `renew`: The new time to live", Member("Operation", "ttlMs").GetProperty("description").GetString(), StringComparison.Ordinal);
        Assert.True(Member("Operation", "fencingToken").GetProperty("nullable").GetBoolean());
    }

    [Fact]
    public async Task Page_ToTryTheApi_IsServed() =>
        Assert.Contains("swagger-ui", (await cluster.Api.GetAsync("/swagger/index.html")).Ok().Text, StringComparison.Ordinal);

    private JsonElement Schema(string name) => _api.Json.GetProperty("components").GetProperty("schemas").GetProperty(name);

    private JsonElement Member(string schema, string name) => Schema(schema).GetProperty("properties").GetProperty(name);

    private bool Accepts(string schema, string member, string json) => !new SchemaCheck(_api).Errors(Member(schema, member), JsonElement.Parse(json)).Any();

    private Dictionary<(string Name, string In), JsonElement> Parameters(string operation) =>
        _api.Operations.Single(each => each.Name == operation).Json.TryGetProperty("parameters", out var parameters)
            ? parameters.EnumerateArray().Select(_api.Resolve).ToDictionary(parameter => (parameter.GetProperty("name").GetString()!, parameter.GetProperty("in").GetString()!))
            : [];

    /// <summary>Null is empty.</summary>
    private static string[] Words(JsonElement schema) => ApiDescription.ValuesOf(schema)!;

    private static IEnumerable<string> Descriptions(JsonElement part) => part.ValueKind switch
    {
        JsonValueKind.Object => part.EnumerateObject().SelectMany(member =>
            member.Name is "description" or "summary" && member.Value.ValueKind == JsonValueKind.String ? [member.Value.GetString()!] : Descriptions(member.Value)),
        JsonValueKind.Array => part.EnumerateArray().SelectMany(Descriptions),
        _ => [],
    };

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex PathParameter();
}
