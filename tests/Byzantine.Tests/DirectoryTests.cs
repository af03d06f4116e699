using Quorate.Byzantine.Storage;
using Quorate.Node.Storage;
using Quorate.Tendermint.Founding;

namespace Quorate.Byzantine.Tests;

public sealed class DirectoryTests : IDisposable
{
    private readonly TempDirectory _directory = new();

    private string Data => Path.Combine(_directory.Path, "data");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Initializing_again_keeps_the_key()
    {
        Assert.Null(MemberDirectory.KeyOf(Data));
        Assert.Equal(MemberDirectory.Initialize(Data), MemberDirectory.Initialize(Data));
    }

    [LinuxTheory(Needs.Tls13)]
    [InlineData("")]
    [InlineData("n1")]
    [InlineData("region/n1")]
    public void A_raft_directory_is_rejected_unchanged(string node)
    {
        DirectoryIdentity.Start(Path.Combine(Data, node), "n1", hasLog: false, hasSnapshot: false);
        var before = Directory.GetFileSystemEntries(Data);

        Assert.Contains("Raft", Assert.Throws<MemberStartException>(() => MemberDirectory.Initialize(Data)).Message);
        Assert.Contains("Raft", Assert.Throws<MemberStartException>(() => LocalConsortium.Start(new(Data))).Message);
        Assert.Equal(before, Directory.GetFileSystemEntries(Data));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task A_directory_serves_one_process_and_one_cluster()
    {
        await using (ByzantineMember.Start(GenesisOf("one"), new(Data)))
        {
            Assert.Contains("in use", Refusal(GenesisOf("one"), new(Data)));
        }

        Assert.Contains($"belongs to cluster {GenesisOf("one").ClusterId.Value}", Refusal(GenesisOf("two"), new(Data)));
        Assert.Contains("single member", Assert.Throws<MemberStartException>(() => LocalConsortium.Start(new(Data))).Message);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task A_bad_address_or_a_taken_port_is_named_and_releases_the_directory()
    {
        await using var other = ByzantineMember.Start(GenesisOf("one"), new(Path.Combine(_directory.Path, "other")));
        var taken = $"127.0.0.1:{Multiaddress.Parse(other.Addresses[0]).Port}";

        Assert.Contains(taken, Refusal(GenesisOf("one"), new(Data) { Listen = taken }));
        Assert.Contains("BootstrapNodes", Refusal(GenesisOf("one"), new(Data) { BootstrapNodes = ["no port"] }));
        Assert.Contains("DiscoveryInterval", Refusal(GenesisOf("one"), new(Data) { DiscoveryInterval = TimeSpan.Zero }));
        await ByzantineMember.Start(GenesisOf("one"), new(Data)).DisposeAsync();
    }

    [LinuxFact(Needs.Tls13)]
    public async Task A_corrupt_signing_record_or_a_lost_key_stops_the_start()
    {
        var genesis = GenesisOf("one");
        await using (var member = ByzantineMember.Start(genesis, new(Data) { Link = new("only") { Timeout = Eventually.Deadline } }))
        {
            await member.Cluster.ExecuteAsync(TestCluster.Put("key"), WriteOptions.None, CancellationToken.None);
        }

        var path = Directory.GetFiles(Path.Combine(Data, "signing"), "*.wal")[0];
        var bytes = await File.ReadAllBytesAsync(path);
        bytes[bytes.AsSpan().IndexOf(genesis.Validators.Members[0].Key.ToArray())] ^= 1;
        await File.WriteAllBytesAsync(path, bytes);
        Assert.Contains("could sign twice", Refusal(genesis, new(Data)));

        File.Delete(Path.Combine(Data, MemberDirectory.KeyFile));
        Assert.Contains("member.key is missing", Refusal(genesis, new(Data)));
    }

    [Fact]
    public void The_block_store_recovers_every_prefix_of_an_interrupted_append()
    {
        using (var store = new BlockStore(Data, next: 1, segmentBytes: 1000))
        {
            store.Append(new(new byte[] { 1 }, default), indexBefore: 5);
            store.Append(new(new byte[] { 2, 2 }, new byte[] { 3 }), indexBefore: 9);
        }

        var path = Assert.Single(Directory.GetFiles(Data));
        var whole = File.ReadAllBytes(path);
        for (var length = 21; length < whole.Length; length++)
        {
            File.WriteAllBytes(path, whole[..length]);
            using var store = new BlockStore(Data, next: 1, segmentBytes: 1000);
            Assert.Equal(2, store.Next);
            store.Append(new(new byte[] { 4 }, new byte[] { 5 }), indexBefore: 9);
            Assert.Equal([5], store.Read(2)!.Results.ToArray());
            Assert.Equal([null, 1, 1, 2], new long[] { 5, 6, 9, 10 }.Select(store.HeightOf));
        }
    }

    [Fact]
    public void The_block_store_keeps_the_retained_bytes_and_what_no_snapshot_covers()
    {
        using (var store = new BlockStore(Data, next: 1, segmentBytes: 1))
        {
            for (var height = 1; height <= 10; height++)
            {
                store.Append(new(new byte[80], default), height);
            }

            store.Trim(before: 9, retainedBytes: 700);
            Assert.Equal((4L, 700L), (store.First, store.Bytes));
            store.Trim(before: 6, retainedBytes: 0);
            Assert.Equal((6L, (StoredBlock?)null), (store.First, store.Read(5)));
        }

        Assert.Contains("no snapshot", Assert.Throws<MemberStartException>(() => new BlockStore(Data, next: 5, segmentBytes: 1)).Message);
        File.Delete(Path.Combine(Data, "0000000000000009.blocks"));
        using var reopened = new BlockStore(Data, next: 7, segmentBytes: 1);
        Assert.Equal((6L, 9L), (reopened.First, reopened.Next));
    }

    private static string Refusal(Genesis genesis, MemberOptions options) =>
        Assert.Throws<MemberStartException>(() => ByzantineMember.Start(genesis, options)).Message;

    private Genesis GenesisOf(string name) => new(name, 1_700_000_000_000, [new GenesisMember("only", "org", MemberDirectory.Initialize(Data))]);
}
