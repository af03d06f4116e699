using Quorate.Byzantine.Storage;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Nodes;

namespace Quorate.Byzantine.Tests;

public sealed class StakeTests : IAsyncLifetime, IDisposable
{
    private readonly TempDirectory _directory = new();
    private LocalConsortium _local = null!;

    private MemberOptions Options => new(_directory.Path) { Link = new("api") { Timeout = Eventually.Deadline } };

    private MemberStatus First => _local.First.Status;

    public Task InitializeAsync()
    {
        _local = LocalConsortium.Start(Options, stake: new StakePeriods());
        return UntilAsync(() => First is { HasQuorum: true, FaultTolerance: 1 });
    }

    public Task DisposeAsync() => _local.DisposeAsync().AsTask();

    public void Dispose() => _directory.Dispose();

    [LinuxFact(Needs.Tls13)]
    public async Task An_equivocating_member_is_slashed_once_and_the_cluster_continues()
    {
        _local.Find("m3")!.Misbehavior = Misbehavior.Equivocate;
        await UntilAsync(() => First is { Members.Count: 3, Evidence.Count: > 0 });

        Assert.Equal(new StakeResult.Refused(StakeRefusal.AlreadySlashed), await RunAsync(new StakeSlash(First.Evidence[0].Proof)));
        Assert.IsType<CommandResult.KvWritten>(await RunAsync(TestCluster.Put("after")));
        var slashing = Assert.Single(_local.First.Cluster.Peek(state => state.Consortium.Stake!.Slashings));
        Assert.Equal(("m3", 1100), (slashing.Member, slashing.Burned));
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task A_bond_changes_the_weights_of_consensus_and_outlasts_a_restart_from_a_snapshot()
    {
        Assert.Equal(new StakeResult.Changed("m1", 6300, 0, 1649), await RunAsync(new StakeBond(5000)));
        await UntilAsync(() => First.Members[0].Weight == 1649);
        await RunAsync(new StateMark());
        await UntilAsync(() => First.SnapshotHeight > 0);
        await _local.DisposeAsync();

        Assert.Contains("with proof of stake", Assert.Throws<MemberStartException>(() => LocalConsortium.Start(Options)).Message);
        await InitializeAsync();
        Assert.Equal(new StakeResult.Changed("m1", 1400, 4900, 1400), await RunAsync(new StakeUnbond(4900)));
        await UntilAsync(() => First.Members[0].Weight == 1400);
    }

    [LinuxFact(Needs.Tls13)]
    public void The_evidence_file_replaces_only_expired_evidence()
    {
        var file = new EvidenceFile(Path.Combine(_directory.Path, "evidence"));
        var vote = new Vote(VoteKind.Prevote, 5, 0, default, _local.First.Host.Id.ToKey());
        var later = new Evidence(vote with { Height = 9 }, vote with { Height = 9 });
        file.Add("m1", new Evidence(vote, vote), oldestHeight: 0);

        Assert.False(file.Add("m1", later, oldestHeight: 5));
        Assert.True(file.Add("m1", later, oldestHeight: 6));
        Assert.Equal(9, Assert.Single(file.All).Height);
    }

    private Task<CommandResult> RunAsync(Command command) => _local.First.Cluster.ExecuteAsync(command, WriteOptions.None, CancellationToken.None);

    private Task UntilAsync(Func<bool> condition) => TestCluster.UntilAsync(condition, _local.Names.Select(_local.Find).OfType<ByzantineMember>());
}
