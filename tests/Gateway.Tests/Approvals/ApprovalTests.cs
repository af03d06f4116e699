using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Client;
using Quorate.Contracts;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Locks;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Security.Approvals;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Approvals;

/// <summary>A gateway where a lock is forced, and a role changed, only when two people want it.</summary>
[Collection(GuardedFixture.Name)]
public sealed class ApprovalTests(GuardedFixture gateways) : IAsyncLifetime
{
    private QuorateClient _anna = null!;
    private QuorateClient _ben = null!;

    public async Task InitializeAsync() => (_anna, _ben) = (await gateways.SomebodyAsync("anna", "admin"), await gateways.SomebodyAsync("ben", "operator"));

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task ForceRelease_HappensOnceSomebodyElseHasAgreed_AndOnce()
    {
        await _anna.AcquireLockAsync("l", new AcquireLockRequest("worker", TtlMs: 300_000));
        var approval = await AskAsync(() => _anna.ForceReleaseLockAsync("l", "stuck"));
        Assert.Equal(approval.Id, (await AskAsync(() => _anna.ForceReleaseLockAsync("l", "stuck"))).Id);
        Assert.Equal(("anna", "stuck", "DELETE /api/v1/locks/l"), (approval.Account, approval.Reason, approval.Request));
        Assert.Equal(ErrorCodes.Forbidden, (await Assert.ThrowsAsync<QuorateException>(() => _anna.ApproveAsync(approval.Id))).Code);

        await Eventually.HoldsAsync(async () => (await gateways.Strict.Api.GetAsync(Routes.Problems)).Text.Contains(ProblemKinds.ApprovalsOpen, StringComparison.Ordinal));
        Assert.Equal(0, (await _ben.ApproveAsync(approval.Id)).Missing);

        Assert.Equal("worker", Assert.Single((await _anna.ForceReleaseLockAsync("l", "stuck")).Released).Owner);
        await _anna.AcquireLockAsync("l", new AcquireLockRequest("worker", TtlMs: 300_000));
        await AskAsync(() => _anna.ForceReleaseLockAsync("l", "stuck"));
    }

    [Fact]
    public async Task Approval_IsForTheHolderThatWasThereAndForNothingElse()
    {
        await _anna.AcquireLockAsync("passed", new AcquireLockRequest("worker", TtlMs: 300_000));
        await _anna.AcquireLockAsync("other", new AcquireLockRequest("worker", TtlMs: 300_000));
        var approval = await AskAsync(() => _anna.ForceReleaseLockAsync("passed"));
        await _ben.ApproveAsync(approval.Id);

        await AskAsync(() => _anna.ForceReleaseLockAsync("other"));
        await AskAsync(() => _ben.ForceReleaseLockAsync("passed"));
        var held = await _anna.GetLockAsync("passed");
        await _anna.ReleaseLockAsync("passed", new ReleaseLockRequest("worker", held.FencingToken));
        await _anna.AcquireLockAsync("passed", new AcquireLockRequest("the next", TtlMs: 300_000));
        await AskAsync(() => _anna.ForceReleaseLockAsync("passed"));
    }

    [Fact]
    public async Task Requester_LearnsHowEachRequestEnded()
    {
        await _anna.AcquireLockAsync("ended", new AcquireLockRequest("worker", TtlMs: 300_000));
        var rejected = await AskAsync(() => _anna.ForceReleaseLockAsync("ended"));
        await _ben.RejectAsync(rejected.Id, "still working");
        var used = await AskAsync(() => _anna.ForceReleaseLockAsync("ended"));
        await _ben.ApproveAsync(used.Id);
        await _anna.ForceReleaseLockAsync("ended");

        var ended = (await _anna.ListEndedApprovalsAsync()).Items.ToDictionary(each => each.Id);

        Assert.True(ended[rejected.Id] is
            { Outcome: ApprovalOutcomes.Rejected, DecidedBy: ["ben"], RejectionReason: "still working" });
        Assert.True(ended[used.Id] is { Outcome: ApprovalOutcomes.Used, DecidedBy: ["ben"] });
        Assert.DoesNotContain((await _ben.ListEndedApprovalsAsync()).Items, each => ended.ContainsKey(each.Id));
    }

