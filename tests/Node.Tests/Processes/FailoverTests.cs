using System.Collections.Concurrent;
using Quorate.Core.Raft;
using Quorate.Node.Access;
using Quorate.Node.Tests.Access;
using Quorate.Node.Transport;

namespace Quorate.Node.Tests.Processes;

[Trait("Category", "Slow")]
[Trait("Program", "Node")]
public sealed class FailoverTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Killed_leader_loses_no_acknowledged_write_and_comes_back()
    {
        using var cluster = new ProcessCluster();
        await using var client = cluster.Client();
        var acknowledged = new ConcurrentDictionary<string, string>();
        using var stop = new CancellationTokenSource();
        await client.PutAsync("first", "1");
        var writers = Enumerable.Range(0, 8).Select(writer => WriteAsync(client, writer, acknowledged, stop.Token)).ToArray();

        for (var round = 0; round < 2; round++)
        {
            AwaitMoreWrites(acknowledged);
            var leader = client.AwaitLeader().Id;
            cluster[leader].Kill();
            AwaitMoreWrites(acknowledged);
            Eventually.True(() => client.AwaitLeader().Id != leader, "another node leads");
            cluster.Start(leader);
            AwaitCaughtUp(client, leader);
        }

        await stop.CancelAsync();
        await Task.WhenAll(writers);
        foreach (var (key, value) in acknowledged)
        {
            Assert.Equal(value, await client.GetAsync(key));
        }
    }

    [LinuxFact(Needs.Signals)]
    public async Task Terminated_leader_transfers_leadership_under_writes()
    {
        using var cluster = new ProcessCluster();
        await using var client = cluster.Client();
        var acknowledged = new ConcurrentDictionary<string, string>();
        using var stop = new CancellationTokenSource();
        await client.PutAsync("first", "1");
        var writers = Enumerable.Range(0, 8).Select(writer => WriteAsync(client, writer, acknowledged, stop.Token)).ToArray();

        for (var round = 0; round < 3; round++)
        {
            AwaitMoreWrites(acknowledged);
            var leader = client.AwaitLeader().Id;
            cluster[leader].Terminate();
            Assert.Equal(0, cluster[leader].AwaitExit());
            cluster.Start(leader);
            AwaitCaughtUp(client, leader);
        }

        await stop.CancelAsync();
        await Task.WhenAll(writers);
        var causes = client.Peek(state => state.Terms.All().Select(term => term.Cause).ToList());
        Assert.Contains(ElectionCause.Transfer, causes);
        Assert.DoesNotContain(ElectionCause.ConnectionLost, causes);
    }

    [LinuxFact(Needs.Signals)]
    public async Task Terminated_nodes_exit_with_0_and_find_their_data_again()
    {
        using var cluster = new ProcessCluster();
        await using (var client = cluster.Client())
        {
            await client.PutAsync("a", "kept");
        }

        foreach (var id in cluster.Ids)
        {
            cluster[id].Terminate();
            Assert.Equal(0, cluster[id].AwaitExit());
            Assert.Equal(0, NodeProcess.Run(out var output, out _, "verify", "--data", cluster.DataOf(id)));
            Assert.Contains("no corruption found", output);
        }

        foreach (var id in cluster.Ids)
        {
            cluster.Start(id);
        }

        await using var later = cluster.Client();
        Assert.Equal("kept", await later.GetAsync("a"));
    }

    [Fact]
    public async Task Node_whose_disk_fails_exits_with_1_and_the_others_go_on()
    {
        using var cluster = new ProcessCluster();
        await using var client = cluster.Client();
        await client.PutAsync("a", "1");
        var failing = client.Links.Except([client.AwaitLeader()]).First().Id;
        Directory.Delete(Path.Combine(cluster.DataOf(failing), "log"), recursive: true);

        // More than a segment, so that the node needs the directory again.
        var value = new string('x', 1 << 20);
        for (var i = 0; i < 70; i++)
        {
            await client.PutAsync("a", value);
        }

        Assert.Equal(1, cluster[failing].AwaitExit());
        Assert.Contains($"quorate-node: node {failing} has stopped: ", cluster[failing].Errors);
        await client.PutAsync("a", "2");
    }

    [LinuxFact(Needs.Signals)]
    [Trait("Category", "Extended")]
    public async Task Certificates_authority_and_secret_are_exchanged_under_load_without_a_failed_write()
    {
        using var files = new TempDirectory();
        string[] names = ["n1", "n2", "n3", "client"];
        Certify("old");
        Certify("new");
        File.WriteAllText(files.Sub("secret"), "the first one");
        using var cluster = new ProcessCluster(id => ["--tls", files.Sub($"old/{id}"), "--secret-file", files.Sub("secret")]);
        await using var client = cluster.Client(new TcpNodeLinkOptions { Tls = new TlsFiles(files.Sub("old/client")), Secret = ClusterSecret.FromFile(files.Sub("secret")) });
        var acknowledged = new ConcurrentDictionary<string, string>();
        using var stop = new CancellationTokenSource();
        await client.PutAsync("first", "1");
        var writers = Enumerable.Range(0, 8).Select(writer => WriteAsync(client, writer, acknowledged, stop.Token)).ToArray();

        var both = File.ReadAllText(files.Sub("old/ca.crt")) + File.ReadAllText(files.Sub("new/ca.crt"));
        Exchange("ca.crt", _ => both);
        File.WriteAllText(files.Sub("secret"), "the first one\nthe second one");
        ConnectAnew();
        Exchange("tls.key", name => File.ReadAllText(files.Sub($"new/{name}/tls.key")));
        Exchange("tls.crt", name => File.ReadAllText(files.Sub($"new/{name}/tls.crt")));
        ConnectAnew();
        Exchange("ca.crt", _ => File.ReadAllText(files.Sub("new/ca.crt")));
        File.WriteAllText(files.Sub("secret"), "the second one");
        ConnectAnew();

        await stop.CancelAsync();
        await Task.WhenAll(writers);
        Assert.Contains(client.Links, link => link.Status?.CertificateEndsAt == new TlsFiles(files.Sub($"new/{link.Id}")).Certificate.TargetCertificate.NotAfter);

        void Certify(string authority) => Assert.Equal(0, NodeProcess.Run(out _, out _, "certs", "--out", files.Sub(authority), "--nodes", "n1,n2,n3", "--gateways", "client"));

        void Exchange(string name, Func<string, string> text) => Array.ForEach(names, each => File.WriteAllText(files.Sub($"old/{each}/{name}"), text(each)));

        void ConnectAnew()
        {
            foreach (var id in cluster.Ids)
            {
                AwaitMoreWrites(acknowledged);
                cluster[id].Terminate();
                Assert.Equal(0, cluster[id].AwaitExit());
                cluster.Start(id);
                AwaitCaughtUp(client, id);
            }
        }
    }

    private static async Task WriteAsync(ClusterClient client, int writer, ConcurrentDictionary<string, string> acknowledged, CancellationToken stop)
    {
        for (var i = 0; !stop.IsCancellationRequested; i++)
        {
            var key = $"{writer}/{i % 100}";
            acknowledged.TryRemove(key, out _);
            await client.PutAsync(key, $"{i}");
            acknowledged[key] = $"{i}";
        }
    }

    // Every writer has 100 keys and comes round and round: what counts is the values, not the number of keys.
    private static void AwaitMoreWrites(ConcurrentDictionary<string, string> acknowledged)
    {
        var before = acknowledged.Values.Sum(long.Parse);
        Eventually.True(() => acknowledged.Values.Sum(long.Parse) > before + 1_000, "more writes are acknowledged");
    }

    private static void AwaitCaughtUp(ClusterClient client, NodeId id)
    {
        var link = client.Links.Single(link => link.Id == id);
        var target = client.AppliedIndex;
        Eventually.True(() => link.Status?.AppliedIndex >= target, $"{id} has caught up");
    }
}
