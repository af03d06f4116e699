using System.Text.Json;
using Quorate.Gateway.Operations.Health.Recency;

namespace Quorate.Gateway.Tests.Health;

[Collection(GuardedFixture.Name)]
public sealed class DeadLetterTimesTests(GuardedFixture gateways)
{
    private const string Queue = "dead-letter-times";

    [Fact]
    public async Task LargeQueue_IsReadInSteps_AndLosesNoFailure()
    {
        var client = gateways.Admin;
        var times = new DeadLetterTimes(step: 3);
        await client.PutQueueAsync(Queue, new(MaxDeliveries: 1));
        var letter = new NewQueueMessage(JsonSerializer.SerializeToElement(1));
        await client.EnqueueAsync(Queue, [.. Enumerable.Repeat(letter, 9)]);
        var taken = await client.DequeueAsync(Queue, new(Max: 9));
        var receipts = taken.Messages.Select(message => message.Receipt).ToArray();

        await client.NackAsync(Queue, new(receipts[1..8]));
        Assert.Equal([null, null, 7], ReadThrice());

        // The highest id is counted at once, and the lowest when the pass ends.
        await client.NackAsync(Queue, new([receipts[8]]));
        Assert.Equal([8, 8, 8], ReadThrice());
        await client.NackAsync(Queue, new([receipts[0]]));
        Assert.Equal([8, 8, 8], ReadThrice());
        Assert.Equal([9, 9, 9], ReadThrice());
        await client.PurgeQueueAsync(Queue, new(MessageStates.Dead));

        long?[] ReadThrice() => [Read(), Read(), Read()];

        long? Read() => gateways.Plain.Cluster.Peek(state => times.Of(state.Queues.Get(Queue)!))?.CountSince(0);
    }
}
