using System.Text.RegularExpressions;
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
        Assert.Equal("brokers 3, brokers_down 1, offline_partitions 0", await CountsAsync(system));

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

    [Fact]
    public async Task Metrics_CountBrokersAndPartitions_AndOmitWhatIsUnknown()
    {
        using var kafka = new StubKafka();
        var orders = kafka.Create("orders", partitions: 4);
        orders.Partitions[1].Replicas = [1, 2];
        orders.Partitions[2].Replicas = [1, 2];
        orders.Partitions[1].InSync = [1];
        orders.Partitions[2].InSync = [1];
        orders.Partitions[3].InSync = [];
        kafka.Grant(DocumentedPermissions.Systems, Monitor);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Address}");
        await system.RowAsync<SystemLeader>("orders:3", row => row.State == SystemStates.Leaderless);

        Assert.Equal(
            "brokers 2, brokers_down 1, offline_partitions 1, under_replicated_partitions 2", await CountsAsync(system));
        var rule = Uri.EscapeDataString($"quorate_system_under_replicated_partitions{{system=\"{system.Name}\"}} > 1");
        await system.UntilAsync(async () =>
            (await gateways.Plain.Api.GetAsync($"{Routes.AlertPreview}?expression={rule}")).Ok().Text.Contains("\"value\":2"));

        kafka.Revoke("topic", AclOperation.Describe);
        await system.RowAsync<SystemLeader>("orders:3", row => row.State == SystemStates.Unknown);
        Assert.Equal("brokers 2, brokers_down 1", await CountsAsync(system));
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

    private async Task<string> CountsAsync(Fronted system)
    {
        var metrics = (await gateways.Plain.Api.GetAsync(Routes.Metrics)).Text;
        var found = Regex.Matches(metrics, $@"quorate_system_(brokers\w*|\w+_partitions){{.*{system.Name}.*}} (\d+)");
        return string.Join(", ", found.Select(each => $"{each.Groups[1]} {each.Groups[2]}").Order(StringComparer.Ordinal));
    }
}
