using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorate.Gateway.Tests.Compatibility;

public sealed class RetryAcrossUpgradeTests
{
    private const string One = """{"value":1}""";

    [Fact]
    public async Task Retry_OfARequestFromBeforeSignIn_GetsItsFirstResponse()
    {
        await using var gateway = await FirstReleaseGateway.StartAsync("--Cluster:Format=11");
        await RetryAllAsync(gateway.Api);

        await gateway.RestartAsync();
        using var alice = await gateway.SignInAsync("alice");
        await RetryAllAsync(alice);

        (await alice.PutAsync(Routes.Key("other"), One, (Headers.IdempotencyKey, "put")))
            .Problem(HttpStatusCode.UnprocessableEntity, ErrorCodes.IdempotencyKeyReused, Headers.IdempotencyKey);
    }

    [Fact]
    public async Task Response_StoredForAnAccount_IsNotGivenToAnother()
    {
        await using var gateway = await FirstReleaseGateway.StartAsync("--Cluster:Format=11");
        var ofAdmin = await PutAsync(gateway.Api, "k");
        await gateway.RestartAsync();
        using var alice = await gateway.SignInAsync("alice");
        var ofAlice = await PutAsync(alice, "k");
        Assert.Equal(ofAlice, await PutAsync(alice, "k"));
        Assert.Equal(ofAdmin, await PutAsync(gateway.Api, "k"));
        (await gateway.Api.DeleteAsync(Routes.Account("alice"))).Ok();

        await gateway.RestartAsync();
        using var bob = await gateway.SignInAsync("bob");

        foreach (var key in (string[])["k", "k@alice", "k@admin"])
        {
            Assert.True(await PutAsync(bob, key) > ofAlice, key);
        }

        static async Task<long> PutAsync(ApiClient api, string key) =>
            (await api.PutAsync(Routes.Key("shared"), One, (Headers.IdempotencyKey, key))).Ok()["revision"].GetInt64();
    }

    private static async Task RetryAllAsync(ApiClient api)
    {
        var requests = JsonSerializer.Deserialize<Recorded[]>(
            await File.ReadAllTextAsync(FirstReleaseGateway.PathOf("requests.json")), JsonSerializerOptions.Web)!;
        Assert.NotEmpty(requests);
        await Assert.AllAsync(requests, async first =>
        {
            var body = first.Body is null ? null : ApiClient.Json(first.Body);
            var retry = await api.SendAsync(new HttpMethod(first.Method), first.Path, body, (Headers.IdempotencyKey, first.Key));

            Assert.True(Includes(JsonNode.Parse(retry.Ok(first.Status).Text), first.Response), $"{first.Key}: {retry.Text}");
        });
    }

    /// <summary>Responses may have gained members. Deadlines are left out: leases do not run while the cluster is down.</summary>
    private static bool Includes(JsonNode? actual, JsonNode? expected) => (actual, expected) switch
    {
        (JsonObject has, JsonObject wants) => wants.All(member => member.Key is "expiresAt" or "visibleAt" || Includes(has[member.Key], member.Value)),
        (JsonArray has, JsonArray wants) => has.Count == wants.Count && has.Zip(wants, Includes).All(same => same),
        _ => JsonNode.DeepEquals(actual, expected),
    };

    private sealed record Recorded(string Key, string Method, string Path, string? Body, HttpStatusCode Status, JsonNode Response);
}
