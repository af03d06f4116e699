using System.Net;
using System.Security.Cryptography;
using Quorate.Client;
using Quorate.Node.Access;
using Quorate.Server.Replication.Blobs;

namespace Quorate.Gateway.Tests.Blobs;

/// <summary>A stored blob is exactly one upload, with every checksum and condition that its parts carried.</summary>
[Collection(ClusterCollection.Name)]
public sealed class UploadIdentityTests(ClusterFixture cluster) : IDisposable
{
    private const int Chunk = 1 << 20;

    private readonly HttpClient _http = new() { BaseAddress = cluster.Address };
    private readonly string _id = $"blob/{Guid.NewGuid():N}";
    private readonly byte[] _a = RandomNumberGenerator.GetBytes((2 * Chunk) + 5);
    private readonly byte[] _b = RandomNumberGenerator.GetBytes((2 * Chunk) + 5);
    private (string, string)? _upload;

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task ReplacedUpload_Fails_AndTheOneThatReplacedItCompletes()
    {
        var first = NameOf(await PartAsync(_a, 0));
        var second = NameOf(await PartAsync(_b, 0));

        (await PartAsync(_a, 1, first)).Problem(HttpStatusCode.Conflict, ErrorCodes.UploadReplaced);
        (await PartAsync(_b, 1, second)).Ok(HttpStatusCode.Accepted);
        (await PartAsync(_a, 2, first)).Problem(HttpStatusCode.Conflict, ErrorCodes.UploadReplaced);
        (await cluster.Api.SendAsync(HttpMethod.Delete, Routes.BlobUpload(_id), null, first))
            .Problem(HttpStatusCode.NotFound, ErrorCodes.UploadNotFound);
        (await cluster.Api.SendAsync(HttpMethod.Get, Routes.BlobUpload(_id), null, first))
            .Problem(HttpStatusCode.NotFound, ErrorCodes.UploadNotFound);
        (await PartAsync(_b, 2, second)).Ok(HttpStatusCode.Created);

        (await PartAsync(_a, 1, first)).Problem(HttpStatusCode.Conflict, ErrorCodes.UploadReplaced);
        Assert.Equal(_b, await ReadAsync());
    }

    [Fact]
    public async Task BlobOfOneChunk_ReplacesTheUploadInProgress()
    {
        var upload = NameOf(await PartAsync(_a, 0));

        await new QuorateClient(_http).PutBlobAsync(_id, new MemoryStream([1]));

        (await PartAsync(_a, 1, upload)).Problem(HttpStatusCode.Conflict, ErrorCodes.UploadReplaced);
        Assert.Equal([1], await ReadAsync());
    }

    [Theory]
    [InlineData("bytes 1048576-1048576/1048577", 1)]
    [InlineData("bytes */1048576", 0)]
    public async Task FurtherPart_WithoutUploadId_IsRejected(string range, int length)
    {
        (await SendAsync(new ByteArrayContent(_a[..Chunk]), ("Content-Range", $"bytes 0-{Chunk - 1}/*")))
            .Ok(HttpStatusCode.Accepted);

        var answer = await SendAsync(new ByteArrayContent(_b[..length]), ("Content-Range", range));

        answer.Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, Headers.UploadId);
        (await cluster.Api.GetAsync(Routes.Blob(_id))).Problem(HttpStatusCode.NotFound, ErrorCodes.BlobNotFound);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task ChecksumOfTheWhole_OnAnEarlierPart_IsVerifiedByTheLast(int part)
    {
        (string, string)[] checksum = [(Headers.ContentSha256, Hex(_a))];
        (await PartAsync(_a, 0, part == 0 ? checksum : [])).Ok(HttpStatusCode.Accepted);
        (await PartAsync(_a, 1, part == 1 ? checksum : [])).Ok(HttpStatusCode.Accepted);

        (await PartAsync(_b, 2)).Problem(HttpStatusCode.UnprocessableEntity, ErrorCodes.WrongChecksum, Headers.ContentSha256);

        (await cluster.Api.GetAsync(Routes.Blob(_id))).Problem(HttpStatusCode.NotFound, ErrorCodes.BlobNotFound);
    }

