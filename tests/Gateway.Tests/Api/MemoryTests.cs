using System.Net;
using System.Text;
using Quorate.Gateway.Tests.Blobs;
using Quorate.Gateway.Tests.Http;
using Quorate.Gateway.Tests.Processes;

namespace Quorate.Gateway.Tests.Api;

/// <summary>The memory that large requests take. These tests measure the whole process, so no other test may run beside them.</summary>
[Collection(Alone.Name)]
public sealed class MemoryTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    private const int Chunk = 1 << 20;

    /// <summary>A gigabyte in one megabyte: what comes out counts, and no more of it than the limit is ever unpacked.</summary>
    [Theory]
    [InlineData("gzip")]
    [InlineData("br")]
    public async Task PackedBody_ThatUnpacksToMoreThanTheLimit_IsRefusedWithoutTheMemory(string encoding)
    {
        using var bomb = new MemoryStream();
        await using (var packer = BodyTests.Packer(bomb, encoding))
        {
            await packer.WriteAsync("{\"value\":\""u8.ToArray());
            var part = Encoding.ASCII.GetBytes(new string('x', 1 << 20));
            for (var i = 0; i < 256; i++)
            {
                await packer.WriteAsync(part);
            }
        }

        var before = GC.GetTotalAllocatedBytes();
        var body = ApiClient.Json(bomb.ToArray());
        body.Headers.ContentEncoding.Add(encoding);
        (await cluster.Api.SendAsync(HttpMethod.Put, Routes.Key("bomb"), body))
            .Problem(HttpStatusCode.RequestEntityTooLarge, ErrorCodes.PayloadTooLarge, "body");

        Assert.InRange(GC.GetTotalAllocatedBytes() - before, 0, 64 << 20);
    }

    [Fact, Trait("Category", "Slow")]
    [Trait("Category", "Extended")]
    public async Task Put_ManyAtOnce_TakesTheMemoryOfTheirChunksOnly()
    {
        const int Uploads = 48;
        const int Size = 12 * Chunk;
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var content = BlobFaultTests.Content(Size);
        await BlobFaultTests.PutAsync(http, "first", content);
        var before = GC.GetTotalMemory(forceFullCollection: true);
        using var stop = new CancellationTokenSource();
        var peak = Task.Run(async () =>
        {
            var highest = 0L;
            while (!stop.IsCancellationRequested)
            {
                highest = Math.Max(highest, GC.GetTotalMemory(forceFullCollection: true));
                await Task.Delay(20);
            }

            return highest;
        });

        await Task.WhenAll(Enumerable.Range(0, Uploads).Select(i => BlobFaultTests.PutAsync(http, $"blob{i}", content)));

        await stop.CancelAsync();
        Assert.InRange(await peak - before, long.MinValue, 256L * Chunk);
        Assert.Equal((Uploads + 1) * (long)Size, cluster.Cluster.Peek(state => state.Blobs.Bytes));
        Assert.Equal(12, cluster.Cluster.Peek(state => state.Blobs.DistinctChunks));
    }
}
