using System.Net;
using static Quorate.Gateway.Tests.Procedures.ProcedureApi;

namespace Quorate.Gateway.Tests.Procedures;

[Collection(ClusterCollection.Name)]
public sealed class ProcedureTests(ClusterFixture cluster)
{
    private ApiClient Api => cluster.Api;

    [Fact]
    public async Task Put_StoresVersions_AndCallsRunTheCurrentOne()
    {
        var path = Routes.Procedure("versions/p");
        Assert.Equal(1, (await Api.StoreAsync("versions/p", "return 1")).Ok()["version"].GetInt32());
        Assert.False((await Api.StoreAsync("versions/p", "return 1")).Ok()["changed"].GetBoolean());
        Assert.Equal(2, (await Api.StoreAsync("versions/p", "return args")).Ok()["version"].GetInt32());
        (await Api.PutAsync(path, """{"source":"const run = () => 3"}""", ("If-Match", "1")))
            .Problem(HttpStatusCode.PreconditionFailed, ErrorCodes.RevisionMismatch);

        Assert.Equal("{}", (await Api.CallAsync("versions/p")).Result());
        Assert.Equal("{}", (await Api.PostAsync(path + "/call")).Result());
        Assert.Contains("return 1", (await Api.GetAsync(path + "/versions/1")).Ok()["source"].GetString());
        var newest = (await Api.GetAsync(path + "/versions?limit=1")).Ok();
        var older = (await Api.GetAsync($"{path}/versions?cursor={newest["nextCursor"]}")).Ok();
        Assert.Equal((2, 1), (newest["items"][0].GetProperty("version").GetInt32(), older["items"][0].GetProperty("version").GetInt32()));

        (await Api.DeleteAsync(path)).Ok();
        Assert.All(
            [await Api.CallAsync("versions/p"), await Api.GetAsync(path), await Api.GetAsync(path + "/versions"), await Api.DeleteAsync(path)],
            answer => answer.Problem(HttpStatusCode.NotFound, ErrorCodes.ProcedureNotFound));
    }

    [Theory]
    [InlineData("function run(tx) {\n  return 1 +;\n}", 2, 13)]
    [InlineData("function main() {}", 1, 1)]
    [InlineData("\nasync function run() {}", 2, 1)]
    [InlineData("function run() {} }; {", 1, 19)]
    [InlineData("function run($quorateValue) {}", 1, 14)]
    public async Task Put_InvalidSource_NamesLineAndColumn(string source, int line, int column)
    {
        var problem = (await Api.PutAsync(Routes.Procedure("invalid"), Json(new { source })))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.ProcedureInvalid, "source");

