using System.Net;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Security.Audit;

namespace Quorate.Gateway.Tests.Audit;

/// <summary>Whatever changes a thing is found under that thing, and says truly what came of it.</summary>
[Collection(GuardedFixture.Name)]
public sealed class TrailTests(GuardedFixture gateways)
{
    private ApiClient Api => gateways.Plain.Api;

    [Theory]
    [InlineData("POST", Routes.AcquireLocks, """{"owner":"a","locks":[{"name":"trail-1"},{"name":"trail-2"}]}""", "locks/trail-2")]
    [InlineData("POST", Routes.Collections, """{"name":"trail"}""", "collections/trail")]
    [InlineData("PUT", Routes.State + "/trail", """{"value":1}""", "kv/_state%2Ftrail")]
    [InlineData("POST", Routes.Proposals, """{"subject":"s","voters":[],"change":{"then":[{"op":"put","key":"proposed","value":1}]}}""", "kv/proposed")]
    [InlineData("POST", Routes.Annotations, """{"text":"deployed"}""", "annotations")]
    public async Task Change_ThatNamesAThingInItsBody_IsFoundUnderIt(string method, string path, string body, string resource)
    {
        Assert.InRange((int)(await Api.SendAsync(new HttpMethod(method), path, ApiClient.Json(body))).Status, 200, 201);

        Assert.Equal("admin", (await TrailAsync(resource, 1))[0].Account);
    }

    [Fact]
    public async Task Ids_ThatAreGivenOut_LeadToWhoAskedAndWhoEndedThem()
    {
        await gateways.Admin.PutAccountAsync("trailed", []);
        var token = await gateways.Admin.IssueTokenAsync("trailed");
        await gateways.Admin.RevokeTokenAsync(token.Id);
        var session = (await Api.PostAsync(Routes.Sessions, "{}"))["id"].GetString();
        await gateways.Admin.PutWorkflowAsync("trail", new([new("a")]));
        var run = await gateways.Admin.StartRunAsync("trail", new());
        await gateways.Admin.CompleteTaskAsync("trail", new((await gateways.Admin.TakeTaskAsync("trail", new("worker")))!.FencingToken));

        Assert.Equal(["revokeToken", "issueToken"], (await TrailAsync($"access/tokens/{token.Id}", 2)).Select(entry => entry.OperationId));
        Assert.Equal("revokeToken", (await TrailAsync("access/accounts/trailed", 3))[0].OperationId);
        await TrailAsync($"sessions/{session}", 1);
        await TrailAsync($"workflows/trail/runs/{run.Id}", 3);
    }

    [Fact]
    public async Task Proposal_IsFoundUnderWhatItChanged_WithTheVoteThatDecided()
    {
        var voter = await gateways.SomebodyAsync("decider", "metrics");
        var id = (await Api.PostAsync(Routes.Proposals, """{"subject":"s","voters":["decider"],"change":{"then":[{"op":"put","key":"decided","value":1}]}}"""))["id"].GetInt64();

        await voter.VoteAsync(id, new(true));

        Assert.Equal(["decider", "admin"], (await TrailAsync($"proposals/{id}", 2)).Select(entry => entry.Account));
        Assert.Equal("decider", (await TrailAsync("kv/decided", 1))[0].Account);
    }

    [Fact]
    public async Task TransactionsAndBatches_SayWhetherTheyWentAsMeant()
    {
        await Api.PostAsync(Routes.Transactions, """{"compare":[{"key":"absent","exists":true}],"then":[{"op":"put","key":"then","value":1}],"else":[{"op":"put","key":"else","value":1}]}""");
        await Api.PostAsync(Routes.Batch, """{"operations":[{"op":"put","key":"whole","value":1},{"op":"get","key":"whole"}]}""");
        await Api.PostAsync(Routes.Batch, """{"operations":[{"op":"put","key":"whole","value":1,"ifRevision":0}]}""");

        var failed = (await TrailAsync("kv/else", 1))[0];
        Assert.Equal(("compare_failed", "kv/else"), (failed.Result, Assert.Single(failed.Parts!)));
        Assert.Equal(["batch_with_refusals", "batch_done"], (await TrailAsync("kv/whole", 2)).Select(entry => entry.Result));
    }