    [Theory]
    [InlineData(Headers.ReprDigest, "sha-256=:{0}:", "SHA256")]
    [InlineData(Headers.ReprDigest, "sha-512=:{0}:", "SHA512")]
    [InlineData(Headers.ContentDigest, "sha-256=:{0}:", "SHA256")]
    [InlineData(Headers.ContentDigest, "crc32c=:AAAAAA==:, sha-512=:{0}:", "SHA512")]
    [InlineData("Digest", "SHA-256={0}", "SHA256")]
    [InlineData("Content-MD5", "{0}", "MD5")]
    public async Task EveryChecksum_IsVerified_AlsoBesideACorrectOne(string header, string form, string algorithm)
    {
        byte[] content = [1, 2, 3];

        (await PutAsync(content, (Headers.ContentSha256, Hex(content)), Of([9])))
            .Problem(HttpStatusCode.UnprocessableEntity, ErrorCodes.WrongChecksum, header);
        (await PutAsync(content, (Headers.ContentSha256, Hex(content)), Of(content))).Ok(HttpStatusCode.Created);

        (string, string) Of(byte[] bytes) =>
            (header, form.Replace("{0}", Convert.ToBase64String(CryptographicOperations.HashData(new HashAlgorithmName(algorithm), bytes))));
    }

