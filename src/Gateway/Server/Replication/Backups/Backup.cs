using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Core.Raft;
using Quorate.Node.Blobs;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Replication.Blobs;

namespace Quorate.Server.Replication.Backups;

/// <summary>
/// A backup is a consistent, checksummed snapshot, followed in one archive by the chunks of all blobs
/// (<see cref="BackupArchive"/>).
/// The snapshot is written to a temporary file first, so that a slow download holds up nothing and a failure is an
/// error instead of half a file.
/// </summary>
internal static class Backup
{
    public static readonly ProblemKind Partial = new(
        ErrorCodes.BackupPartial, StatusCodes.Status409Conflict, "A partial backup cannot be confirmed");

    /// <summary>When the last was made, at any gateway.</summary>
    public static readonly SharedRecords<Stamp> Last = new(RecordBudget.LastBackup);

    private const string WholeDownload = "whole";
    private const string PartialDownload = "partial";

    /// <summary>The last download of each kind that has not counted by itself.</summary>
    private static readonly SharedRecords<Stamp> Downloads = new(RecordBudget.BackupDownloads);

    /// <summary>
    /// Downloads a backup: an archive with a consistent snapshot of the entire replicated state, taken after the
    /// request arrives, and the content
    /// of all blobs. A completed download clears the <c>backup_old</c> alert, unless <c>blobs</c> or <c>record</c> is
    /// false.
    /// </summary>
    public static async Task<IResult> GetBackup(
        BackupQuery query, ClusterClient cluster, RegionBlobs region, ChunkBuffers buffers, TimeProvider time, HttpResponse answer, CancellationToken cancel)
    {
        var (frozen, membership, content) = await cluster.ReadAsync(
            state => (state.Freeze(), MembershipOf(cluster), query.Blobs ? new BackupContent(state, region, buffers, time) : null),
            cancel);
        if (content is null)
        {
            await NoteAsync(Downloads, PartialDownload);
        }
        else
        {
            await content.RequireAsync(cancel);
        }

        var snapshot = await Task.Run(() => Write(frozen, membership), cancel);
        var name = $"quorate-{frozen.AppliedIndex}";
        answer.RegisterForDispose(snapshot);
        if (content is null)
        {
            answer.ContentLength = snapshot.Length;
            return TypedResults.Stream(
                response => snapshot.CopyToAsync(response, cancel), "application/octet-stream", $"{name}.snapshot");
        }

        return TypedResults.Stream(SendAsync, "application/x-tar", $"{name}.tar");

        // A download that breaks off is no backup.
        async Task SendAsync(Stream response)
        {
            await content.WriteAsync(response, snapshot, answer.HttpContext.Abort, cancel);
            await (query.Record ? NoteAsync(Last, "") : NoteAsync(Downloads, WholeDownload));
        }

        async Task NoteAsync(SharedRecords<Stamp> records, string record)
        {
            if (!HttpMethods.IsHead(answer.HttpContext.Request.Method))
            {
                await records.TryPutAsync(
                    cluster, record, new Stamp(time.GetUtcNow()), expected: -1, CancellationToken.None);
            }
        }
    }

    /// <summary>Reports that a backup downloaded with <c>record=false</c> has been stored and verified. This clears the <c>backup_old</c> alert.</summary>
    public static async Task<NoContent> ConfirmBackup(ClusterClient cluster, TimeProvider time, CancellationToken cancel)
    {
        // Waits out an election.
        await cluster.ReadAsync(state => state.AppliedIndex, cancel);
        var counted = Last.VersionOf(cluster).Revision;
        var downloads = Downloads.Revisions(cluster);
        if (downloads.GetValueOrDefault(PartialDownload) > counted
            && downloads.GetValueOrDefault(WholeDownload) <= counted)
        {
            throw new RefusedRequestException(new ProblemResult(
                Partial, "Only backups with blobs=false were downloaded since the last one that counted. Download a whole backup."));
        }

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

    private static Membership MembershipOf(ClusterClient cluster) =>
        cluster.Links.Select(link => link.Status).OfType<Node.Hosting.NodeStatus>().MaxBy(status => status.CommitIndex.Value)?.Membership ?? Membership.Empty;
}