    [Fact]
    public async Task Key_HasItsRevisionsBeforeAndAfter_AndTheCallersTrace()
    {
        const string Trace = "0af7651916cd43dd8448eb211c80319c";
        await Api.PutAsync(Routes.Key("revised"), """{"value":1}""");
        await Api.PutAsync(Routes.Key("revised"), """{"value":2}""", ("traceparent", $"00-{Trace}-b7ad6b7169203331-00"));
        await Api.DeleteAsync(Routes.Key("revised"));

        var trail = await TrailAsync("kv/revised", 3);

        Assert.Equal([trail[1].Revision, trail[2].Revision, null], trail.Select(entry => entry.PreviousRevision));
        Assert.Equal(Trace, trail[1].Trace);
    }

    [Fact]
    public async Task Writes_OfSeveralAtOnce_AreEachRecordedAsWhoseTheyWere()
    {
        string[] accounts = ["crowd-1", "crowd-2"];
        var clients = await Task.WhenAll(accounts.Select(account => gateways.SomebodyAsync(account, "developer")));

        var written = await Task.WhenAll(Enumerable.Range(0, 60).Select(i => clients[i % 2].PutKeyAsync($"crowd/{i}", System.Text.Json.JsonElement.Parse("1"))));

        List<AuditEntry> found = [];
        await Eventually.HoldsAsync(async () => (found = [.. (await gateways.Admin.ListAuditAsync(operation: "putKey", limit: 1000)).Items.Where(entry => accounts.Contains(entry.Account))]).Count >= 60);
        Assert.Equal(written.Select((put, i) => (put.Revision, accounts[i % 2], $"kv/crowd%2F{i}")).OrderDescending(), found.Select(entry => (entry.Revision, entry.Account, entry.Resource)));
        Assert.Equal(60, found.DistinctBy(entry => entry.Id).Count());
        Assert.Null((await gateways.Admin.VerifyAuditAsync()).Problem);
    }

    [Fact]
    public async Task Backups_AreEachRecorded()
    {
        using var http = new HttpClient { BaseAddress = gateways.Plain.Address, DefaultRequestHeaders = { Authorization = new("Bearer", await gateways.TokenAsync("copier", "admin")) } };

        await http.GetByteArrayAsync(Routes.Backup);
        await http.GetByteArrayAsync(Routes.Backup);

        await Eventually.HoldsAsync(async () => (await gateways.Admin.ListAuditAsync("copier", "backup")).Items.Sum(entry => entry.Count) == 2);
    }

    [Fact]
    public async Task Refusals_AreCutShort_AndPushOutNoActs()
    {
        using var api = new ApiClient(gateways.Plain.Address, token: await gateways.TokenAsync("pusher"));

        Assert.Equal(HttpStatusCode.Forbidden, (await api.DeleteAsync(Routes.Lock($"pushed/{new string('!', 2000)}"))).Status);

        await Eventually.HoldsAsync(async () => (await gateways.Admin.ListAuditAsync("pusher")).Items is [{ Resource.Length: 256 }]);
        Assert.DoesNotContain(Acts(), entry => entry.Account == "pusher");
    }

    [Fact]
    public async Task Act_ThatASecondPersonAllowed_NamesThem()
    {
        var (asker, second) = (await gateways.SomebodyAsync("asker", "operator"), await gateways.SomebodyAsync("second", "operator"));
        await asker.AcquireLockAsync("agreed", new AcquireLockRequest("worker", TtlMs: 300_000));
        await GuardedFixture.RefusedAsync(Client.QuorateException.ApprovalNeeded, asker.ForceReleaseLockAsync("agreed"));
        var id = (await asker.ListApprovalsAsync()).Items.Single(approval => approval.Account == "asker").Id;

        await second.ApproveAsync(id);
        await second.ApproveAsync(id);
        await asker.ForceReleaseLockAsync("agreed");

        Assert.Equal($"Approval {id}, given by second.", (await TrailAsync("locks/agreed", 4))[1].Reason);
        Assert.Single(Acts(), entry => entry is { Account: "second", OperationId: "approveRequest" });
    }

