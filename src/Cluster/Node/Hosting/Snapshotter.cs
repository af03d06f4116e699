using System.Diagnostics;
using Quorate.Node.Diagnostics;
using Quorate.Node.Storage;

namespace Quorate.Node.Hosting;

/// <summary>What the applier asks of whoever takes snapshots.</summary>
internal interface ISnapshotTaker
{
    /// <summary>Counts applied entries, perhaps none. True when a snapshot is due and none is being written.</summary>
    bool IsDue(IReadOnlyList<Entry> applied);

    /// <summary>Whether this much log fills the interval between two snapshots of the present state.</summary>
    bool IsDueAfter(int entries, long bytes);

    /// <summary>Begins to write a snapshot of a state that does not change any more.</summary>
    void Take(FrozenState state, Membership membership);
}

/// <summary>Decides when a snapshot is due and writes it on a thread of its own, from a frozen state, while entries go on being applied.</summary>
/// <param name="hasRoom">Whether the log has; when it has none, a snapshot that shortens it by little is worth writing.</param>
/// <param name="isSending">Whether a member is being sent the last one, see <see cref="SnapshotPolicy.IsSent"/>.</param>
/// <param name="taken">Called on that thread when a snapshot is durable.</param>
internal sealed class Snapshotter(
    SnapshotStore store, SnapshotPolicy policy, string name, ILogger logger, Func<bool> hasRoom, Func<bool> isSending, Action<SnapshotMeta> taken) : ISnapshotTaker
{
    private const int LittlePart = 8;

    /// <summary>Bytes written between two rests, each some times as long as the work was: disk and processor stay free for the log.</summary>
    private const int Stretch = 128 << 10;
    private const int RestPerWork = 10;

    /// <summary>After a snapshot that the disk refused.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    /// <summary>The writer does not rest once no entry has been applied for this long.</summary>
    private const long IdleMs = 100;

    private readonly FaultNews _news = new();
    private readonly IdleDetector _idle = new(Environment.TickCount64);
    private Thread? _writer;
    private volatile Task _written = Task.CompletedTask;
    private volatile bool _stopping;
    private volatile bool _isUrgent;
    private int _entries;
    private long _bytes;
    private long _notBefore;
    private long _appliedAt;

    /// <summary>Completes when the newest snapshot is durable, has failed or was abandoned.</summary>
    public Task Written => _written;

    /// <summary>Whether a snapshot that is not due could begin now, and would shorten the next start.</summary>
    public bool ShortensRestart => CanBegin && SnapshotPolicy.ShortensRestart(_entries, Volatile.Read(ref _bytes), store.LatestBytes) && hasRoom();

    private bool CanBegin => Environment.TickCount64 >= Volatile.Read(ref _notBefore) && _written.IsCompleted;

    public bool IsDue(IReadOnlyList<Entry> applied)
    {
        _entries += applied.Count;
        var bytes = 0L;
        foreach (var entry in applied)
        {
            bytes += entry.Size;
        }

        if (bytes > 0)
        {
            Interlocked.Add(ref _bytes, bytes);
            Volatile.Write(ref _appliedAt, Environment.TickCount64);
        }

        var isIdle = _idle.Observe(bytes, Environment.TickCount64);
        return (IsNextDue && CanBegin) || (isIdle && ShortensRestart && !isSending());
    }

    public bool IsDueAfter(int entries, long bytes) => policy.IsDueAfter(entries, bytes, store.LatestBytes);

    private bool IsNextDue =>
        (IsDueAfter(Volatile.Read(ref _entries), Volatile.Read(ref _bytes)) && (IsLate || !isSending()))
        || (Volatile.Read(ref _bytes) >= policy.EveryBytes / LittlePart && !hasRoom());

    private bool IsLate => Volatile.Read(ref _bytes) >= 2 * policy.IntervalBytes(store.LatestBytes);

    public void Take(FrozenState state, Membership membership)
    {
        var hasPriority = IsLate || _isUrgent;
        _entries = 0;
        _bytes = 0;
        if (store.Latest?.Index >= state.AppliedIndex)
        {
            // The leader's snapshot has replaced the counted entries.
            return;
        }

        var (meta, written) = (state.MetaWith(membership), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        _written = written.Task;
        _writer = new Thread(() =>
        {
            Write(state, meta, hasPriority);
            written.SetResult();
        })
        { Name = $"snapshot-{name}", IsBackground = true };
        _writer.Start();
    }

    /// <summary>From now on, snapshots are written without rests, because the node is about to stop.</summary>
    public void Expedite() => _isUrgent = true;

    /// <summary>Gives a snapshot up that is being written.</summary>
    public void Stop()
    {
        _stopping = true;
        _writer?.Join();
    }

    private void Write(FrozenState state, SnapshotMeta meta, bool hasPriority)
    {
        if (!hasPriority)
        {
            BackgroundWork.StepBack();
        }

        try
        {
            using var writer = store.Begin(meta);
            WriteRecords(writer, state);
            if (_stopping)
            {
                return;
            }

            writer.Commit();
        }
        catch (Exception error) when (error is StorageException or IOException)
        {
            // The log still has everything, but must not grow for ever.
            Volatile.Write(ref _notBefore, Environment.TickCount64 + (long)RetryPause.TotalMilliseconds);
            Interlocked.Add(ref _bytes, policy.IntervalBytes(store.LatestBytes));
            if (_news.IsNews(name))
            {
                NodeLog.SnapshotFailed(logger, name, meta.Index.Value, error.Message);
            }

            return;
        }

        _news.Over(name);
        NodeLog.SnapshotTaken(logger, name, meta.Index.Value);
        taken(meta);
    }

    private void WriteRecords(SnapshotWriter writer, FrozenState state)
    {
        var stretchEnds = (long)Stretch;
        var began = Stopwatch.GetTimestamp();
        foreach (var record in state.Records())
        {
            writer.Write(record.Span);
            if (writer.Length < stretchEnds)
            {
                continue;
            }

            if (_stopping)
            {
                return;
            }

            // The log in memory grows until the snapshot is done: when the next one is due already there is no time to rest.
            if (!_isUrgent && !IsNextDue && Environment.TickCount64 - Volatile.Read(ref _appliedAt) < IdleMs)
            {
                Thread.Sleep(RestPerWork * Stopwatch.GetElapsedTime(began));
            }

            began = Stopwatch.GetTimestamp();
            stretchEnds = writer.Length + Stretch;
        }
    }
}
