using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Kv;
using Quorate.Node.Access;
using Quorate.Peers.Keys;
using Quorate.Server.Cluster.Timeline;
using Quorate.Server.Platform.Permissions;
using Quorate.Tendermint.Chain;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Gateway.Tests.Consortium;

/// <summary>What members share, and what each has for itself.</summary>
public sealed class SeparateMemberTests(TwoMembers members) : IClassFixture<TwoMembers>
{
    private static readonly JsonElement One = JsonElement.Parse("1");

    private readonly QuorateClient _alpha = members.At(members.Alpha);
    private readonly QuorateClient _beta = members.At(members.Beta);

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task Primitives_WorkAcrossMembers()
    {
        await _alpha.PutQueueAsync("mail", new QueueConfiguration());
        var taken = _beta.DequeueAsync("mail", new DequeueRequest(WaitMs: 30_000));
        await _alpha.RunTransactionAsync(new([], [new Operation.Put("order", One), new Operation.Enqueue("mail", [new NewQueueMessage(One)])]));
        Assert.Single((await taken).Messages);
        await _alpha.AcquireLockAsync("gate", new("a", TtlMs: 100));
        await _beta.AcquireLockAsync("gate", new("b", WaitMs: 30_000));
        await _alpha.CampaignAsync("boss", new CampaignRequest("a", TtlMs: 600_000));
        Assert.NotNull((await _beta.GetElectionAsync("boss")).Leader);
        await _alpha.AddToCounterAsync("visits", 2);
        Assert.Equal(5, (await _beta.AddToCounterAsync("visits", 3)).Value);
        await _alpha.PutCachedAsync("price", One);
        Assert.Equal("1", $"{(await _beta.GetCachedAsync("price", fresh: true)).Value}");
        await _alpha.CreateCollectionAsync("orders");
        await _alpha.PutDocumentAsync("orders", "a", One);
        (await members.Beta.Api.PutAsync(Routes.Document("orders", "a"), """{"value":2}""", ("If-Match", "*"))).Ok();
        await _alpha.PutLimitAsync("api", new(1, 600_000));
        await _beta.AcquirePermitsAsync("api");
        await GuardedFixture.RefusedAsync(ErrorCodes.RateLimited, _alpha.AcquirePermitsAsync("api"));
        await Task.WhenAll(_alpha.EnterBarrierAsync("start", new("a", 2, WaitMs: 30_000)), _beta.EnterBarrierAsync("start", new("b", 2, WaitMs: 30_000)));
        await Eventually.HoldsAsync(async () => await _beta.CheckConsistencyAsync() is { Consistent: true, Nodes: [{ Node: "alpha" }, { Node: "beta" }] });
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Gateway_ActsAsItsOwnMemberOnly()
    {
        await Eventually.HoldsAsync(async () => (await _beta.GetClusterAsync()).HealthyVoters == 2);
        var cluster = await _beta.GetClusterAsync();

        Assert.Equal(["alpha alpha Ltd 3", "beta beta Ltd 2"], cluster.Nodes.Select(node => $"{node.Id} {node.Organization} {node.Weight}"));
        Assert.Equal(("beta", 4), (cluster.Consortium!.Member, cluster.Consortium.QuorumWeight));
        Assert.Equal((0, false), (cluster.FaultTolerance, cluster.FaultInjectionEnabled));
        (await members.Beta.Api.PostAsync(Routes.Motions, """{"remove":"alpha","member":"alpha"}"""))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "member");
        (await members.Beta.Api.PostAsync(Routes.NodeFault("alpha", FaultActions.Stop))).Problem(HttpStatusCode.NotFound, ErrorCodes.NotFound);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Accounts_AreEachMembersOwn_AndTheAuditLogNamesTheMember()
    {
        var token = await TokenAsync("shop", "operator");
        await _beta.PutAccountAsync("shop", [AccessRoles.Admin]);
        await members.At(members.Alpha, token).PutKeyAsync("audited", One);
        await members.At(members.Beta, (await _beta.IssueTokenAsync("shop")).Token).PutKeyAsync("audited", One);

        await GuardedFixture.RefusedAsync(ErrorCodes.Unauthorized, members.At(members.Beta, token).GetKeyAsync("audited"));
        await GuardedFixture.RefusedAsync(ErrorCodes.Unauthorized, members.At(members.Alpha, members.Beta.Token).GetKeyAsync("audited"));
        Assert.Equal(["operator"], (await _alpha.GetAccountAsync("shop")).Roles);
        await Eventually.HoldsAsync(async () => (await _alpha.ListAuditAsync("shop")).Items.Where(entry => entry.Resource == "kv/audited")
            .Select(entry => entry.Member).SequenceEqual(["beta", "alpha"]));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task AuditExport_HasTheMemberColumn_AndEventsNameNoLeader()
    {
        using var http = new HttpClient { BaseAddress = members.Alpha.Address };
        http.DefaultRequestHeaders.Authorization = new("Bearer", members.Alpha.Token);

        Assert.EndsWith(
            ",member,deleted", (await http.GetStringAsync($"{Routes.AuditExport}?format=csv")).Split('\n')[0]);
        Assert.DoesNotContain("system.leader.elected", await http.GetStringAsync(Routes.Timeline));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Audit_BoundsTheTimesAndNames_ThatAnotherMemberChooses()
    {
        var (by, huge) = (new AuditContext("forger", "", "", "", AccessLevels.Write, "runBatch", "batch"), new string('x', 20_000));
        var batch = new Batch([new KvDelete(huge, null), new KvDelete("valid", null)]);
        var before = members.Beta.Cluster.Peek(state => state.Time.UnixMs);

        await SignAsync(new AuditReport([new(0, by, "past", null, 1), new(253_402_300_799_999, by, "future", null, 1)]), WriteOptions.None);
        await SignAsync(batch, new(Audit: by, Fence: new("unheld", 1)));
        await SignAsync(batch, new(Audit: by));
        await SignAsync(new AccessPut(AccessKind.Account, "forger", [AccessRoles.Admin], null), WriteOptions.None);
        await SignAsync(new Emergency("forger", "forger", "why", DateTimeOffset.UnixEpoch).Command, new(Audit: by with { Account = huge }));

        var after = members.Beta.Cluster.Peek(state => state.Time.UnixMs);
        await Eventually.HoldsAsync(async () => (await _alpha.ListAuditAsync("forger")).Items.Count == 4);
        var entries = (await _alpha.ListAuditAsync("forger")).Items;
        Assert.All(entries, entry => Assert.InRange(entry.At.ToUnixTimeMilliseconds(), before - 86_400_000, after));
        Assert.Equal(["kv/valid"], entries.SelectMany(entry => entry.Parts ?? []));
        var timeline = members.Alpha.Service<TimelineStore>();
        await Eventually.HoldsAsync(() => timeline.All().Any(item => item.Topic == "system.glass.broken"));
        Assert.Equal($"beta::{huge[..512]}", timeline.All().Single(item => item.Topic == "system.glass.broken").Who);

        Task SignAsync(Command command, WriteOptions options) => members.Beta.Cluster.ExecuteAsync(command, options, CancellationToken.None);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Secrets_NeverReachTheLog_AndATokenOpensTheConsole()
    {
        var sent = new List<Command>();
        members.Alpha.Cluster.Requested += Note;
        using var browser = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = members.Alpha.Address };
        var token = await TokenAsync("ada", "viewer");
        var invitation = await _alpha.InviteAsync("ada");

        var refusal = await PostAsync(Routes.Credentials, new() { ["code"] = invitation.Path.Split('/')[^1], ["password"] = "correct horse battery" });
        await PostAsync(Routes.SignIn, new() { ["token"] = token });
        members.Alpha.Cluster.Requested -= Note;

        Assert.Equal($"{invitation.Path}?wrong={SignInProblems.NoPasswords}", refusal);
        Assert.Contains("\"ada\"", await browser.GetStringAsync(Routes.Identity));
        Assert.Empty(members.Alpha.Cluster.Peek(state => state.Access.All(AccessKind.GatewayKey).ToList()));
        lock (sent)
        {
            Assert.DoesNotContain(sent, command => command is AccessPut { Kind: AccessKind.Password });
        }

        void Note(Command command, WriteOptions options, int length)
        {
            lock (sent)
            {
                sent.Add(command);
            }
        }

        async Task<string?> PostAsync(string path, Dictionary<string, string> fields)
        {
            using var form = new FormUrlEncodedContent(fields);
            using var answer = await browser.PostAsync(path, form);
            return answer.Headers.Location?.OriginalString;
        }
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task Write_UnderAPolicy_IsAppliedWhenTheOtherMemberSendsItToo()
    {
        await PassAsync(new(SetPolicy: new(AccessAreas.Everything, [], "release/", Required: 2)));
        var (key, monitor) = (Routes.Key("release/app"), members.At(members.Alpha, await TokenAsync("monitor", AccessRoles.Metrics)));

        var pending = (await members.Alpha.Api.PutAsync(key, """{"value":"v2"}""")).Problem(HttpStatusCode.Conflict, ErrorCodes.AgreementRequired);
        var id = pending["motion"].GetInt64();

        Assert.Equal(1, pending["missing"].GetInt64());
        Assert.Null(await _beta.GetKeyAsync("release/app").OrNullAsync());
        var motion = await _beta.GetMotionAsync(id);
        Assert.Equal(("alpha", "Kv put release/app", "v2"), (motion.Proposer, motion.Summary, motion.Change.GetProperty("value").GetString()));
        Assert.Equal(["beta"], motion.Awaited);
        Assert.Equal("{}", (await monitor.GetMotionAsync(id)).Change.GetRawText());
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, monitor.VoteOnMotionAsync(id));
        Assert.True((await members.Beta.Api.PutAsync(key, """{"value":"v2"}""")).Ok()["created"].GetBoolean());
        Assert.Equal(MotionStatuses.Passed, (await _alpha.GetMotionAsync(id)).Status);

        await GuardedFixture.RefusedAsync(ErrorCodes.AgreementRequired, _alpha.PublishEventAsync("release/news", One));
        await GuardedFixture.RefusedAsync(ErrorCodes.AgreementRequired, _alpha.PutCachedAsync("release/page", One));
        Assert.Equal(2, (await _beta.ListMotionsAsync()).Items.Count(each => each.Summary.Contains("release/")));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Write_ThatThePolicyExcludes_IsDenied()
    {
        await PassAsync(new(SetPolicy: new(AccessAreas.Keys, ["alpha"], "alpha/")));

        await _alpha.PutKeyAsync("alpha/a", One);
        (await members.Beta.Api.PutAsync(Routes.Key("alpha/a"), """{"value":2}""")).Problem(HttpStatusCode.Forbidden, ErrorCodes.MemberDenied);
        var batch = await members.Beta.Api.PostAsync(Routes.Batch, """{"operations":[{"op":"delete","key":"alpha/a"},{"op":"put","key":"free","value":1}]}""");

        Assert.Contains(ErrorCodes.MemberDenied, batch.Ok().Text);
        Assert.Equal((1, 1), ((await _beta.GetKeyAsync("alpha/a")).Version, (await _alpha.GetKeyAsync("free")).Version));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Lock_OfAnotherMember_IsReleasedOnlyByAMotion()
    {
        var held = await _alpha.AcquireLockAsync("door", new("a", TtlMs: 600_000));

        await GuardedFixture.RefusedAsync(ErrorCodes.MemberDenied, _beta.ReleaseLockAsync("door", new("a", held.FencingToken)));
        var forced = (await members.Beta.Api.DeleteAsync(Routes.Lock("door"))).Problem(HttpStatusCode.Conflict, ErrorCodes.AgreementRequired);
        await GuardedFixture.RefusedAsync(ErrorCodes.LockHeld, _beta.AcquireLockAsync("door", new("b")));

        Assert.Equal(MotionStatuses.Passed, (await _alpha.VoteOnMotionAsync(forced["motion"].GetInt64())).Status);
        await _beta.AcquireLockAsync("door", new("b"));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Proposal_CountsTheVoteOfTheNamedMembersAccountOnly()
    {
        var id = (await _alpha.ProposeAsync(new("limit", ["beta::admin"]))).Id;

        Assert.Empty((await _alpha.GetProposalAsync(id)).MayVoteAs);
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, _alpha.VoteAsync(id, new(true)));
        var shown = await _beta.GetProposalAsync(id);
        Assert.Equal(("alpha::admin", "admin"), (shown.Account, Assert.Single(shown.MayVoteAs)));
        Assert.Equal(ProposalStatuses.Committed, (await _beta.VoteAsync(id, new(true))).Status);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Lists_SurviveContentThatNoGatewayWrites()
    {
        var deep = System.Text.Encoding.UTF8.GetBytes(new string('[', 49) + new string(']', 49));
        var surrogate = "\"\\ud800\""u8.ToArray();
        Command[] commands =
        [
            new ProposalOpen("x", "odd", """{"isFromElsewhere":7}"""u8.ToArray(), default, ["y"], 1, 60_000, true),
            new ProposalOpen("x", "odd", """{"payload":"\ud800"}"""u8.ToArray(), default, ["y"], 1, 60_000, true),
            new ProposalOpen("x", "odd", (byte[])[.. """{"payload":"""u8, .. deep, .. "}"u8], default, ["y"], 1, 60_000, true),
            MotionPropose.Of(new KvPut("odd", null, null, deep), 60_000),
            MotionPropose.Of(new KvPut("odd", null, null, surrogate), 60_000),
            new KvPut("deep", null, null, deep),
            new KvPut("surrogate", null, null, surrogate),
        ];
        await PassAsync(new(SetPolicy: new(AccessAreas.Keys, [], "odd", Required: 2)));
        foreach (var command in commands)
        {
            await members.Beta.Cluster.ExecuteAsync(command, WriteOptions.None, CancellationToken.None);
        }

        Assert.Contains("deep", (await members.Alpha.Api.GetAsync(Routes.Kv)).Ok().Text);
        Assert.Contains("$base64", (await members.Alpha.Api.GetAsync(Routes.Motions)).Ok().Text);
        Assert.Contains("isFromElsewhere", (await members.Alpha.Api.GetAsync(Routes.Proposals)).Ok().Text);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Receipt_ProvesTheWrite_AndIsShownToItsWriter()
    {
        var ids = new List<string>();
        var writer = members.At(members.Alpha, await TokenAsync("writer", "operator"));
        var written = await writer.WithReceipts(ids.Add).PutKeyAsync("proved", One);
        await _beta.AcquireLockAsync("awaited", new("b", TtlMs: 600_000));
        var waiting = writer.WithReceipts(ids.Add).AcquireLockAsync("awaited", new("a", WaitMs: 60_000));
        await Eventually.HoldsAsync(async () => (await _beta.GetLockAsync("awaited")).Waiters.Count == 1);
        await _beta.ForceReleaseLockAsync("awaited");
        await waiting;

        Assert.Equal($"{written.Revision}", ids[0]);
        var put = Verify(await writer.GetReceiptAsync(ids[0]));
        Assert.Equal("alpha", Assert.IsType<CommandLeaf>(put.Leaf).Member);
        Assert.Equal("proved", Assert.IsType<KvPut>(CommandCodec.Decode(put.Command!.Value, out _).Command).Key);
        Assert.IsType<WaitEndLeaf>(Verify(await writer.GetReceiptAsync(ids[1])).Leaf);
        Assert.Equal(written.Revision, Verify(await _beta.GetReceiptAsync(ids[0])).Leaf.Index);
        var other = members.At(members.Alpha, await TokenAsync("other", AccessRoles.Metrics));
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, other.GetReceiptAsync(ids[0]));
        (await members.Alpha.Api.GetAsync(Routes.Receipt("99999999"))).Problem(HttpStatusCode.NotFound, ErrorCodes.ReceiptNotFound);
        (await members.Alpha.Api.GetAsync(Routes.Receipt("1-x"))).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "id");
        Assert.Equal(members.Genesis.ClusterId, Genesis.Parse((await _beta.GetGenesisAsync()).GetRawText()).ClusterId);
    }

    private VerifiedReceipt Verify(ReceiptView receipt) =>
        Receipt.Parse(JsonSerializer.Serialize(receipt, ContractJson.Options)).Verify(members.Genesis, new Verifier());

    private async Task PassAsync(MotionRequest motion) =>
        Assert.Equal(MotionStatuses.Passed, (await _beta.VoteOnMotionAsync((await _alpha.ProposeMotionAsync(motion)).Id)).Status);

    private async Task<string> TokenAsync(string account, string role)
    {
        await _alpha.PutAccountAsync(account, [role]);
        return (await _alpha.IssueTokenAsync(account)).Token;
    }

    private sealed class Verifier : IVerifier
    {
        public bool Verify(PublicKey key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
            PeerId.Parse(PeerIdText.Of(key)).Verify(message, signature);
    }
}
