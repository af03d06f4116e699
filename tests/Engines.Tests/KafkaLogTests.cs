using Quorate.Logs.Connections;
using Quorate.Logs.Logs;

namespace Quorate.Engines.Tests;

[Trait("Category", "Slow")]
public sealed class KafkaLogTests : EngineContract, IDisposable
{
    private readonly MockKafka _kafka = MockKafka.Stoppable();

    public void Dispose() => _kafka.Dispose();

    [Theory]
    [InlineData("min.insync.replicas", "1", "3")]
    [InlineData("unclean.leader.election.enable", "true", "false")]
    [InlineData("cleanup.policy", "compact,delete", "delete")]
    [InlineData("retention.ms", "604800000", "-1")]
    [InlineData("retention.bytes", "0", "-1")]
    [InlineData("max.message.bytes", "65536", "1048588")]
    public void Judge_ASettingThatLosesData_NamesIt(string name, string wrong, string right)
    {
        Assert.Contains($"{name}={wrong}", Assert.Single(KafkaEngine.Judge("t", 3, new Dictionary<string, string> { [name] = wrong })));
        Assert.Empty(KafkaEngine.Judge("t", 5, new Dictionary<string, string> { [name] = right }));
    }

    [Fact]
    public async Task Log_AfterItsLeaderMovedAwayAndBack_IsReadWithTheNewEpoch()
    {
        using var writer = Open();
        using var reader = Open();
        await writer.Snapshots.AppendAsync([1], default);
        Assert.Equal(0, await reader.Snapshots.LastAsync(default));

        foreach (var broker in (int[])[2, 3, 2])
        {
            _kafka.Elect("quorate-snapshots", 0, broker);
            Assert.Equal(0, await reader.Snapshots.LastAsync(default));
        }
    }

    [Fact]
    public async Task Log_WithASilentLeader_IsNeitherEmptyNorLost()
    {
        _kafka.Elect("quorate", 0, 2);
        using var engine = Open();
        await engine.Commands.AppendAsync([1], default);
        await engine.Commands.LastAsync(default);
        _kafka.Delay(60_000, broker: 2);

        await Task.WhenAll(
            Assert.ThrowsAnyAsync<Confluent.Kafka.KafkaException>(() => engine.Commands.LastAsync(default)),
            Assert.ThrowsAnyAsync<Confluent.Kafka.KafkaException>(() => FirstAsync(engine.Commands)));
    }

    /// <summary>The mock never responds to DescribeConfigs or CreateTopics.</summary>
    [Theory]
    [InlineData("quorate")]
    [InlineData("missing")]
    public async Task Prepare_ThatTimesOut_FailsInsteadOfGivingAdvice(string topic)
    {
        using var engine = new KafkaEngine(ConnectionString.Parse($"kafka://{_kafka.Hosts}/{topic}"));

        await Assert.ThrowsAnyAsync<Confluent.Kafka.KafkaException>(() => engine.PrepareAsync(default));
    }

    protected override ILogEngine Open() => new KafkaEngine(ConnectionString.Parse(_kafka.Log));

    protected override async Task DisturbAsync(Func<Task> progress)
    {
        await base.DisturbAsync(progress);
        foreach (var broker in (int[])[2, 3])
        {
            _kafka.Elect("quorate", 0, broker);
            await progress();
        }

        // Records are written, and their connections close before the answers.
        _kafka.Delay(50);
        await progress();
        await OutageAsync(() => Task.Delay(100));
        _kafka.Delay(0);
        await progress();
    }

    protected override async Task OutageAsync(Func<Task> meanwhile)
    {
        _kafka.SetUp(false);
        await meanwhile();
        _kafka.SetUp(true);
    }
}
