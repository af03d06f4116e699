using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Node.Access;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;
using Quorate.Node.Tests.Access;

namespace Quorate.Node.Tests.Hosting;

[Trait("Category", "Slow")]
public sealed class RestartTests
{
    private const int Keys = 30;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restart_recovers_every_key_even_if_the_newest_snapshot_is_corrupt(bool isCorrupt)
    {
        using var data = new TempDirectory();
        var options = new NodeOptions
        {
            Id = "n1",
            Listen = new IPEndPoint(IPAddress.Loopback, 0),
            Founders = ["n1"],
            DataDirectory = data.Sub("n1"),
            Snapshots = new SnapshotPolicy { EveryEntries = 10, MaxBytes = 0 },
        };
        using var node = new QuorateNode(options, NullLogger.Instance);
        node.Start();
        await using (var client = new ClusterClient([new InProcessNodeLink(node)], new ClusterClientOptions { Timeout = Eventually.Deadline }))
        {
            for (var i = 0; i < Keys; i++)
            {
                await client.PutAsync($"key-{i}", "1");
            }
        }

        Eventually.True(() => node.Host!.Status.SnapshotIndex.Value >= Keys - 10, "a snapshot of most keys");
        node.Stop();
        var newest = Directory.GetFiles(new DataLayout(options.DataDirectory).Snapshots, "*.snap").Order(StringComparer.Ordinal).Last();
        if (isCorrupt)
        {
            File.WriteAllBytes(newest, File.ReadAllBytes(newest)[..^1]);
        }

        node.Start();

        Eventually.True(() => node.Host?.ReadState(state => state.Kv.Count) == Keys, "all keys");
        Assert.Equal(isCorrupt, File.Exists(newest + ".damaged"));
    }
}
