using System.Net;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Gateway.Tests.Procedures;
using Quorate.Peers.Keys;

namespace Quorate.Gateway.Tests.Consortium;

/// <summary>Retries of agreed writes, overrides, and changes that would lose the quorum.</summary>
[Trait("Category", "Slow")]
public sealed class AgreementTests(FourMembers members) : IClassFixture<FourMembers>
{
    private const string One = """{"value":1}""";

    private static readonly (string, string) Override = (Headers.Override, "true");

    private ApiClient Api => members.Api;

    [LinuxFact(Needs.Tls13)]
    public async Task Retry_ReturnsTheOutcomeOfItsMotion()
    {
        await members.SetPolicyAsync("*", "release", required: 3);
        var (first, late) = (await PutAsync("1.5"), await PutAsync("1.4"));
        Assert.Equal(first["motion"].GetInt64(), (await PutAsync("1.5"))["motion"].GetInt64());

        await members.PassAsync(first);

        Assert.True((await PutAsync("1.5")).Ok()["created"].GetBoolean());
        (await PutAsync("1.4")).Problem(HttpStatusCode.Conflict, ErrorCodes.MotionConflict);
        Assert.Contains("target changed", (await Api.GetAsync(Routes.Motion(late["motion"].GetInt64()))).Ok()["error"].GetString());
        Assert.Equal(1, (await Api.GetAsync(Routes.Key("release"))).Ok()["version"].GetInt64());

        Task<Answer> PutAsync(string value) => Api.PutAsync(Routes.Key("release"), ProcedureApi.Json(new { value }), (Headers.IdempotencyKey, value));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task LateWrite_NamesTheMotionThatHasAppliedIt_AndOpensNoOther()
    {
        await members.SetPolicyAsync("keys", "belated", required: 2);
        var vote = MotionPropose.Of(new KvPut("belated", null, null, "1"u8.ToArray()), 600_000);
        await members.SignAsync("m2", vote);
        await members.SignAsync("m3", vote);

        foreach (var answer in (Answer[])[await PutAsync("late"), await PutAsync("late")])
        {
            answer.Problem(HttpStatusCode.Conflict, ErrorCodes.MotionConflict);
            Assert.Contains("has already applied", answer.Text);
        }

        Assert.Contains(ErrorCodes.AgreementRequired, (await PutAsync("again")).Text);

        Task<Answer> PutAsync(string key) => Api.PutAsync(Routes.Key("belated"), One, (Headers.IdempotencyKey, key));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Policy_WithoutRequired_KeepsItsNumber()
    {
        const string Body = """{"setPolicy":{"area":"keys","prefix":"omitted","members":["m1","m2"]}}""";
        await members.SetPolicyAsync("keys", "omitted", required: 2);

        var id = (await Api.PostAsync(Routes.Motions, Body)).Ok()["id"].GetInt64();
        await members.SignAsync("m2", new MotionVote(id, true));
        await members.SignAsync("m3", new MotionVote(id, true));

        var policy = (await Api.GetAsync(Routes.Policies)).Ok()["items"].EnumerateArray()
            .Single(each => each.GetProperty("prefix").GetString() == "omitted");
        Assert.Equal(2, policy.GetProperty("members").GetArrayLength());
        Assert.Equal(2, policy.GetProperty("required").GetInt32());
    }

    [LinuxTheory(Needs.Tls13)]
    [InlineData("m1")]
    [InlineData("m4")]
    public async Task Retry_OfAMotionThatHasPassed_ReturnsItsResult(string member)
    {
        var prefix = $"retried-{member}";
        await members.SetPolicyAsync("keys", prefix, required: 2);
        var id = (await DeleteAsync(prefix, "first")).Ok()["id"].GetInt64();
        await members.SignAsync("m2", new MotionVote(id, true));
        await members.SignAsync("m3", new MotionVote(id, true));

        var retried = (await DeleteAsync(prefix, "first")).Ok();

        Assert.Equal(id, retried["id"].GetInt64());
        Assert.Equal(MotionStatuses.Passed, retried["status"].GetString());
        (await DeleteAsync(prefix, "second")).Problem(HttpStatusCode.Conflict, ErrorCodes.MotionConflict, "deletePolicy");
        Assert.Contains(ErrorCodes.IdempotencyKeyReused, (await DeleteAsync("another", "first")).Text);

        Task<Answer> DeleteAsync(string scope, string key) => Api.PostAsync(
            Routes.Motions,
            ProcedureApi.Json(new { deletePolicy = new { area = "keys", prefix = scope }, member }),
            (Headers.IdempotencyKey, key));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Policy_ThatOmitsThreeMembers_IsOverriddenOnlyOnRequest()
    {
        await members.SetPolicyAsync("keys", "theirs", required: 1, "m4");
        using var http = new HttpClient { BaseAddress = members.Gateway.Address };
        var client = new Client.QuorateClient(http, members.Gateway.Token);
        await client.PutAccountAsync("shop", ["developer"]);
        using var shop = new ApiClient(members.Gateway.Address, token: (await client.IssueTokenAsync("shop")).Token);
        var key = Routes.Key("theirs");

        Assert.Contains(Headers.Override, (await Api.PutAsync(key, One)).Problem(HttpStatusCode.Forbidden, ErrorCodes.MemberDenied).Text);
        (await shop.PutAsync(key, One, Override)).Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden);
        (await Api.PutAsync(key, One, (Headers.Override, "yes"))).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, Headers.Override);
        var opened = await Api.PutAsync(key, One, Override);

        Assert.True(await client.GetMotionAsync(opened["motion"].GetInt64()) is { Missing: 2, Awaited: ["m2", "m3", "m4"] });
        await members.PassAsync(opened);
        (await Api.GetAsync(key)).Ok();
        await GuardedFixture.RefusedAsync(ErrorCodes.AgreementRequired, client.WithOverride().DeleteKeyAsync("theirs"));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task LeaderAndPrivateKey_OfAnotherMember_YieldToThreeVotes()
    {
        var key = ConsortiumTable.PrivatePrefix("m4") + "k";
        await members.SignAsync("m4", new ElectionCampaign("boss", "dora", default, 600_000, null));
        await members.SignAsync("m4", new KvPut(key, null, null, "1"u8.ToArray()));

        await members.PassAsync(await Api.PostAsync($"{Routes.ElectionOf("boss")}/resign", """{"candidate":"dora"}"""));
        await members.PassAsync(await Api.DeleteAsync(Routes.Key(key)));

        Assert.True(await members.Member("m1").ReadAsync(state => state.Kv.Get(key) is null && state.Elections.Get("boss")!.Leader is null, default));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Changes_ThatWouldLoseTheQuorum_NeedForce_AndARemovedMemberSaysSo()
    {
        await using var gateway = await ClusterFixture.StartAsync("--Deployment:Mode=P2P", "--FaultInjection:Enabled=true", "--Auth:Mode=Tokens");
        using var newcomer = PeerKey.Generate();
        var (api, consortium) = (gateway.Api, gateway.Service<Quorate.Server.Platform.Api.IConsortium>());
        await consortium.ClusterOf("m4")!.ExecuteAsync(new LedgerAccountPut("left", null, null), new(), default);
        await Eventually.HoldsAsync(() => consortium.View.Members.All(member => member.IsHealthy));
        var vote = Routes.Motion((await ProposeAsync(new { remove = "m3" })).Ok()["id"].GetInt64()) + "/vote";
        (await api.PostAsync(vote, """{"member":"m2"}""")).Ok();
        (await api.PostAsync(Routes.NodeFault("m4", FaultActions.Stop))).Ok();
        await Eventually.HoldsAsync(() => !consortium.View.Members[3].IsHealthy);

        var refusals = await Task.WhenAll(
            api.PostAsync(vote, """{"member":"m3"}"""),
            ProposeAsync(new { remove = "m2" }),
            ProposeAsync(new { admit = new { name = "m5", organization = "o", key = $"{newcomer.Id}" } }),
            ProposeAsync(new { update = new { name = "m4", weight = 2 } }),
            ProposeAsync(new { update = new { name = "m2", key = $"{newcomer.Id}" } }));

        Assert.All(refusals, each => Assert.Contains("m4 is not healthy", each.Problem(HttpStatusCode.Conflict, ErrorCodes.UnsafeChange, "force").Text));
        (await ProposeAsync(new { remove = "m2", force = true })).Ok();
        (await api.PostAsync(vote, """{"member":"m2","force":true}""")).Ok();
        (await api.PostAsync(vote, """{"agrees":false}""")).Ok();
        (await ProposeAsync(new { update = new { name = "m4", key = $"{newcomer.Id}" } })).Ok();
        await RemoveAsync("m4");
        (await api.PutAsync(Routes.LedgerAccount("left"), """{"lowBalance":1}""")).Problem(HttpStatusCode.Conflict, ErrorCodes.AgreementRequired);
        await RemoveAsync("m1");
        (await api.PutAsync(Routes.Key("k"), One)).Problem(HttpStatusCode.Forbidden, ErrorCodes.MemberDenied);

        Task<Answer> ProposeAsync(object motion) => api.PostAsync(Routes.Motions, ProcedureApi.Json(motion));

        async Task RemoveAsync(string remove)
        {
            (await ProposeAsync(new { remove, member = "m2" })).Ok();
            (await ProposeAsync(new { remove, member = "m3" })).Ok();
            Assert.Equal(MotionStatuses.Passed, (await ProposeAsync(new { remove })).Ok()["status"].GetString());
        }
    }
}
