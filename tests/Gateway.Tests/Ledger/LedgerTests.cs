using System.Net;
using System.Text.Json;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Ledger;

[Collection(ClusterCollection.Name)]
public sealed class LedgerTests(ClusterFixture cluster) : IAsyncLifetime
{
    private static readonly JsonElement Value = JsonElement.Parse("123");

    private readonly string _prefix = $"ledger-{Guid.NewGuid():N}";
    private readonly QuorateClient _client = new(new HttpClient { BaseAddress = cluster.Address });

    private string Bank => _prefix + "/bank";

    private string Payer => _prefix + "/a b";

    private string Payee => _prefix + "/shop";

    public async Task InitializeAsync()
    {
        (await cluster.Api.PutAsync(Routes.LedgerAccount(Bank), """{"issuer":true}""")).Ok();
        (await cluster.Api.PutAsync(Routes.LedgerAccount(Payer), "{}")).Ok();
        (await cluster.Api.SendAsync(HttpMethod.Put, Routes.LedgerAccount(Payee))).Ok();
        await _client.CreateTransferAsync(new(Id("fund"), Bank, Payer, 100));
    }

    /// <summary>The cluster is shared, so no account may remain low.</summary>
    public Task DisposeAsync() => Task.WhenAll(_client.PutLedgerAccountAsync(Payer, lowBalance: 0), _client.PutLedgerAccountAsync(Payee, lowBalance: 0));

    [Fact]
    public async Task Transfer_HappensOncePerId()
    {
        var first = (await PostAsync(Transfer("1", 30))).Ok();
        var again = (await PostAsync(Transfer("1", 30))).Ok();

        Assert.Equal(("posted", false, 70), (first["status"].GetString(), first["replayed"].GetBoolean(), first["available"].GetInt64()));
        Assert.Equal((true, first["revision"].GetInt64()), (again["replayed"].GetBoolean(), again["revision"].GetInt64()));
        (await PostAsync(Transfer("1", 31))).Problem(HttpStatusCode.Conflict, ErrorCodes.TransferConflict);
        Assert.Equal(70, (await PostAsync(Transfer("2", 71))).Problem(HttpStatusCode.Conflict, ErrorCodes.InsufficientFunds)["available"].GetInt64());
        Assert.Equal([-100, 30, 70], (await _client.ListLedgerAccountsAsync(_prefix, sort: "balance")).Items.Select(account => account.Balance));
        Assert.Equal(30, (await _client.GetTransferAsync(Id("1"))).PostedAmount);
        Assert.Equal(30, (await _client.GetLedgerSpendAsync(Payer, SpendIntervals.Minute)).Buckets.Sum(bucket => bucket.Amount));
        Assert.Equal(30, (await _client.GetLedgerAccountAsync(Payer)).SpentLastDay);
        Assert.NotNull((await _client.GetLedgerSummaryAsync()).RememberedSince);
    }

    [Fact]
    public async Task ConcurrentTransfers_NeverOverspend()
    {
        var answers = await Task.WhenAll(Enumerable.Range(0, 60).Select(i => PostAsync(Transfer($"{i / 2}", 7))));

        Assert.Equal(14, answers.Count(answer => answer.Status == HttpStatusCode.OK && !answer["replayed"].GetBoolean()));
        Assert.Equal(2, (await _client.GetLedgerAccountAsync(Payer)).Balance);
    }

    [Fact]
    public async Task Amounts_AreExactToSixtyFourBits()
    {
        await _client.CreateTransferAsync(new(Id("most"), Bank, Payer, long.MaxValue - 100));

        Assert.Equal("9223372036854775807", (await cluster.Api.GetAsync(Routes.LedgerAccount(Payer)))["balance"].GetRawText());
        (await PostAsync($$"""{"id":"{{Id("more")}}","from":"{{Bank}}","to":"{{Payer}}","amount":1}"""))
            .Problem(HttpStatusCode.Conflict, ErrorCodes.AmountOverflow);
    }

