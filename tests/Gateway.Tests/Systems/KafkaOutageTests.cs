using Confluent.Kafka.Admin;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Outages during which some broker still responds.</summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaOutageTests(GuardedFixture gateways)
{
    private const string Monitor = "Monitor depth and lag";

    /// <summary>The mock lists a stopped broker, as a cluster without a quorum of controllers does.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Brokers_ThatAreListedButDoNotRespond_AreUnreachable_AndBlockTheirPartitions()
    {
        using var mock = MockKafka.Stoppable("orders", "payments");
        Array.ForEach(["orders", "quorate", "quorate-snapshots"], topic => mock.Elect(topic, 0, 1));
        mock.Elect("payments", 0, 2);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{mock.Hosts}");
        await system.RowAsync<SystemMember>("broker-3", row => row.State == SystemStates.Ok);
        using var timeouts = gateways.UseProductionTimeouts();

        // This broker leads no partition, and the other two are a majority.
        await StopAsync(3);
        Assert.All(system.Watch.Picture.Rows[SystemFacets.Leaders], row => Assert.Null(row.RejectsWrites));
        await system.RowAsync<SystemQueue>("payments", row => row.State == SystemStates.Ok);

        await StopAsync(2);
        var payments = await system.RowAsync<SystemLeader>("payments:0", row => row.Leader is null);
        Assert.Contains("only the gateway is cut off", payments.RejectsWrites);
        await system.RowAsync<SystemLeader>("orders:0", row => row is { Leader: "broker-1", RejectsWrites: not null });
        await system.RowAsync<SystemMember>(
            "broker-1", row => row is { State: SystemStates.Ok, IfStopped: null, FaultTolerance: null });

        mock.SetUp(true);
        await system.RowAsync<SystemMember>("broker-3", row => row.State == SystemStates.Ok);

        async Task StopAsync(int broker)
        {
            mock.SetUp(false, broker);
            await system.RowAsync<SystemMember>($"broker-{broker}", row => row.Caveats is [SystemCaveats.NoResponse]);
            gateways.Time.Systems.Advance(TimeSpan.FromSeconds(30));
            await system.RowAsync<SystemMember>($"broker-{broker}", row => row.Cause == SystemCauses.NoResponse);
        }
    }

    [Theory]
    [InlineData("topic")]
    [InlineData("group")]
    public async Task WithdrawnDescribe_KeepsTheRowsAsUnknown_AndIsAGap(string resource)
    {
        using var kafka = new StubKafka();
        kafka.Create("orders").Partitions[0].End = 5;
        kafka.Groups["g"] = new(0);
        kafka.Commits[("g", "orders", 0)] = 0;
        kafka.Grant(DocumentedPermissions.Systems, Monitor);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Address}");
        await system.RowAsync<SystemLag>("g", row => row.Behind == 5);

        kafka.Revoke(resource, AclOperation.Describe);

        await system.UntilAsync(view => view.Gaps.Any(gap => gap.IsDenied && !gap.Request.StartsWith("Fetch")));
        await system.RowsAsync<SystemLag>(rows => rows is [{ State: SystemStates.Unknown, Behind: 5 }]);
        var state = resource == "topic" ? SystemStates.Unknown : SystemStates.Ok;
        await system.RowAsync<SystemQueue>("orders", row => row.Depth == 5 && row.State == state);
        await system.RowAsync<SystemLeader>("orders:0", row => row.State == state);

        kafka.Grant(DocumentedPermissions.Systems, Monitor);
        await system.UntilAsync(view => view.Freshness == SystemFreshness.Live);
    }

    [Fact]
    public async Task Replica_ThatAReassignmentAdds_IsNotMissing_UnlessItsBrokerIsDown()
    {
        using var kafka = new StubKafka();
        var log = kafka.Create("orders").Partitions[0];
        log.Replicas = [2];
        log.InSync = [];
        kafka.Grant(DocumentedPermissions.Systems, Monitor);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Address}");

        // The stub lists only broker 1.
        log.Replicas = [2, 1, 3];

        await system.RowAsync<SystemLeader>("orders:0", row => row.Copies == 2);
    }
}
