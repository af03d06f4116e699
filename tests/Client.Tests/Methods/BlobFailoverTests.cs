using System.IO.Pipelines;
using System.Net;
using System.Security.Cryptography;

namespace Quorate.Client.Tests.Methods;

/// <summary>Transfers whose first gateway is lost. A forwarded port stands for that gateway.</summary>
[Trait("Category", "Slow")]
public sealed class BlobFailoverTests : MethodTestBase, IDisposable
{
    private static readonly byte[] Content = RandomNumberGenerator.GetBytes((3 * QuorateClient.BlobPartBytes) + 5);

    private readonly StoppablePort _first;
    private readonly HttpClient _http;
    private readonly QuorateClient _client;

    public BlobFailoverTests(MethodGateway shared)
        : base(shared)
    {
        _first = new StoppablePort(new IPEndPoint(IPAddress.Loopback, Gateway.Address.Port));
        _first.Start();
        _http = QuorateConnection.Parse($"http://127.0.0.1:{_first.Port},{Gateway.Address}").CreateHttpClient();
        _client = new QuorateClient(_http, Gateway.Token);
    }

    public void Dispose()
    {
        _http.Dispose();
        _first.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Upload_SurvivesALostResponseToEachPart(bool canSeek)
    {
        var losing = new LosingFirstResponses { InnerHandler = new SocketsHttpHandler() };
        using var http = new HttpClient(new FailoverHandler([Gateway.Address]) { InnerHandler = losing });
        http.BaseAddress = Gateway.Address;
        var content = canSeek ? new MemoryStream(Content) : PipeReader.Create(new MemoryStream(Content)).AsStream();

        var stored = await new QuorateClient(http, Gateway.Token).ReplaceBlobAsync(Name, content, expectedSha256: null);

        Assert.Equal(4, losing.Lost.Count);
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(Content)), stored.Sha256);
        Assert.True(stored.Created);
    }

    [Fact]
    public async Task Download_ContinuesAtTheSecondGateway()
    {
        await _client.PutBlobAsync(Name, new MemoryStream(Content));
        await using var download = await _client.GetBlobAsync(Name);
        var read = new byte[Content.Length];
        await download.ReadExactlyAsync(read.AsMemory(0, 1000));

        _first.Stop();
        download.Flush();
        download.ReadExactly(read, 1000, read.Length - 1000);

        Assert.True(Content.AsSpan().SequenceEqual(read));
        Assert.Equal(0, await download.ReadAsync(read));
    }

    [Fact]
    public async Task Download_SurvivesADeletion_UnlessItsConnectionIsLostToo()
    {
        await Client.PutBlobAsync(Name, new MemoryStream(Content));
        await using var intact = await Client.GetBlobAsync(Name);
        await using var interrupted = await _client.GetBlobAsync(Name);

        await Client.DeleteBlobAsync(Name);
        _first.Stop();

        Assert.Equal(SHA256.HashData(Content), await SHA256.HashDataAsync(intact));
        var error = await Assert.ThrowsAsync<IOException>(() => interrupted.CopyToAsync(Stream.Null));
        Assert.Contains("replaced or deleted", error.Message);
    }

    private sealed class LosingFirstResponses : DelegatingHandler
    {
        public HashSet<long> Lost { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancel)
        {
            var response = await base.SendAsync(request, cancel);
            if (request.Content?.Headers.ContentRange?.From is not { } from || !Lost.Add(from))
            {
                return response;
            }

            response.Dispose();
            throw new HttpRequestException("The response was lost.");
        }
    }
}
