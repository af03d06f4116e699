using System.Text.RegularExpressions;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Transfer;

namespace Quorate.Cli;

/// <summary>Where backups are kept: a directory, or a folder in S3-compatible storage.</summary>
internal abstract partial class BackupStore
{
    public static BackupStore At(string place) => place.Split('/', 4) is ["s3:", "", var bucket, .. var rest]
        ? new Bucket(bucket, rest is [{ Length: > 0 } folder] ? folder.TrimEnd('/') + "/" : "")
        : new Folder(place);

    public static string NewName() => FormattableString.Invariant($"quorate-{DateTime.UtcNow:yyyyMMdd'T'HHmmssfff}Z.tar");

    /// <summary>Newest first. Whatever else lies there is left alone.</summary>
    public async Task<List<string>> BackupsAsync(CancellationToken stop) => await NamesAsync().Where(name => OwnName().IsMatch(name)).OrderDescending(StringComparer.Ordinal).ToListAsync(stop);

    /// <summary>It is there whole, or not at all.</summary>
    public abstract Task WriteAsync(string name, Func<Stream, Task> write, CancellationToken stop);

    /// <param name="read">Gets the path of a file.</param>
    public abstract Task ReadAsync(string name, Func<string, Task> read, CancellationToken stop);

    public abstract Task DeleteAsync(string name, CancellationToken stop);

    protected abstract IAsyncEnumerable<string> NamesAsync();

    [GeneratedRegex(@"^quorate-\d{8}T\d{9}Z\.tar$")]
    private static partial Regex OwnName();

    private sealed class Folder(string path) : BackupStore
    {
        public override Task WriteAsync(string name, Func<Stream, Task> write, CancellationToken stop) => PrivateFile.WriteAsync(Path.Combine(path, name), write);

        public override Task ReadAsync(string name, Func<string, Task> read, CancellationToken stop) => read(Path.Combine(path, name));

        public override Task DeleteAsync(string name, CancellationToken stop) => Task.Run(() => File.Delete(Path.Combine(path, name)), stop);

        protected override IAsyncEnumerable<string> NamesAsync() => new DirectoryInfo(path).EnumerateFiles().Select(file => file.Name).ToAsyncEnumerable();
    }

    /// <summary>Credentials, region and endpoint are found as by every AWS tool. A backup passes through a temporary file, so a slow upload does not hold up the gateway.</summary>
    private sealed class Bucket(string bucket, string prefix) : BackupStore
    {
        // What servers other than Amazon's understand too.
        private readonly AmazonS3Client _s3 = new(new AmazonS3Config { ForcePathStyle = true, RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED });

        public override Task WriteAsync(string name, Func<Stream, Task> write, CancellationToken stop) => TransferAsync(async (transfer, file) =>
        {
            await PrivateFile.WriteAsync(file, write);
            await transfer.UploadAsync(file, bucket, prefix + name, stop);
        });

        public override Task ReadAsync(string name, Func<string, Task> read, CancellationToken stop) => TransferAsync(async (transfer, file) =>
        {
            await transfer.DownloadAsync(file, bucket, prefix + name, stop);
            await read(file);
        });

        public override Task DeleteAsync(string name, CancellationToken stop) => _s3.DeleteObjectAsync(bucket, prefix + name, stop);

        protected override IAsyncEnumerable<string> NamesAsync() =>
            _s3.Paginators.ListObjectsV2(new() { BucketName = bucket, Prefix = prefix, Delimiter = "/" }).S3Objects.Select(item => item.Key[prefix.Length..]);

        private async Task TransferAsync(Func<TransferUtility, string, Task> move)
        {
            var folder = Directory.CreateTempSubdirectory("quorate-");
            try
            {
                using var transfer = new TransferUtility(_s3);
                await move(transfer, Path.Combine(folder.FullName, "backup.tar"));
            }
            finally
            {
                folder.Delete(recursive: true);
            }
        }
    }
}
