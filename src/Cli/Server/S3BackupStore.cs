using System.Net;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Quorate.Common.Hosting;
using Quorate.Node.Storage;

namespace Quorate.Cli;

/// <summary>
/// Backups in S3-compatible storage. The SDK finds credentials, region and endpoint. A backup passes through a temporary file, so a slow upload does not
/// block the gateway.
/// </summary>
/// <remarks>
/// The SDK's own uploader signs the body in chunks and sends the checksum as a trailer, which several stores reject. Here each request has a plain body and
/// its checksum in a header: <c>Content-MD5</c>, which all stores accept, or SHA-256 with <c>AWS_REQUEST_CHECKSUM_CALCULATION=when_supported</c>.
/// </remarks>
internal sealed class S3BackupStore(string bucket, string prefix) : BackupStore
{
    private const int MinPartBytes = 16 << 20;
    private const int MaxParts = 10_000;

    private static readonly TimeSpan AbortLimit = TimeSpan.FromSeconds(10);

    private readonly AmazonS3Client _s3 = Connect();

    private readonly bool _usesSha256 =
        string.Equals(Environment.GetEnvironmentVariable("AWS_REQUEST_CHECKSUM_CALCULATION"), "when_supported", StringComparison.OrdinalIgnoreCase);

    public override Task WriteAsync(string name, Func<Stream, Task> write, CancellationToken stop) => WithTemporaryFileAsync(async path =>
    {
        await PrivateFile.WriteAsync(path, write, BackupCheck.Verify);
        await using var file = Disk.OpenRead(path);
        await CallAsync("store", name, () => UploadAsync(file, prefix + name, stop));
        await CallAsync("verify", name, () => ReadBackAsync(file, name, stop));
    });

    public override Task ReadAsync(string name, Func<string, Task> read, CancellationToken stop) => WithTemporaryFileAsync(async path =>
    {
        await CallAsync("read", name, async () =>
        {
            using var stored = await _s3.GetObjectAsync(bucket, prefix + name, stop);
            await stored.WriteResponseStreamToFileAsync(path, append: false, stop);
        });
        await read(path);
    });

    public override Task DeleteAsync(string name, CancellationToken stop) =>
        CallAsync("delete", name, () => _s3.DeleteObjectAsync(bucket, prefix + name, stop));

    protected override async Task<List<string>> NamesAsync(CancellationToken stop)
    {
        List<string> names = [];
        await CallAsync("list", "", async () => names = await _s3.Paginators.ListObjectsV2(new() { BucketName = bucket, Prefix = prefix, Delimiter = "/" })
            .S3Objects.Select(item => item.Key[prefix.Length..]).ToListAsync(stop));
        return names;
    }

    private static AmazonS3Client Connect()
    {
        LoopbackBypass.Begin();
        try
        {
            return new(new AmazonS3Config { ForcePathStyle = true, RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED });
        }
        catch (Exception error) when (error is AmazonServiceException or AmazonClientException)
        {
            throw new ExitException(Exit.Failed, error.Message);
        }
    }

    private static async Task WithTemporaryFileAsync(Func<string, Task> use)
    {
        var folder = Directory.CreateTempSubdirectory("quorate-");
        try
        {
            await use(Path.Combine(folder.FullName, "backup.tar"));
        }
        finally
        {
            Disk.DeleteDirectory(folder.FullName);
        }
    }

    /// <summary>The SDK's credential providers throw exceptions of many types.</summary>
    private async Task CallAsync(string verb, string name, Func<Task> call)
    {
        try
        {
            await call();
        }
        catch (Exception error) when (error is not (OperationCanceledException or ExitException))
        {
            var cause = error.InnerException is AmazonServiceException inner ? $" {inner.Message}" : "";
            throw new ExitException(
                error is HttpRequestException ? Exit.Unavailable : Exit.Failed, $"Cannot {verb} s3://{bucket}/{prefix}{name}: {error.Message}{cause}");
        }
    }

    private async Task UploadAsync(FileStream file, string key, CancellationToken stop)
    {
        var buffer = new byte[Math.Min(file.Length, Math.Max(MinPartBytes, (file.Length / MaxParts) + 1))];
        if (buffer.Length == file.Length)
        {
            var (body, md5, sha256) = await ReadPartAsync(file, buffer, stop);
            await _s3.PutObjectAsync(
                new() { BucketName = bucket, Key = key, InputStream = body, MD5Digest = md5, ChecksumSHA256 = sha256, UseChunkEncoding = false }, stop);
            return;
        }

        var begin = new InitiateMultipartUploadRequest { BucketName = bucket, Key = key, ChecksumAlgorithm = _usesSha256 ? ChecksumAlgorithm.SHA256 : null };
        var upload = (await _s3.InitiateMultipartUploadAsync(begin, stop)).UploadId;
        try
        {
            List<PartETag> parts = [];
            for (var number = 1; file.Position < file.Length; number++)
            {
                var (body, md5, sha256) = await ReadPartAsync(file, buffer, stop);
                var part = new UploadPartRequest
                {
                    BucketName = bucket,
                    Key = key,
                    UploadId = upload,
                    PartNumber = number,
                    PartSize = body.Length,
                    InputStream = body,
                    MD5Digest = md5,
                    ChecksumSHA256 = sha256,
                    UseChunkEncoding = false,
                };
                parts.Add(new PartETag(number, (await _s3.UploadPartAsync(part, stop)).ETag) { ChecksumSHA256 = sha256 });
            }

            await _s3.CompleteMultipartUploadAsync(new() { BucketName = bucket, Key = key, UploadId = upload, PartETags = parts }, stop);
        }
        catch
        {
            // The store keeps and bills the parts of an unfinished upload.
            using var limit = new CancellationTokenSource(AbortLimit);
            await ((Task)_s3.AbortMultipartUploadAsync(bucket, key, upload, limit.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private async Task<(MemoryStream Body, string? Md5, string? Sha256)> ReadPartAsync(FileStream file, byte[] buffer, CancellationToken stop)
    {
        var length = await file.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, stop);
        var digest = Convert.ToBase64String(_usesSha256 ? SHA256.HashData(buffer.AsSpan(0, length)) : MD5.HashData(buffer.AsSpan(0, length)));
        return (new MemoryStream(buffer, 0, length, writable: false), _usesSha256 ? null : digest, _usesSha256 ? digest : null);
    }

    private async Task ReadBackAsync(FileStream file, string name, CancellationToken stop)
    {
        file.Position = 0;
        var expected = await SHA256.HashDataAsync(file, stop);
        try
        {
            using var stored = await _s3.GetObjectAsync(bucket, prefix + name, stop);
            var actual = await SHA256.HashDataAsync(stored.ResponseStream, stop);
            if (expected.SequenceEqual(actual))
            {
                return;
            }
        }
        catch (AmazonS3Exception denied) when (denied.StatusCode == HttpStatusCode.Forbidden)
        {
            Call.Complain($"These credentials cannot read {name} back. It is verified only by the checksums that were sent with the upload.");
            return;
        }

        // Otherwise a restore would choose it as the newest.
        await DeleteAsync(name, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        throw new InvalidDataException("The stored object differs from the uploaded backup.");
    }
}
