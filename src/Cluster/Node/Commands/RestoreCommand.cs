using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Node.Blobs;
using Quorate.Node.Storage;

namespace Quorate.Node.Commands;

/// <summary>
/// Makes a data directory out of a backup: a snapshot file, or an archive that has the content of blobs as well. The node that is started with it founds a new cluster, with an id of its own: it can
/// never be taken for a member of the one that the backup is from.
/// </summary>
internal static class RestoreCommand
{
    private const int CopyBytes = 1 << 20;

    /// <exception cref="DataDirectoryException">The directory is not empty or cannot be written.</exception>
    /// <exception cref="StorageException">The disk refuses.</exception>
    public static int Run(string from, string directory, TextWriter output, string? reason = null)
    {
        if (!File.Exists(from))
        {
            return NodeCommandLine.Complain(ExitCode.Configuration, $"--from: there is no file {from}");
        }

        RequireEmpty(directory);
        var plain = BackupArchive.IsOne(from) ? null : SnapshotCheck.Of(from);
        if (plain?.Damage is { } damage)
        {
            return NodeCommandLine.Complain(ExitCode.Fault, damage);
        }

        PrivateFiles.Claim(directory);

        // Of two restores at once, the one that fails must not clear away what the other has written.
        using var held = DirectoryLock.Acquire(directory, FileOptions.DeleteOnClose);
        RequireEmpty(directory);
        if (plain is not null)
        {
            return Restore(from, plain, chunks: null, directory, output, reason);
        }

        // Inside the directory: where that is a volume, nothing beside it can be written.
        var (snapshot, code) = (Path.Combine(directory, "restoring"), ExitCode.Fault);
        try
        {
            // The content first: without it, nothing may be left that a node would start with.
            BackupArchive.ExtractSnapshot(from, snapshot);
            var chunks = new ChunkStore(new DataLayout(directory).Chunks);
            output.WriteLine($"Restored the blob content: {BackupArchive.ExtractChunks(from, chunks)} chunk(s).");
            return code = Restore(snapshot, SnapshotCheck.Of(snapshot), chunks, directory, output, reason);
        }
        catch (EndOfStreamException cut)
        {
            throw new IOException($"{from} is truncated.", cut);
        }
        finally
        {
            Disk.Delete(snapshot);
            if (code != ExitCode.Fine)
            {
                Array.ForEach(Array.FindAll(ContentOf(directory), File.Exists), Disk.Delete);
                Array.ForEach(ContentOf(directory), Disk.DeleteDirectory);
            }
        }
    }

    /// <exception cref="DataDirectoryException">It is not.</exception>
    public static void RequireEmpty(string directory)
    {
        if (Directory.Exists(directory) && ContentOf(directory).Length > 0)
        {
            throw new DataDirectoryException($"{Path.GetFullPath(directory)} is not empty. Restore into a new directory.");
        }
    }

    /// <summary>Without what a new volume has, and the lock.</summary>
    private static string[] ContentOf(string directory) => [.. Directory.EnumerateFileSystemEntries(directory).Where(entry => Path.GetFileName(entry) is not ("lost+found" or DirectoryLock.FileName))];

    private static int Restore(
        string from, SnapshotCheck backup, ChunkStore? chunks, string directory, TextWriter output, string? reason)
    {
        if (backup.Damage is not null)
        {
            return NodeCommandLine.Complain(ExitCode.Fault, backup.Damage);
        }

        if (backup.IsByzantine)
        {
            return NodeCommandLine.Complain(
                ExitCode.Configuration, "The backup is from Byzantine mode. Run 'quorate genesis create --from-backup', then 'quorate restore --genesis'.");
        }

        var meta = backup.Meta!;
        var layout = new DataLayout(directory);
        var identity = new DirectoryIdentity("", DirectoryIdentity.Draw()).Refounded();
        identity.Save(directory);
        LocalActs.Record(directory, "restore", reason);
        WriteLog(layout, meta);
        CopySnapshot(layout, meta, from);
        output.WriteLine($"restored entry {meta.Index} of term {meta.Term} into {Path.GetFullPath(directory)}, as cluster {identity.Cluster}");
        output.WriteLine($"Start one node with this directory (for an embedded node: DATA/n1). Start the other members (of "
            + $"{string.Join(", ", meta.Membership.All().Select(member => member.Name))}) with empty directories. They join automatically.");
        ReportMissingBlobs(backup, chunks, layout, output);
        return ExitCode.Fine;
    }

    /// <param name="chunks">Null if the backup is only a snapshot.</param>
    private static void ReportMissingBlobs(SnapshotCheck backup, ChunkStore? chunks, DataLayout layout, TextWriter output)
    {
        var missing = backup.Blobs.Where(blob => blob.Chunks.All().Any(chunk => chunks?.Has(chunk) != true)).ToList();
        if (missing is [var first, ..])
        {
            output.WriteLine(
                $"WARNING: This backup is partial. It lacks the content of {missing.Count} of {backup.Blobs.Count} blob(s), such as "
                + $"'{first.Id}', and reading them fails with blob_content_missing. Before you start the node, copy the 'chunks' "
                + $"directory of a former node to {Path.GetFullPath(layout.Chunks)}, or restore a whole backup instead.");
        }
    }

    // The identity says that there must be a log, and the log names the snapshot: a restore that was interrupted is refused at start and not taken for
    // an empty node. The term goes on from the backup's, for later entries must not have an earlier one.
    private static void WriteLog(DataLayout layout, SnapshotMeta meta)
    {
        using var log = WriteAheadLog.Open(layout.Log, new WalOptions(), NullLogger.Instance);
        log.Append(new HardState(meta.Term, NodeId.None, meta.Index), meta, []);
        log.Flush();
    }

    private static void CopySnapshot(DataLayout layout, SnapshotMeta meta, string from)
    {
        using var store = new SnapshotStore(layout.Snapshots, GroupId.Default, NullLogger.Instance);
        using var source = Disk.OpenRead(from);
        var buffer = new byte[CopyBytes];
        var offset = 0L;
        var done = false;
        while (!done)
        {
            var read = source.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
            done = offset + read == source.Length;
            var progress = store.ReceiveChunk(meta, offset, buffer.AsSpan(0, read), done);
            if (done != progress.Installed)
            {
                throw new StorageException($"{from} changed while it was being read. Retry when the file is complete.");
            }

            offset += read;
        }
    }
}
