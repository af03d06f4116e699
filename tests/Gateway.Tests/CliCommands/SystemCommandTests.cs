using Quorate.Gateway.Tests.RedisData;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>The commands for an attached Redis, without their optional arguments.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class SystemCommandTests(GuardedFixture gateways) : RedisDataTestBase(gateways)
{
    [RedisFact]
    public async Task Lock_IsAcquiredRenewedAndReleased()
    {
        var redis = await StartAsync();
        var token = (await Gateways.Plain.QuorateAsync($"system acquire {Name} l --owner a")).Succeeded().Trim();
        var holder = $"{Name} l --owner a --fencing-token {token}";

        (await Gateways.Plain.QuorateAsync($"system renew {holder} --ttl 1h")).Succeeded();
        Assert.InRange((long)await redis.ExecuteAsync("PTTL", "l"), 30_001, 3_600_000);
        (await Gateways.Plain.QuorateAsync($"system acquire {Name} l --owner b")).Failed(75);

        Assert.Equal($"{token}\n", (await Gateways.Plain.QuorateAsync($"system renew {holder}")).Succeeded());
        Assert.InRange((long)await redis.ExecuteAsync("PTTL", "l"), 1, 30_000);

        (await Gateways.Plain.QuorateAsync($"system release {holder}")).Succeeded();
        Assert.Equal("0", await redis.SayAsync("EXISTS l"));
        (await Gateways.Plain.QuorateAsync($"system renew {holder}")).Failed(65);
    }

    [RedisFact]
    public async Task Value_ThatIsBinaryOrMissing_IsNotPrintedAsText()
    {
        await StartAsync();
        (await Gateways.Plain.QuorateAsync($"system get {Name} k")).Failed(66, "'k' does not exist");
        (await Gateways.Plain.QuorateAsync($"system set {Name} k /w== --base64")).Succeeded();

        (await Gateways.Plain.QuorateAsync($"system get {Name} k")).Failed(1, "Read it with --base64");
        (await Gateways.Plain.QuorateAsync($"system cas {Name} k new")).Failed(64, "either --expected or --if-absent");

        Assert.Equal("/w==\n", (await Gateways.Plain.QuorateAsync($"system get {Name} k --base64")).Succeeded());
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task ValuesAndMessages_ComeFromStandardInput()
    {
        var redis = await StartAsync();
        using var shell = new Shell(Gateways.Plain);
        using var subscriber = new RunningCommand(shell, $"system subscribe {Name} c");

        (await shell.RunAsync($"echo one | quorate system set {Name} k; echo two | quorate system cas {Name} k --expected one")).Succeeded();
        Assert.Equal("two", await redis.SayAsync("GET k"));

        await Eventually.HoldsAsync(async () => await redis.SayAsync("PUBSUB NUMSUB c") == "c\n1");
        Assert.Equal("1\n", (await shell.RunAsync($"quorate system publish {Name} c", "hello\n")).Succeeded());
        Assert.Equal("hello", await subscriber.ReadLineAsync());
        Assert.Equal(143, await subscriber.TerminateAsync());
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Records_OfSeveralBatches_AreConsumedInOrder_AndTailed()
    {
        var redis = await StartAsync();
        using var shell = new Shell(Gateways.Plain);
        string[] positions =
        [
            .. await ProduceAsync("s", [.. Enumerable.Range(1, 99).Select(number => $"{number}")]),
            .. (await shell.RunAsync($"quorate system produce {Name} s", "100\n101\n")).Succeeded().Split('\n')[..^1],
        ];
        await redis.SayAsync("XGROUP CREATE s g 0");
        using var consumer = new RunningCommand(shell, $"system consume {Name} s --group g");
        using var tail = new RunningCommand(shell, $"system tail {Name} s");

        Assert.Equal(101, positions.Length);
        foreach (var (index, position) in positions.Index())
        {
            Assert.Equal($"{position}\t-\t{index + 1}", await consumer.ReadLineAsync());
        }

        Assert.Equal(143, await consumer.TerminateAsync());
        Assert.Equal("0", (await redis.SayAsync("XPENDING s g")).Trim());
        Assert.EndsWith("\t-\tlate", await tail.RepeatUntilLineAsync(() => ProduceAsync("s", "late")));
        Assert.Equal(143, await tail.TerminateAsync());
    }
}
