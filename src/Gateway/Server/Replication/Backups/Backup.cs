using System.Formats.Tar;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Gateway.Blobs;
using Quorate.Gateway.Hosting;
using Quorate.Node.Blobs;
using Quorate.Node.Storage;

namespace Quorate.Gateway.Backups;

/// <summary>
/// A backup is a snapshot file: consistent, checksummed, and restored by <c>quorate-node restore</c>. It is written to a temporary file first,
/// so that a slow download holds up nothing and a failure is an error instead of half a file. With blobs it stands first in an archive, and behind it
/// the chunks under the names that they have in a data directory (<see cref="BackupArchive"/>).
/// </summary>
internal static class Backup
{
    /// <summary>When the last was made, at any gateway.</summary>
    public static readonly SharedRecords<Stamp> Last = new(RecordBudget.LastBackup);

    /// <summary>
    /// Downloads a backup: a consistent snapshot of the entire replicated state, taken after the request arrives. With <c>blobs=true</c>, returns an archive
    /// file that also includes blob content. A completed download clears the <c>backup_old</c> alert, unless <c>record</c> is false.
    /// </summary>
    public static async Task<IResult> GetBackup(
        BackupQuery query, ClusterClient cluster, RegionBlobs region, ChunkBuffers buffers, TimeProvider time, HttpResponse answer, CancellationToken cancel)
    {
        var (frozen, membership, chunks) = await cluster.ReadAsync(
            state => (state.Freeze(), MembershipOf(cluster), query.Blobs ? state.Blobs.ChunksToBackUp() : []),
            cancel);
        var snapshot = await Task.Run(() => Write(frozen, membership), cancel);
        var name = $"quorate-{frozen.AppliedIndex}";
        answer.RegisterForDispose(snapshot);
        answer.ContentLength = query.Blobs ? null : snapshot.Length;
        return query.Blobs
            ? TypedResults.Stream(response => NoteAsync(WriteArchiveAsync(response, snapshot, chunks, region.Replicas, buffers, cancel)), "application/x-tar", $"{name}.tar")
            : TypedResults.Stream(response => NoteAsync(snapshot.CopyToAsync(response, cancel)), "application/octet-stream", $"{name}.snapshot");

        // A download that breaks off is no backup.
        async Task NoteAsync(Task sending)
        {
            await sending;
            if (query.Record && !HttpMethods.IsHead(answer.HttpContext.Request.Method))
            {
                await Last.TryPutAsync(cluster, "", new Stamp(time.GetUtcNow()), expected: -1, CancellationToken.None);
            }
        }
    }

    /// <summary>Reports that a backup downloaded with <c>record=false</c> has been stored and verified. This clears the <c>backup_old</c> alert.</summary>
    public static async Task<NoContent> ConfirmBackup(ClusterClient cluster, TimeProvider time, CancellationToken cancel)
    {
        // Waits out an election.
        await cluster.ReadAsync(state => state.AppliedIndex, cancel);
        return await Last.TryPutAsync(cluster, "", new Stamp(time.GetUtcNow()), expected: -1, cancel) is true
            ? TypedResults.NoContent()
            : throw new RefusedRequestException(new ProblemResult(ApiProblems.NoQuorum, "The cluster cannot record the backup: it has no quorum, or is full."));
    }

    private static FileStream Write(FrozenState frozen, Membership membership)
    {
        var directory = Directory.CreateTempSubdirectory("quorate-backup-").FullName;
        var path = directory + ".snapshot";
        try
        {
            using var store = new SnapshotStore(directory, GroupId.Default, NullLogger.Instance);
            store.Save(frozen, membership);

            // Windows cannot always delete a directory with an open file, so the file leaves it first.
            Disk.Move(Directory.EnumerateFiles(directory).Single(), path, overwrite: false);
            return Disk.OpenRead(path, 1 << 16);
        }
        finally
        {
            // The open file remains readable until the download ends.
            Disk.Delete(path);
            Disk.DeleteDirectory(directory);
        }
    }

    /// <summary>A chunk that no node has is left out: a restored node says what it lacks, and nothing else is lost for it.</summary>
    private static async Task WriteArchiveAsync(
        Stream response, FileStream snapshot, SortedSet<Digest> chunks, ChunkReplicas nodes, ChunkBuffers buffers, CancellationToken cancel)
    {
        var buffer = buffers.Rent();
        try
        {
            await using var archive = new TarWriter(response, leaveOpen: true);
            await using (snapshot)
            {
                await archive.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, BackupArchive.Snapshot) { DataStream = snapshot }, cancel);
            }

            foreach (var chunk in chunks)
            {
                if (await nodes.FetchAsync(chunk, buffer.Whole, cancel) is { } length)
                {
                    using var content = new MemoryStream(buffer.Array, 0, length, writable: false);
                    await archive.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, BackupArchive.NameOf(chunk)) { DataStream = content }, cancel);
                }
            }
        }
        finally
        {
            buffer.Release();
        }
    }

    private static Membership MembershipOf(ClusterClient cluster) =>
        cluster.Links.Select(link => link.Status).OfType<Node.Hosting.NodeStatus>().MaxBy(status => status.CommitIndex.Value)?.Membership ?? Membership.Empty;
}
