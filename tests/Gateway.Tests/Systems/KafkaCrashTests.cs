using Microsoft.Extensions.Logging;
using Quorate.Gateway.Backends.Kafka;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Tests.Access;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Brokers that crash the real client process.</summary>
public sealed class KafkaCrashTests : IDisposable
{
    private readonly CapturedLog _log = new();
    private readonly LoggerFactory _loggers;
    private readonly KafkaSupervisor _supervisor;

    public KafkaCrashTests()
    {
        _loggers = new([_log]);
        _supervisor = new(
            () => new("dotnet", [Path.Combine(AppContext.BaseDirectory, "quorate.dll"), KafkaWorker.Verb]),
            TimeProvider.System, _loggers.CreateLogger<KafkaSupervisor>());
    }

    private int Crashes => _log.Lines.Count(line => line.Contains("until it restarts"));

    public void Dispose()
    {
        _supervisor.Dispose();
        _loggers.Dispose();
    }

    [Fact]
    public async Task Broker_WithoutAClusterId_IsRead()
    {
        using var kafka = new StubKafka { ClusterId = null, ListedBrokers = 2 };
        await using var watch = Watch(kafka);

        for (var poll = 0; poll < 4; poll++)
        {
            Assert.True(await watch.ReadAsync(), _log.Text);
        }

        Assert.Equal(0, Crashes);
        Assert.Equal("orders", watch.Picture.Rows[SystemFacets.Queues].Single().Name);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Kafka_ThatKeepsCrashingItsClient_LeavesAnotherReadable()
    {
        using var crashing = new StubKafka { CrashesClients = true, ListedBrokers = 2 };
        using var healthy = new StubKafka();
        await using var bad = Watch(crashing);
        await using var good = Watch(healthy);
        await Eventually.HoldsAsync(good.ReadAsync);
        await Eventually.HoldsAsync(async () => !await bad.ReadAsync() && _log.Text.Contains("further process"));
        await Eventually.HoldsAsync(good.ReadAsync);
        var before = Crashes;

        await Eventually.HoldsAsync(async () =>
        {
            await bad.ReadAsync();
            Assert.True(await good.ReadAsync(), _log.Text);
            return Crashes > before + 1;
        });
    }

    private SystemWatch Watch(StubKafka kafka)
    {
        kafka.Grant(DocumentedPermissions.Systems, "Monitor depth and lag");
        kafka.Create("orders");
        return SystemWatch.Of(
            "k", $"kafka://{kafka.Address}", isKept: false, [new KafkaBackend(_supervisor)], TimeProvider.System,
            default);
    }
}
