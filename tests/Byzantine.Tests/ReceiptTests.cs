using Quorate.Byzantine.Engine;
using Quorate.Tendermint.Receipts;

namespace Quorate.Byzantine.Tests;

public sealed class ReceiptTests
{
    [LinuxTheory(Needs.Tls13)]
    [InlineData(10)]
    [InlineData(1_000_000)]
    public async Task Any_member_proves_a_write_with_its_command(int valueLength)
    {
        await using var cluster = await TestCluster.StartAsync();
        var (result, id) = await RequestAsync(cluster["a"], TestCluster.Put("key", new string('v', valueLength)));

        foreach (var name in new[] { "a", "c" })
        {
            var receipt = await cluster[name].ReceiptAsync(id, CancellationToken.None);
            var proved = Receipt.Parse(receipt!.ToJson()).Verify(cluster.Genesis, TestCluster.Verifier);
            Assert.Equal(("a", result), (proved.Request!.Member, proved.Request.Outcome.Result));
            Assert.Equal(valueLength + 2, Assert.IsType<KvPut>(CommandCodec.Decode(proved.Command!.Value, out _).Command).Value.Length);
        }
    }

    [LinuxFact(Needs.Tls13)]
    public async Task The_receipt_of_a_request_that_waited_proves_the_grant_and_the_request()
    {
        await using var cluster = await TestCluster.StartAsync();
        var acquire = new LockAcquire("door", "first", LockMode.Exclusive, TtlMs: 600_000, WaitMs: 60_000, null);
        var held = Assert.IsType<CommandResult.LockGranted>(await cluster.RunAsync("a", acquire));
        var waiting = RequestAsync(cluster["b"], acquire with { Owner = "second" });
        await cluster.PutAsync("b", "after the request");
        await cluster.RunAsync("a", new LockRelease("door", "first", held.Hold.Token));

        var proved = (await cluster["b"].ReceiptAsync((await waiting).Id, CancellationToken.None))!.Verify(cluster.Genesis, TestCluster.Verifier);

        Assert.Equal("second", Assert.IsType<CommandResult.LockGranted>(Assert.IsType<WaitEndLeaf>(proved.Leaf).Outcome.Result).Hold.Owner);
        Assert.Equal("door", Assert.IsType<LockAcquire>(CommandCodec.Decode(proved.Command!.Value, out _).Command).Name);
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task The_receipt_of_a_wait_that_timed_out_omits_the_holders()
    {
        await using var cluster = await TestCluster.StartAsync();
        var acquire = new LockAcquire("door", "first", LockMode.Exclusive, TtlMs: 600_000, WaitMs: 1, null);
        await cluster.RunAsync("a", acquire);
        var (result, id) = await RequestAsync(cluster["b"], acquire with { Owner = "second" });

        var proved = (await cluster["b"].ReceiptAsync(id, CancellationToken.None))!.Verify(cluster.Genesis, TestCluster.Verifier);

        Assert.Single(Assert.IsType<CommandResult.LockHeld>(result).Holders);
        Assert.Empty(Assert.IsType<CommandResult.LockHeld>(Assert.IsType<WaitEndLeaf>(proved.Leaf).Outcome.Result).Holders);
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task Receipts_outlast_a_restart_and_end_with_their_blocks()
    {
        await using var cluster = await TestCluster.StartAsync(TestCluster.Trimming);
        var (_, old) = await RequestAsync(cluster["b"], TestCluster.Put("old"));
        await cluster.StopAsync("b");
        await cluster.PutAsync("a", "meanwhile");
        cluster.Start("b");
        Assert.NotNull(await cluster["b"].ReceiptAsync(old, CancellationToken.None));

        await cluster.TrimAsync();
        await cluster.TrimAsync();

        Assert.True(cluster["b"].Status.OldestReceiptIndex > old.Index);
        foreach (var absent in new ReceiptId[] { old, new(0), new(long.MaxValue), new(-1, -1) })
        {
            Assert.Null(await cluster["b"].ReceiptAsync(absent, CancellationToken.None));
        }

        Assert.Null(cluster["b"].Locate(long.MaxValue));
    }

    [Fact]
    public void Long_results_beyond_a_members_budget_keep_only_their_hash()
    {
        var (results, hashes) = (new BlockResults(), new List<Hash>());
        var found = new CommandResult.KvFound(new KvItem("key", new byte[16_000], 1, 1, 1, default, null));
        for (var index = 1; index <= 1000; index++)
        {
            var member = index < 1000 ? "greedy" : "modest";
            var leaf = ResultLeaf.OfCommand(index, 0, member, [], found);
            results.Add(member, leaf);
            hashes.Add(Merkle.Leaf(leaf));
        }

        Assert.InRange(results.Encoded.Length, 8_000_000, 9_000_000);
        Assert.Equal(Merkle.Root(hashes.ToArray()), results.Root);
        Assert.Null(BlockResults.Prove(results.Encoded, new ReceiptId(999), null!));
        var proof = BlockResults.Prove(results.Encoded, new ReceiptId(1000), null!);
        Assert.Equal(results.Root, Merkle.RootOf(proof!.Leaf.Span, proof.Path));

        hashes[41] = default;
        Assert.Equal(42, BlockResults.FirstDifference(results.Encoded, hashes));
    }

    private static async Task<(CommandResult Result, ReceiptId Id)> RequestAsync(ByzantineMember member, Command command)
    {
        var (result, request) = await member.Cluster.RequestAsync(command, WriteOptions.None, CancellationToken.None);
        return (result, member.Locate(request)!.Value);
    }
}
