using System.Net;
using Quorate.Client;
using Quorate.Core.StateMachine.Access;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Platform.Permissions;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Access;

/// <summary>What becomes of requests under way, at one gateway, when rights change at another.</summary>
[Collection(GuardedFixture.Name)]
public sealed class RevocationTests(GuardedFixture gateways)
{
    private static readonly TimeSpan Patience = Eventually.Deadline;

    [Theory]
    [InlineData("deleted", null)]
    [InlineData("demoted", "viewer")]
    public async Task Wait_OfWhoLosesTheRight_EndsAndLeavesTheLine(string name, string? role)
    {
        var waiting = await WaitForLockAsync(name);

        await (role is null ? (Task)gateways.Admin.DeleteAccountAsync(name) : gateways.Admin.PutAccountAsync(name, [role]));

        await Assert.ThrowsAsync<HttpRequestException>(() => waiting.WaitAsync(Patience));
        await Eventually.HoldsAsync(async () => (await gateways.Admin.GetLockAsync(name)).Waiters.Count == 0);
    }

    [Fact]
    public async Task Wait_OfWhoGetsMoreRights_GoesOn()
    {
        var waiting = await WaitForLockAsync("promoted");

        await gateways.Admin.PutAccountAsync("promoted", ["operator"]);
        await gateways.Admin.ForceReleaseLockAsync("promoted");

        (await waiting.WaitAsync(Patience)).Ok();
    }

    [Fact]
    public async Task Body_ThatIsHeldBackUntilTheTokenIsRevoked_IssuesNoOther()
    {
        await gateways.Admin.PutAccountAsync("slow", ["admin"]);
        var issued = await gateways.Admin.IssueTokenAsync("slow");
        using var http = new HttpClient(new SocketsHttpHandler { Expect100ContinueTimeout = Patience }) { BaseAddress = gateways.Plain.Address };
        using var body = new HeldBackBody();
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{Routes.Account("slow")}/tokens") { Content = body, Headers = { Authorization = new("Bearer", issued.Token), ExpectContinue = true } };
        var sending = http.SendAsync(request);
        await body.IsAskedFor.Task.WaitAsync(Patience);

        await gateways.Admin.RevokeTokenAsync(issued.Id);
        body.MayGo.SetResult();

        await Assert.ThrowsAsync<HttpRequestException>(() => sending.WaitAsync(Patience));
        Assert.Empty((await gateways.Admin.GetAccountAsync("slow")).Tokens);
    }

    [Fact]
    public async Task Token_ThatRevokesItself_IsAnswered()
    {
        await gateways.Admin.PutAccountAsync("leaving", ["admin"]);
        var issued = await gateways.Admin.IssueTokenAsync("leaving");

        Assert.True((await gateways.At(gateways.Plain, issued.Token).RevokeTokenAsync(issued.Id)).Existed);
    }

    /// <summary>The state still has them, as it does when the cluster stood still meanwhile.</summary>
    [Fact]
    public async Task TokensAndInvitations_EndByTheWallClock()
    {
        var clock = new SettableClock { Now = DateTimeOffset.UtcNow };
        using var directory = new AccessDirectory(gateways.Plain.Cluster, clock);
        await gateways.Admin.PutAccountAsync("brief", []);
        var ((token, issue), (code, invite)) = (directory.Issue("brief", "", 3_600_000), directory.Invite("brief", 3_600_000));
        foreach (var command in (AccessPut[])[issue, invite])
        {
            await gateways.Plain.Cluster.ExecuteAsync(command, Node.Access.WriteOptions.None, default);
        }

        clock.Now += TimeSpan.FromMinutes(59);
        var cookie = SignedIn.Of(directory.Find(token)!.SignedIn.ToPrincipal())!;
        Assert.NotNull(directory.Find(cookie));
        Assert.NotNull(directory.FindInvited(code));

        clock.Now += TimeSpan.FromMinutes(2);
        Assert.Null(directory.Find(token));
        Assert.Null(directory.Find(cookie));
        Assert.Null(directory.FindInvited(code));
    }

    [Fact]
    public async Task Proposal_OfWhoHasLostTheRightSince_IsNotCarriedOut()
    {
        var (proposer, voter) = (await gateways.SomebodyAsync("former", "developer"), await gateways.SomebodyAsync("agreeable", "metrics"));
        var change = new TransactionRequest(Then: [new Operation.Put("late", System.Text.Json.JsonElement.Parse("1"))]);
        var (own, voted) = (await proposer.ProposeAsync(new("late", [], change, AutoCommit: false)), await proposer.ProposeAsync(new("late", ["agreeable"], change)));

        await gateways.Admin.PutAccountAsync("former", ["viewer"]);

        await RefusedAsync(ErrorCodes.Forbidden, proposer.CommitProposalAsync(own.Id));
        await RefusedAsync(ErrorCodes.Forbidden, voter.VoteAsync(voted.Id, new(true)));
        Assert.Equal(ProposalStatuses.Rejected, (await voter.VoteAsync(voted.Id, new(false))).Status);
    }

    private async Task<Task<Answer>> WaitForLockAsync(string name)
    {
        await gateways.Admin.AcquireLockAsync(name, new AcquireLockRequest("holder", TtlMs: 300_000));
        var waiting = AskAsync(await gateways.TokenAsync(name, "developer"));
        await Eventually.HoldsAsync(async () => (await gateways.Admin.GetLockAsync(name)).Waiters.Count == 1);
        return waiting;

        async Task<Answer> AskAsync(string token)
        {
            using var api = new ApiClient(gateways.Strict.Address, token: token);
            return await api.PostAsync($"{Routes.Lock(name)}/acquire", """{"owner":"next","waitMs":60000}""");
        }
    }

    private sealed class HeldBackBody : HttpContent
    {
        public HeldBackBody() => Headers.ContentType = new("application/json");

        public TaskCompletionSource IsAskedFor { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource MayGo { get; } = new();

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            IsAskedFor.TrySetResult();
            await MayGo.Task;
            await stream.WriteAsync("{}"u8.ToArray());
        }

        protected override bool TryComputeLength(out long length) => (length = 2) > 0;
    }
}
