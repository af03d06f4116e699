using System.Net;
using System.Text.Json;
using Quorate.Contracts;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Access;

/// <summary>Alice and Bob may both write everything; what she has under an id is hers all the same.</summary>
[Trait("Category", "Slow")]
public sealed class OwnershipTests : IAsyncLifetime
{
    private ClusterFixture _cluster = null!;
    private ApiClient _alice = null!;
    private ApiClient _bob = null!;
    private ApiClient _operator = null!;

    public async Task InitializeAsync()
    {
        _cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens");
        _alice = await SignInAsync("alice@example.org", "developer");
        _bob = await SignInAsync("example.org", "developer");
        _operator = await SignInAsync("operator", "operator");
    }

    public async Task DisposeAsync()
    {
        _alice.Dispose();
        _bob.Dispose();
        _operator.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Session_OfSomebodyElse_IsOfNoUse()
    {
        var id = (await _alice.PostAsync(Routes.Sessions, """{"ttlMs":60000,"name":"importer"}"""))["id"].GetString()!;
        var lockIn = $$"""{"owner":"me","sessionId":"{{id}}"}""";
        (string, string)[] numbered = [(Headers.SessionId, id), (Headers.Sequence, "1")];

        AssertForbidden(await _bob.PostAsync($"{Routes.Session(id)}/keepalive"));
        AssertForbidden(await _bob.PostAsync($"{Routes.Lock("l")}/acquire", lockIn));
        AssertForbidden(await _bob.PutAsync(Routes.Key("k"), $$"""{"value":1,"sessionId":"{{id}}"}"""));
        AssertForbidden(await _bob.PutAsync(Routes.Key("k"), """{"value":1}""", numbered));
        AssertForbidden(await _bob.PostAsync(Routes.EventsOf("t"), """{"payload":1}""", numbered));
        AssertForbidden(await _bob.GetAsync($"{Routes.Session(id)}/outcomes/1"));
        AssertForbidden(await _bob.DeleteAsync(Routes.Session(id)));

        (await _alice.PostAsync($"{Routes.Lock("l")}/acquire", lockIn)).Ok();
        (await _alice.PutAsync(Routes.Key("k"), """{"value":1}""", numbered)).Ok();
        (await _operator.PostAsync($"{Routes.Session(id)}/keepalive")).Ok();
    }

    [Fact]
    public async Task Receipt_OfSomebodyElse_IsOfNoUse()
    {
        (await _alice.PutAsync(Routes.Queue("q"), "{}")).Ok();
        (await _alice.PostAsync($"{Routes.Queue("q")}/messages", """{"messages":[{"body":1},{"body":2}]}""")).Ok();
        var messages = (await _alice.PostAsync($"{Routes.Queue("q")}/dequeue", """{"max":2,"consumer":"worker"}"""))["messages"];
        var receipts = $"[\"{messages[0].GetProperty("receipt").GetString()}\"]";

        AssertForbidden(await _bob.PostAsync($"{Routes.Queue("q")}/ack", $$"""{"receipts":{{receipts}}}"""));
        AssertForbidden(await _bob.PostAsync($"{Routes.Queue("q")}/nack", $$"""{"receipts":{{receipts}}}"""));
        AssertForbidden(await _bob.PostAsync($"{Routes.Queue("q")}/extend", $$"""{"receipts":{{receipts}}}"""));
        AssertForbidden(await _bob.PostAsync(Routes.Transactions, $$"""{"then":[{"op":"ack","queue":"q","receipts":{{receipts}}}]}"""));

        Assert.Equal("worker@alice%40example.org", (await _alice.GetAsync(Routes.Queue("q")))["consumers"][0].GetProperty("name").GetString());
        (await _alice.PostAsync($"{Routes.Queue("q")}/ack", $$"""{"receipts":{{receipts}}}""")).Ok();
        (await _operator.PostAsync($"{Routes.Queue("q")}/ack", $$"""{"receipts":["{{messages[1].GetProperty("receipt").GetString()}}"]}""")).Ok();
    }

    [Fact]
    public async Task Receipt_OfABatch_BelongsToWhoeverSentIt()
    {
        (await _alice.PutAsync(Routes.Queue("q"), "{}")).Ok();
        (await _alice.PostAsync($"{Routes.Queue("q")}/messages", """{"messages":[{"body":1}]}""")).Ok();
        var taken = (await _alice.PostAsync(Routes.Batch, """{"operations":[{"op":"dequeue","queue":"q","consumer":"worker@host7"}]}"""))["results"][0];
        var receipt = taken.GetProperty("delivered")[0].GetProperty("receipt").GetString();

        AssertForbidden(await _bob.PostAsync($"{Routes.Queue("q")}/ack", $$"""{"receipts":["{{receipt}}"]}"""));
        (await _alice.PostAsync($"{Routes.Queue("q")}/ack", $$"""{"receipts":["{{receipt}}"]}""")).Ok();
    }

    [Fact]
    public async Task Session_OfAnAccount_IsOfNoUseToWhoeverHasItsNameAtAProvider()
    {
        var id = (await _alice.PostAsync(Routes.Sessions, """{"ttlMs":60000,"name":"importer"}"""))["id"].GetString()!;
        using var namesake = new ApiClient(_cluster.Address, token: _cluster.Service<ConsoleTickets>().For(new SignedIn("alice@example.org", "jwt:issuer", ["developer"], DateTimeOffset.UtcNow.AddHours(1))));

        AssertForbidden(await namesake.PostAsync($"{Routes.Session(id)}/keepalive"));
        (await _alice.PostAsync($"{Routes.Session(id)}/keepalive")).Ok();
    }

    [Fact]
    public async Task Upload_OfSomebodyElse_IsNeitherContinuedNorGivenUp()
    {
        var first = (await PartAsync(_alice, 0)).Ok(HttpStatusCode.Accepted);

        AssertForbidden(await PartAsync(_bob, 1, first));
        AssertForbidden(await _bob.DeleteAsync(Routes.BlobUpload("b")));

        (await PartAsync(_alice, 1, first)).Ok(HttpStatusCode.Accepted);
        AssertForbidden(await _operator.DeleteAsync(Routes.BlobUpload("b")), allowed: true);
    }

    [Fact]
    public async Task AbandonedUpload_IsReplacedByAnotherAccount_AndItsOwnerLearnsThat()
    {
        var abandoned = (await PartAsync(_alice, 0)).Ok(HttpStatusCode.Accepted);

        var first = (await PartAsync(_bob, 0)).Ok(HttpStatusCode.Accepted);

        (await PartAsync(_alice, 1, abandoned)).Problem(HttpStatusCode.Conflict, ErrorCodes.UploadReplaced);
        (await PartAsync(_bob, 1, first)).Ok(HttpStatusCode.Accepted);
        (await _bob.DeleteAsync(Routes.BlobUpload("b"))).Ok(HttpStatusCode.NoContent);
    }

    [Fact]
    public async Task IdempotencyKey_OfSomebodyElse_FindsNoAnswer()
    {
        var key = (Headers.IdempotencyKey, "1");

        Assert.Equal(5, await AddAsync(_alice));
        Assert.Equal(5, await AddAsync(_alice));
        Assert.Equal(10, await AddAsync(_bob));

        async Task<long> AddAsync(ApiClient client) => (await client.PostAsync($"{Routes.Counter("c")}/add", """{"delta":5}""", key)).Ok()["value"].GetInt64();
    }

    private static void AssertForbidden(Answer answer, bool allowed = false) => Assert.True(answer.Status == HttpStatusCode.Forbidden != allowed, answer.Text);

    private static Task<Answer> PartAsync(ApiClient client, int number, Answer? first = null)
    {
        var part = new ByteArrayContent(new byte[1 << 20]);
        part.Headers.TryAddWithoutValidation("Content-Range", $"bytes {number << 20}-{((number + 1) << 20) - 1}/{4 << 20}");
        (string, string)[] headers = first is null ? [] : [(Headers.UploadId, first["upload"].GetRawText())];
        return client.SendAsync(HttpMethod.Put, Routes.Blob("b"), part, headers);
    }

    private async Task<ApiClient> SignInAsync(string account, string role)
    {
        (await _cluster.Api.PutAsync(Routes.Account(account), $$"""{"roles":["{{role}}"]}""")).Ok();
        return new ApiClient(_cluster.Address, token: (await _cluster.Api.PostAsync($"{Routes.Account(account)}/tokens", "{}"))["token"].GetString());
    }
}
