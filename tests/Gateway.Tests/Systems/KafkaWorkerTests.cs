using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Client;
using Quorate.Gateway.Backends.Kafka;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Tests.Processes;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The child process that runs the Kafka client.</summary>
public sealed class KafkaWorkerTests : IDisposable
{
    private readonly StubKafka _kafka = new();
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-kafka-").FullName;

    public void Dispose()
    {
        _kafka.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [LinuxFact(Needs.Signals)]
    [Trait("Category", "Slow")]
    public async Task Worker_KilledAndFrozenWhileLocksAreTaken_IsRestarted_AndNeverOutlivesTheGateway()
    {
        _kafka.Create("orders");
        _kafka.Grant(DocumentedPermissions.Systems, "Monitor depth and lag");
        await using var gateway = await GatewayServer.StartAsync(
            _directory, "--Cluster:Embedded:Nodes=1", TestTiming.ProductionDeadlines);
        var (client, locks) = (new QuorateClient(gateway.Http), 0);
        Assert.Empty(Children());
        await client.PutSystemAsync("k", $"kafka://{_kafka.Address}");
        await UntilAsync(SystemStates.Ok);
        Assert.EndsWith($"Quorate.Gateway.dll\0{KafkaWorker.Verb}\0", Read(Worker().Id, "cmdline"));
        Assert.Contains("librdkafka", Read(Worker().Id, "maps"));

        // Each new worker is killed too, because a slow machine could miss the first backoff.
        await UntilAsync(SystemStates.Unknown, "exited with code 137", () => Children().ToList().ForEach(Signals.KillIfRunning));
        await UntilAsync(SystemStates.Ok);
        Worker().Stop();
        await UntilAsync(SystemStates.Unknown, "not respond");
        await UntilAsync(SystemStates.Ok);

        Assert.DoesNotContain("librdkafka", Read(gateway.Id, "maps"));
        await GuardedFixture.RefusedAsync(ErrorCodes.LockHeld, client.AcquireLockAsync("lock-0", new AcquireLockRequest("other")));
        using var last = Worker();
        last.Stop();
        await gateway.KillAsync();
        await Eventually.HoldsAsync(() => Read(last.Id, "cmdline") == "");

        Process Worker() => Process.GetProcessById(Children().Single());

        IEnumerable<int> Children() => Process.GetProcesses().Select(each => each.Id).Where(id => Read(id, "status").Contains($"PPid:\t{gateway.Id}\n"));

        Task UntilAsync(string state, string reason = "", Action? meanwhile = null) => Eventually.HoldsAsync(async () =>
        {
            meanwhile?.Invoke();
            await client.AcquireLockAsync($"lock-{locks++}", new AcquireLockRequest("test", TtlMs: 600_000));
            return (await client.ListSystemRowsAsync<SystemQueue>("k")).Items.SingleOrDefault()?.State == state
                && (await gateway.Http.GetStringAsync(Routes.Systems)).Contains(reason);
        });
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("missing.dll", false)]
    [InlineData("quorate.dll", true)]
    public async Task Worker_RunsInTheCommandLineTool_OrInProcessWhereNoChildStarts(string? assembly, bool isChild)
    {
        using var supervisor = new KafkaSupervisor(
            () => assembly is null ? null : new("dotnet", [Path.Combine(AppContext.BaseDirectory, assembly), KafkaWorker.Verb]),
            new ShortDelays(),
            NullLogger<KafkaSupervisor>.Instance);
        await using (var watch = SystemWatch.Of(
            "k", $"kafka://{_kafka.Address}", isKept: false, [new KafkaBackend(supervisor)], TimeProvider.System, default))
        {
            await Eventually.HoldsAsync(watch.ReadAsync);
            Assert.Equal(("broker-1", isChild), (watch.Picture.Rows[SystemFacets.Members].Single().Name, supervisor.ProcessId is not null));
        }

        await Eventually.HoldsAsync(() => supervisor.ConnectAsync().IsFaulted && supervisor.ProcessId is null);
    }

    [Fact]
    public async Task Worker_ThatRespondsButNeverEndsAnAbandonedCall_IsKilled()
    {
        var (host, ticks) = (new FakeHost(), new ManualTicks());
        var worker = new WorkerConnection(host, ticks);
        var running = Task.Run(() => worker.Run(() => { }));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => worker.CallAsync(new(FrameKind.Call, Type: "Stuck"), new(canceled: true)));
        host.Output.Write(Frame.Greeting);

        for (var second = 0; second <= WorkerConnection.MaxOverdueSeconds; second++)
        {
            var other = worker.CallAsync(new(FrameKind.Call), default);
            new Frame(FrameKind.Result, Id: second + 2).Write(host.Output);
            await other.WaitAsync(Eventually.Deadline);
            ticks.Tick!(null);
        }

        Assert.Contains("hung in Stuck", await running.WaitAsync(Eventually.Deadline));
    }

    /// <returns>Empty if the process has ended.</returns>
    private static string Read(int process, string file)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/{file}");
        }
        catch (IOException)
        {
            return "";
        }
    }

    private sealed class FakeHost : IWorkerHost
    {
        private readonly System.IO.Pipelines.Pipe _pipe = new(new(useSynchronizationContext: false));

        public BinaryWriter Output => new(_pipe.Writer.AsStream());

        public Stream Calls => Stream.Null;

        public Stream Results => _pipe.Reader.AsStream();

        public void Kill() => _pipe.Writer.Complete();

        public string Reap() => "ended.";
    }

    private sealed class ManualTicks : TimeProvider
    {
        public TimerCallback? Tick { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(Tick = callback, state, Timeout.InfiniteTimeSpan, period);
    }

    /// <summary>Shortens the backoff and the wait of an unused worker, but not the periodic check for a hang.</summary>
    private sealed class ShortDelays : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, period == Timeout.InfiniteTimeSpan ? dueTime / 100 : dueTime, period);
    }
}
