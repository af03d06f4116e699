using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Microsoft.Extensions.Options;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Gateway.Consortium.Procedures;
using Quorate.Node.Access;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Procedures;
using IConsortium = Quorate.Server.Platform.Api.IConsortium;

namespace Quorate.Gateway.Tests.Procedures;

/// <summary>Procedures in Byzantine mode. The member m4 is hostile where a test needs one.</summary>
[Trait("Category", "Slow")]
public sealed class ConfirmedCallTests(FourMembers members) : IClassFixture<FourMembers>
{
    private const string Take = """
        if (args.spin) for (;;) {}
        if (args.token) tx.fence('gate', args.token);
        const left = 1 - tx.counter(`taken/${args.item}`);
        if (left < 1) throw 'gone';
        tx.add(`taken/${args.item}`, 1);
        return tx.member();
        """;

    private static readonly AccessGrant[] TakeGrants = [new(AccessAreas.Counters, AccessLevels.Write, "taken/"), new(AccessAreas.Locks, AccessLevels.Read)];

    private ApiClient Api => members.Api;

    [LinuxFact(Needs.Tls13)]
    public async Task Procedure_IsStoredChangedAndDeleted_OnlyByVote()
    {
        var opened = await Api.StoreAsync("voted", "return 1;");
        Assert.Contains("return 1;", (await Api.GetAsync(Routes.Motion(opened["motion"].GetInt64()))).Ok()["change"].GetProperty("source").GetString());
        (await Api.CallAsync("voted")).Problem(HttpStatusCode.NotFound, ErrorCodes.ProcedureNotFound);
        await members.PassAsync(opened);
        Assert.False((await Api.StoreAsync("voted", "return 1;")).Ok()["changed"].GetBoolean());

        var changed = await Api.StoreAsync("voted", "return 2;");
        Assert.Equal("1", (await Api.CallAsync("voted")).Result());
        await members.PassAsync(changed);

        var deleted = await Api.DeleteAsync(Routes.Procedure("voted"));
        Assert.Equal("2", (await Api.CallAsync("voted")).Result());
        await members.PassAsync(deleted);
        (await Api.DeleteAsync(Routes.Procedure("voted"))).Problem(HttpStatusCode.NotFound, ErrorCodes.ProcedureNotFound);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Call_CommitsWithItsGrants_WhereItsMemberMayNotWrite()
    {
        const string body = """
            tx.put('closed/a', { by: tx.member(), n: args.n }, { ttlMs: 600000 });
            tx.delete('closed/b');
            tx.enqueue('closed', args.n, { priority: 1, headers: { h: 'x' } });
            for (let i = 0; i < 10000; i++) {}
            return tx.add('closed/n', args.n);
            """;
        (await Api.PutAsync(Routes.Queue("closed"), "{}")).Ok();
        await members.SetPolicyAsync("*", "closed", required: 1, "m2");
        await members.AdmitAsync("ungranted", body);
        string[] areas = [AccessAreas.Keys, AccessAreas.Queues, AccessAreas.Counters];
        await members.AdmitAsync("granted", body, [.. areas.Select(area => new AccessGrant(area, AccessLevels.Write, "closed"))]);

        (await Api.PutAsync(Routes.Key("closed/a"), """{"value":1}""")).Problem(HttpStatusCode.Forbidden, ErrorCodes.MemberDenied);
        (await Api.CallAsync("ungranted", new { n = 1 })).Problem(HttpStatusCode.Forbidden, ErrorCodes.MemberDenied);
        var called = await Api.CallAsync("granted", new { n = 5 });

        Assert.Equal("5", called.Result());
        var key = await members.Member("m3").ReadAsync(state => state.Kv.Get("closed/a")!, CancellationToken.None);
        Assert.Equal(("""{"by":"m1","n":5}""", called["revision"].GetInt64()), (Encoding.UTF8.GetString(key.Value.Span), key.Revision));
        await Eventually.HoldsAsync(async () => (await Api.GetAsync($"{Routes.Audit}?result=procedure_called")).Ok()["items"].EnumerateArray()
            .Any(entry => entry.GetProperty("revision").GetInt64() == key.Revision && entry.GetRawText().Contains("closed%2Fa")));
    }

    [LinuxTheory(Needs.Tls13)]
    [InlineData("value")]
    [InlineData("extra write")]
    [InlineData("no read")]
    [InlineData("result")]
    [InlineData("no fence")]
    [InlineData("arguments")]
    [InlineData("runaway")]
    public async Task Commit_ThatIsForged_ChangesNothing(string forgery)
    {
        var (item, counter) = (forgery, $"taken/{forgery}");
        var honest = await TakeAsync(item);
        var forged = forgery switch
        {
            "value" => honest with { Effects = honest.Effects with { Then = [new CounterSet(counter, -100, null, null)] } },
            "extra write" => honest with { Effects = honest.Effects with { Then = [.. honest.Effects.Then, new CounterSet("taken/x", 1, null, null)] } },
            "no read" => honest with { Effects = honest.Effects with { Compare = [] } },
            "result" => honest with { Result = Json("\"m2\"") },
            "no fence" => honest with { Arguments = Json($$"""{"item":"{{item}}","token":7}""") },
            "arguments" => honest with { Arguments = Json("{") },
            _ => honest with { Arguments = Json("""{"spin":true}""") },
        };

        Assert.Equal(RejectionKind.NeedsConfirmation, Assert.IsType<ConsortiumResult.Rejected>(await members.SignAsync("m4", forged)).Kind);

        Assert.Null(members.Member("m4").Peek(state => state.Counters.Get(counter)));
        Assert.IsType<ProcedureResult.Called>(await members.SignAsync("m4", honest));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Commit_WithAFalseOrOutdatedRead_Conflicts()
    {
        var twice = await TakeAsync("once");
        Assert.IsType<ProcedureResult.Called>(await members.SignAsync("m4", twice));
        var written = (await Api.PutAsync(Routes.Key("moved"), """{"value":1}""")).Ok()["revision"].GetInt64();
        var outdated = twice with { Effects = twice.Effects with { Compare = [new KvCondition("moved", KvField.Revision, Relation.Equal, written - 1)] } };

        Assert.IsType<ProcedureResult.Conflict>(await members.SignAsync("m4", twice));
        Assert.IsType<ProcedureResult.Conflict>(await members.SignAsync("m4", outdated));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Calls_OfTwoMembersOnOneKey_AreEachAppliedOnce()
    {
        await members.AdmitAsync("count", ProcedureApi.Increment);
        var options = members.Gateway.Service<IOptions<GatewayOptions>>();
        using var second = new ProcedureRuntime(members.Member("m2"), options,
            new ConfirmedCommits(members.Member("m2"), members.Gateway.Service<IConsortium>()));

        var results = await Task.WhenAll(Enumerable.Range(0, 40).Select(async i =>
        {
            if (i % 2 == 0)
            {
                return (await Api.CallAsync("count", new { key = "hot" })).Result();
            }

            var call = new ProcedureCall(second, "count", Json("""{"key":"hot"}"""), Rights.All, WriteOptions.None, CancellationToken.None);
            return Encoding.UTF8.GetString(Assert.IsType<ProcedureResult.Called>(await call.ExecuteAsync()).Result.Span);
        }));

        Assert.Equal(Enumerable.Range(1, 40), results.Select(int.Parse).Order());
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Call_WithAnIdempotencyKey_ReturnsTheFirstResult_HoweverItsArgumentsAreFormatted()
    {
        await members.AdmitAsync("once", ProcedureApi.Increment);
        var (route, key) = (Routes.Procedure("once") + "/call", (Headers.IdempotencyKey, "call-1"));

        var answers = await Task.WhenAll(
            Api.PostAsync(route, """{"args":{"key":"once","n":1}}""", key), Api.PostAsync(route, """{"args":{ "n": 1.0, "key": "once" }}""", key));

        Assert.All(answers, answer => Assert.Equal("1", answer.Result()));
        Assert.Equal("2", (await Api.CallAsync("once", new { key = "once" })).Result());
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Call_ThatOnlyReads_IsConfirmedWhenItNeedsAReceipt()
    {
        await members.AdmitAsync("look", "return tx.get('unset') ?? 'nothing';");

        var answer = await Api.CallAsync("look", null, (Headers.Receipt, "true"));

        Assert.Equal("\"nothing\"", answer.Result());
        (await Api.GetAsync(Routes.Receipt(answer.Headers.GetValues(Headers.Receipt).Single()))).Ok();
    }

    [LinuxFact(Needs.Tls13)]
    public async Task InventedConflicts_DoNotBlockACall()
    {
        await members.AdmitAsync("claimed", ProcedureApi.Increment);
        var reads = new Transaction([new KvCondition("claimed", KvField.Revision, Relation.Equal, 0)], [], []);
        Task<CommandResult> ClaimAsync(long id) => members.SignAsync("m4", new ProcedureCommit("gone", default, 1, reads, [], default, new(0, id, 0, 60_000)));
        await ClaimAsync(0);
        await Api.GetAsync(Routes.Key("claimed"));

        var call = Api.CallAsync("claimed", new { key = "claimed" });
        for (var id = 1; !call.IsCompleted; id++)
        {
            await ClaimAsync(id);
        }

        Assert.Equal("1", (await call).Result());
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Calls_AreChecked_WhileAMemberIsStopped_AndByOneThatWasRestarted()
    {
        var honest = await TakeAsync("stopped");
        var voters = new ConcurrentBag<string?>();
        void Note(AppliedEntry applied) => voters.Add(applied.Result is ConsortiumResult.Voted ? applied.Entry.Signer : null);
        (await Api.PostAsync(Routes.NodeFault("m2", FaultActions.Stop))).Ok();
        Assert.Equal("\"m1\"", (await Api.CallAsync("take", new { item = "without m2" })).Result());
        (await Api.PostAsync(Routes.NodeFault("m2", FaultActions.Start))).Ok();
        await HealthyAsync();
        (await Api.PostAsync(Routes.NodeFault("m3", FaultActions.Stop))).Ok();
        try
        {
            await members.Member("m4").ReadAsync(state => state.AppliedIndex, CancellationToken.None);
            members.Member("m4").Applied += Note;
            Assert.IsType<ConsortiumResult.Rejected>(await members.SignAsync("m4", honest with { Result = Json("0") }));
            Assert.Equal(["m1", "m2"], voters.OfType<string>().Order());
        }
        finally
        {
            members.Member("m4").Applied -= Note;
            (await Api.PostAsync(Routes.NodeFault("m3", FaultActions.Start))).Ok();
            await HealthyAsync();
        }
    }

    [LinuxFact(Needs.Tls13)]
    public void CpuBudget_AllowsABurst_AndThenAQuarterOfACore()
    {
        var (budget, second, now) = (new CpuBudget(), TimeSpan.FromSeconds(1), TimeSpan.FromHours(1));

        Assert.Equal([0, 0, 0, 0, 0, 4], Enumerable.Range(0, 6).Select(_ => (int)budget.Spend(second, now).TotalSeconds).ToList());
        Assert.Equal(4 * second, budget.Spend(second, now + (4 * second)));
        Assert.Equal(TimeSpan.Zero, budget.Spend(5 * second, now + TimeSpan.FromHours(1)));
        Assert.Equal(4 * second, budget.Spend(second, now + TimeSpan.FromHours(1)));
    }

    private static byte[] Json(string text) => Encoding.UTF8.GetBytes(text);

    private Task HealthyAsync() => Eventually.HoldsAsync(async () => (await Api.GetAsync(Routes.Cluster)).Ok()["healthyVoters"].GetInt32() == 4);

    /// <summary>What an honest gateway of m4 would propose for the first call for an item.</summary>
    private async Task<ProcedureCommit> TakeAsync(string item)
    {
        if (await Api.StoreAsync("take", Take, TakeGrants) is { Status: not HttpStatusCode.OK } opened)
        {
            await members.PassAsync(opened);
        }

        var (counter, revision) = ($"taken/{item}", (await Api.GetAsync(Routes.Procedure("take"))).Ok()["revision"].GetInt64());
        var effects = new Transaction([new CounterCondition(counter, CounterField.Value, Relation.Equal, 0)], [new CounterSet(counter, 1, null, null)], []);
        return new("take", Json($$"""{"item":"{{item}}"}"""), revision, effects, [], Json("\"m4\""), new(0, 0, 0, 0));
    }
}
