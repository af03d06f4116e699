using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Streaming;

namespace Quorate.Gateway.Tests.Streaming;

[Collection(ClusterCollection.Name)]
public sealed class PartialRetryTests(ClusterFixture cluster)
{
    [Fact]
    public async Task Retry_SendsOnlyTheRecordsThatWereCertainlyNotWritten()
    {
        var log = new FakeLog([[new("0:0"), new(null, "rejected"), new(null, "timed out", MayBeWritten: true)], [new("0:1")]]);
        var request = new ProduceRequest([.. "abc".Select(value => new NewRecord(JsonSerializer.SerializeToElement(value)))]);
        var context = new DefaultHttpContext { RequestServices = cluster.Service<IServiceProvider>() };
        context.Request.Headers[Headers.IdempotencyKey] = "partial-produce";

        foreach (var failed in (int[])[2, 1, 1])
        {
            Assert.Equal(failed, (await RecordProducer.ProduceAsync(new(new(log), TimeProvider.System, default), "s", "t", request, context)).Failed);
        }

        Assert.Equal("abcb", log.Sent);
    }

    /// <summary>A broker cannot be made to fail single records in these ways on demand.</summary>
    private sealed class FakeLog(ProduceResult[][] results) : IRecordLog
    {
        private int _calls;

        public string Sent { get; private set; } = "";

        public Task<TopicLayout?> DescribeAsync(string topic) => Task.FromResult<TopicLayout?>(new([0], []));

        public Task<ProduceResult[]> ProduceAsync(string topic, RawRecord[] records)
        {
            Sent += string.Concat(records.Select(record => (char)record.Value![0]));
            return Task.FromResult(results[_calls++]);
        }

        public Task<Dictionary<int, long>> OffsetsAsync(string topic, int[] partitions, DateTimeOffset? time) => throw new NotSupportedException();

        public Task<RecordBatch> FetchAsync(FetchRequest request) => throw new NotSupportedException();
    }
}
