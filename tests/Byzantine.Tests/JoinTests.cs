using Quorate.Byzantine.Network;
using Quorate.Byzantine.Storage;
using Quorate.Peers.Keys;

namespace Quorate.Byzantine.Tests;

[Trait("Category", "Slow")]
public sealed class JoinTests
{
    [LinuxFact(Needs.Tls13)]
    public async Task A_newcomer_waits_for_admission_and_then_joins_from_a_snapshot()
    {
        await using var cluster = await TestCluster.StartAsync(TestCluster.Trimming);
        await cluster.PutAsync("a", "secret", new string('s', 600_000));
        await cluster.TrimAsync();

        var newcomer = cluster.Start("e");
        await cluster.UntilAsync(() => newcomer.Status.Phase == MemberPhase.NotAdmitted);
        var later = cluster["a"].Status.Height + 4;
        await cluster.UntilAsync(() => cluster["a"].Status.Height > later);
        Assert.Contains(newcomer.Key, newcomer.Status.Problem);
        Assert.Equal((0L, false, (int?)null), (newcomer.Status.Height, newcomer.Status.HasQuorum, newcomer.Status.FaultTolerance));

        await cluster.AdmitAsync("e");
        Assert.Equal(600_000, (await cluster.GetAsync("e", "secret"))?.Length);
        await cluster.UntilAsync(() => newcomer.Status is { Member: "e", Votes: true, OldestHeight: > 1 });
        await cluster.UntilAsync(() => cluster["a"].Status.Members is [.., { IsHealthy: true, Name: "e" }]);

        // Five members need four votes, so the newcomer's counts.
        await cluster.StopAsync("d", "e");
        cluster.Start("e");
        await cluster.PutAsync("e", "joined");
    }

    [LinuxFact(Needs.Tls13)]
    public async Task A_newcomer_joins_through_a_member_that_is_not_in_the_genesis()
    {
        await using var cluster = await TestCluster.StartAsync(TestCluster.Trimming);
        await cluster.AdmitAsync("e");
        cluster.Start("e");
        await cluster.PutAsync("e", "key");
        await cluster.AdmitAsync("f", null, "a", "b", "c", "d");
        await cluster.TrimAsync();

        cluster.Start("f", bootstrap: "e");
        var (_, request) = await cluster["f"].Cluster.RequestAsync(TestCluster.Put("own"), WriteOptions.None, CancellationToken.None);
        var receipt = await cluster["f"].ReceiptAsync(cluster["f"].Locate(request)!.Value, CancellationToken.None);

        Assert.Equal("v", await cluster.GetAsync("f", "key"));
        Assert.Equal(2, receipt!.Changes.Count);
        Assert.Equal("f", receipt.Verify(cluster.Genesis, TestCluster.Verifier).Request!.Member);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task A_newcomer_fetches_a_snapshot_although_most_initial_members_are_absent_and_one_serves_nothing()
    {
        await using var cluster = await TestCluster.StartAsync(TestCluster.Trimming);
        while (cluster["a"].Engine.NextHeight < 300)
        {
            await cluster.PutAsync("a", "key");
        }

        await cluster.TrimAsync();
        await cluster.StopAsync("c", "d");
        cluster["b"].Misbehavior = Misbehavior.Silent;

        // Only a reports that it has trimmed its blocks. It has a quarter of the weight, and is not the only peer.
        var newcomer = cluster.Start("a2", bootstrap: "b");
        await cluster.UntilAsync(() => newcomer.Status.OldestHeight > 256);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task A_snapshot_with_another_hash_is_rejected_and_the_next_peer_is_tried()
    {
        await using var cluster = await TestCluster.StartAsync(TestCluster.Trimming);
        await cluster.StopAsync("d");
        await cluster.PutAsync("a", "key", "genuine");
        await cluster.TrimAsync();
        string[] peers = ["a", "b", "c"];
        await cluster.UntilAsync(() => peers.All(name => Directory.GetFiles(cluster.PathOf(name, "snapshots")).Length == 2)
            && peers.Select(name => cluster[name].Status.SnapshotHeight).Distinct().Count() == 1);
        var files = Array.ConvertAll(peers, name => Assert.Single(Directory.GetFiles(cluster.PathOf(name, "snapshots"), "*.snapshot")));
        var genuine = await File.ReadAllBytesAsync(files[0]);
        var forged = genuine.ToArray();
        "forgery"u8.CopyTo(forged.AsSpan(forged.AsSpan().IndexOf("genuine"u8)));
        Array.ForEach(files, file => File.WriteAllBytes(file, forged));

        cluster.Start("d");
        await cluster.UntilAsync(() => cluster["d"].Status is { Phase: MemberPhase.CatchingUp, SnapshotFailure: { } failure } && failure.Contains("hash"));
        Assert.Null(cluster["d"].Cluster.Peek(state => state.Kv.Get("key")));

        await File.WriteAllBytesAsync(files[1], genuine);
        Assert.Equal("genuine", await cluster.GetAsync("d", "key"));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task A_removed_key_loses_access_to_blocks_and_snapshots()
    {
        await using var cluster = await TestCluster.StartAsync(TestCluster.Trimming);
        await cluster.TrimAsync();
        using var key = PeerKey.Load(Path.Combine(cluster.PathOf("a2"), MemberDirectory.KeyFile));
        var bootstrap = Multiaddress.Parse(cluster["b"].Addresses[0]);
        await using var host = new PeerHost(key, new() { Network = cluster.Genesis.ClusterId.Value, BootstrapNodes = [bootstrap] });
        host.Start();
        await cluster.UntilAsync(() => host.BootstrapConnections.Count > 0);
        var connection = host.BootstrapConnections[0];
        (await connection.OpenAsync(StateSync.Protocol, CancellationToken.None)).Dispose();

        await cluster.AdmitAsync("a");
        await cluster.UntilAsync(() => connection.Closed.IsCancellationRequested && host.BootstrapConnections.Count == 0);

        await Assert.ThrowsAnyAsync<IOException>(() => connection.OpenAsync(StateSync.Protocol, CancellationToken.None));
        await cluster.UntilAsync(() => cluster["b"].Status.Members[0].GatewayKeys.Count == 0);
    }
}
