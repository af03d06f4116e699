using System.Net;
using System.Text.Json;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>Names that 12eb07b6 stored and that can no longer be created. Each test uses up its own objects.</summary>
public sealed class StoredNamesTests(FirstReleaseGateway gateway) : IClassFixture<FirstReleaseGateway>
{
    private const string One = """{"value":1}""";

    private ApiClient Api => gateway.Api;

    [Theory]
    [InlineData("/kv/", "%2E")]
    [InlineData("/kv/", "%FFa%2500b")]
    [InlineData("/cache/", ".")]
    [InlineData("/cache/", "%FF..")]
    [InlineData("/cache/", "%FFa%2500b")]
    [InlineData("/blobs/", "..")]
    [InlineData("/blobs/", "%FF.")]
    [InlineData("/queues/", "%2e%2E")]
    [InlineData("/collections/plain/docs/", "..")]
    [InlineData("/collections/%FFa%2500b/docs/", "%FFa%2500b")]
    public async Task StoredName_IsReadUpdatedAndDeleted_ButNotCreatedAgain(string parent, string segment)
    {
        var (path, body) = (Routes.Api + parent + segment, parent == "/queues/" ? "{}" : One);

        (await Api.GetAsync(path)).Ok();
        (await Api.PutAsync(path, body)).Ok();
        (await Api.DeleteAsync(path)).Ok();

        Assert.Equal(HttpStatusCode.NotFound, (await Api.GetAsync(path)).Status);
        var created = await Api.PutAsync(path, body);
        Assert.Equal((HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument), (created.Status, created["code"].GetString()));
    }

    [Fact]
    public async Task Client_ReadsAndDeletesStoredNames_AndLeavesTheirParentsAlone()
    {
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http, gateway.Token);

        Assert.Equal("..", (await client.GetKeyAsync("..")).Key);
        await client.DeleteKeyAsync("..");
        await client.DeleteDocumentAsync("..", "..");
        await client.RunBatchAsync(new([new Operation.DeleteDocument(".", ".")]));

        await GuardedFixture.RefusedAsync(ErrorCodes.KeyNotFound, client.GetKeyAsync(".."));
        await GuardedFixture.RefusedAsync(ErrorCodes.InvalidArgument, client.PutKeyAsync("..", JsonElement.Parse("1")));
        foreach (var collection in (string[])[".", ".."])
        {
            Assert.Equal(0, (await Api.GetAsync(Routes.Collection(collection))).Ok()["documents"].GetInt32());
            await client.DropCollectionAsync(collection);
            await GuardedFixture.RefusedAsync(ErrorCodes.InvalidArgument, client.CreateCollectionAsync(collection));
        }
    }

    [Fact]
    public async Task Transaction_ComparesUpdatesAndDeletesAStoredName_ButDoesNotCreateIt()
    {
        const string Document = """ "collection":"plain","key":"a\u0000b" """;
        const string Put = $$"""{"then":[{"op":"put",{{Document}},"value":2}]}""";

        (await Api.PostAsync(Routes.Transactions, Put)).Ok();
        var deleted = await Api.PostAsync(Routes.Transactions, $$"""{"compare":[{{{Document}},"exists":true}],"then":[{"op":"delete",{{Document}}}]}""");

        Assert.True(deleted.Ok()["succeeded"].GetBoolean());
        (await Api.PostAsync(Routes.Transactions, Put)).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "then[0].key");
    }

    [Theory]
    [InlineData(".")]
    [InlineData("..")]
    [InlineData("a\0b")]
    public async Task Lock_WithAStoredNameAndOwner_StillFencesAndIsReleased(string name)
    {
        var token = gateway.Cluster.Peek(state => state.Locks.Get(name)!.Holds.Single().Token);
        var held = JsonSerializer.Serialize(new { owner = name, fencingToken = token });

        (await Api.GetAsync(Routes.Lock(name))).Ok();
        (await Api.PutAsync(Routes.Key("fenced"), One, (Headers.Fencing, new LockFence(name, token).ToString()))).Ok();
        (await Api.PostAsync(Routes.Lock(name) + "/renew", held)).Ok();
        (await Api.PostAsync(Routes.Lock(name) + "/release", held)).Ok();

        (await Api.PostAsync(Routes.Lock(name) + "/acquire", """{"owner":"me"}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "name");
    }

    [Fact]
    public async Task QueueElectionAndSharedState_WithAStoredName_StayUsable()
    {
        var message = (await Api.PostAsync(Routes.Queue(".") + "/dequeue", "{}")).Ok()["messages"][0];
        (await Api.PostAsync(Routes.Queue(".") + "/ack", $$"""{"receipts":["{{message.GetProperty("receipt")}}"]}""")).Ok();

        (await Api.GetAsync($"{Routes.Elections}/..")).Ok();
        (await Api.PostAsync($"{Routes.Elections}/../resign", """{"candidate":".."}""")).Ok();

        (await Api.GetAsync($"{Routes.State}/..")).Ok();
        (await Api.PutAsync($"{Routes.State}/..", One)).Ok();
    }

    [Fact]
    public async Task Mark_BeforeAnOrdinaryName_IsRejected() =>
        (await Api.GetAsync($"{Routes.Kv}/%FFonce")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "path");
}
