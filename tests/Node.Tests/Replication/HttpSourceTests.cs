using System.Text.Json;
using Quorate.Contracts;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Node.Blobs;
using Quorate.Node.Replication;
using Quorate.Node.Tests.Blobs;

namespace Quorate.Node.Tests.Replication;

/// <summary>What a read replica makes of a gateway's responses. It retries only after the exceptions of its sources.</summary>
public sealed class HttpSourceTests : IDisposable
{
    private const string Header = """{"sequence":7,"cluster":"c1"}""" + "\n";
    private const string Deletion = """{"sequence":1,"hlc":"1.0","operation":"Delete","collection":"c","key":"k"}""" + "\n";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Snapshot_OfManyEntries_IsLoadedInParts()
    {
        var entries = string.Concat(Enumerable.Repeat(Deletion, 2001));
        using var gateway = new StubHttpServer((_, _) => Header + entries + """{"sequence":7,"complete":2001}""");
        var sizes = new List<int>();

        var (sequence, cluster) = await Changes(gateway).SnapshotAsync(part => sizes.Add(part.Count), default);

        Assert.Equal([1000, 1000, 1], sizes);
        Assert.Equal(7, sequence);
        Assert.Equal(new("c1"), cluster);
    }

    [Theory]
    [InlineData("", "truncated")]
    [InlineData(Header + Deletion, "truncated")]
    [InlineData(Header + Deletion + """{"complete":2}""", "1 entries instead of 2")]
    [InlineData(Header + "[]", "invalid response")]
    [InlineData(Header + """{"complete":"yes"}""", "invalid response")]
    public async Task Snapshot_ThatIsIncompleteOrMalformed_Fails(string body, string cause)
    {
        using var gateway = new StubHttpServer((_, _) => body);

        var error = await Assert.ThrowsAsync<SyncSourceException>(() => Changes(gateway).SnapshotAsync(_ => { }, default));

        Assert.Contains(cause, error.Message);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("null")]
    [InlineData("<html>")]
    public async Task Pull_FromAnotherService_Fails(string body)
    {
        using var service = new StubHttpServer((_, _) => body);

        var error = await Assert.ThrowsAsync<SyncSourceException>(() => Changes(service).PullAsync(0, 10, default));

        Assert.Contains("invalid response", error.Message);
    }

    [Fact]
    public async Task Pull_ThroughAFailingProxy_NamesTheStatus()
    {
        using var proxy = new StubHttpServer((context, _) =>
        {
            context.Response.StatusCode = 502;
            return "<html>Bad Gateway</html>";
        });

        var error = await Assert.ThrowsAsync<SyncSourceException>(() => Changes(proxy).PullAsync(0, 10, default));

        Assert.EndsWith("responded with HTTP status 502.", error.Message);
    }

    [Fact]
    public async Task Presence_OfManyChunks_IsRequestedInParts_AndKeepsTheirOrder()
    {
        var chunks = Enumerable.Range(0, 1001).Select(_ => Chunks.Random(16).Digest).ToArray();
        Digest[] stored = [chunks[1], chunks[1000]];
        var requests = 0;
        using var gateway = new StubHttpServer((_, body) =>
        {
            Interlocked.Increment(ref requests);
            var asked = JsonSerializer.Deserialize<HasChunksRequest>(body, ContractJson.Options)!.Chunks;
            return JsonSerializer.Serialize(new { present = asked.Select(name => stored.Any(each => $"{each}" == name)) });
        });

        var present = await Content(gateway).HasAsync(chunks, default);

        Assert.Equal(chunks.Select(chunk => stored.Contains(chunk)), present);
        Assert.Equal(2, requests);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"present":[true]}""")]
    public async Task Presence_WithoutAResultForEachChunk_Fails(string body)
    {
        using var gateway = new StubHttpServer((_, _) => body);
        Digest[] chunks = [Chunks.Random(16).Digest, Chunks.Random(16).Digest];

        await Assert.ThrowsAsync<ChunkSourceException>(() => Content(gateway).HasAsync(chunks, default));
    }

    private HttpSyncSource Changes(StubHttpServer gateway) => new(_http, () => new Uri(gateway.Url), "replica");

    private HttpChunkSource Content(StubHttpServer gateway) => new(_http, () => new Uri(gateway.Url));
}
