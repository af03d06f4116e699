using Quorate.Core.StateMachine.GatewayRecords;

namespace Quorate.Node.Access;

/// <summary>While the mirror replays the log it passes through states of the past, which must not be taken for the present.</summary>
public sealed partial class ClusterClient
{
    /// <summary>A mirror that is more than this many entries behind when it reconnects, as after a partition, replays again.</summary>
    private const long ReplayGap = 2000;

    private volatile bool _hasCaughtUp;
    private volatile bool _isFarBehind;
    private volatile RestorePoint? _lastRestore;
    private LogIndex? _catchUpTarget;

    // The entries that the mirror lacked when it received its target.
    private long _backlog;

    // The last entry that the mirror applied while it had a leader.
    private LogIndex _followedIndex;

    // The mirror was discarded: until it has caught up, every change counts as a replacement of the whole state.
    private bool _isReloading;

    /// <summary>Whether the mirror has reached a leader's position at least once since it was empty. Takes no lock.</summary>
    public bool HasCaughtUp => _hasCaughtUp;

    /// <summary>Whether the mirror holds a past state: it has not caught up yet, or it is applying a long backlog after a reconnect. Takes no lock.</summary>
    public bool IsReplaying => !_hasCaughtUp || _isFarBehind;

    /// <summary>The entry with which the replay ends; null if there is no replay, or if no leader has reported its position yet.</summary>
    public LogIndex? ReplayTarget => Peek(_ => IsReplaying ? _catchUpTarget : null);

    /// <summary>The mirror's <see cref="ClusterState.LastRestore"/>. Takes no lock.</summary>
    public RestorePoint? LastRestore => _lastRestore;

    private bool IsAtTarget => _mirror.AppliedIndex > LogIndex.Zero && _catchUpTarget is { } target && _mirror.AppliedIndex >= target;

    /// <summary>Discards the mirror, because it may be wrong, and fails all requests in flight. The client then waits for a link to supply a state.</summary>
    public void Discard()
    {
        lock (_gate)
        {
            DiscardMirror();
        }
    }

    /// <param name="target">Includes every entry that was committed when this client started.</param>
    private void CatchUpTo(LogIndex target)
    {
        if (_hasCaughtUp)
        {
            return;
        }

        _catchUpTarget = _catchUpTarget is { } earlier && earlier < target ? earlier : target;
        if (IsAtTarget)
        {
            Publish(restored: false);
        }
    }

    private void NoteBacklog(LogIndex leaderIndex)
    {
        (_backlog, _followedIndex) = (leaderIndex - _mirror.AppliedIndex, _mirror.AppliedIndex);
        if (_hasCaughtUp)
        {
            _isFarBehind = _backlog > (_isFarBehind ? 0 : ReplayGap);
            _catchUpTarget = leaderIndex;
        }
    }

    private void NoteProgress()
    {
        if (_leader is not null)
        {
            _followedIndex = _mirror.AppliedIndex;
        }
        else if (_hasCaughtUp && _mirror.AppliedIndex - _followedIndex > ReplayGap)
        {
            // A log backend or a Byzantine member delivers the backlog first, and reports a leader only after it.
            (_isFarBehind, _catchUpTarget) = (true, null);
        }

        if (IsReplaying && IsAtTarget)
        {
            _isFarBehind = TryExtendReplay();
            (_hasCaughtUp, _isReloading) = (true, false);
        }
    }

    /// <summary>
    /// Other clients keep writing during a long replay. Their entries extend it only if the backlog has at least halved, so that it ends under any load.
    /// </summary>
    private bool TryExtendReplay()
    {
        var rest = _backlog / 2 > ReplayGap && _leader?.Status is { } status ? status.CommitIndex - _mirror.AppliedIndex : 0;
        if (rest <= ReplayGap || rest > _backlog / 2)
        {
            return false;
        }

        (_catchUpTarget, _backlog) = (_mirror.AppliedIndex + rest, rest);
        return true;
    }

    /// <summary>An entry that fails halfway, as when memory runs out, leaves a state that no node has. The mirror is then loaded again.</summary>
    private CommandResult ApplyOrDiscard(Entry entry, out RequestId request)
    {
        try
        {
            return _mirror.Apply(entry, _events, out request);
        }
        catch
        {
            DiscardMirror();
            throw;
        }
    }

    /// <summary>Starts over with the next leader that reports its status. Only with the gate held.</summary>
    private void DiscardMirror()
    {
        (_hasCaughtUp, _isReloading, _catchUpTarget, _lastRestore) = (false, true, null, null);
        _mirror = new ClusterState { LocalMember = _mirror.LocalMember };
        _leader?.Unfollow();
        _leader = null;
        _leaderTerm = Term.Zero;
        FailEverything();
        ForgetEvents();
    }
}
