using System.Collections.Concurrent;

namespace Quorate.Byzantine.Tests;

public sealed class ClusterTests
{
    [LinuxFact(Needs.Tls13)]
    public async Task Every_process_writes_and_reads_the_same_state()
    {
        await using var cluster = await TestCluster.StartAsync();
        cluster.Start("a2");
        string[] names = [.. TestCluster.Initial, "a2"];
        await Task.WhenAll(from name in names from number in Enumerable.Range(0, 50) select cluster.PutAsync(name, $"{name}/{number}", name));

        foreach (var (reader, writer) in names.Zip(names.Reverse()))
        {
            Assert.Equal(writer, await cluster.GetAsync(reader, $"{writer}/49"));
        }

        await cluster.UntilHealthyAsync();
        Assert.Equal(("a", false), (cluster["a2"].Status.Member, cluster["a2"].Status.Votes));
        Assert.Equal(["org-a", "org-b", "org-c", "org-d"], cluster["b"].Status.Members.Select(member => member.Organization));
        Assert.Same(cluster["b"], ByzantineMember.Of(cluster["b"].Cluster));
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task Four_members_survive_one_failure_and_report_the_second()
    {
        await using var cluster = await TestCluster.StartAsync();
        await cluster.StopAsync("d");
        await cluster.PutAsync("a", "one");
        await cluster.UntilAsync(
            () => cluster["a"].Status is { HasQuorum: true, FaultTolerance: 0, Members: [_, _, _, { IsConnected: false, MissedVotes: > 0 }] });

        await cluster.StopAsync("c");
        var waiting = cluster.PutAsync("a", "two");
        await cluster.UntilAsync(() => cluster["a"].Status is { HasQuorum: false, FaultTolerance: 0 } && !cluster["a"].Cluster.HasLeader);
        await cluster.UntilAsync(() => cluster["a"].Status.Problem?.Contains("c, d") == true);
        Assert.False(waiting.IsCompleted);

        cluster.Start("d");
        await waiting;
        Assert.Equal("v", await cluster.GetAsync("d", "one"));
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task A_restart_of_all_members_keeps_the_writes_before_and_after_a_snapshot()
    {
        await using var cluster = await TestCluster.StartAsync(TestCluster.Trimming);
        await cluster.PutAsync("a", "before");
        await cluster.TrimAsync();
        await cluster.PutAsync("b", "after");
        await cluster.StopAsync(TestCluster.Initial);

        Array.ForEach(TestCluster.Initial, name => cluster.Start(name));
        Assert.Equal(("v", "v"), (await cluster.GetAsync("c", "before"), await cluster.GetAsync("d", "after")));
        await cluster.UntilHealthyAsync();
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task Members_that_lost_their_last_blocks_fetch_them_and_do_not_sign_twice()
    {
        await using var cluster = await TestCluster.StartAsync();
        for (var number = 0; number < 20; number++)
        {
            await cluster.PutAsync("a", "key", $"{number}");
        }

        // The chain must end before the members stop, or the three could decide blocks that the intact member lacks.
        cluster["b"].Misbehavior = cluster["c"].Misbehavior = Misbehavior.Abstain;
        await cluster.UntilAsync(() => !cluster["b"].Status.Votes && !cluster["c"].Status.Votes);
        var highest = TestCluster.Initial.Max(name => cluster[name].Engine.NextHeight);
        await cluster.UntilAsync(() => cluster["a"].Engine.NextHeight >= highest);
        await cluster.StopAsync(TestCluster.Initial);
        foreach (var name in TestCluster.Initial[1..])
        {
            using var file = File.OpenWrite(Assert.Single(Directory.GetFiles(cluster.PathOf(name, "blocks"))));
            file.Position = file.Length / 2;
            file.Write(new byte[64]);
            file.SetLength(file.Length - 7);
        }

        // These three have a quorum, and would decide the lost heights differently if they had forgotten their votes.
        Array.ForEach(TestCluster.Initial[1..], name => cluster.Start(name));
        var write = cluster.PutAsync("b", "other");
        await cluster.UntilAsync(() => cluster["b"].Status.Members.Count(member => member.Phase == MemberPhase.Running) == 3);
        await Task.WhenAny(write, Task.Delay(TimeSpan.FromSeconds(1)));
        Assert.False(write.IsCompleted, "The members decided a block while they lacked the blocks for which they had voted.");
        cluster.Start("a");

        await write;
        Assert.Equal("19", await cluster.GetAsync("b", "key"));
        await cluster.UntilHealthyAsync();
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task Restarts_under_load_lose_no_acknowledged_write_and_cause_no_double_signing()
    {
        await using var cluster = await TestCluster.StartAsync(SnapshotEvery(32 << 10));
        var (writer, acknowledged, isDone) = (cluster["a"].Cluster, new ConcurrentBag<string>(), false);
        var load = Task.WhenAll(Enumerable.Range(0, 8).Select(async client =>
        {
            for (var number = 0; !Volatile.Read(ref isDone); number++)
            {
                try
                {
                    var put = TestCluster.Put($"{client}/{number}");
                    Assert.IsType<CommandResult.KvWritten>(await writer.ExecuteAsync(put, WriteOptions.None, CancellationToken.None));
                    acknowledged.Add(put.Key);
                }
                catch (NoQuorumException)
                {
                    // The writer has installed a snapshot, which hides the outcome.
                }
            }
        }));

        foreach (var names in new string[][] { ["b"], ["c", "d"], ["b", "c", "d"], ["d"], ["b", "c"] })
        {
            var target = acknowledged.Count + 100;
            await cluster.UntilAsync(() => acknowledged.Count >= target || load.IsCompleted);
            await cluster.StopAsync(names);
            Array.ForEach(names, name => cluster.Start(name, bootstrap: "a"));
        }

        Volatile.Write(ref isDone, true);
        await load;
        await cluster.UntilHealthyAsync();
        foreach (var name in TestCluster.Initial)
        {
            Assert.Empty(await cluster[name].Cluster.ReadAsync(state => acknowledged.Where(key => state.Kv.Get(key) is null).ToList(), CancellationToken.None));
            Assert.Empty(cluster[name].Status.Evidence);
        }
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Writes_beyond_the_backlog_are_rejected_and_earlier_ones_complete()
    {
        await using var cluster = await TestCluster.StartAsync();
        await cluster.StopAsync("c", "d");
        var put = TestCluster.Put("key", new string('v', 1_000_000));
        var writes = new List<Task<CommandResult>>();
        while (writes.Count < 100 && !writes.Exists(write => write.IsFaulted))
        {
            writes.Add(cluster.RunAsync("a", put));
        }

        await Assert.ThrowsAsync<OverloadedException>(() => Task.WhenAny(writes).Unwrap());

        cluster.Start("d");
        Assert.IsType<CommandResult.KvWritten>(await writes[0]);
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task An_idle_cluster_trims_its_blocks()
    {
        await using var cluster = await TestCluster.StartAsync(SnapshotEvery(8 << 10));

        await cluster.UntilAsync(() => TestCluster.Initial.All(name => cluster[name].Status is { OldestHeight: > 1, SnapshotHeight: > 0 }));
        await cluster.UntilAsync(() => Directory.GetFiles(cluster.PathOf("a", "snapshots")).Length == 2);
        Assert.False(File.Exists(cluster.PathOf("a", "blocks/0000000000000001.blocks")));
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task A_key_without_its_signing_record_follows_but_does_not_vote_until_it_is_replaced()
    {
        await using var cluster = await TestCluster.StartAsync();
        await cluster.StopAsync("d");
        Directory.Delete(cluster.PathOf("d", "signing"), recursive: true);

        cluster.Start("d");
        await cluster.PutAsync("d", "key");
        await cluster.UntilAsync(() => cluster["d"].Status is { Phase: MemberPhase.Running, Votes: false } && cluster["a"].Status.FaultTolerance == 0);
        await cluster.UntilAsync(() => cluster["d"].Status.Problem?.Contains("signing record") == true);

        await cluster.AdmitAsync("d", keyOf: "new");
        await cluster.UntilAsync(() => cluster["d"].Status.Phase == MemberPhase.NotAdmitted || !cluster["d"].Status.HasQuorum);
        await cluster.StopAsync("d");
        cluster.Start("new");
        await cluster.UntilHealthyAsync();
        Assert.Equal(("d", true), (cluster["new"].Status.Member, cluster["new"].Status.Votes));
    }

    private static Func<MemberOptions, MemberOptions> SnapshotEvery(long bytes) =>
        options => TestCluster.Trimming(options) with { Link = options.Link with { SnapshotBytes = bytes } };
}
