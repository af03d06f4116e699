using Quorate.Core.Raft;
using Quorate.Node.Tests.Access;

namespace Quorate.Node.Tests.Hosting;

[Trait("Category", "Slow")]
public sealed class EvictionTests
{
    private const int Keys = 60;

    /// <summary>All values together exceed the log's cache and the window for evicted entries. A snapshot would still keep them in the log.</summary>
    private const int ValueBytes = 100_000;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_follower_catches_up_with_entries_that_the_leader_has_evicted(bool isRestarted)
    {
        using var cluster = new TestCluster();
        var last = 0L;
        QuorateNode laggard;
        await using (var client = cluster.Client())
        {
            var first = await client.PutAsync("first", "1");
            Eventually.True(() => cluster.Nodes.All(node => HasApplied(node, first)), "all nodes have the first write");
            var leader = cluster.AwaitLeader();
            laggard = cluster.Nodes.First(node => node != leader);
            laggard.Stop();
            for (var i = 0; i < Keys; i++)
            {
                last = await client.PutAsync($"key-{i}", new string((char)('a' + (i % 26)), ValueBytes));
            }
        }

        var others = cluster.Nodes.Where(node => node != laggard).ToList();
        if (isRestarted)
        {
            others.ForEach(node => node.Stop());
            others.ForEach(node => node.Start());
        }

        Eventually.True(() => others.All(node => HasApplied(node, last)), "the others have applied all writes");
        foreach (var node in others)
        {
            Assert.InRange(await node.Host!.AskAsync(raft => raft.EvictedIndex.Value), last - (Keys / 2), long.MaxValue);
        }

        laggard.Start();

        Eventually.True(() => HasApplied(laggard, last), "the follower has caught up");
        Assert.Equal(KeysOf(others[0]), KeysOf(laggard));

        // On a slow machine, the others can take a snapshot while idle, and then restart from it.
        var starts = await Task.WhenAll(others.Select(StartOfLogAsync));
        Assert.True(await StartOfLogAsync(laggard) == LogIndex.Zero || (isRestarted && starts.Any(start => start > LogIndex.Zero)), "a snapshot was sent");
    }

    private static bool HasApplied(QuorateNode node, long index) => node.Host?.ReadState(state => state.AppliedIndex.Value) >= index;

    private static Task<LogIndex> StartOfLogAsync(QuorateNode node) => node.Host!.AskAsync(raft => raft.Snapshot.Index);

    private static List<(string, long, string)> KeysOf(QuorateNode node) =>
        node.Host!.ReadState(state => state.Kv.Range("").Select(item => (item.Key, item.Revision, Convert.ToBase64String(item.Value.Span))).ToList());
}
