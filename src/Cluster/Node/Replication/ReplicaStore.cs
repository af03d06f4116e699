using Quorate.Core.Clocks;
using Quorate.Core.StateMachine.Replication;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;

namespace Quorate.Node.Replication;

/// <summary>
/// A follower's own durable copy: the same log on disk, the same snapshots and the same state machine as a node's, fed by one writer
/// instead of by consensus. Position and content are in one entry, so that a crash never leaves one without the other.
/// </summary>
/// <remarks>One writer; reads from any thread.</remarks>
public sealed class ReplicaStore : IStateReader, IDisposable
{
    private static readonly Term Only = new(1);

    private readonly Lock _gate = new();
    private readonly WriteAheadLog _log;
    private readonly SnapshotStore _snapshots;
    private readonly SnapshotPolicy _policy;
    private readonly ClusterState _state;
    private readonly List<StateEvent> _events = [];
    private int _entries;
    private long _bytes;

    private readonly long _capacity;

    private ReplicaStore(WriteAheadLog log, SnapshotStore snapshots, SnapshotPolicy policy, long capacity)
    {
        (_log, _snapshots, _policy, _capacity) = (log, snapshots, policy, capacity);
        using var reader = snapshots.TryOpenLatest();
        _state = reader is null ? new ClusterState() : StateSnapshot.Read(reader.Records());
        foreach (var entry in log.Recovered.After(reader?.Meta))
        {
            _state.Apply(entry, _events, out _);
            _events.Clear();
        }

        log.ReleaseRecovered();
    }

    /// <summary>The last change of the source that is durable here.</summary>
    public long Position => Read(state => state.Sync.Position);

    /// <summary>Whose changes these are; none before the source has told.</summary>
    public ClusterId Source => Read(state => state.Nodes.Cluster);

    /// <param name="capacity">Bytes of content that there is memory for; null: as much as there is.</param>
    /// <exception cref="StorageException">The directory is in use, or what is in it cannot be used.</exception>
    public static ReplicaStore Open(string directory, ILogger logger, SnapshotPolicy? policy = null, long? capacity = null)
    {
        var layout = new DataLayout(directory);
        PrivateFiles.Claim(directory);
        DurableFile.CreateDirectory(layout.Log);
        DurableFile.CreateDirectory(layout.Snapshots);
        var snapshots = new SnapshotStore(layout.Snapshots, GroupId.Default, logger);
        try
        {
            var log = WriteAheadLog.Open(layout.Log, new WalOptions(), logger);
            try
            {
                return new ReplicaStore(log, snapshots, policy ?? new SnapshotPolicy(), capacity ?? MemoryPlan.Of(copies: 1).Quota);
            }
            catch (FormatException error)
            {
                log.Dispose();
                throw new StorageException(
                    $"the snapshot in {layout.Snapshots} cannot be used: {error.Message}. Delete {directory}, and the read replica will resynchronize.", error);
            }
            catch
            {
                log.Dispose();
                throw;
            }
        }
        catch
        {
            snapshots.Dispose();
            throw;
        }
    }

    public T Read<T>(Func<ClusterState, T> query)
    {
        lock (_gate)
        {
            return query(_state);
        }
    }

    T IStateReader.ReadState<T>(Func<ClusterState, T> query) => Read(query);

    /// <summary>Makes a command durable, then carries it out.</summary>
    /// <exception cref="StorageException">The disk is full or has failed.</exception>
    public CommandResult Execute(Command command)
    {
        var data = CommandCodec.Encode(new CommandEnvelope(default, command));
        var (index, time) = Read(state => (state.AppliedIndex.Next, HlcTimestamp.After(state.Time, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds())));
        var entry = new Entry(Only, index, time, EntryKind.Command, data);
        _log.Append(null, null, [entry]);
        _log.Flush();
        CommandResult result;
        lock (_gate)
        {
            result = _state.Apply(entry, _events, out _);
            _events.Clear();
        }

        (_entries, _bytes) = (_entries + 1, _bytes + entry.Size);
        SnapshotIfDue();
        return result;
    }

    /// <summary>Says that there is no memory for more content, rather than run out of it.</summary>
    /// <exception cref="StorageException">There is none.</exception>
    public void RequireRoom(IReadOnlyList<SyncEntry> entries)
    {
        var growth = entries.Sum(entry => entry.Document is null ? 0 : entry.Cost);
        var bytes = Read(state => state.SourceCopy.IsLoading ? state.SourceCopy.LoadedBytes : state.Bytes);
        if (growth > 0 && bytes + growth > _capacity)
        {
            throw new StorageException(
                $"its copy has {bytes >> 20} MiB and would exceed the {_capacity >> 20} MiB of available memory. "
                    + $"Give the read replica more memory, or delete documents at the source.");
        }
    }

    public void Dispose()
    {
        _log.Dispose();
        _snapshots.Dispose();
    }

    // What is being loaded is in no snapshot, so none is taken meanwhile.
    private void SnapshotIfDue()
    {
        if (!_policy.IsDueAfter(_entries, _bytes, _snapshots.LatestBytes) || _state.SourceCopy.IsLoading)
        {
            return;
        }

        (_entries, _bytes) = (0, 0);
        _snapshots.Save(Read(state => state.Freeze()), Membership.Empty);
        _log.Compact(_snapshots.CompactableIndex);
    }
}