    [Theory]
    [InlineData(Routes.Transactions, "then", "erased-in-a-transaction")]
    [InlineData(Routes.Batch, "operations", "erased-in-a-batch")]
    public async Task Deletion_AmongOtherOperations_IsNamed_AndFoundInWords(string route, string list, string key)
    {
        await Api.PutAsync(Routes.Key(key), """{"value":1}""");

        (await Api.PostAsync(
            route, $$"""{"{{list}}":[{"op":"put","key":"stays","value":1},{"op":"delete","key":"{{key}}"}]}""")).Ok();

        var entry = (await TrailAsync($"kv/{key}", 2))[0];
        Assert.Equal([$"kv/{key}"], entry.Deleted);
        foreach (var words in (string[])["delete key", $"Deleted key {key}"])
        {
            Assert.Contains((await gateways.Admin.ListAuditAsync(search: words)).Items, each => each.Id == entry.Id);
        }
    }

    [Fact]
    public async Task StaleEdit_OfAGatewayRecord_IsRecordedAsAMismatch()
    {
        await gateways.Admin.PutSavedViewAsync("edited", new(Prefixes: ["a/"]));

        await Api.PutAsync(Routes.SavedView("edited"), """{"prefixes":["b/"]}""", ("If-Match", "1"));

        await Eventually.HoldsAsync(async () =>
            (await gateways.Admin.ListAuditAsync(operation: "putSavedView", result: ErrorCodes.RevisionMismatch))
            .Items.Count == 1);
    }

    [Fact]
    public async Task Requests_ThatWaitedOrChangedNothing_AreNotRecordedAsDone()
    {
        await gateways.Admin.AcquireLockAsync("contended", new AcquireLockRequest("first", TtlMs: 300_000));
        await Api.PostAsync($"{Routes.Lock("contended")}/acquire", """{"owner":"second","waitMs":20}""");
        await Api.PostAsync($"{Routes.Barrier("alone")}/enter", """{"party":"a","parties":2,"waitMs":20}""");
        await gateways.Admin.RevokeTokenAsync("never-issued");

        Assert.Equal(["waited to acquire lock", "acquired lock"], await SentencesAsync("locks/contended", 2));
        Assert.Equal(["waited to enter barrier"], await SentencesAsync("barriers/alone", 1));
        Assert.Equal(["tried to revoke token"], await SentencesAsync("access/tokens/never-issued", 1));

        async Task<IEnumerable<string>> SentencesAsync(string resource, int count) =>
            (await TrailAsync(resource, count)).Select(entry => OperationWords.Past(entry.OperationId, entry.Result));
    }

    [Fact]
    public async Task SelfApproval_IsRecordedOnce()
    {
        var asker = await gateways.SomebodyAsync("self-approver", "operator");
        await asker.AcquireLockAsync("own", new AcquireLockRequest("worker", TtlMs: 300_000));
        await GuardedFixture.RefusedAsync(Client.QuorateException.ApprovalNeeded, asker.ForceReleaseLockAsync("own"));
        var id = (await asker.ListApprovalsAsync()).Items.Single(approval => approval.Account == "self-approver").Id;

        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, asker.ApproveAsync(id));

        // Denials enter the log in order, so a second record would precede this one.
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, asker.DeleteRoleAsync("after-self-approval"));
        await TrailAsync("access/roles/after-self-approval", 1);
        Assert.Equal(ErrorCodes.Forbidden, (await TrailAsync($"approvals/{id}", 1))[0].Result);
        await gateways.Admin.RejectAsync(id);
    }

    private IEnumerable<AuditEntry> Acts() => gateways.Plain.Service<AuditRecorder>().Logs[0].Before(long.MaxValue, null, []);

    /// <summary>Newest first, once there are so many.</summary>
    private async Task<IReadOnlyList<AuditEntry>> TrailAsync(string resource, int count)
    {
        IReadOnlyList<AuditEntry> found = [];
        await Eventually.HoldsAsync(async () => (found = (await gateways.Admin.ListAuditAsync(resource: resource)).Items).Count >= count);
        Assert.Equal(count, found.Count);
        return found;
    }
}
