using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Tests.Api.OpenApi;

/// <summary>Rules that hold for each write in the OpenAPI document. The writes use the document's examples.</summary>
[Trait("Category", "Slow")]
public sealed partial class EveryWriteTests(ExampleTests.Cluster cluster) : IClassFixture<ExampleTests.Cluster>
{
    private static readonly ApiDescription Api = ApiDescription.Committed;

    private static IEnumerable<DescribedOperation> Writes =>
        Api.Operations.Where(operation => operation.Method is not ("GET" or "HEAD"));

    [Fact]
    public async Task Write_FailsWithAStaleFence_AndAcceptsAValidOne()
    {
        var grant = await cluster.Gateway.Api.PostAsync($"{Routes.Lock("fence")}/acquire", """{"owner":"a","ttlMs":600000}""");
        var token = grant.Ok()["fencingToken"].GetInt64();
        var staleCount = 0;

        // An election interrupts the writes that follow it.
        foreach (var write in Writes.OrderBy(write => write.Path is Routes.Cluster + "/election"))
        {
            var stale = await SendAsync(write, ExampleOf(write), (Headers.Fencing, $"fence:{token - 1}"));
            var valid = await SendAsync(write, ExampleOf(write), (Headers.Fencing, $"fence:{token}"));

            // A write that rejects the stale fence for another reason must reject the valid one for that reason too.
            Assert.True(stale.Status >= HttpStatusCode.BadRequest, $"{write.Name} ignores a stale fence.");
            Assert.True(CodeOf(valid) != ErrorCodes.StaleToken || write.Path.Contains("/locks/")
                || write.Path.Contains("/elections/"), write.Name);
            Assert.True(CodeOf(stale) == ErrorCodes.StaleToken
                || CodeOf(stale) == CodeOf(valid), $"{write.Name}: {stale.Text}");
            staleCount += CodeOf(stale) == ErrorCodes.StaleToken ? 1 : 0;
        }

        Assert.InRange(staleCount, Writes.Count() * 2 / 3, Writes.Count());
    }

    /// <summary>
    /// A write that looks at its key finds that another request has used it. One that succeeds has ignored it.
    /// </summary>
    [Fact]
    public async Task Write_WithTheKeyOfAnotherRequest_IsRefused()
    {
        string[] changeNothing =
        [
            "dryRunProcedure", "hasChunks", "preflightKeys", "previewSystemAction", "restore", "testSystem",
            "testSystemConnection",
        ];
        var key = (Headers.IdempotencyKey, "used");
        const string LocalEvent = """{"payload":1,"scope":"local"}""";
        (await cluster.Gateway.Api.PutAsync(Routes.Key("used"), """{"value":1}""", key)).Ok();
        (await cluster.Gateway.Api.PostAsync($"{Routes.Events}/used", LocalEvent, key)).Ok();
        var writes = Writes.Where(write => !changeNothing.Contains(IdOf(write))).ToList();
        var requests = writes.Select(write => (write, ExampleOf(write)))
            .Append((writes.Single(write => IdOf(write) == "publishEvent"), LocalEvent));
        var ignoring = new List<string>();
        var reused = 0;

        foreach (var (write, body) in requests)
        {
            var answer = await SendAsync(write, body, key);
            reused += CodeOf(answer) == ErrorCodes.IdempotencyKeyReused ? 1 : 0;
            if (CodeOf(answer) is null || !write.Json.GetRawText().Contains(Headers.IdempotencyKey))
            {
                ignoring.Add($"{write.Name}: {answer.Text}");
            }
        }

        Assert.True(ignoring.Count == 0, $"These writes ignore the key:\n{string.Join('\n', ignoring)}");

        // The others fail before they write, for example because they need an attached system.
        Assert.InRange(reused, writes.Count * 2 / 3, writes.Count + 1);

        static string? IdOf(DescribedOperation write) => write.Json.GetProperty("operationId").GetString();
    }

