using System.Net;
using System.Text.Json;
using Quorate.Byzantine.Storage;
using Quorate.Client;
using Quorate.Core.Codec;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Peers.Keys;
using Quorate.Server.Platform.Hosting;
using Quorate.Tendermint.Chain;
using Quorate.Tendermint.Founding;

namespace Quorate.Gateway.Tests.Consortium;

/// <summary>Proof of stake through the API of real members.</summary>
[Trait("Category", "Slow")]
public sealed class StakeTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-stake-").FullName;
    private readonly HttpClient _http = new();

    private QuorateClient Client => new(_http);

    public void Dispose()
    {
        _http.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Bonds_SetTheWeights_AndBadRequestsNameTheirField()
    {
        await using var gateway = await StartAsync("--Deployment:Mode=P2P", "--Consensus:Algorithm=PoS");
        var nodes = (await gateway.Api.GetAsync(Routes.Cluster)).Ok()["nodes"].EnumerateArray();
        Assert.Equal([1300, 1200, 1100, 1000], nodes.Select(node => node.GetProperty("stake").GetInt64()));

        Assert.Equal(new BondResponse("m1", 6300, 1649, 0), await Client.BondAsync(new(5000)));
        Assert.Equal(new BondResponse("m4", 800, 800, 200), await Client.UnbondAsync(new(200, "m4")));

        var stake = (await gateway.Api.GetAsync(Routes.Stake)).Ok().Json.Deserialize<StakeView>(ContractJson.Options)!;
        Assert.Equal((1549, 5000, 200), (stake.WeightCap, stake.Members[0].Available, stake.Members[3].Unbondings[0].Amount));
        Assert.InRange((stake.Members[3].Unbondings[0].ReleaseAt - DateTimeOffset.UtcNow).TotalDays, 20.9, 21.1);
        await Eventually.HoldsAsync(async () => (await Client.GetClusterAsync()).Nodes is [{ Stake: 6300, Weight: 1549 }, _, _, { Stake: 800, Weight: 800 }]);
        Assert.Null((await Client.GetConsortiumAsync()).Stake!.Members[0].Available);
        Assert.Matches("""quorate_member_stake\{[^}]*"m1"[^}]*\} 6300""", await _http.GetStringAsync(Routes.Metrics));

        (string Route, string Body, string Code, string Field)[] rejected =
        [
            (Routes.StakeBond, """{"amount":0}""", ErrorCodes.InvalidArgument, "amount"),
            (Routes.StakeUnbond, """{"amount":-5}""", ErrorCodes.InvalidArgument, "amount"),
            (Routes.StakeBond, """{"amount":1,"member":"m9"}""", ErrorCodes.InvalidArgument, "member"),
            (Routes.StakeBond, """{"amount":5001}""", ErrorCodes.InsufficientFunds, "amount"),
            (Routes.StakeUnbond, """{"amount":6301}""", ErrorCodes.InsufficientFunds, "amount"),
            (Routes.StakeEvidence, """{"proof":"not Base64!"}""", ErrorCodes.InvalidArgument, "proof"),
            (Routes.StakeEvidence, """{"proof":"AgEA"}""", ErrorCodes.InvalidArgument, "proof"),
            (Routes.Motions, """{"update":{"name":"m2","weight":5}}""", ErrorCodes.InvalidArgument, "update.weight"),
            (Routes.NodeFault("m1", FaultActions.Misbehave), """{"behavior":"equivocate"}""", ErrorCodes.InvalidArgument, "id"),
        ];
        foreach (var (route, body, code, field) in rejected)
        {
            var status = code == ErrorCodes.InvalidArgument ? HttpStatusCode.BadRequest : HttpStatusCode.Conflict;
            (await gateway.Api.PostAsync(route, body)).Problem(status, code, field);
        }
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Evidence_SlashesOnce_RaisesAnAlert_AndBansTheKey()
    {
        await using var gateway = await StartAsync("--Consensus:Algorithm=PoS");
        var cluster = Genesis.Parse((await Client.GetGenesisAsync()).GetRawText()).Hash;
        using var key = PeerKey.Load(Path.Combine(_directory, "m4", "member.key"));
        using var outsider = PeerKey.Generate();
        var height = (await Client.GetConsortiumAsync()).Height;

        await AssertRejectedAsync(ProofOf(key, Hash.Of("another cluster"u8), height), "invalid_signature");
        await AssertRejectedAsync(ProofOf(outsider, cluster, height), "unknown_signer");
        Assert.Equal(new EvidenceResponse("m4", 1000), await Client.SubmitEvidenceAsync(new(ProofOf(key, cluster, height), "m2")));
        await AssertRejectedAsync(ProofOf(key, cluster, height), "already_slashed");

        Assert.True(await Client.GetStakeAsync() is { Members.Count: 3, WeightCap: 1, Slashings: [{ Member: "m4", Reporter: "m2", Burned: 1000 }] });
        await Eventually.HoldsAsync(async () => (await Client.GetProblemsAsync()).Items is var problems
            && problems.Any(each => each is { Kind: ProblemKinds.MemberSlashed, Subject: "m4", Severity: ProblemSeverities.Critical })
            && problems.Any(each => each.Kind == ProblemKinds.StakeUnweighted));
        (await gateway.Api.PostAsync(Routes.StakeBond, """{"amount":1,"member":"m4"}"""))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "member");
        (await gateway.Api.PostAsync(Routes.Motions, $$$"""{"admit":{"name":"m4","organization":"org4","key":"{{{key.Id}}}"}}"""))
            .Problem(HttpStatusCode.Conflict, ErrorCodes.MotionConflict, "admit.key");

        var motion = await Client.ProposeMotionAsync(new(Admit: new("m4", "org4", $"{outsider.Id}")));
        Assert.DoesNotContain("weight", (await Client.GetMotionAsync(motion.Id)).Summary);
        await Client.VoteOnMotionAsync(motion.Id, new(Member: "m2"));
        Assert.Equal(MotionStatuses.Passed, (await Client.VoteOnMotionAsync(motion.Id, new(Member: "m3"))).Status);
        Assert.True(await Client.GetStakeAsync() is { Members: [_, _, _, { Name: "m4", Stake: 0, Weight: 1 }] });

        async Task AssertRejectedAsync(string proof, string reason) => Assert.Equal(
            reason,
            (await gateway.Api.PostAsync(Routes.StakeEvidence, $$"""{"proof":"{{proof}}"}"""))
                .Problem(HttpStatusCode.Conflict, ErrorCodes.EvidenceRejected, "proof")["reason"].GetString());
    }

    [LinuxFact(Needs.Tls13)]
    public async Task GenesisFile_DecidesTheAlgorithm_AndItsPeriodEndsTheUnbonding()
    {
        var file = Path.Combine(_directory, "cluster.json");
        var member = new GenesisMember("solo", "Solo Ltd", MemberDirectory.Initialize(_directory)) { Stake = 500, Credit = 10 };
        await File.WriteAllTextAsync(file, new Genesis("test", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), [member], stake: new(1000, 1500)).ToJson());
        string[] settings = [$"--Consensus:Genesis={file}", "--Deployment:Listen=127.0.0.1:0"];

        var error = await Assert.ThrowsAsync<StartupException>(() => StartAsync([.. settings, "--Consensus:Algorithm=Byzantine"]));
        Assert.Contains("Consensus:Algorithm must be PoS", error.Message);

        await using var gateway = await StartAsync(settings);
        await Client.UnbondAsync(new(200));
        await Eventually.HoldsAsync(async () => await Client.GetStakeAsync() is { Members: [{ Stake: 300, Unbonding: 0, Available: 210 }] });

        await Task.WhenAll(Enumerable.Range(1, StakeBook.ChangeBurst - 1).Select(_ => Client.BondAsync(new(1))));
        var limited = (await gateway.Api.PostAsync(Routes.StakeBond, """{"amount":1}""")).Problem(HttpStatusCode.TooManyRequests, ErrorCodes.Overloaded);
        Assert.InRange(limited["retryAfterMs"].GetInt64(), StakeBook.ChangeIntervalMs / 2, StakeBook.ChangeIntervalMs);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Permissions_OfMembersAndOfTheLedger_BothApply()
    {
        await using var gateway = await StartAsync("--Consensus:Algorithm=PoS", "--Cluster:Embedded:Nodes=1", "--Auth:Mode=Tokens");
        var admin = new QuorateClient(_http, gateway.Token);
        await admin.PutRoleAsync("delegate", [new(AccessAreas.Cluster, AccessLevels.Read), new(AccessAreas.Members, AccessLevels.Manage)]);
        var (withoutLedger, developer) = (await SignInAsync("delegate"), await SignInAsync("developer"));

        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, developer.UnbondAsync(new(1)));
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, withoutLedger.BondAsync(new(1)));
        Assert.Equal(1299, (await withoutLedger.UnbondAsync(new(1))).Stake);
        Assert.Null((await withoutLedger.GetStakeAsync()).Members[0].Available);
        Assert.Equal(10_000, (await admin.GetStakeAsync()).Members[0].Available);

        async Task<QuorateClient> SignInAsync(string role)
        {
            await admin.PutAccountAsync(role, [role]);
            return new(_http, (await admin.IssueTokenAsync(role)).Token);
        }
    }

    internal static string ProofOf(PeerKey key, Hash cluster, long height)
    {
        var signer = new KeySigner(key);
        var vote = new Vote(VoteKind.Prevote, height, 0, Hash.Of("one block"u8), signer.Key);
        var evidence = new Evidence(vote.Sign(cluster, signer), (vote with { Block = Hash.Of("another block"u8) }).Sign(cluster, signer));
        return Convert.ToBase64String(new ByteWriter().Item(evidence, Evidence.Write).ToArray());
    }

    private async Task<ClusterFixture> StartAsync(params string[] settings)
    {
        var gateway = await ClusterFixture.StartAsync([.. settings, $"--Cluster:DataDirectory={_directory}"]);
        _http.BaseAddress = gateway.Address;
        return gateway;
    }
}