    [Theory]
    [InlineData(Headers.ContentDigest, "crc32c=:AAAAAA==:", Headers.ContentDigest)]
    [InlineData("Trailer", Headers.ContentDigest, Headers.ContentDigest)]
    [InlineData(Headers.UploadId, "mine", Headers.UploadId)]
    [InlineData("If-Match", "\"12\"", "If-Match")]
    public async Task HeaderThatCannotBeHonored_IsRejected(string header, string value, string field) =>
        (await PutAsync([1], (header, value))).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);

    [Fact]
    public async Task LastPart_ThatIsShorterThanItsRange_CompletesNothing()
    {
        var upload = NameOf(
            await SendAsync(new ByteArrayContent(_a[..Chunk]), ("Content-Range", $"bytes 0-{Chunk - 1}/*")));

        var last = await SendAsync(new ByteArrayContent([1]), upload, ("Content-Range", $"bytes {Chunk}-{Chunk + 9}/{Chunk + 10}"), ("Transfer-Encoding", "chunked"));

        last.Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "Content-Range");
    }

    [Fact]
    public async Task Conditions_GuardWritesDeletionsAndDownloads()
    {
        var client = new QuorateClient(_http);
        (await PutAsync([1], ("If-Match", "*"))).Problem(HttpStatusCode.PreconditionFailed, ErrorCodes.BlobChanged);
        var first = await client.ReplaceBlobAsync(_id, new MemoryStream([1]), expectedSha256: null);
        var second = await client.ReplaceBlobAsync(_id, new MemoryStream([2]), first.Sha256);

        Func<Task>[] stale =
        [
            () => client.ReplaceBlobAsync(_id, new MemoryStream([3]), expectedSha256: null),
            () => client.ReplaceBlobAsync(_id, new MemoryStream([3]), first.Sha256),
            () => client.DeleteBlobIfUnchangedAsync(_id, first.Sha256),
        ];
        foreach (var write in stale)
        {
            var problem = (await Assert.ThrowsAsync<QuorateException>(write)).Problem;
            Assert.Equal((ErrorCodes.BlobChanged, second.Sha256), (problem.Code, problem.Extensions!["sha256"].GetString()));
        }

        (await cluster.Api.SendAsync(HttpMethod.Get, Routes.Blob(_id), null, ("If-Match", first.Sha256)))
            .Problem(HttpStatusCode.PreconditionFailed, ErrorCodes.BlobChanged);
        Assert.Equal([2], await ReadAsync());
        Assert.Equal(1, (await client.DeleteBlobIfUnchangedAsync(_id, second.Sha256)).Size);
    }

    [Fact]
    public async Task Condition_OnTheFirstPart_IsCheckedAgainByTheLast()
    {
        (await PutAsync([7])).Ok(HttpStatusCode.Created);
        (await PartAsync(_a, 0, ("If-Match", "*"))).Ok(HttpStatusCode.Accepted);
        (await PartAsync(_a, 1)).Ok(HttpStatusCode.Accepted);
        (await cluster.Api.DeleteAsync(Routes.Blob(_id))).Ok();

        (await PartAsync(_a, 2)).Problem(HttpStatusCode.PreconditionFailed, ErrorCodes.BlobChanged);

        (await cluster.Api.GetAsync(Routes.Blob(_id))).Problem(HttpStatusCode.NotFound, ErrorCodes.BlobNotFound);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Fence_OnAnyPart_HoldsForTheWholeUpload(int fencedPart)
    {
        var fence = await AcquireAsync();
        (await PartAsync(_a, 0, fencedPart == 0 ? [fence] : [])).Ok(HttpStatusCode.Accepted);
        (await PartAsync(_a, 1, fencedPart == 1 ? [fence] : [])).Ok(HttpStatusCode.Accepted);
        (await cluster.Api.DeleteAsync(Routes.Lock(_id))).Ok();

        (await PartAsync(_a, 2)).Problem(HttpStatusCode.Conflict, ErrorCodes.StaleToken);
        (await PartAsync(_a, 2, await AcquireAsync())).Problem(HttpStatusCode.Conflict, ErrorCodes.StaleToken);

        (await cluster.Api.GetAsync(Routes.Blob(_id))).Problem(HttpStatusCode.NotFound, ErrorCodes.BlobNotFound);
    }

    [Fact]
    public async Task StaleFence_ReplacesNoUpload_AndAddsNoPart()
    {
        var stale = await AcquireAsync();
        (await cluster.Api.DeleteAsync(Routes.Lock(_id))).Ok();
        var fence = await AcquireAsync();
        var upload = NameOf(await PartAsync(_a, 0, fence));

        (await PartAsync(_b, 0, stale)).Problem(HttpStatusCode.Conflict, ErrorCodes.StaleToken);
        (await PutAsync(_b, stale)).Problem(HttpStatusCode.Conflict, ErrorCodes.StaleToken);
        (await PartAsync(_b, 1, stale)).Problem(HttpStatusCode.Conflict, ErrorCodes.StaleToken);

        (await PartAsync(_a, 1, upload)).Ok(HttpStatusCode.Accepted);
        (await PartAsync(_a, 2, upload, fence)).Ok(HttpStatusCode.Created);
        Assert.Equal(_a, await ReadAsync());
    }

    [Fact]
    public void StalledDownload_YieldsItsPlace_OnlyWhenAnotherNeedsIt()
    {
        var clock = new ManualClock();
        var transfers = new BlobTransfers(clock);
        var aborted = new List<int>();
        var active = Enumerable.Range(0, ChunkBuffers.MaxTransfers).Select(Begin).ToList();
        Assert.Throws<OverloadedException>(() => Begin(-1));

        clock.Advance(BlobTransfers.StalledAfter);
        active.Where((_, number) => number != 7).ToList().ForEach(transfer => transfer.Move(1));
        Assert.Empty(aborted);
        Begin(-1);

        Assert.Equal([7], aborted);
        Assert.Throws<OverloadedException>(() => Begin(-1));

        BlobTransfers.Transfer Begin(int number) =>
            transfers.Begin("eu", "blob", BlobTransferKinds.Download, 1, () => aborted.Add(number));
    }

    private async Task<(string, string)> AcquireAsync()
    {
        var grant = await cluster.Api.PostAsync($"{Routes.Lock(_id)}/acquire", """{"owner":"a","ttlMs":600000}""");
        return (Headers.Fencing, $"{Uri.EscapeDataString(_id)}:{grant.Ok()["fencingToken"]}");
    }

    private static string Hex(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content));

    private static (string, string) NameOf(Answer first) =>
        (Headers.UploadId, first.Ok(HttpStatusCode.Accepted)["upload"].GetRawText());

    private Task<Answer> PutAsync(byte[] content, params (string Name, string Value)[] headers) =>
        SendAsync(new ByteArrayContent(content), headers);

    /// <summary>A further part continues the upload that was started last, unless it names another.</summary>
    private async Task<Answer> PartAsync(byte[] content, int part, params (string Name, string Value)[] headers)
    {
        if (part > 0 && !headers.Any(header => header.Name == Headers.UploadId))
        {
            headers = [.. headers, _upload!.Value];
        }

        var from = part * Chunk;
        var to = Math.Min(from + Chunk, content.Length);
        var answer = await SendAsync(
            new ByteArrayContent(content[from..to]), [("Content-Range", $"bytes {from}-{to - 1}/{content.Length}"), .. headers]);
        if (answer.Status == HttpStatusCode.Accepted)
        {
            _upload = NameOf(answer);
        }

        return answer;
    }

    private Task<Answer> SendAsync(HttpContent body, params (string Name, string Value)[] headers)
    {
        var ofContent = headers.Where(header => header.Name is "Content-Range" or "Content-MD5").ToList();
        ofContent.ForEach(header => body.Headers.TryAddWithoutValidation(header.Name, header.Value));
        return cluster.Api.SendAsync(HttpMethod.Put, Routes.Blob(_id), body, [.. headers.Except(ofContent)]);
    }

    private Task<byte[]> ReadAsync() => _http.GetByteArrayAsync(Routes.Blob(_id));
}
