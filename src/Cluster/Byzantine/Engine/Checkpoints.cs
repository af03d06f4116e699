using Quorate.Byzantine.Storage;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Logs.Links;
using Quorate.Node.Access;
using Quorate.Node.Storage;
using Quorate.Tendermint.Receipts;

namespace Quorate.Byzantine.Engine;

/// <summary>
/// Turns a <see cref="StateMark"/> into a certified snapshot. Every member writes the state after the mark's block and reports its hash through the log.
/// The receipt for the report that completes a quorum is the certificate. The consensus thread owns this class.
/// </summary>
internal sealed class Checkpoints(SnapshotFiles files, LogLink link, long snapshotBytes, ILogger logger, CancellationToken stop)
{
    private const int MaxUncertified = 3;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    // Oldest first. At most one is being written.
    private readonly List<Candidate> _candidates = [];
    private Task _sending = Task.CompletedTask;
    private long _bytesSinceMark;
    private long? _markedAtMs;

    public string? Failure { get; private set; }

    /// <summary>Ends when no file is being written.</summary>
    public Task Idle { get; private set; } = Task.CompletedTask;

    /// <summary>Called after each block.</summary>
    public void Count(long blockBytes, IReadOnlyList<long> marks, ChainState chain)
    {
        _bytesSinceMark = marks.Count > 0 ? 0 : _bytesSinceMark + blockBytes;
        if (marks.Count > 0)
        {
            // Marks can arrive faster than the disk takes snapshots. Only the newest waits.
            _candidates.RemoveAll(each => each.Written is null);
            var (sequencer, state) = link.Freeze();
            _candidates.Add(new Candidate([.. marks], () => (files.Write(chain, sequencer, state, stop), state.TableDigests())));
            WriteNext();
        }
    }

    public void Certify(ConsortiumResult.StateAgreed agreed, Receipt certificate)
    {
        if (_candidates.Find(each => each.Marks.Contains(agreed.Mark)) is { } candidate)
        {
            candidate.Agreement ??= (agreed, certificate);
        }
    }

    /// <summary>Writes, compares and adopts snapshots.</summary>
    /// <exception cref="DivergedException">A quorum signed another hash than that of this member's snapshot.</exception>
    public void Advance()
    {
        foreach (var candidate in _candidates.FindAll(each => each.Written is { IsCompleted: true }))
        {
            if (!candidate.Written!.IsCompletedSuccessfully)
            {
                Fail(candidate.Written.Exception?.InnerException?.Message ?? "The member is stopping.");
                Discard(candidate);
                continue;
            }

            var (file, _) = candidate.Written.Result;
            link.ReportMark(candidate.Marks[^1], file.Hash.ToString());
            if (candidate.Agreement is var (agreed, certificate))
            {
                if (file.Hash != new Hash(agreed.Hash.Span))
                {
                    throw new DivergedException(file.Height, agreed.Mark, "Its state differs from the snapshot that a quorum signed.");
                }

                Adopt(candidate, new CertifiedSnapshot(file, certificate));
            }
        }

        while (_candidates.Count > MaxUncertified)
        {
            Discard(_candidates[0]);
        }

        WriteNext();
    }

    /// <summary>Sends the reports that the state lacks, or a mark if one is due. Only the process with the voting key does so.</summary>
    /// <param name="position">The member's position. Later members wait longer, so that one mark usually serves all.</param>
    public void Report(string member, int position)
    {
        if (_sending.IsCompleted && link.Cluster.Peek(state => NextCommand(state, member, position)) is { } command)
        {
            _markedAtMs = command is StateMark ? Environment.TickCount64 : _markedAtMs;
            _sending = Task.Run(() => SendAsync(command), CancellationToken.None);
        }
    }

    /// <summary>Discards everything about a state that is being replaced.</summary>
    public void Clear()
    {
        _candidates.ToList().ForEach(Discard);
        _bytesSinceMark = 0;
    }

    private Command? NextCommand(ClusterState state, string member, int position)
    {
        foreach (var checkpoint in state.Consortium.Checkpoints.Where(checkpoint => checkpoint.Reports.All(report => report.Member != member)))
        {
            if (_candidates.Find(each => each.Marks.Contains(checkpoint.Mark))?.Written is { IsCompletedSuccessfully: true, Result: var (file, tables) })
            {
                return new StateReport(checkpoint.Mark, file.Length, file.Hash.ToArray(), tables);
            }
        }

        // The state lists a member as diverged until it matches a later mark.
        var isDue = _bytesSinceMark > Math.Max(snapshotBytes, state.Bytes / 2) * (1 + (Math.Min(position, 8) / 4.0))
            || state.Consortium.Divergences.Any(each => each.Member == member);
        return isDue && Idle.IsCompleted && !(Environment.TickCount64 - _markedAtMs < RetryPause.TotalMilliseconds) ? new StateMark() : null;
    }

    private async Task SendAsync(Command command)
    {
        try
        {
            if (await link.Cluster.ExecuteAsync(command, WriteOptions.None, stop) is not ConsortiumResult.Rejected)
            {
                return;
            }
        }
        catch (Exception error) when (error is ClusterUnavailableException or OperationCanceledException)
        {
            // The state still lacks the command, so it is sent again.
        }

        await Task.Delay(RetryPause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Adopt(Candidate candidate, CertifiedSnapshot snapshot)
    {
        try
        {
            if (!(files.Current?.File.Height >= snapshot.File.Height))
            {
                files.Adopt(snapshot);
                Failure = null;
            }
        }
        catch (IOException error)
        {
            Fail(error.Message);
        }

        // The candidate stays, because this member's report may still be due.
        candidate.Agreement = null;
        _candidates.TakeWhile(each => each != candidate).ToList().ForEach(Discard);
    }

    private void WriteNext()
    {
        if (Idle.IsCompleted && _candidates.Find(each => each.Written is null) is { } next)
        {
            Idle = next.Start();
        }
    }

    private void Discard(Candidate candidate)
    {
        _candidates.Remove(candidate);
        _ = candidate.Written?.ContinueWith(
            written => Disk.Delete(written.Result.File.Path), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
    }

    private void Fail(string reason)
    {
        MemberLog.SnapshotFailed(logger, reason);
        Failure = reason;
    }

    private sealed class Candidate(long[] marks, Func<(SnapshotFile File, byte[] Tables)> write)
    {
        // Released once it runs, because it keeps a frozen state in memory.
        private Func<(SnapshotFile File, byte[] Tables)>? _write = write;

        public long[] Marks => marks;

        public Task<(SnapshotFile File, byte[] Tables)>? Written { get; private set; }

        public (ConsortiumResult.StateAgreed Agreed, Receipt Certificate)? Agreement { get; set; }

        public Task Start() => Written = Task.Factory.StartNew(
            Interlocked.Exchange(ref _write, null)!, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }
}

/// <summary>This member's state is not the one that a quorum signed.</summary>
internal sealed class DivergedException(long height, long entry, string detail) : Exception(detail)
{
    public long Height => height;

    public long Entry => entry;

    /// <summary>The committed header with the root of the agreed results, if the results differ.</summary>
    public Header? Agreed { get; init; }
}
