using Quorate.Node.Diagnostics;
using Quorate.Node.Storage;

namespace Quorate.Node.Hosting;

/// <summary>Puts log and snapshot together again when a node starts.</summary>
internal static class Recovery
{
    /// <exception cref="StorageException">Entries between the snapshot and the log are missing, or the snapshot cannot be read.</exception>
    public static (RestoredState Raft, ClusterState State) Restore(
        RaftHostOptions options, WriteAheadLog log, SnapshotStore snapshots, ILogger logger)
    {
        var (latest, state) = LoadLatest(snapshots);
        return (Restore(options, log, latest, logger), state);
    }

    private static (SnapshotMeta? Meta, ClusterState State) LoadLatest(SnapshotStore snapshots)
    {
        try
        {
            using var reader = snapshots.TryOpenLatest(verifyFirst: false);
            return (reader?.Meta, reader is null ? new ClusterState() : StateSnapshot.Read(reader.Records()));
        }
        catch (Exception error) when (error is FormatException or IOException)
        {
            // The store sets a corrupt file aside and opens the one before it, or reports why it cannot read the file.
            using var reader = snapshots.TryOpenLatest();
            return (reader?.Meta, ReadState(reader));
        }
    }

    /// <param name="latest">The newest usable snapshot; null when there is none.</param>
    /// <exception cref="StorageException">Entries between the snapshot and the log are missing.</exception>
    public static RestoredState Restore(RaftHostOptions options, WriteAheadLog log, SnapshotMeta? latest, ILogger logger)
    {
        var recovered = log.RecoverFrom(latest?.Index ?? LogIndex.Zero);
        var snapshot = latest ?? Founding(options, log);
        var entries = recovered.After(snapshot);
        if (!FitsLog(snapshot, recovered))
        {
            // A crash fell between a snapshot and what the log says of it. The snapshot was durable first, and it is committed
            // state: whatever the log holds beside it was not.
            NodeLog.LogReplaced(logger, options.Raft.Id.Value, snapshot.Index.Value, recovered.LastIndex.Value);
            log.Append(null, snapshot, []);
            log.Flush();
            entries = [];
        }

        var promised = Believable(recovered, logger);
        log.ReleaseRecovered();
        return new RestoredState(promised, snapshot, entries);
    }

    /// <summary>
    /// Earlier versions took over whatever term a stranger named, and had no leader ever after. Such a term goes back to one that is still
    /// later than any that a vote was given in.
    /// </summary>
    /// <exception cref="StorageException">Entries were written in such a term.</exception>
    private static HardState Believable(RecoveredLog recovered, ILogger logger)
    {
        var state = recovered.HardState with { VotedFor = Named(recovered.HardState.VotedFor) };
        var highest = Reach.HighestTerm(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        if (state.Term <= highest)
        {
            return state;
        }

        if (recovered.Entries.Count > 0 && recovered.Entries[^1].Term > highest)
        {
            throw new StorageException(
                $"the log in {recovered.Directory} has entries of the implausibly high term {recovered.Entries[^1].Term}, probably from an unauthenticated "
                    + $"peer. Restore the cluster from a backup.");
        }

        StorageLog.TermTakenBack(logger, recovered.Directory, state.Term.Value, highest.Value);
        return state with { Term = highest, VotedFor = NodeId.None };
    }

    private static NodeId Named(NodeId node) => node.IsNone ? NodeId.None : node;

    /// <summary>Whether the log goes on from the snapshot: what stands in it otherwise was never committed.</summary>
    public static bool FitsLog(SnapshotMeta snapshot, RecoveredLog recovered)
    {
        if (recovered.LastIndex < snapshot.Index)
        {
            return false;
        }

        foreach (var entry in recovered.Entries)
        {
            if (entry.Index == snapshot.Index)
            {
                return entry.Term == snapshot.Term;
            }
        }

        return true;
    }

    // The members a cluster is founded with are remembered in the log from the first start on: changing the configuration later
    // must not change who has voted.
    private static SnapshotMeta Founding(RaftHostOptions options, WriteAheadLog log)
    {
        if (log.Recovered.InstalledSnapshot is { } remembered)
        {
            return remembered.Index == LogIndex.Zero
                ? remembered
                : throw new StorageException(
                    $"the log in {log.Recovered.Directory} follows a snapshot at entry {remembered.Index}, which is missing. "
                        + $"Empty the directory and start the node, so that it rejoins. If there is no other node, restore a backup.");
        }

        var membership = options.Founders.Count == 0 ? Membership.Empty : Membership.Of(options.Founders);
        var founding = new SnapshotMeta(LogIndex.Zero, Term.Zero, default, default, membership);
        log.Append(null, founding, []);
        log.Flush();
        return founding;
    }

    /// <param name="reader">Null where there is no snapshot: the state is that of a new cluster.</param>
    /// <exception cref="StorageException">The snapshot cannot be used.</exception>
    public static ClusterState ReadState(SnapshotReader? reader)
    {
        if (reader is null)
        {
            return new ClusterState();
        }

        try
        {
            return StateSnapshot.Read(reader.Records());
        }
        catch (FormatException error)
        {
            throw new StorageException($"snapshot {reader.Meta.Index} cannot be used: {error.Message}", error);
        }
    }
}
