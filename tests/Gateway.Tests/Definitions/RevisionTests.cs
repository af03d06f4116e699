using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Core.StateMachine.Definitions;

namespace Quorate.Gateway.Tests.Definitions;

/// <summary>
/// Each kind of definition has a revision, and its routes compare it atomically, through any gateway.
/// </summary>
[Collection(GuardedFixture.Name)]
public sealed class RevisionTests(GuardedFixture gateways)
{
    private static readonly Dictionary<string, Kind> Kinds = new()
    {
        ["account"] = new(Routes.Account, n => $$"""{"roles":["developer:p{{n}}/"]}"""),
        ["role"] = new(
            Routes.Role, n => $$"""{"grants":[{"area":"keys","level":"read","prefix":"p{{n}}"}]}""", Routes.Roles),
        ["queue"] = new(Routes.Queue, n => $$"""{"maxLength":{{n}}}"""),
        ["limit"] = new(Routes.Limit, n => $$"""{"permits":{{n}},"windowMs":1000}"""),
        ["view"] = new(Routes.SavedView, n => $$"""{"prefixes":["p{{n}}"]}"""),
        ["rule"] = new(
            Routes.AlertRule,
            n => $$"""{"severity":"info","advice":"Wait {{n}}.","expression":"quorate_keys < 0"}""",
            Routes.AlertRules),
        ["channel"] = new(
            Routes.AlertChannel,
            n => $$"""{"kind":"webhook","severity":"critical","address":"http://127.0.0.1:9/{{n}}"}""",
            Routes.AlertChannels),
    };

    private readonly string _name = $"r{Guid.NewGuid():N}";

    public static TheoryData<string> KindNames => [.. Kinds.Keys];

    private ApiClient First => gateways.Plain.Api;

    [Theory]
    [MemberData(nameof(KindNames))]
    public async Task StaleRevision_ChangesNothing_AndARequestWithoutOneOverwrites(string kindName)
    {
        var kind = Kinds[kindName];
        var path = kind.Route(_name);
        var second = SecondFor(kindName);
        Mismatch(await First.PutAsync(path, kind.Body(1), ("If-Match", "*")), current: null);
        var created = RevisionIn((await First.PutAsync(path, kind.Body(1), IfMatch(0))).Ok().Json);
        Assert.Equal(created, RevisionIn(await ReadAsync(kind)));
        Mismatch(await second.PutAsync(path, kind.Body(2), ("If-None-Match", "*")), created);

        var changed = RevisionIn((await second.PutAsync(path, kind.Body(2))).Ok().Json);

        Mismatch(await First.PutAsync(path, kind.Body(3), IfMatch(created)), changed);
        Mismatch(await First.DeleteAsync(path, IfMatch(created)), changed);
        Assert.Equal(changed, RevisionIn(await ReadAsync(kind)));
        (await First.DeleteAsync(path, IfMatch(changed))).Ok();
        Mismatch(await second.PutAsync(path, kind.Body(3), IfMatch(changed)), current: null);
    }

    [Theory]
    [MemberData(nameof(KindNames))]
    public async Task ConcurrentWritesOfOneRevision_ThroughTwoGateways_HaveOneWinner(string kindName)
    {
        var kind = Kinds[kindName];
        var path = kind.Route(_name);
        var revision = RevisionIn((await First.PutAsync(path, kind.Body(1))).Ok().Json);
        ApiClient[] both = [First, SecondFor(kindName)];

        var answers = await Task.WhenAll(
            Enumerable.Range(2, 8).Select(n => both[n % 2].PutAsync(path, kind.Body(n), IfMatch(revision))));

        var winner = Assert.Single(answers, answer => answer.Status == HttpStatusCode.OK);
        Assert.Equal(7, answers.Count(answer => answer.Status == HttpStatusCode.PreconditionFailed));
        Assert.Equal(RevisionIn(winner.Json), RevisionIn(await ReadAsync(kind)));
        (await First.DeleteAsync(path)).Ok();
    }

    [Theory]
    [InlineData("account")]
    [InlineData("role")]
    [InlineData("view")]
    [InlineData("rule")]
    [InlineData("channel")]
    public async Task DryRun_ComparesTheRevision(string kindName)
    {
        var kind = Kinds[kindName];
        var path = kind.Route(_name) + "?dryRun=true";

        Mismatch(await First.PutAsync(path, kind.Body(1), IfMatch(7)), current: null);
        (await First.PutAsync(path, kind.Body(1), IfMatch(0))).Ok();
    }

    [Fact]
    public async Task Retry_OfAConditionalWrite_GetsTheFirstResponse()
    {
        (string, string)[] headers = [IfMatch(0), (Headers.IdempotencyKey, _name)];
        (await First.PutAsync(Routes.Queue(_name), "{}", headers)).Ok();

        var again = await gateways.Strict.Api.PutAsync(Routes.Queue(_name), "{}", headers);

        Assert.True(again.Ok()["created"].GetBoolean());
        (await First.DeleteAsync(Routes.Queue(_name))).Ok();
    }

    [Fact]
    public async Task Traffic_KeepsTheRevision_AndAReusedNameGetsAnother()
    {
        var client = gateways.Admin;
        var first = await client.IfMatch(0).CreateCollectionAsync(_name);
        await client.PutDocumentAsync(_name, "k", JsonElement.Parse("1"));
        await client.IfMatch(first.Revision!.Value).DropCollectionAsync(_name);
        await client.CreateCollectionAsync(_name);

        await GuardedFixture.RefusedAsync(
            ErrorCodes.RevisionMismatch, client.IfMatch(first.Revision.Value).DropCollectionAsync(_name));
        await GuardedFixture.RefusedAsync(ErrorCodes.RevisionMismatch, client.IfMatch(0).CreateCollectionAsync(_name));
        await client.DropCollectionAsync(_name);
    }

    [Fact]
    public async Task Retention_IsChangedOnlyAtItsRevision()
    {
        var client = gateways.Admin;
        var before = await client.GetSyncStatusAsync();
        var stale = client.IfMatch(before.RetentionRevision!.Value);
        await stale.SetSyncRetentionAsync(before.Retention with { MaxEntries = before.Retention.MaxEntries + 1 });

        await GuardedFixture.RefusedAsync(ErrorCodes.RevisionMismatch, stale.SetSyncRetentionAsync(before.Retention));
        await client.SetSyncRetentionAsync(before.Retention);
    }

    private static (string, string) IfMatch(long revision) => ("If-Match", $"\"{revision}\"");

    private static long RevisionIn(JsonElement definition) => definition.GetProperty("revision").GetInt64();

    private static void Mismatch(Answer answer, long? current)
    {
        var reported = answer.Problem(HttpStatusCode.PreconditionFailed, ErrorCodes.RevisionMismatch)["current"];
        Assert.Equal(current, reported.ValueKind == JsonValueKind.Null ? null : RevisionIn(reported));
    }

    /// <summary>The strict gateway would hold changes of access for an approval.</summary>
    private ApiClient SecondFor(string kind) => kind is "account" or "role" ? First : gateways.Strict.Api;

    private async Task<JsonElement> ReadAsync(Kind kind)
    {
        if (kind.List is null)
        {
            return (await First.GetAsync(kind.Route(_name))).Ok().Json;
        }

        var items = (await First.GetAsync(kind.List)).Ok()["items"].EnumerateArray();
        return items.Single(item => item.GetProperty("name").GetString() == _name);
    }

    /// <param name="List">The route that returns it, if it has none of its own.</param>
    private sealed record Kind(Func<string, string> Route, Func<int, string> Body, string? List = null);
}