    [Fact]
    public async Task Approval_IsNotInheritedByALaterAccountOfTheSameName()
    {
        var former = await gateways.SomebodyAsync("namesake", "operator");
        await former.AcquireLockAsync("inherited", new AcquireLockRequest("worker", TtlMs: 300_000));
        await RefusedAsync(QuorateException.ApprovalNeeded, former.ForceReleaseLockAsync("inherited"));
        await _ben.ApproveAsync((await former.ListApprovalsAsync()).Items.Single(each => each.Account == "namesake").Id);

        await gateways.Admin.DeleteAccountAsync("namesake");
        var later = await gateways.SomebodyAsync("namesake", "operator");

        await RefusedAsync(QuorateException.ApprovalNeeded, later.ForceReleaseLockAsync("inherited"));
    }

    /// <summary>The state still has it, as it does when the cluster stood still meanwhile.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Approval_EndsAfterFifteenMinutesOfTheWallClock()
    {
        var clock = new SettableClock { Now = DateTimeOffset.UtcNow };
        await using var first = await ClusterFixture.StartAsync("--Auth:Mode=Tokens");
        await using var late = await ClusterFixture.JoinAsync(first, services => services.AddSingleton(provider => new ApprovalRules(provider.GetRequiredService<IConfiguration>(), clock)),
            "--Auth:Mode=Tokens", "--Approvals:Operations=forceReleaseLock");
        await first.Api.PutAsync(Routes.Account("ben"), """{"roles":["operator"]}""");
        using var ben = new ApiClient(late.Address, token: (await first.Api.PostAsync($"{Routes.Account("ben")}/tokens", "{}"))["token"].GetString());
        var id = await AskLateAsync();
        (await ben.PostAsync(Routes.Approve(id))).Ok();

        clock.Now += TimeSpan.FromMinutes(16);

        (await ben.PostAsync(Routes.Approve(id))).Problem(HttpStatusCode.NotFound, ErrorCodes.ApprovalNotFound);
        Assert.Empty((await ben.GetAsync(Routes.Approvals))["items"].EnumerateArray());
        Assert.NotEqual(id, await AskLateAsync());

        Task<long> AskLateAsync() => HeldAsync(late, HttpMethod.Delete, Routes.Lock("late"));
    }

    [Fact]
    public async Task Approval_OfWhatOneMayNotDoHimself_IsRefused()
    {
        var approval = await AskAsync(() => _anna.PutRoleAsync("clerk", [new(AccessAreas.Keys, AccessLevels.Read)]));

        Assert.Equal(ErrorCodes.Forbidden, (await Assert.ThrowsAsync<QuorateException>(() => _ben.ApproveAsync(approval.Id))).Code);
        Assert.DoesNotContain((await _ben.ListApprovalsAsync()).Items, each => each.Id == approval.Id);
    }

    [Fact]
    public async Task DryRun_PassesOnlyWhereThereIsOne()
    {
        var member = $"{Routes.Members}/{gateways.Plain.Leader.Id}";

        (await gateways.Strict.Api.DeleteAsync(Routes.Lock("dry") + "?dryRun=true")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "dryRun");
        await HeldAsync(HttpMethod.Delete, member);
        (await gateways.Strict.Api.DeleteAsync(member + "?dryRun=true")).Ok();
    }

    [Fact]
    public async Task SecondPerson_IsNotMadeAlone()
    {
        await AskAsync(() => _anna.PutAccountAsync("puppet", ["admin"]));
        await AskAsync(() => _anna.InviteAsync("ben"));
        await gateways.Admin.ApproveAsync((await AskAsync(() => _anna.IssueTokenAsync("ben", "agreed"))).Id);

        await _anna.IssueTokenAsync("ben", "agreed");

        Assert.Contains((await _anna.GetAccountAsync("ben")).Tokens, token => token.Purpose == "agreed");
    }

