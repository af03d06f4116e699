using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Quotas;

namespace Quorate.Node.Access;

public sealed partial class ClusterClient
{
    /// <summary>A leader that refused a write as too much is not asked again for so long: encoding what it refuses would cost more than it saves.</summary>
    private const int LeaderRestMs = 20;

    private readonly Dictionary<long, PendingWrite> _pending = [];

    private readonly CommandEncoder _encoder = new();
    private long _lastNumber;
    private long _pendingBytes;
    private long _refusedAt = -LeaderRestMs;

    // Writes wait that can go now: their leader died and has a successor, or the first of the log has come.
    private bool _hasParked;

    /// <summary>A write was accepted; with its length in the log. Handlers are to be quick.</summary>
    public event Action<Command, WriteOptions, int>? Requested;

    /// <summary>Writes accepted and not answered yet.</summary>
    public int PendingWrites
    {
        get
        {
            lock (_gate)
            {
                return _pending.Count;
            }
        }
    }

    /// <summary>Whether a write of any size would be refused now: too much is under way, or the leader has just refused one.</summary>
    public bool IsOverloaded
    {
        get
        {
            lock (_gate)
            {
                return Environment.TickCount64 - _refusedAt < LeaderRestMs || _pending.Count >= PlacesForAll || _pendingBytes >= _options.MaxPendingBytes;
            }
        }
    }

    /// <summary>The longest encoded command that every link can submit.</summary>
    internal int MaxCommandBytes => Links.Min(link => (int?)link.MaxCommandBytes) ?? int.MaxValue;

    /// <summary>The rest of the places is kept for renewals.</summary>
    private int PlacesForAll => _options.MaxPendingWrites - (_options.MaxPendingWrites / 8);

    /// <summary>Carries out a command and answers with its result. A request that waits, for a lock or for a message, is answered when the waiting ends.</summary>
    /// <exception cref="NoQuorumException">No quorum in time.</exception>
    /// <exception cref="OverloadedException">Too many writes are under way.</exception>
    /// <exception cref="DiskFullException">The leader's disk is full.</exception>
    /// <exception cref="OperationCanceledException">
    /// The caller went away; the command may still be applied. What it got to hold, or waits for, is taken back, as with a <see cref="NoQuorumException"/>.
    /// </exception>
    public async Task<CommandResult> ExecuteAsync(Command command, WriteOptions options, CancellationToken cancel) =>
        (await RequestAsync(command, options, cancel)).Result;

    /// <summary>As <see cref="ExecuteAsync"/>, for somebody who may find only afterwards that the caller has gone: see <see cref="Withdraw(long)"/>.</summary>
    public async Task<(CommandResult Result, long Request)> RequestAsync(Command command, WriteOptions options, CancellationToken cancel)
    {
        // Of a full state it is asked first, and in an upgrade, so that what is refused anyway stays out of the log.
        if ((_mirror.Quota.Level == QuotaLevel.Full || _mirror.Formats.Version < FormatTable.Newest)
            && RefusalOf(command, options) is var query && Peek(query) is not null && await ReadAsync(query, cancel) is { } refusal)
        {
            return (refusal, 0);
        }

        var write = Begin(command, options);
        Flush();
        Requested?.Invoke(command, options, write.Bytes.Length);
        await using var registration = cancel.CanBeCanceled
            ? cancel.UnsafeRegister(static (state, token) => ((PendingWrite)state!).Abandon(token), write)
            : default;
        var result = await write.Task;
        if (HasCacheWrite(result))
        {
            // The result is set before Changed invalidates the gateway's cached value. The gate is held until then.
            Peek(static _ => true);
        }

        options.Answered?.Invoke(write.Number);
        return (result, write.Number);
    }

    private static bool HasCacheWrite(CommandResult result) => result switch
    {
        CommandResult.CacheWritten or CommandResult.CacheDeleted => true,
        CommandResult.TransactionDone done => done.Results.Any(HasCacheWrite),
        CommandResult.Batched batch => batch.Results.Any(HasCacheWrite),
        _ => false,
    };

    // A retry may have an answer already, and goes the long way; but not one of what the format has never allowed.
    private static Func<ClusterState, CommandResult?> RefusalOf(Command command, WriteOptions options) =>
        state => (options is { Session: null, IdempotencyKey: null, Fence: null }
                ? state.WouldRefuse(command)
                : state.Formats.Refuse(command))
            ?? state.WouldRefuseWork(command, options.Session, options.IdempotencyKey);

    private PendingWrite Begin(Command command, WriteOptions options)
    {
        lock (_gate)
        {
            if (_pending.Count >= (command.IsRenewal ? _options.MaxPendingWrites : PlacesForAll))
            {
                throw new OverloadedException();
            }

            var now = Environment.TickCount64;
            var write = new PendingWrite(this, ++_lastNumber, command, options, now + TimeoutMs);
            var length = write.Bytes.Length;

            // Every link takes a small write, so the usual write does not enumerate the links for their limits.
            if (length > ByteBound.Small && length > MaxCommandBytes)
            {
                throw new CommandTooLargeException(length, MaxCommandBytes);
            }

            if (new ByteBound(_options.MaxPendingBytes).Refuses(length, _pendingBytes) || (length > ByteBound.Small && now - _refusedAt < LeaderRestMs))
            {
                throw new OverloadedException();
            }

            SendOrHold(write);
            return write;
        }
    }

    // A client that has just started waits for the state: what it sent before might be a part of it, and never be answered.
    [MemberNotNullWhen(true, nameof(_leader))]
    private bool CanSend => _leader is not null && _mirror.AppliedIndex > LogIndex.Zero;