    [Theory]
    [InlineData("""{"from":"a","to":"b","amount":1}""", "id")]
    [InlineData("""{"id":"t","to":"b","amount":1}""", "from")]
    [InlineData("""{"id":"t","from":"a","to":"a","amount":1}""", "to")]
    [InlineData("""{"id":"t","from":"a","to":"b"}""", "amount")]
    [InlineData("""{"id":"t","from":"a","to":"b","amount":-1}""", "amount")]
    [InlineData("""{"id":"t","from":"a","to":"b","amount":1.5}""", "amount")]
    [InlineData("""{"id":"t","from":"a","to":"b","amount":9223372036854775808}""", "amount")]
    [InlineData("""{"id":"t","from":"a","to":"b","amount":1,"ttlMs":1000}""", "ttlMs")]
    [InlineData("""{"id":"t","from":"a","to":"b","amount":1,"pending":true,"ttlMs":1}""", "ttlMs")]
    public async Task InvalidTransfer_NamesItsField_OnEveryRoute(string body, string field)
    {
        (await PostAsync(body)).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
        (await cluster.Api.PostAsync(Routes.LinkedTransfers, $$"""{"transfers":[{{body}}]}"""))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, $"transfers[0].{field}");
        (await cluster.Api.PostAsync(Routes.Transactions, $$"""{"then":[{"op":"transfer",{{body[1..]}}]}"""))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, $"then[0].{field}");
    }

    /// <summary>If these were ignored, the amount would move immediately or unconditionally.</summary>
    [Theory]
    [InlineData("timeoutMs", "1000")]
    [InlineData("pendig", "true")]
    [InlineData("linked", "true")]
    [InlineData("flags", """["pending"]""")]
    public async Task UnsupportedOption_IsRejected(string member, string value) =>
        (await PostAsync($$"""{"{{member}}":{{value}},{{Transfer("1", 1)[1..]}}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, member);

    [Fact]
    public async Task PendingTransfers_ArePostedVoidedOrExpire()
    {
        await _client.CreateLinkedTransfersAsync([Pending("post"), Pending("void")]);
        var reserved = await _client.GetLedgerAccountAsync(Payer);
        Assert.Equal((100, 60, 40), (reserved.Balance, reserved.PendingDebits, reserved.Available));
        Assert.Equal([Id("post"), Id("void")], (await _client.ListPendingTransfersAsync(Payee)).Items.Select(transfer => transfer.Id));

        await _client.PostTransferAsync(Id("post"), 12);
        await _client.VoidTransferAsync(Id("void"));
        await _client.CreateTransferAsync(Pending("expire") with { TtlMs = 100 });
        await Eventually.HoldsAsync(async () => (await _client.GetTransferAsync(Id("expire"))).Status == TransferStatuses.Expired);

        (await cluster.Api.PostAsync(Routes.LedgerTransfer(Id("expire")) + "/post")).Problem(HttpStatusCode.Conflict, ErrorCodes.TransferNotPending);
        (await cluster.Api.PostAsync(Routes.LedgerTransfer(Id("none")) + "/void")).Problem(HttpStatusCode.NotFound, ErrorCodes.TransferNotFound);
        var first = await _client.GetLedgerStatementAsync(Payer, limit: 2);
        var lines = first.Items.Concat((await _client.GetLedgerStatementAsync(Payer, cursor: first.NextCursor)).Items);
        Assert.Equal(
            [("expired", 0, 88), ("voided", 0, 88), ("posted", -12, 88), ("posted", 100, 100)],
            lines.Select(line => (line.Transfer!.Status, line.Change, line.Balance)));

        LedgerTransferRequest Pending(string id) => new(Id(id), Payer, Payee, 30, Pending: true);
    }

    [Fact]
    public async Task LinkedTransfers_FailTogether()
    {
        var failed = await cluster.Api.PostAsync(Routes.LinkedTransfers, $$"""{"transfers":[{{Transfer("1", 60)}},{{Transfer("2", 60)}}]}""");

        Assert.Equal(Id("2"), failed.Problem(HttpStatusCode.Conflict, ErrorCodes.InsufficientFunds)["transferId"].GetString());
        Assert.Equal(100, (await _client.GetLedgerAccountAsync(Payer)).Balance);
    }

    [Fact]
    public async Task Transaction_TiesATransferToOtherOperations_AndABatchDoesNot()
    {
        var (put, pay) = ($$"""{"op":"put","key":"{{_prefix}}","value":1}""", $$"""{"op":"transfer",{{Transfer("2", 101)[1..]}}""");

        (await cluster.Api.PostAsync(Routes.Transactions, $$"""{"then":[{{put}},{{pay}}]}"""))
            .Problem(HttpStatusCode.Conflict, ErrorCodes.InsufficientFunds, "then[1]");
        Assert.Equal(HttpStatusCode.NotFound, (await cluster.Api.GetAsync(Routes.Key(_prefix))).Status);
        var batch = (await cluster.Api.PostAsync(Routes.Batch, $$"""{"operations":[{{put}},{{pay}}]}""")).Ok()["results"];
        Assert.Equal((true, ErrorCodes.InsufficientFunds), (batch[0].GetProperty("ok").GetBoolean(), batch[1].GetProperty("code").GetString()));

        await _client.RunTransactionAsync(new([], [new Operation.Transfer(Id("1"), Payer, Payee, 40, Pending: true)]));
        var posted = await _client.RunTransactionAsync(new([new() { Account = Payer, Available = 60 }], [new Operation.Post(Id("1"), Payer, 15)]));
        Assert.Equal((true, 85), (posted.Succeeded, posted.Results[0].Transfer!.Available));
    }

    [Fact]
    public async Task Meter_ChargesEachKindOfWrite_AndNeverBlocksCleaningUp()
    {
        var name = _prefix + ".x";
        await _client.PutQueueAsync(name, new());
        await _client.CreateCollectionAsync(name);
        await _client.CreateTransferAsync(new(Id("exact"), Bank, Payer, (2 * (name.Length + 3)) + 3 + 4));
        await _client.PutLedgerMeterAsync(_prefix, new(Payer, Payee));

        await _client.PutKeyAsync(name, Value);
        await _client.EnqueueAsync(name, [new NewQueueMessage(Value)]);
        await _client.PutDocumentAsync(name, "d", Value);
        (await cluster.Api.PostAsync($"{Routes.Events}/{name}", """{"payload":123}""")).Ok();
        Assert.Equal(0, (await _client.CreateTransferAsync(new(Id("drain"), Payer, Payee, 100))).Available);

        Assert.All(
            [
                await cluster.Api.PutAsync(Routes.Key(name), """{"value":1}"""),
                await cluster.Api.PutAsync(Routes.Document(name, "d"), """{"value":1}"""),
                await cluster.Api.PostAsync(Routes.Queue(name) + "/messages", """{"messages":[{"body":1}]}"""),
                await cluster.Api.PostAsync($"{Routes.Events}/{name}", """{"payload":1}"""),
            ],
            answer => answer.Problem(HttpStatusCode.Conflict, ErrorCodes.InsufficientFunds));
        var token = (await _client.AcquireLockAsync(name, new("me", TtlMs: 60_000))).FencingToken;
        var receipt = (await _client.DequeueAsync(name, new())).Messages[0].Receipt;
        await _client.RunTransactionAsync(new([], [new Operation.Renew(name, "me", token), new Operation.DeleteDocument(name, "d")]));
        var cleaned = await _client.RunBatchAsync(
            new([new Operation.Release(name, "me", token), new Operation.Ack(name, [receipt]), new Operation.Delete(name)]));
        Assert.All(cleaned.Results, result => Assert.True(result.Ok));
        Assert.Equal((2 * (name.Length + 3)) + 7, Assert.Single((await _client.ListLedgerMetersAsync(_prefix)).Items).Charged);
        Assert.True((await _client.DeleteLedgerMeterAsync(_prefix)).Existed);
        (await cluster.Api.GetAsync(Routes.LedgerMeter(_prefix))).Problem(HttpStatusCode.NotFound, ErrorCodes.MeterNotFound);
    }

    [Fact]
    public async Task Account_WithABalance_CannotBeDeletedOrStopBeingAnIssuer()
    {
        (await cluster.Api.DeleteAsync(Routes.LedgerAccount(Payer))).Problem(HttpStatusCode.Conflict, ErrorCodes.LedgerAccountInUse);
        (await cluster.Api.PutAsync(Routes.LedgerAccount(Bank), """{"issuer":false}"""))
            .Problem(HttpStatusCode.Conflict, ErrorCodes.LedgerAccountInUse);
        Assert.True((await _client.DeleteLedgerAccountAsync(Payee)).Existed);

        (await cluster.Api.GetAsync(Routes.LedgerAccount(Payee))).Problem(HttpStatusCode.NotFound, ErrorCodes.LedgerAccountNotFound);
        (await PostAsync(Transfer("1", 1))).Problem(HttpStatusCode.NotFound, ErrorCodes.LedgerAccountNotFound);
    }

    private string Id(string name) => $"{_prefix}/{name}";

    private string Transfer(string id, long amount) => $$"""{"id":"{{Id(id)}}","from":"{{Payer}}","to":"{{Payee}}","amount":{{amount}}}""";

    private Task<Answer> PostAsync(string transfer) => cluster.Api.PostAsync(Routes.LedgerTransfers, transfer);
}