        Assert.Equal((line, column), (problem["line"].GetInt32(), problem["column"].GetInt32()));
    }

    [Fact]
    public async Task Call_WritesEverythingAtOneRevision_AndReadsItsOwnWrites()
    {
        (await Api.PutAsync(Routes.Queue("effects"), "{}")).Ok();
        (await Api.PutAsync(Routes.Key("effects/old"), """{"value":1}""")).Ok();
        (await Api.StoreAsync("effects", """
            tx.put('effects/new', { a: 1 }, { ttlMs: 600000 });
            tx.delete('effects/old');
            tx.setCounter('effects', 5);
            tx.enqueue('effects', 'first');
            tx.enqueue('effects', 'second', { priority: 3 });
            return [tx.get('effects/new'), tx.get('effects/old'), tx.add('effects', 2)];
            """)).Ok();

        var called = await Api.CallAsync("effects");

        Assert.Equal("""[{"a":1},null,7]""", called.Result());
        var (key, counter) = ((await Api.GetAsync(Routes.Key("effects/new"))).Ok(), (await Api.GetAsync(Routes.Counter("effects"))).Ok());
        Assert.All([key, counter], each => Assert.Equal(called["revision"].GetInt64(), each["revision"].GetInt64()));
        Assert.NotNull(key["expiresAt"].GetString());
        Assert.Equal(HttpStatusCode.NotFound, (await Api.GetAsync(Routes.Key("effects/old"))).Status);
        var messages = (await Api.PostAsync(Routes.Queue("effects") + "/dequeue", """{"max":5}""")).Ok()["messages"];
        Assert.Equal(["second", "first"], messages.EnumerateArray().Select(message => message.GetProperty("body").GetString()));
    }

    [Theory]
    [InlineData("throw new Error('Out of stock')", 422, ErrorCodes.ProcedureFailed, "line 3, and nothing was changed: Error: Out of stock")]
    [InlineData("throw { code: 7 }", 422, ErrorCodes.ProcedureFailed, """{"code":7}""")]
    [InlineData("tx.put('k', 0 / 0)", 422, ErrorCodes.ProcedureFailed, "NaN")]
    [InlineData("tx.put('k', 1, { ttl: 5 })", 422, ErrorCodes.ProcedureFailed, "unknown member 'ttl'")]
    [InlineData("tx.get(undefined)", 422, ErrorCodes.ProcedureFailed, "line 3, and nothing was changed: TypeError: tx.get: 'key' must be a string")]
    [InlineData("tx.add('c', 0.5)", 422, ErrorCodes.ProcedureFailed, "'delta' must be a safe integer")]
    [InlineData("return 'x'.repeat(3e5)", 422, ErrorCodes.ProcedureLimitExceeded, "result")]
    [InlineData("const e = new Error(); e.message = e; throw e", 422, ErrorCodes.ProcedureLimitExceeded, "recursion")]
    [InlineData("tx.enqueue('no such queue', 1)", 404, ErrorCodes.QueueNotFound, "")]
    [InlineData("tx.fence('not held', 5)", 409, ErrorCodes.StaleToken, "not held")]
    public async Task Call_ThatFails_ChangesNothing_AndItsDryRunFailsToo(string statement, int status, string code, string detail)
    {
        (await Api.StoreAsync("failing", $"tx.put('failing', 1);\n{statement}")).Ok();

        Assert.All(
            [await Api.CallAsync("failing"), await Api.PostAsync(Routes.Procedure("failing") + "/dry-run", "{}")],
            answer => Assert.Contains(detail, answer.Problem((HttpStatusCode)status, code)["detail"].GetString()));
        Assert.Equal(HttpStatusCode.NotFound, (await Api.GetAsync(Routes.Key("failing"))).Status);
    }

    [Fact]
    public async Task Transfers_CommitWithTheOtherWrites_OrNothingDoes()
    {
        (await Api.PutAsync(Routes.LedgerAccount("buy/bank"), """{"issuer":true}""")).Ok();
        (await Api.PutAsync(Routes.LedgerAccount("buy/customer"), "{}")).Ok();
        (await Api.StoreAsync("buy", "for (const [op, transfer] of args) tx[op](transfer); return tx.add('bought', 1)")).Ok();

        Assert.Equal("1", (await BuyAsync(Pay("in", "bank", "customer", 10), Pay("held", "customer", "bank", 6, pending: true))).Result());
        (await BuyAsync(Pay("much", "customer", "bank", 5))).Problem(HttpStatusCode.Conflict, ErrorCodes.InsufficientFunds);
        (await BuyAsync(Pay("in", "bank", "customer", 10))).Problem(HttpStatusCode.Conflict, ErrorCodes.TransferExists);
        (await BuyAsync(Pay("twice", "bank", "customer", 1), Pay("twice", "bank", "customer", 1))).Problem((HttpStatusCode)422, ErrorCodes.ProcedureFailed);
        Assert.Equal("2", (await BuyAsync(new object[] { "postTransfer", new { id = "buy/held", from = "buy/customer", amount = 2 } })).Result());

        Assert.Equal(8, (await Api.GetAsync(Routes.LedgerAccount("buy/customer"))).Ok()["balance"].GetInt32());

        Task<Answer> BuyAsync(params object[][] transfers) => Api.CallAsync("buy", transfers);

        static object[] Pay(string id, string from, string to, int amount, bool pending = false) =>
            ["transfer", new { id = $"buy/{id}", from = $"buy/{from}", to = $"buy/{to}", amount, pending }];
    }

    [Fact]
    public async Task Fence_IsCheckedWithAndWithoutWrites()
    {
        var token = (await Api.PostAsync(Routes.Lock("fenced") + "/acquire", """{"owner":"a","ttlMs":600000}""")).Ok()["fencingToken"].GetInt64();
        (await Api.StoreAsync("fenced", "tx.fence('fenced', args.token); if (args.writes) tx.put('fenced', 1);")).Ok();

        foreach (var writes in (bool[])[false, true])
        {
            (await Api.CallAsync("fenced", new { token, writes })).Ok();
            (await Api.CallAsync("fenced", new { token = token + 1, writes })).Problem(HttpStatusCode.Conflict, ErrorCodes.StaleToken);
        }
    }

    [Fact]
    public async Task DryRun_OfADraft_ShowsReadsAndWrites_AndChangesNothing()
    {
        (await Api.PutAsync(Routes.Key("dry"), """{"value":4}""")).Ok();
        var request = Json(new { source = $"function run(tx, args) {{ {Increment} }}", args = new { key = "dry" } });

        var run = await Api.PostAsync(Routes.Procedure("dry") + "/dry-run", request);

        Assert.Equal("5", run.Result());
        Assert.Equal("""[{"op":"get","name":"dry","value":4}]""", run["reads"].GetRawText());
        Assert.Equal("""[{"op":"put","name":"dry","value":5}]""", run["writes"].GetRawText());
        Assert.Equal(4, (await Api.GetAsync(Routes.Key("dry")))["value"].GetInt32());
    }

    [Fact]
    public async Task List_CountsCallsAndErrors()
    {
        (await Api.StoreAsync("counted", "if (args === 1) throw 1;")).Ok();
        await Task.WhenAll(Api.CallAsync("counted", 0), Api.CallAsync("counted", 0), Api.CallAsync("counted", 1));

        var listed = (await Api.GetAsync(Routes.Procedures + "?prefix=counted")).Ok()["items"][0];

        Assert.Equal("""{"calls":3,"retries":0,"errors":1}""", listed.GetProperty("total").GetRawText());
    }
}
