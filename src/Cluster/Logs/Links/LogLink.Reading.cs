using Quorate.Contracts;
using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Logs.Logs;

namespace Quorate.Logs.Links;

public sealed partial class LogLink
{
    /// <summary>After a pause of all gateways the log's wall time lags until those of before have no say any more; requests wait for that.</summary>
    private const long WallToleranceMs = 2000;

    private const int MaxSilenceFactor = 8;

    private readonly List<Entry> _entries = [];
    private LogRecord? _last;
    private long? _joinedAtMs;
    private int _silences;

    // Not before the log is known to go on from this state.
    private volatile bool _mayWrite;

    /// <summary>
    /// Gateways write four times a second, so silence means a dead connection, or a slow backend that gets more time next.
    /// </summary>
    private TimeSpan ReadTimeout => _options.Silence * Math.Min(_silences + 1, MaxSilenceFactor);

    /// <summary>Reading always begins with the record that was read last: a log that has another in its place, or none, does not go on from this state.</summary>
    private async Task ReadAsync(CancellationToken cancel)
    {
        try
        {
            if (!_mayWrite)
            {
                using var loading = Within(ReadTimeout);
                Restore(await LogSnapshots.LoadAsync(_engine.Snapshots, () => loading.CancelAfter(ReadTimeout), loading.Token));
            }

            using var silence = Within(ReadTimeout);
            var isFirst = true;
            _mayWrite |= _last is null;
            _work.Beat();
            await foreach (var record in _engine.Commands.ReadAsync(_last?.Position ?? 0, silence.Token).SelectMany(records => records))
            {
                silence.CancelAfter(ReadTimeout);
                if (isFirst && _last is { } last)
                {
                    _mayWrite = record.Position == last.Position && record.Data.Span.SequenceEqual(last.Data.Span) ? true : throw new PositionLostException();
                    _work.Beat();
                }
                else
                {
                    Take(record);
                }

                isFirst = false;
            }
        }
        catch (OperationCanceledException)
        {
            _silences++;
            throw;
        }
        catch (Exception error) when (error is PositionLostException or NotSupportedException)
        {
            _mayWrite = false;
            SetUp(false);
            if (error is NotSupportedException)
            {
                Failure = error.Message;
                return;
            }

            throw;
        }
    }

    private void Restore(LogSnapshot? snapshot)
    {
        if (snapshot?.State is { } state && Math.Min(state.Bytes, state.Quota.Bytes) > _options.QuotaBytes)
        {
            // By joining it would lower everybody's quota below what is there.
            throw new NotSupportedException($"The state uses {state.Bytes} bytes, but this process has a quota of {_options.QuotaBytes}. Raise the quota.");
        }

        if (snapshot is not null && snapshot.Log.Index > _peer.Log.Index)
        {
            WithPeer(peer => peer.Restore(snapshot.Log, BootClock.Now));
            (_last, _snapshotAt) = (snapshot.Last, snapshot.Last.Position);
            Events.OnState(this, snapshot.State);
        }
    }

    private void Take(LogRecord record)
    {
        if (_peer.Log.Index == LogIndex.Zero && Submission.Decode(record.Data) is { } first && (first.Seen > LogIndex.Zero || first.TakesSnapshot))
        {
            // The beginning is gone.
            throw new PositionLostException();
        }

        _entries.Clear();
        var own = WithPeer(peer => Measured(peer.Read(record.Data, BootClock.Now, _entries)));
        _last = record;
        if (_entries.Count > 0)
        {
            Events.OnEntries(this, _entries);
            KeepSnapshots(record, own);
        }

        if (own is not null)
        {
            Confirm(own);
        }
    }

    /// <summary>Only with the gate held.</summary>
    private ReadBack? Measured(ReadBack? own)
    {
        if (own is not null && _sentAt is { } sent)
        {
            RoundTrip.Add(BootClock.Now - sent);
            _sentAt = null;
        }

        return own;
    }

    private void Confirm(ReadBack own)
    {
        (Failure, _silences) = (null, 0);
        _joinedAtMs ??= _peer.Log.Lease.Ms;
        if (!_isUp && (DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - _peer.Log.Time.UnixMs < WallToleranceMs || _peer.Log.Lease.Ms - _joinedAtMs > Sequencer.PresentMs))
        {
            SetUp(true);
        }

        if (own.Read is { } number)
        {
            Events.OnReadIndex(this, number, own.Index);
        }

        _readBack.Beat();
    }
}