    private void Send(PendingWrite write)
    {
        if (!CanSend || AwaitsFloor(write))
        {
            return;
        }

        if (write.WasSent || write.Format != _mirror.Formats.Version)
        {
            // A refusal of the last attempt may still be on its way, even from this very node: believed now, it would apply the write twice.
            TryTake(write.Number, out _);
            write.TakeNumber(++_lastNumber);
            Add(write);
        }

        write.WasSent = true;
        write.SentTerm = _leaderTerm;
        write.MayHaveHappened = true;
        _leader.Propose(_leaderTerm, write.Bytes, write.Number);
    }

    private void SendParked()
    {
        if (CanSend)
        {
            // A copy: a node in this process may refuse at once.
            foreach (var write in _pending.Values.Where(write => write is { SentTerm: null, IsHeld: false }).ToArray())
            {
                Send(write);
            }
        }

        SendHeld();
        SendReads();
    }

    void ILinkEvents.OnRefused(INodeLink link, long number, ProposeStatus status)
    {
        lock (_gate)
        {
            // Of an attempt that is not the last one nothing is known any more.
            if (!_pending.TryGetValue(number, out var write))
            {
                return;
            }

            switch (status)
            {
                case var _ when write == _withdrawal:
                    write.Park();
                    break;
                case ProposeStatus.Overloaded:
                    _refusedAt = Environment.TickCount64;
                    TryTake(number, out _);
                    write.Fail(new OverloadedException());
                    break;
                case ProposeStatus.DiskFull:
                    TryTake(number, out _);
                    write.Fail(new DiskFullException());
                    break;
                default:
                    // Not appended there. The sweep tries again, with whoever leads then.
                    write.Park();
                    break;
            }
        }
    }

    private void Add(PendingWrite write)
    {
        ResumeSweeps();
        _pending.Add(write.Number, write);
        _pendingBytes += write.Bytes.Length;
    }

    private bool TryTake(long number, [MaybeNullWhen(false)] out PendingWrite write)
    {
        var found = _pending.Remove(number, out write);
        _pendingBytes -= write?.Bytes.Length ?? 0;
        EndHold(write);
        return found;
    }

    private void Answer(long number, CommandResult result)
    {
        if (!TryTake(number, out var write))
        {
            return;
        }

        if (write == _withdrawal)
        {
            _withdrawal = null;
            SendWithdrawals();
            return;
        }

        NoteAnswer();
        WriteLatency.Add(Stopwatch.GetElapsedTime(write.StartedAt));

        if (result is IQueuedResult queued && write.Command is IWaitingCommand { WaitMs: var waitMs })
        {
            BeginWait(write, queued.Ticket, waitMs);
            return;
        }

        write.Complete(result);
    }

    /// <summary>A leader of <paramref name="term"/> has begun: proposals of earlier terms that have not appeared never will.</summary>
    private void RepeatLost(Term term)
    {
        foreach (var write in _pending.Values)
        {
            if (write.SentTerm < term)
            {
                write.Park();
                _hasParked = true;
            }
        }
    }

    private void ExpireWrites(long now)
    {
        foreach (var write in _pending.Values.Where(write => write.Deadline <= now).ToArray())
        {
            var isShed = write.IsHeld && HasCommittedSince(write);
            TryTake(write.Number, out _);
            if (write.Command is RequestWithdraw withdraw)
            {
                // Lost with a connection, perhaps. Twice does no harm.
                Send(withdraw);
                continue;
            }

            write.Fail(isShed ? new OverloadedException() : new NoQuorumException(write.MayHaveHappened));
            GiveUp(write);
        }

        ExpireWaits(now);
    }

    /// <summary>
    /// Entries were passed over, and with them answers. The state keeps those of writes with a number or a key. Nothing else in it tells what a
    /// request was answered: a queue where it does not wait any more may have given it a message, and a lock that its owner holds may have been
    /// granted to another request of that owner. Such a request is answered that nobody knows, and what it got is taken back.
    /// </summary>
    private void SettleAfterRestore()
    {
        foreach (var (ticket, wait) in _waiting.Where(pair => ((IWaitingCommand)pair.Value[0].Command).Waiting(_mirror, pair.Key) is null).ToArray())
        {
            _waiting.Remove(ticket);
            wait.ForEach(write => Settle(write, _mirror.Remembered(write.Envelope)));
        }

        foreach (var write in _pending.Values.Where(write => write.SentTerm is not null).ToArray())
        {
            if (write == _withdrawal)
            {
                // Twice does no harm.
                write.Park();
            }
            else if (_mirror.Remembered(write.Envelope) is { } remembered)
            {
                Answer(write.Number, remembered);
            }
            else
            {
                TryTake(write.Number, out _);
                Settle(write, null);
            }
        }
    }

    /// <summary>Answers with what is remembered of a write; null: nothing is.</summary>
    private void Settle(PendingWrite write, CommandResult? remembered)
    {
        if (remembered is null or IQueuedResult)
        {
            write.Fail(new NoQuorumException(mayHaveHappened: true));
            GiveUp(write);
        }
        else
        {
            write.Complete(remembered);
        }
    }

    private void FailEverything()
    {
        foreach (var write in _pending.Values.Concat(_waiting.Values.SelectMany(wait => wait)))
        {
            EndHold(write);
            write.Fail(new NoQuorumException(write.MayHaveHappened));
        }

        _pending.Clear();
        _held.Clear();
        _pendingBytes = 0;
        _waiting.Clear();
        _withdrawal = null;
        _toWithdraw.Clear();
        FailReads();
    }
}
