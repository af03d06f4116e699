using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Health;

[Collection(GuardedFixture.Name)]
public sealed class ConsumerPresenceTests(GuardedFixture gateways)
{
    private const string Queue = "presence/busy";

    private QuorateClient Admin => gateways.Admin;

    [Fact]
    public async Task Consumer_IsPresent_WhileItHoldsAMessage_AndForAMinuteAfterItsAck()
    {
        await Admin.PutQueueAsync(Queue, new QueueConfiguration());
        await Admin.EnqueueAsync(Queue, [new(JsonElement.Parse("1")), new(JsonElement.Parse("2"))]);
        var taken = await Admin.DequeueAsync(Queue, new(Max: 1, VisibilityMs: 600_000));
        var requestedAt = (await Admin.GetQueueAsync(Queue)).Consumers[0].LastSeen;

        Assert.False(IsUnattended(requestedAt.AddMinutes(5)));

        await Eventually.HoldsAsync(() => DateTimeOffset.UtcNow > requestedAt.AddMilliseconds(200));
        await Admin.AckAsync(Queue, [taken.Messages[0].Receipt!]);
        var consumer = (await Admin.GetQueueAsync(Queue)).Consumers[0];
        Assert.False(IsUnattended(consumer.LastSeen.AddSeconds(60.1)));
        Assert.True(IsUnattended(consumer.LastActiveAt!.Value.AddSeconds(61)));
        await Admin.DeleteQueueAsync(Queue);
    }

    private bool IsUnattended(DateTimeOffset now)
    {
        var rules = new QueueRules(gateways.Plain.Cluster, gateways.Plain.Service<TrendSet>());
        var facts = (QueueRules.Facts)rules.Read(now)! with { Now = now };
        return QueueRules.Unattended(facts).Any(found => found.Target.Subject == Queue);
    }
}