    [Fact]
    public async Task Write_WithoutRequiredMembers_NeedsNoBody()
    {
        var optional = Writes.Where(
            write => SchemaOf(write) is { } schema && !schema.TryGetProperty("required", out _)).ToList();
        Assert.Contains(optional, write => write.Path.EndsWith("/signals/{step}", StringComparison.Ordinal));
        foreach (var write in optional)
        {
            Assert.True(
                Api.Part(Api.Part(write.Json, "requestBody")!.Value, "required")?.GetBoolean() != true, write.Name);

            var empty = await SendAsync(write, "{}");
            var absent = await SendAsync(write, null);
            var emptyForm = await SendContentAsync(write, new FormUrlEncodedContent([]));

            Assert.True(RejectionOf(empty) == RejectionOf(absent), $"{write.Name}: {absent.Text}");
            Assert.True(RejectionOf(empty) == RejectionOf(emptyForm), $"{write.Name}: {emptyForm.Text}");
        }
    }

    [Theory]
    [InlineData("locks/wanted", "acquire", "owner", "waiters")]
    [InlineData("elections/chosen", "campaign", "candidate", "waiting")]
    public async Task Wait_WhoseFenceEndsMeanwhile_GetsNothing(string target, string verb, string member, string queue)
    {
        var api = cluster.Gateway.Api;
        var path = $"/api/v1/{target}";
        var fence = await api.PostAsync($"{Routes.Lock(verb)}/acquire", """{"owner":"a","ttlMs":600000}""");
        var held = (await api.PostAsync($"{path}/{verb}", BodyFor("a"))).Ok()["fencingToken"];
        var waiting = api.SendAsync(
            HttpMethod.Post,
            $"{path}/{verb}",
            ApiClient.Json(BodyFor("b")),
            (Headers.Fencing, $"{verb}:{fence.Ok()["fencingToken"]}"));
        await Eventually.HoldsAsync(async () => (await api.GetAsync(path))[queue].GetArrayLength() == 1);

        (await api.SendAsync(HttpMethod.Delete, Routes.Lock(verb), null)).Ok();
        var end = verb == "acquire" ? "release" : "resign";
        (await api.PostAsync($"{path}/{end}", $$"""{"{{member}}":"a","fencingToken":{{held}}}""")).Ok();

        Assert.Equal(ErrorCodes.StaleToken, CodeOf(await waiting));
        var next = (await api.PostAsync($"{path}/{verb}", BodyFor("c"))).Ok();
        Assert.True(next["fencingToken"].GetInt64() > held.GetInt64());

        string BodyFor(string name) => $$"""{"{{member}}":"{{name}}","ttlMs":600000,"waitMs":60000}""";
    }

    private static string? CodeOf(Answer answer) =>
        answer.Status >= HttpStatusCode.BadRequest ? answer["code"].GetString() : null;

    private static string? RejectionOf(Answer answer) =>
        answer.Status is HttpStatusCode.BadRequest or HttpStatusCode.UnsupportedMediaType ? answer["detail"].GetString() : null;

    private static JsonElement? BodyOf(DescribedOperation write)
    {
        if (Api.Part(write.Json, "requestBody") is not { } body)
        {
            return null;
        }

        return Api.Part(body.GetProperty("content"), "application/json");
    }

    private static JsonElement? SchemaOf(DescribedOperation write) =>
        BodyOf(write) is { } body ? Api.Part(body, "schema") : null;

    private static string? ExampleOf(DescribedOperation write) => BodyOf(write)?.GetProperty("example").GetRawText();

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Placeholder();

    private Task<Answer> SendAsync(DescribedOperation write, string? json, params (string, string)[] headers)
    {
        var body = json is null ? null : ApiClient.Json(
            json.Replace("https://pager.example.org/", cluster.Pager.Address));
        return SendContentAsync(write, body, headers);
    }

    private Task<Answer> SendContentAsync(
        DescribedOperation write, HttpContent? body, params (string, string)[] headers)
    {
        var region = cluster.Gateway.Service<Quorate.Server.Platform.Hosting.RegionSet>().First.Id;
        var path = Placeholder().Replace(write.Path.Replace("{region}", region), "1");
        return cluster.Gateway.Api.SendAsync(new HttpMethod(write.Method), path, body, headers);
    }
}
