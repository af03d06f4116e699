using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Client.Tests.Coordination;

namespace Quorate.Client.Tests.Methods;

public sealed class BlobTests(MethodGateway shared) : MethodTestBase(shared)
{
    private const int Part = QuorateClient.BlobPartBytes;

    [Theory]
    [InlineData(0)]
    [InlineData(Part)]
    [InlineData(Part + 1)]
    [InlineData(2 * Part)]
    [Trait("Category", "Slow")]
    public Task Upload_WithoutProgress_StoresEveryPart(int size) => UploadAsync(Client, size);

    [Theory]
    [InlineData(0)]
    [InlineData(Part)]
    [InlineData(Part + 1)]
    [Trait("Category", "Slow")]
    public async Task PutAndReplace_OfAStreamThatCannotSeek_StoreAllOfIt(int size)
    {
        var content = RandomNumberGenerator.GetBytes(size);

        var put = await Client.PutBlobAsync(Name, PipeReader.Create(new MemoryStream(content)).AsStream());
        var replaced = await Client.ReplaceBlobAsync(
            Name, PipeReader.Create(new MemoryStream([.. content, 1])).AsStream(), put.Sha256);

        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(content)), put.Sha256);
        Assert.Equal(SHA256.HashData([.. content, 1]), SHA256.HashData(await DownloadAsync(Client)));
        await Client.DeleteBlobIfUnchangedAsync(Name, replaced.Sha256);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Upload_ThatAnotherOneReplaces_FailsAndLeavesTheOtherIntact()
    {
        var slow = new Pipe(new PipeOptions(pauseWriterThreshold: 0));
        await slow.Writer.WriteAsync(new byte[Part]);
        var progress = new ProgressList();
        var first = Client.UploadBlobAsync(Name, slow.Reader.AsStream(), Part + 1, progress: progress);
        await Eventually.HoldsAsync(() => progress.Count == 1);
        var content = RandomNumberGenerator.GetBytes(Part + 1);
        await Client.UploadBlobAsync(Name, new MemoryStream(content), content.Length);

        await slow.Writer.WriteAsync(new byte[1]);

        await RejectedAsync(ErrorCodes.UploadReplaced, first);
        Assert.Equal(SHA256.HashData(content), SHA256.HashData(await DownloadAsync(Client)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Upload_InTheApplicationsProcess_StoresEveryPart()
    {
        using var data = new TempDirectory();
        await using var application = Application.Start($"Cluster:DataDirectory={data.Path}");

        await UploadAsync(application.GetRequiredService<QuorateClient>(), Part + 1);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Upload_WithFailover_ReportsEachPart_AndKeepsTheContentType()
    {
        using var http = QuorateConnection.Parse(Gateway.Address.ToString()).CreateHttpClient();
        var progress = new ProgressList();

        await new QuorateClient(http, Gateway.Token)
            .UploadBlobAsync(Name, new MemoryStream(new byte[Part + 5]), Part + 5, "video/mp4", "a test", progress);

        var stored = Assert.Single((await Client.ListBlobsAsync(Name)).Items);
        Assert.Equal([Part, Part + 5], progress);
        Assert.Equal((Part + 5, "video/mp4"), (stored.Size, stored.ContentType));
    }

    [Fact]
    public async Task Blob_IsDescribedByHead_AndItsChunkIsPresent()
    {
        var written = await Client.PutBlobAsync(Name, new MemoryStream(RandomNumberGenerator.GetBytes(100)), "image/png");
        string[] chunks = [written.Sha256, new string('0', 64)];

        var head = (await Gateway.Api.SendAsync(HttpMethod.Head, Routes.Blob(Name))).Ok();
        var found = (await Gateway.Api.PostAsync(Routes.HasChunks, JsonSerializer.Serialize(new { chunks }))).Ok();

        Assert.Equal((100, "image/png"), (head.ContentHeaders.ContentLength, head.ContentHeaders.ContentType?.MediaType));
        Assert.Equal("[true,false]", found["present"].GetRawText());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Upload_OfAStreamThatEndsEarly_CanBeInspectedAndAborted_AndLeavesTheOldBlob()
    {
        await Client.PutBlobAsync(Name, new MemoryStream([7]));

        await Assert.ThrowsAsync<EndOfStreamException>(
            () => Client.UploadBlobAsync(Name, new MemoryStream(new byte[Part]), Part + 1));

        var upload = await Client.GetBlobUploadAsync(Name);
        Assert.Equal((Part, Part + 1), (upload.Received, upload.Size));
        await Client.AbortBlobUploadAsync(Name);
        await RejectedAsync(ErrorCodes.UploadNotFound, Client.GetBlobUploadAsync(Name));
        Assert.Equal([7], await DownloadAsync(Client));
    }

    private async Task UploadAsync(QuorateClient client, int size)
    {
        var content = RandomNumberGenerator.GetBytes(size);
        var digest = SHA256.HashData(content);

        var written = await client.UploadBlobAsync(Name, new MemoryStream(content), size);

        Assert.Equal((size, Convert.ToHexStringLower(digest)), (written.Size, written.Sha256));
        Assert.Equal(digest, SHA256.HashData(await DownloadAsync(client)));
        Assert.Equal(size, (await client.DeleteBlobAsync(Name)).Size);
    }

    private async Task<byte[]> DownloadAsync(QuorateClient client)
    {
        using var copy = new MemoryStream();
        await using var content = await client.GetBlobAsync(Name);
        await content.CopyToAsync(copy);
        return copy.ToArray();
    }

    /// <summary>Unlike <see cref="Progress{T}"/>, it keeps the order of the reports.</summary>
    private sealed class ProgressList : List<long>, IProgress<long>
    {
        public void Report(long value) => Add(value);
    }
}