    [Fact]
    public async Task Person_OfAProvider_IsHimselfUnderAnyNameAndNotHisNamesake()
    {
        var approval = await AskAsync(() => Of("anna", "oidc").ForceReleaseLockAsync("named"));

        await RefusedAsync(ErrorCodes.Forbidden, Of("renamed", "oidc").ApproveAsync(approval.Id));
        await RefusedAsync(ErrorCodes.Forbidden, Of("7", "jwt:issuer").ApproveAsync(approval.Id));
        await _ben.ApproveAsync(approval.Id);
        await AskAsync(() => _anna.ForceReleaseLockAsync("named"));

        QuorateClient Of(string name, string proof)
        {
            var groups = proof == SignedIn.Oidc ? gateways.Strict.Service<GroupRoles>().Pack(["staff"]) : null;
            var session = new SignedIn(name, proof, ["operator"], Subject: "7") { Groups = groups };
            return gateways.At(gateways.Strict, gateways.Strict.Service<ConsoleTickets>().For(session));
        }
    }

    [Fact]
    public async Task Approval_OfAThingThatHasChangedSince_IsAskedAnew()
    {
        var admin = gateways.Admin;
        await admin.PutQueueAsync("q", new());
        await ChangedAsync(() => _anna.PurgeQueueAsync("q", new(MessageStates.Dead)), async () =>
        {
            await admin.DeleteQueueAsync("q");
            await admin.PutQueueAsync("q", new());
        });
        await ChangedAsync(() => _anna.PutRoleAsync("changed", []), () => admin.PutRoleAsync("changed", [new(AccessAreas.Keys, AccessLevels.Read)]));
        await ChangedAsync(() => _anna.IssueTokenAsync("ben"), () => admin.PutAccountAsync("ben", ["admin"]));

        async Task ChangedAsync(Func<Task> act, Func<Task> change)
        {
            await admin.ApproveAsync((await AskAsync(act)).Id);
            await change();
            await admin.ApproveAsync((await AskAsync(act)).Id);
            await act();
        }
    }

