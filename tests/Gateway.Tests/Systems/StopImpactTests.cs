using Confluent.Kafka;
using Quorate.Gateway.Backends.Kafka;
using Quorate.Gateway.Backends.Redis;
using Quorate.Gateway.Operations.Evaluation;

namespace Quorate.Gateway.Tests.Systems;

public sealed class StopImpactTests
{
    /// <summary>Each digit is a node. Broker 1 leads the partition, and is the one that stops.</summary>
    [Theory]
    [InlineData("123", "123", 2, "123", StopEffects.Election, 1)]
    [InlineData("123", "123", 1, "123", StopEffects.Election, 1)]
    [InlineData("123", "123", 1, "789", StopEffects.Election, 2)]
    [InlineData("123", "123", 3, "123", StopEffects.BelowMinInSync, 0)]
    [InlineData("123", "12", 2, "", StopEffects.BelowMinInSync, 0)]
    [InlineData("123", "1", null, null, StopEffects.Offline, 0)]
    [InlineData("12", "12", 1, "123", StopEffects.NoController, 0)]
    [InlineData("123", "123", 1, "1", StopEffects.NoController, 0)]
    [InlineData("123", "123", 1, "189", StopEffects.NeedsLeader, null)]
    [InlineData("123", "123", null, "123", StopEffects.NeedsLeader, null)]
    [InlineData("123", "123", 2, null, StopEffects.NeedsLeader, null)]
    [InlineData("1", "1", null, null, StopEffects.WritesStop, 0)]
    public void Broker(string up, string inSync, int? minimum, string? voters, string effect, int? tolerance)
    {
        var partition = new PartitionMetadata(0, 1, [1, 2, 3], Ids(inSync), ErrorCode.NoError);
        var brokers = Ids(up).Select(id => new BrokerMetadata(id, "host", id)).ToList();
        var cluster = new Metadata(brokers, [new("t", [partition], ErrorCode.NoError)], 1, "");
        Dictionary<string, int> minimums = minimum is null ? [] : new() { ["t"] = minimum.Value };

        var row = new BrokerStops(cluster, new(minimums, voters is null ? null : Ids(voters))).AddTo(Row("1"), 1);

        Assert.Equal((effect, tolerance), (row.IfStopped?.Effect, row.FaultTolerance));
        Assert.True(RowProjector.AsLastKnown(row) is SystemMember { IfStopped: null, FaultTolerance: null });

        static int[] Ids(string digits) => [.. digits.Select(digit => digit - '0')];
    }

    [Theory]
    [InlineData(3, 0, 2, "100", StopEffects.Failover, StopEffects.WritesContinue, 1)]
    [InlineData(3, 0, 3, "100", StopEffects.Failover, StopEffects.NoFailover, 1)]
    [InlineData(2, 1, 2, "100", StopEffects.Failover, StopEffects.NoFailover, 1)]
    [InlineData(1, 2, 1, "100", StopEffects.NeedsPromotion, StopEffects.NoFailover, null)]
    [InlineData(1, 0, 2, "100", StopEffects.NeedsPromotion, null, null)]
    [InlineData(3, 0, 2, "0", StopEffects.NeedsPromotion, StopEffects.WritesContinue, null)]
    public void ThreeSentinels(
        int up, int down, int quorum, string priority, string ofPrimary, string? ofSentinel, int? tolerance)
    {
        var servers = Pair("a");
        servers[0].Watched = "shop";
        servers[1].Watched = "shop";
        servers[1].Info["slave_priority"] = priority;
        servers.AddRange(Enumerable.Range(0, up + down).Select(i => new RedisNode($"s:{i}")
        {
            IsUp = i < up,
            Info = { ["redis_mode"] = "sentinel" },
            Quorums = { ["shop"] = (quorum, 3) },
        }));

        var rows = Rows(servers);

        var ofReplica = priority == "0" ? StopEffects.WritesContinue : StopEffects.NoFailover;
        Assert.Equal([ofPrimary, ofReplica, ofSentinel], rows[..3].Select(row => row.IfStopped?.Effect));
        Assert.Equal(tolerance, rows[0].FaultTolerance);
    }

    [Theory]
    [InlineData(3, true, StopEffects.Failover, 1)]
    [InlineData(3, false, StopEffects.NeedsPromotion, null)]
    [InlineData(2, true, StopEffects.WritesStop, 0)]
    public void RedisCluster(int shards, bool mayFailOver, string effect, int? tolerance)
    {
        var servers = Enumerable.Range(0, shards).SelectMany(shard => Pair($"h{shard}")).ToList();
        foreach (var (index, server) in servers.Index())
        {
            server.Info["redis_mode"] = "cluster";
            server.Slots = index % 2 == 0 ? [(index, index)] : [];
            server.MayFailOver = mayFailOver;
        }

        var row = Rows(servers)[0];

        Assert.Equal((effect, tolerance), (row.IfStopped?.Effect, row.FaultTolerance));
        servers.RemoveAt(1);
        Assert.Equal(shards > 2 ? StopEffects.ShardDown : StopEffects.WritesStop, Rows(servers)[0].IfStopped?.Effect);
    }

    [Fact]
    public void Redis_WithoutASpareReplica_StopsWrites()
    {
        var servers = Pair("a");
        Assert.Equal(new(StopEffects.WritesStop), Rows(servers[..1])[0].IfStopped);

        servers[0].Info["slave0"] = "ip=a,port=2,state=online,offset=1";
        servers[0].Info["min_slaves_good_slaves"] = "1";
        Assert.Equal(new(StopEffects.WritesStop), Rows(servers)[1].IfStopped);
    }

    private static SystemMember Row(string name) => new(name, "", SystemStates.Ok, name);

    private static List<SystemMember> Rows(List<RedisNode> servers) =>
        [.. new RedisStops(servers).AddTo(server => Row(server.Address))];

    private static List<RedisNode> Pair(string host) =>
    [
        new($"{host}:1") { IsUp = true, Info = { ["role"] = "master" } },
        new($"{host}:2")
        {
            IsUp = true,
            Info = { ["master_host"] = host, ["master_port"] = "1", ["master_link_status"] = "up" },
        },
    ];
}
