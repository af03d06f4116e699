using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Logs.Logs;

namespace Quorate.Logs.Links;

public sealed partial class LogLink
{
    private static readonly TimeSpan SnapshotLimit = TimeSpan.FromMinutes(5);

    private Task _snapshot = Task.CompletedTask;
    private volatile TaskCompletionSource<Taken?>? _offer;
    private long _stateBytes;

    // The position of the record at which somebody last began a snapshot.
    private long _snapshotAt;

    /// <summary>Why this process could not save its last snapshot or trim the log, which grows meanwhile; null when it could.</summary>
    public string? SnapshotFailure { get; private set; }

    /// <summary>Called after a record was applied.</summary>
    private void KeepSnapshots(LogRecord record, ReadBack? own)
    {
        var log = _peer.Log;
        if (own?.TakesSnapshot is { } isAccepted)
        {
            _offer?.TrySetResult(isAccepted ? new Taken(record, log.Encode(), Cluster.Peek(state => state.Freeze()), _snapshotAt) : null);
        }

        _snapshotAt = log.SnapshotIndex == log.Index ? record.Position : _snapshotAt;
        if (own is not null && _snapshot.IsCompleted && IsSnapshotDue(_peer))
        {
            _snapshot = Task.Run(SnapshotAsync);
        }
    }

    private bool IsSnapshotDue(LogPeer peer) => peer.Log.BytesSinceSnapshot > Math.Max(_options.SnapshotBytes, _stateBytes / 2);

    private async Task SnapshotAsync()
    {
        try
        {
            // Asked before the offer, so that all of it is older: a process that was paused must not drop a later snapshot of somebody else.
            using var asking = Within(_options.Timeout);
            var older = await _engine.Snapshots.LastAsync(asking.Token);
            _offer = new(TaskCreationOptions.RunContinuationsAsynchronously);
            if (!WithPeer(IsSnapshotDue))
            {
                return;
            }

            WithPeer(peer => peer.OfferSnapshot());
            if (await _offer.Task.WaitAsync(_stop.Token) is { } taken)
            {
                using var limit = Within(SnapshotLimit);
                await LogSnapshots.SaveAsync(_engine.Snapshots, taken.Last, taken.Sequencer, taken.State, limit.Token);
                await Task.WhenAll(
                    older is null ? Task.CompletedTask : _engine.Snapshots.TrimAsync(older.Value + 1, limit.Token),
                    taken.Previous == 0 ? Task.CompletedTask : _engine.Commands.TrimAsync(taken.Previous, limit.Token));
                SnapshotFailure = null;
            }
        }
        catch (Exception error)
        {
            SnapshotFailure = Describe(error);
            await Task.Delay(_options.Silence, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            _offer = null;
        }
    }

    /// <param name="Previous">Where the snapshot before began. The log is kept from there, so that a reader who is a little behind needs none.</param>
    private sealed record Taken(LogRecord Last, byte[] Sequencer, FrozenState State, long Previous);
}
