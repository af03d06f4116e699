using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Node.Access;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;
using Quorate.Node.Tests.Access;
using Quorate.Node.Tests.Processes;
using static Quorate.Node.Tests.Storage.WalFixture;

namespace Quorate.Node.Tests.Hosting;

/// <summary>Snapshots that an idle or stopping node takes before they are due.</summary>
public sealed class EarlySnapshotTests : IDisposable
{
    private const int MiB = 1 << 20;

    /// <summary>Two of them are worth a snapshot, and one is not.</summary>
    private static readonly string Value = new('x', 600_000);

    private readonly TempDirectory _data = new();

    public void Dispose() => _data.Dispose();

    [Theory]
    [InlineData(0, 0, 0, false)]
    [InlineData(1000, 100_000, 0, false)]
    [InlineData(1, MiB, 0, true)]
    [InlineData(46_000, 46_000, 0, true)]
    [InlineData(1, 9 * MiB, 160 * MiB, false)]
    [InlineData(1, 10 * MiB, 160 * MiB, true)]
    public void The_log_must_be_long_in_proportion_to_the_state(int entries, long bytes, long snapshotBytes, bool expected) =>
        Assert.Equal(expected, SnapshotPolicy.ShortensRestart(entries, bytes, snapshotBytes));

    [Fact]
    public void A_node_is_idle_after_a_whole_period_of_little_log()
    {
        const long Period = IdleDetector.PeriodMs;
        var idle = new IdleDetector(nowMs: 0);

        Assert.False(idle.Observe(IdleDetector.BusyBytes - 1, Period - 2));
        Assert.False(idle.Observe(1, Period - 1));
        Assert.False(idle.Observe(100, Period));
        Assert.True(idle.Observe(100, 2 * Period));
        Assert.False(idle.Observe(IdleDetector.BusyBytes, 10 * Period));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_idle_node_takes_one_snapshot_and_a_stop_adds_none()
    {
        using var node = await StartWithAsync("a", "b");

        Eventually.True(() => node.Host!.Status.SnapshotIndex > LogIndex.Zero, "a snapshot");
        await PutAsync(node, "c");
        await node.SnapshotBeforeStopAsync();
        node.Stop();

        Assert.Single(Directory.GetFiles(new DataLayout(_data.Path).Snapshots));
        node.Start();
        Eventually.True(() => node.Host?.ReadState(state => state.Kv.Count) == 3, "all keys");
    }

    [Fact]
    public async Task A_node_that_cannot_write_its_snapshot_stops_and_keeps_its_data()
    {
        using var node = await StartWithAsync("a");
        Directory.Delete(new DataLayout(_data.Path).Snapshots);
        await PutAsync(node, "b");

        await node.SnapshotBeforeStopAsync();
        node.Stop();
        node.Start();

        Eventually.True(() => node.Host?.ReadState(state => state.Kv.Count) == 2, "all keys");
    }

    [LinuxFact(Needs.Signals)]
    [Trait("Category", "Slow")]
    public async Task A_terminated_leader_leaves_a_snapshot_of_its_keys()
    {
        using var cluster = new ProcessCluster();
        await using var client = cluster.Client();
        await client.PutAsync("a", Value);
        await client.PutAsync("b", Value);
        var link = client.AwaitLeader();
        var (leader, written) = (link.Id, client.AppliedIndex);
        Eventually.True(() => link.Status?.AppliedIndex >= written, "the node has applied both keys");

        cluster[leader].Terminate();

        Assert.Equal(0, cluster[leader].AwaitExit());
        using var snapshots = new SnapshotStore(new DataLayout(cluster.DataOf(leader)).Snapshots, GroupId.Default, NullLogger.Instance);
        using var reader = snapshots.TryOpenLatest();
        Assert.Equal(2, Recovery.ReadState(reader).Kv.Count);
    }

    [Fact]
    public void An_applier_that_failed_takes_no_snapshot()
    {
        var (taker, failures) = (new FakeSnapshotTaker(), 0);
        using var applier = new Applier("n1", new ClusterState(), Membership.Empty, taker, (_, _) => { }, _ => failures++);
        applier.Add(() => throw new InvalidOperationException("half of an entry"));
        applier.Apply([EntryAt(1)]);

        applier.Work();
        applier.Work();

        Assert.Equal((1, 0), (failures, taker.Taken));
    }

    [Fact]
    public void A_large_batch_is_left_to_the_thread_of_the_applier()
    {
        using var applier = new Applier("n1", new ClusterState(), Membership.Empty, new FakeSnapshotTaker(), (_, _) => { }, _ => { });
        applier.Apply(Entries(1, 1000));

        applier.Work();

        Assert.Equal(LogIndex.Zero, applier.AppliedIndex);
        applier.Start();
        Eventually.True(() => applier.AppliedIndex.Value == 1000, "the batch is applied");
    }

    private static async Task PutAsync(QuorateNode node, params string[] keys)
    {
        await using var client = new ClusterClient([new InProcessNodeLink(node)], new ClusterClientOptions { Timeout = Eventually.Deadline });
        foreach (var key in keys)
        {
            await client.PutAsync(key, Value);
        }
    }

    private async Task<QuorateNode> StartWithAsync(params string[] keys)
    {
        var options = new NodeOptions { Id = "n1", Listen = new IPEndPoint(IPAddress.Loopback, 0), Founders = ["n1"], DataDirectory = _data.Path };
        var node = new QuorateNode(options, NullLogger.Instance);
        node.Start();
        await PutAsync(node, keys);
        return node;
    }

    private sealed class FakeSnapshotTaker : ISnapshotTaker
    {
        public int Taken { get; private set; }

        public bool IsDue(IReadOnlyList<Entry> applied) => true;

        public bool IsDueAfter(int entries, long bytes) => false;

        public void Take(FrozenState state, Membership membership) => Taken++;
    }
}
