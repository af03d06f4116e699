using System.Text.RegularExpressions;
using Quorate.Common.Problems;
using Quorate.Node.Storage;

namespace Quorate.Cli;

/// <summary>Where backups are kept: a directory, or a folder in S3-compatible storage.</summary>
internal abstract partial class BackupStore
{
    public static BackupStore At(string place) => place.Split('/', 4) is ["s3:", "", var bucket, .. var rest]
        ? new S3BackupStore(bucket, rest is [{ Length: > 0 } folder] ? folder.TrimEnd('/') + "/" : "")
        : new Folder(place);

    public static string NewName() => NameAt(DateTime.UtcNow);

    /// <summary>
    /// Whether a backup is dated in the future. Its clock or this one is wrong, so its age is unknown.
    /// </summary>
    public static bool IsFromTheFuture(string name) =>
        string.CompareOrdinal(name, NameAt(DateTime.UtcNow + WrongClock.MaxSkew)) > 0;

    /// <summary>Newest first. Whatever else lies there is left alone.</summary>
    public async Task<List<string>> BackupsAsync(CancellationToken stop) =>
        [.. (await NamesAsync(stop)).Where(name => OwnName().IsMatch(name)).OrderDescending(StringComparer.Ordinal)];

    /// <summary>Stores a backup and verifies what was stored. An incomplete or corrupt backup is not kept.</summary>
    public abstract Task WriteAsync(string name, Func<Stream, Task> write, CancellationToken stop);

    /// <param name="read">Gets the path of a file.</param>
    public abstract Task ReadAsync(string name, Func<string, Task> read, CancellationToken stop);

    public abstract Task DeleteAsync(string name, CancellationToken stop);

    /// <summary>Deletes the unfinished files that killed backups have left.</summary>
    public virtual void DeleteAbandoned()
    {
    }

    protected abstract Task<List<string>> NamesAsync(CancellationToken stop);

    private static string NameAt(DateTime at) => FormattableString.Invariant($"quorate-{at:yyyyMMdd'T'HHmmssfff}Z.tar");

    [GeneratedRegex(@"^quorate-\d{8}T\d{9}Z\.tar$")]
    private static partial Regex OwnName();

    /// <summary>The name under which <see cref="PrivateFile"/> writes a backup.</summary>
    [GeneratedRegex(@"^quorate-\d{8}T\d{9}Z\.tar\.\d+\.partial$")]
    private static partial Regex OwnPartialName();

    private sealed class Folder(string path) : BackupStore
    {
        /// <summary>A newer file can belong to a backup that is still running.</summary>
        private static readonly TimeSpan AbandonedAfter = TimeSpan.FromDays(1);

        public override Task WriteAsync(string name, Func<Stream, Task> write, CancellationToken stop) =>
            PrivateFile.WriteAsync(Path.Combine(path, name), write, BackupCheck.Verify);

        public override Task ReadAsync(string name, Func<string, Task> read, CancellationToken stop) => read(Path.Combine(path, name));

        public override Task DeleteAsync(string name, CancellationToken stop) => Task.Run(() => Disk.Delete(Path.Combine(path, name)), stop);

        public override void DeleteAbandoned()
        {
            var cutoff = DateTime.UtcNow - AbandonedAfter;
            foreach (var file in new DirectoryInfo(path).GetFiles())
            {
                if (OwnPartialName().IsMatch(file.Name) && file.LastWriteTimeUtc < cutoff)
                {
                    Disk.Delete(file.FullName);
                }
            }
        }

        protected override Task<List<string>> NamesAsync(CancellationToken stop) =>
            Task.FromResult(new DirectoryInfo(path).EnumerateFiles().Select(file => file.Name).ToList());
    }
}
