using Confluent.Kafka;
using Quorate.Logs.Connections;

namespace Quorate.Engines.Tests;

[Trait("Category", "Slow")]
public sealed class KafkaDisposalTests
{
    [Fact]
    public async Task Dispose_DuringAMetadataCall_ClosesTheClientAfterIt()
    {
        var kafka = new KafkaConnection(ConnectionString.Parse($"kafka://127.0.0.1:{FreePort.Next()}"));
        var waiting = kafka.MetadataAsync(topic: null, TimeSpan.FromSeconds(3));

        // Both calls wait for a broker that does not exist.
        await Assert.ThrowsAsync<KafkaException>(() => kafka.MetadataAsync(topic: null, TimeSpan.FromSeconds(1)));
        kafka.Dispose();

        var error = await Record.ExceptionAsync(() => waiting);
        Assert.True(error is KafkaException or ObjectDisposedException, $"{error}");
        Assert.Throws<ObjectDisposedException>(() => kafka.Producer.Flush(TimeSpan.Zero));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => kafka.MetadataAsync(topic: null, TimeSpan.FromSeconds(1)));
    }
}
