using Quorate.Core.Codec;
using Quorate.Gateway.Tests.Consortium;
using Quorate.Peers.Keys;
using Quorate.Tendermint.Chain;
using Quorate.Tendermint.Founding;

namespace Quorate.ConsoleActions.Tests;

/// <summary>One test slashes m4. The others use only m1 to m3, and need no vote of m4.</summary>
[Trait("Category", "Slow")]
public sealed class ConsortiumTests(FourMembers gateway) : ConsoleTest(gateway), IClassFixture<FourMembers>
{
    [LinuxFact(Needs.Tls13)]
    public async Task Motion_IsProposed_AndPasses()
    {
        await OpenAsync("/motions");
        Click("motion-propose");
        Choose("motion-kind", MotionKinds.SetPolicy);
        Confirm(("motion-prefix", Name), ("motion-writers", "m1"));
        See("motion-outcome");

        VoteAs("motion-approve", "m2");
        VoteAs("motion-approve", "m3");

        See("motion-outcome", "passed");
        See("policy-row", Name);
        Assert.Contains((await Api.ListPoliciesAsync()).Items, policy => policy.Prefix == Name);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Stake_IsBonded_AndUnbonded()
    {
        await OpenAsync("/stake");

        Act("stake-bond", ("stake-amount", "11"));
        See("stake-row", "311", "m1");

        Act("stake-unbond", ("stake-amount", "4"));
        See("stake-row", "307", "m1");
        Assert.True(await Api.GetStakeAsync() is { Members: [{ Stake: 1307, Unbonding: 4 }, ..] });
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Evidence_SlashesTheMember()
    {
        var cluster = Genesis.Parse((await Api.GetGenesisAsync()).GetRawText()).Hash;
        using var key = PeerKey.Load(Path.Combine(Gateway.Folder, "m4", "member.key"));
        var signer = new KeySigner(key);
        var vote = new Vote(VoteKind.Prevote, (await Api.GetConsortiumAsync()).Height, 0, Hash.Of("one"u8), signer.Key);
        var other = vote with { Block = Hash.Of("another"u8) };
        var evidence = new Evidence(vote.Sign(cluster, signer), other.Sign(cluster, signer));
        var proof = Convert.ToBase64String(new ByteWriter().Item(evidence, Evidence.Write).ToArray());
        await OpenAsync("/stake");

        Act("stake-evidence", ("stake-proof", proof));

        See("slashing-row", "m4");
        Assert.Equal("m4", Assert.Single((await Api.GetStakeAsync()).Slashings).Member);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Member_Misbehaves_AndIsHealed()
    {
        await OpenAsync("/faults");
        Click("node-misbehave-m3");
        Choose("misbehavior", Misbehaviors.Censor);
        Confirm();
        SeeEnabled("node-heal-m3");
        Assert.Equal(Misbehaviors.Censor, await FaultOfM3Async());

        Act("node-heal-m3");
        SeeEnabled("node-misbehave-m3");
        Assert.Null(await FaultOfM3Async());
    }

    private void VoteAs(string button, string member)
    {
        Click(button);
        Choose("motion-member", member);
        Confirm();
    }

    private async Task<string?> FaultOfM3Async() =>
        (await Api.GetConsortiumAsync()).Members.Single(member => member.Name == "m3").InjectedFault;
}
