using Quorate.Core.Regions;
using Quorate.Logs.Regions;
using Quorate.Node.Replication.Regions;
using Quorate.Node.Transport;

namespace Quorate.Engines.Tests;

public sealed class RegionTopicTests
{
    [Fact]
    public async Task Questions_StayWithOneGatewayThatCanAnswer_AndNobodyWithoutTheSecretIsHeard()
    {
        var (topic, asked) = (new FakeLog(), new int[3]);
        using var stop = new CancellationTokenSource();
        Start("eu", "a shared secret", () => throw new RegionLinkException("not_yet", "It has only just started."));
        foreach (var (gateway, secret) in ((string[])["a shared secret", "a shared secret", "another secret"]).Index())
        {
            Start("eu", secret, () => new CopyAnswer([], [], $"{Interlocked.Increment(ref asked[gateway])}"));
        }

        var link = Start("us", "a shared secret", () => throw new InvalidOperationException()).To("eu");
        for (var page = 1; page <= 20; page++)
        {
            Assert.Equal($"{page}", (await link.CopyAsync(new("us", null, 1, 1), default)).Next);
        }

        await Eventually.HoldsAsync(() => asked is [20, 1, 0] or [1, 20, 0]);
        await stop.CancelAsync();

        RegionTopic Start(string region, string secret, Func<RegionMessage> answer)
        {
            var gateway = new RegionTopic(topic, region, ClusterSecret.Of(secret), (_, _) => Task.FromResult(answer()));
            _ = gateway.RunAsync(stop.Token);
            return gateway;
        }
    }
}