    [Fact]
    public async Task Approval_IsForTheConditionsAndTheUnpackedBody()
    {
        const string Body = """{"strategy":"fork"}""";
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionMode.Compress))
        {
            gzip.Write(Encoding.UTF8.GetBytes(Body));
        }

        var packed = ApiClient.Json(bytes.ToArray());
        packed.Headers.ContentEncoding.Add("gzip");

        var id = await HeldAsync(HttpMethod.Post, Routes.ResolveConflicts, packed);

        Assert.Equal(id, await HeldAsync(HttpMethod.Post, Routes.ResolveConflicts, ApiClient.Json(Body)));
        Assert.NotEqual(id, await HeldAsync(HttpMethod.Post, Routes.ResolveConflicts, ApiClient.Json(Body), ("If-Match", "\"1\"")));
    }

    [Fact]
    public async Task Gateway_ProposesNothingThatItCouldNotJudge_AndFencesTheRelease()
    {
        var sent = new ConcurrentQueue<(Command Command, long? Token)>();
        gateways.Strict.Cluster.Requested += (command, options, _) => sent.Enqueue((command, options.Fence?.Token));
        var held = await _anna.AcquireLockAsync("fenced", new AcquireLockRequest("worker", TtlMs: 300_000));
        var approval = await AskAsync(() => _anna.ForceReleaseLockAsync("fenced"));
        await RefusedAsync(ErrorCodes.ApprovalNotFound, _ben.ApproveAsync(approval.Id + 1));
        Assert.DoesNotContain(sent, each => each.Command is ApprovalUse or ApprovalVote);
        await gateways.Admin.ApproveAsync((await AskAsync(() => _anna.IssueTokenAsync("not yet"))).Id);
        await RefusedAsync(ErrorCodes.AccountNotFound, _anna.IssueTokenAsync("not yet"));
        Assert.DoesNotContain(sent, each => each.Command is AccessPut);

        await _ben.ApproveAsync(approval.Id);
        await _anna.ForceReleaseLockAsync("fenced");

        Assert.Contains((new LockForceRelease("fenced"), held.FencingToken), sent);
    }

    [Fact]
    public async Task Approval_RejectedOrTooOld_IsGone()
    {
        var approval = await AskAsync(() => _anna.ForceReleaseLockAsync("gone"));
        var (cluster, kept) = (gateways.Strict.Cluster, gateways.Strict.Cluster.Peek(state => state.Approvals.Get(approval.Id))!);
        Assert.Equal(15, (approval.ExpiresAt - approval.CreatedAt).TotalMinutes, 0.5);
        await _ben.RejectAsync(approval.Id);
        await RefusedAsync(ErrorCodes.ApprovalNotFound, _ben.ApproveAsync(approval.Id));

        // The same again, given from the start, and for a moment.
        await cluster.ExecuteAsync(new ApprovalOpen(kept.Account, kept.Subject, kept.Content, kept.Fingerprint, [], Quorum: 0, TtlMs: 1), new(), default);
        await Eventually.HoldsAsync(() => cluster.Peek(state => state.Approvals.Find(kept.Account, kept.Fingerprint)) is null);

        await AskAsync(() => _anna.ForceReleaseLockAsync("gone"));
    }

    [Fact]
    public async Task Quorum_CountsEachOfTheVotersOnce()
    {
        var carl = await gateways.SomebodyAsync("carl", "operator");
        await using var gateway = await ClusterFixture.JoinAsync(gateways.Plain, "--Auth:Mode=Tokens", "--Approvals:Operations=deleteQueue", "--Approvals:Voters=ben,carl", "--Approvals:Quorum=2");
        var asker = gateways.At(gateway, gateway.Token!);
        await asker.PutQueueAsync("voted", new());
        var approval = await AskAsync(() => asker.DeleteQueueAsync("voted"));

        await RefusedAsync(ErrorCodes.Forbidden, _anna.ApproveAsync(approval.Id));
        await _ben.ApproveAsync(approval.Id);
        Assert.Equal(1, (await _ben.ApproveAsync(approval.Id)).Missing);
        await AskAsync(() => asker.DeleteQueueAsync("voted"));
        await carl.ApproveAsync(approval.Id);

        await asker.DeleteQueueAsync("voted");
    }

    [Fact]
    public async Task Request_ForAnotherRegion_IsNotHeldUpByThisOne() => await RefusedAsync(ErrorCodes.RegionNotFound, _anna.In("elsewhere").ForceReleaseLockAsync("l"));

    [Theory]
    [InlineData("--Approvals:Operations=forceRelease,deleteKey,runBatch", "'forceRelease'", "'deleteKey'", "'runBatch'")]
    [InlineData("--Approvals:Operations=purgeQueue --Auth:Mode=None", "requires authentication")]
    [InlineData(
        "--Approvals:Operations=purgeQueue --Auth:Mode=Tokens --Auth:Oidc:ClientId=c --Auth:Jwt:Audience=a "
        + "--Auth:Groups:all=viewer "
        + "--Auth:Oidc:Authority=https://login.microsoftonline.com/t/v2.0 --Auth:Jwt:Authority=https://sts.windows.net/t/",
        "Auth:Oidc:SubjectClaim=oid", "Auth:Jwt:SubjectClaim=oid")]
    public async Task Start_WithWhatCannotWork_SaysSo(string settings, params string[] problems)
    {
        var error = await Assert.ThrowsAsync<StartupException>(() => ClusterFixture.StartAsync(settings.Split(' ')));

        Assert.All(problems, problem => Assert.Contains(problem, error.Message, StringComparison.Ordinal));
    }

    private async Task<ApprovalView> AskAsync(Func<Task> act)
    {
        var error = await Assert.ThrowsAsync<QuorateException>(act);
        Assert.Equal(QuorateException.ApprovalNeeded, error.Code);
        return (await _anna.ListApprovalsAsync()).Items.Concat((await _ben.ListApprovalsAsync()).Items).MaxBy(approval => error.Message.Contains($" {approval.Id} ", StringComparison.Ordinal))!;
    }

    private Task<long> HeldAsync(HttpMethod method, string path, HttpContent? body = null, params (string, string)[] headers) => HeldAsync(gateways.Strict, method, path, body, headers);

    private static async Task<long> HeldAsync(ClusterFixture gateway, HttpMethod method, string path, HttpContent? body = null, params (string, string)[] headers)
    {
        using var api = new ApiClient(gateway.Address, isDescribed: false, gateway.Token);
        return (await api.SendAsync(method, path, body, headers)).Ok(HttpStatusCode.Accepted)["id"].GetInt64();
    }
}
