using System.Diagnostics;
using Quorate.Client;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Demo;

namespace Quorate.Gateway.Tests.Overview;

[Trait("Category", "Slow")]
public sealed class DemoKafkaTests
{
    private const string Kafka = DemoKafka.SystemName;

    [Fact]
    public async Task Demo_HasASimulatedKafka_WithAHealthyAndALaggingGroup_AlsoAfterItsWorkerRestarts()
    {
        var time = new GatewayTime();
        await using var cluster = await ClusterFixture.StartAsync(
            time.Register, "--Demo:Enabled=true", "--Cluster:Embedded:Nodes=1");
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);
        var first = await AwaitLiveAsync(except: null);

        Assert.True(first.IsSimulated);
        Assert.All(first.Address["kafka://".Length..].Split(','), host => Assert.StartsWith("127.0.0.1:", host));
        var topics = (await client.ListSystemRowsAsync<SystemQueue>(Kafka)).Items;
        Assert.Equal(["orders", "page-views", "payments"], topics.Select(topic => topic.Name).Order());
        await time.UntilAsync(async () => (await client.ListSystemRowsAsync<SystemLag>(Kafka)).Items is
        [
            { Name: DemoKafka.LaggingGroup, Behind: > 500, BehindSeconds: > 200 },
            { Name: DemoKafka.HealthyGroup, State: SystemStates.Ok, Behind: < 100 },
        ]);
        Assert.NotEmpty((await FirstRecordsAsync()).Items);
        Assert.Contains(
            "simulated", (await cluster.Api.GetAsync(Routes.OfSystem(Kafka, "groups", DemoKafka.LaggingGroup))).Ok().Text);

        // A user confirms a reset some time after its preview, while the workload continues.
        var reset = new SystemActionRequest("payments", "latest");
        var preview = await client.PreviewSystemActionAsync(Kafka, SystemActions.ResetOffsets, DemoKafka.LaggingGroup, reset);
        var previewed = await BehindAsync();
        await time.UntilAsync(async () => await BehindAsync() >= previewed + 18);
        await client.ActOnSystemAsync(
            Kafka, SystemActions.ResetOffsets, DemoKafka.LaggingGroup, reset with { Preview = preview.Id }, "Skip the backlog");
        await time.UntilAsync(async () => await BehindAsync() < 500);

        using var worker = Process.GetProcessById(cluster.Service<KafkaSupervisor>().ProcessId!.Value);
        cluster.UseProductionTimeout();
        worker.Kill();
        await AwaitLiveAsync(except: first.Address);

        async Task<long?> BehindAsync() =>
            (await client.ListSystemRowsAsync<SystemLag>(Kafka)).Items.Single(row => row.Name == DemoKafka.LaggingGroup).Behind;

        // A read that reaches its time limit returns an empty page with a cursor.
        async Task<SystemEntries> FirstRecordsAsync()
        {
            SystemEntries? page = null;
            await Eventually.HoldsAsync(async () =>
            {
                page = await client.InspectSystemAsync(Kafka, "messages", "orders", position: page?.Next);
                return page.Items.Count > 0 || page.Next is null;
            });
            return page!;
        }

        async Task<SystemView> AwaitLiveAsync(string? except)
        {
            SystemView? view = null;
            await time.UntilAsync(() =>
            {
                view = cluster.Service<SystemSet>().Find(Kafka)?.View;
                return view is { Freshness: SystemFreshness.Live } && view.Address != except;
            });
            return view!;
        }
    }
}
