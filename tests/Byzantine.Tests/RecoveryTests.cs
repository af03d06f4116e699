using Quorate.Byzantine.Storage;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Byzantine.Tests;

[Trait("Category", "Slow")]
public sealed class RecoveryTests : IDisposable
{
    private readonly TempDirectory _directory = new();

    private static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    private string Backup => _directory.Sub("backup.tar");

    public void Dispose() => _directory.Dispose();

    [LinuxFact(Needs.Tls13)]
    public async Task A_member_that_starts_from_an_older_copy_does_not_vote_alone_and_rejoins()
    {
        await using var cluster = await TestCluster.StartAsync();
        await cluster.StopAsync("d");
        foreach (var file in Directory.GetFiles(cluster.PathOf("d"), "*", SearchOption.AllDirectories))
        {
            var copy = new FileInfo(cluster.PathOf("copy", Path.GetRelativePath(cluster.PathOf("d"), file)));
            copy.Directory!.Create();
            File.Copy(file, copy.FullName);
        }

        cluster.Start("d");
        await cluster.StopAsync("c");
        await cluster.PutAsync("d", "key");
        await cluster.StopAsync("d", "a", "b");

        var restored = cluster.Start("copy");
        await cluster.UntilAsync(() => restored.Status.Phase == MemberPhase.Running);
        Assert.False(restored.Status.Votes);

        Array.ForEach(["a", "b", "c"], name => cluster.Start(name));
        Assert.Equal("v", await cluster.GetAsync("copy", "key"));
        await cluster.UntilHealthyAsync();
    }

    [LinuxFact(Needs.Tls13)]
    public async Task A_cluster_without_a_quorum_continues_in_a_new_genesis_from_one_survivor()
    {
        await using var cluster = await TestCluster.StartAsync(TestCluster.Trimming);
        var acquire = new LockAcquire("door", "holder", LockMode.Exclusive, TtlMs: 600_000, WaitMs: 0, null);
        await cluster.RunAsync("b", acquire);
        await cluster.AgreeAsync(new PolicyPut(new MemberPolicy("*", "b/", ["b"], 1)), "a", "b", "c");
        await cluster.RunAsync("b", MotionPropose.Of(new MemberRemove("a"), ttlMs: 600_000));
        await cluster.PutAsync("a", "key", "kept");
        await Assert.ThrowsAsync<MemberStartException>(() => ExportAsync(cluster.Genesis, cluster.PathOf("a")));
        await cluster.StopAsync("a");
        await cluster.PutAsync("b", "lost");
        var (old, highest) = (cluster.Genesis, cluster["b"].Cluster.AppliedIndex);
        await cluster.StopAsync("b", "c", "d");

        Assert.Equal(await ExportAsync(old, cluster.PathOf("a")), await ExportAsync(old, cluster.PathOf("a")));
        Array.ForEach(TestCluster.Initial, name => Directory.Delete(cluster.PathOf(name), recursive: true));
        string[] names = ["a", "b", "c", "e"];
        var (genesis, removed) = MemberBackup.CreateGenesis(Backup, "again", NowMs, names.Select(name => new GenesisMember(name, name, cluster.KeyOf(name))));
        cluster.Genesis = Genesis.Parse(genesis.ToJson());
        Assert.Equal(["d"], removed);
        Assert.Throws<FormatException>(() => MemberBackup.Restore(Backup, old, cluster.PathOf("a")));

        // Only a has the backup.
        var waiting = cluster.Start("b");
        await cluster.UntilAsync(() => waiting.Status.Problem?.Contains("quorate restore") == true);
        MemberBackup.Restore(Backup, genesis, cluster.PathOf("a"));
        Array.ForEach(["a", "c"], name => cluster.Start(name));
        Assert.Equal(("kept", null), (await cluster.GetAsync("c", "key"), await cluster.GetAsync("c", "lost")));
        Assert.IsType<CommandResult.LockHeld>(await cluster.RunAsync("a", acquire with { Owner = "other" }));
        Assert.IsType<ConsortiumResult.Rejected>(await cluster.RunAsync("a", TestCluster.Put("b/key")));
        Assert.Empty(waiting.Cluster.Peek(state => state.Consortium.Motions().ToList()));

        await cluster.TrimAsync();
        await cluster.StopAsync("a");
        Array.ForEach(["a", "e"], name => cluster.Start(name));
        await cluster.UntilHealthyAsync();
        var (_, request) = await cluster["e"].Cluster.RequestAsync(TestCluster.Put("new"), WriteOptions.None, CancellationToken.None);
        var receipt = await cluster["e"].ReceiptAsync(cluster["e"].Locate(request)!.Value, CancellationToken.None);
        Assert.True(receipt!.Verify(genesis, TestCluster.Verifier).Leaf.Index > highest.Value + 1_000_000);
        Assert.Throws<InvalidReceiptException>(() => receipt.Verify(old, TestCluster.Verifier));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Recovery_keeps_bonds_and_releases_those_of_omitted_members()
    {
        var options = new MemberOptions(_directory.Sub("old")) { Link = new("api") { Timeout = Eventually.Deadline } };
        await using var old = LocalConsortium.Start(options, members: 2, new StakePeriods(StakePeriods.MinMs, StakePeriods.MinMs + 1));
        await old.First.Cluster.ExecuteAsync(new StakeBond(50), WriteOptions.None, CancellationToken.None);
        await Eventually.HoldsAsync(() => old.First.Cluster.Peek(state => state.Consortium.Stake!.OldestEvidenceHeight) > 1);
        await old.DisposeAsync();
        await ExportAsync(old.Genesis, _directory.Sub("old/m1"));

        var (genesis, _) = MemberBackup.CreateGenesis(Backup, "again", NowMs, [new("m1", "org", MemberDirectory.Initialize(_directory.Sub("new")))]);
        MemberBackup.Restore(Backup, genesis, _directory.Sub("new"));
        var initial = new InitialState(_directory.Sub("new"), genesis).Load().State.Consortium.Stake!;
        Assert.Equal((1350, 1200, 0), (genesis.Members[0].Stake, initial.Get("m2")!.Unbonding, initial.OldestEvidenceHeight));

        await using var member = ByzantineMember.Start(genesis, options with { DataDirectory = _directory.Sub("new") });
        await Eventually.HoldsAsync(() => member.Cluster.Peek(state => state.Ledger.Get(StakeAccounts.Of("m2"))?.Balance) == 11_200);
    }

    private async Task<(long, GenesisBackup)> ExportAsync(Genesis genesis, string directory)
    {
        await using var file = File.Create(Backup);
        return await MemberBackup.ExportAsync(genesis, directory, file, CancellationToken.None);
    }
}
