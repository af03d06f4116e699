using System.Diagnostics;
using Quorate.Client;
using Quorate.Gateway.Tests.Streaming;
using Xunit.Abstractions;

namespace Quorate.Gateway.Tests.KafkaFaults;

/// <summary>
/// Two gateways keep their log in a Kafka and serve one of its topics, while the brokers suffer faults in a seeded order. Each
/// round has every fault once. Rounds repeat for <c>QUORATE_TEST_KAFKA_MINUTES</c>, and <c>QUORATE_TEST_KAFKA_SEED</c> selects
/// the order.
/// </summary>
[Trait("Category", "Slow")]
public sealed class KafkaLedgerTests(ITestOutputHelper output)
{
    private const int MaxBurst = 1000;

    /// <summary>The documented bound, counted from the moment at which Kafka is healthy.</summary>
    private static readonly TimeSpan MaxRecovery = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Gateways_UnderBrokerFaults_LoseNothing_ReportWhatTheySkip_AndRecover()
    {
        var seed = int.Parse(FaultyKafka.Setting("_SEED") ?? "1");
        var duration = TimeSpan.FromMinutes(int.Parse(FaultyKafka.Setting("_MINUTES") ?? "0"));
        var random = new Random(seed);
        await using var kafka = FaultyKafka.Start();
        await kafka.CreateTopicAsync(2);
        var system = $"kafka://{kafka.Hosts.Split(',')[0]}?allow=produce,consume,tail,reset-offsets,delete-offsets,delete-group";
        string[] settings =
            [$"--Cluster:Log={kafka.Log}", $"--Systems:events={system}", TestTiming.ProductionDeadlines];
        await using var first = await ClusterFixture.StartAsync(settings);
        await using var second = await ClusterFixture.StartAsync(settings);
        await Task.WhenAll(RecordGateways.UntilReadAsync(first), RecordGateways.UntilReadAsync(second));
        using HttpClient near = new() { BaseAddress = first.Address }, far = new() { BaseAddress = second.Address };
        var ledger = new Ledger(kafka);
        QuorateClient[] gateways = [new(near), new(far)];
        var variations = new Variations(gateways, kafka, ledger);

        await using (var workload = new Workload(gateways, kafka, ledger, await kafka.CreateOtherAsync(partitions: 1)))
        {
            Assert.Empty(await workload.RecoverAsync(2 * Eventually.Deadline));
            var running = Stopwatch.StartNew();
            do
            {
                var faults = kafka.Faults;
                random.Shuffle(faults);
                foreach (var fault in faults)
                {
                    var what = await (fault switch
                    {
                        Fault.RecreateTopic => RecreateAsync(kafka, ledger, workload, random.Next(1, 5)),
                        Fault.LoseNamedBroker => LoseNamedBrokerAsync(kafka, ledger, workload),
                        Fault.StartWhileFrozen => StartWhileFrozenAsync(kafka, settings[0]),
                        Fault.UncleanElection => variations.ElectUncleanlyAsync(random),
                        Fault.Backlog => WithLongTimeoutsAsync(() => variations.ConsumeBacklogAsync(random)),
                        Fault.Undo => WithLongTimeoutsAsync(() => variations.UndoAsync(random)),
                        _ => kafka.InjectAsync(fault, random),
                    });
                    await RecoverAsync($@"{running.Elapsed:hh\:mm\:ss} {fault} {what}", kafka, ledger, workload);
                }
            }
            while (running.Elapsed < duration && ledger.Violations.IsEmpty);

            await workload.WhilePausedAsync(() => Task.Run(ledger.CheckStored));
            var written = ledger.Records.ToList();
            ledger.Require(await workload.RecoverAsync(MaxRecovery), "have not caught up");
            ledger.CheckRead(written, workload.LiveTail, isExact: true);
            ledger.CheckRead(written, workload.ResumingTail, isExact: true);
            ledger.CheckRead(written, workload.Consumer, isExact: false);
            output.WriteLine(
                $"The quiet group received its acknowledged record again {workload.ReportedReturns} times, with a warning.");
        }

        first.UseLongTimeout();
        second.UseLongTimeout();

        // A new gateway has only what is in the log.
        await using var third = await ClusterFixture.StartAsync(settings[0]);
        foreach (var gateway in (ClusterFixture[])[first, second, third])
        {
            var lost =
                await gateway.Cluster.ReadAsync(state => ledger.Keys.Where(key => state.Kv.Get(key) is null).ToList(), default);
            ledger.Require(lost, "are missing from the cluster");
        }

        output.WriteLine($"Seed {seed}: {ledger.Records.Count} records and {ledger.Keys.Count} keys were acknowledged.");
        Assert.True(
            ledger.Violations.IsEmpty, $"QUORATE_TEST_KAFKA_SEED={seed}\n{string.Join('\n', ledger.Violations.Distinct())}");

        async Task<string> WithLongTimeoutsAsync(Func<Task<string>> stepWithoutAFault)
        {
            first.UseLongTimeout();
            second.UseLongTimeout();
            var description = await stepWithoutAFault();
            first.UseProductionTimeout();
            second.UseProductionTimeout();
            return description;
        }
    }

    /// <summary>
    /// The old topic ends with unread records. The new one is longer, so the offsets of the readers exist in it too.
    /// </summary>
    private static async Task<string> RecreateAsync(FaultyKafka kafka, Ledger ledger, Workload workload, int partitions)
    {
        await workload.WhilePausedAsync(async () =>
        {
            await ledger.WriteAsync(2);
            await Task.Run(ledger.CheckStored);
            var length = ledger.Current.Max(entry => entry.Offset) + 1;
            ledger.Incarnation++;
            workload.LastPartition = 0;
            await kafka.CreateTopicAsync(partitions);
            await ledger.WriteAsync(Math.Min(length + 3, MaxBurst));
        });
        return $"with {partitions} partitions";
    }

    private static async Task<string> LoseNamedBrokerAsync(FaultyKafka kafka, Ledger ledger, Workload workload)
    {
        await kafka.WithoutFirstAsync(isFrozen: false, async () =>
            ledger.Require(await workload.RecoverAsync(2 * MaxRecovery), "did not recover without the named broker"));
        return "until all clients had recovered";
    }

    private static async Task<string> StartWhileFrozenAsync(FaultyKafka kafka, string log)
    {
        await kafka.WithoutFirstAsync(isFrozen: true, async () =>
        {
            await using var gateway = await ClusterFixture.StartAsync(log);
            await gateway.Cluster.ReadAsync(state => state.AppliedIndex, default);
        });
        return "of a third gateway";
    }

    private async Task RecoverAsync(string fault, FaultyKafka kafka, Ledger ledger, Workload workload)
    {
        var sinceFault = Stopwatch.StartNew();
        await kafka.UntilHealthyAsync();
        var sinceHealthy = Stopwatch.StartNew();
        ledger.Require(await workload.RecoverAsync(MaxRecovery), $"did not recover after {fault}");
        workload.LastPartition = kafka.Partitions - 1;
        output.WriteLine(
            $"{fault}: recovered {sinceFault.Elapsed.TotalSeconds:F1} s after the fault, {sinceHealthy.Elapsed.TotalSeconds:F1} s after Kafka");
    }
}
