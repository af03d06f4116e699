using Quorate.Node.Hosting;
using Quorate.Node.Tests.Access;

namespace Quorate.Node.Tests.Hosting;

[Trait("Category", "Slow")]
public sealed class SnapshotInstallTests
{
    [Fact]
    public async Task Follower_BehindTheCompactedLog_InstallsASnapshot_AndGoesOnFromIt()
    {
        using var cluster = new TestCluster(snapshots: new SnapshotPolicy { EveryEntries = 5, KeepEntries = 0 });
        await using var client = cluster.Client();
        var lagging = cluster.Nodes[2];
        await client.PutAsync("before", "1");
        Eventually.True(() => KeysOf(lagging) == 1, "n3 has the first key");
        lagging.Stop();
        var missed = await client.PutAsync("missed", "2");
        await Eventually.HoldsAsync(async () =>
        {
            await client.PutAsync("filler", "3");
            return cluster.Nodes.Take(2).All(node => node.Host!.Status.SnapshotIndex.Value > missed + 20);
        });

        lagging.Start();

        Eventually.True(() => KeysOf(lagging) == 3, "n3 has the keys that it missed");
        Eventually.True(
            () => cluster.Logger.Lines.Any(line => line.Text.Contains("n3 restored the snapshot", StringComparison.Ordinal)),
            "n3 has received them as a snapshot");
        await client.PutAsync("after", "4");
        Eventually.True(() => KeysOf(lagging) == 4, "n3 applies later entries");

        lagging.Stop();
        lagging.Start();
        Eventually.True(() => KeysOf(lagging) == 4, "n3 starts from the installed snapshot");
    }

    private static int? KeysOf(QuorateNode node) => node.Host?.ReadState(state => state.Kv.Count);
}
