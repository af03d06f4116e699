using System.Diagnostics;
using System.Threading.Channels;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Server.Primitives.Procedures;

namespace Quorate.Gateway.Consortium.Procedures;

/// <summary>One member's part in the calls of the others: it runs each call that waits for confirmation, and votes on it.</summary>
/// <remarks>
/// Each calling member has a queue and a <see cref="CpuBudget"/> of its own, so a hostile member delays only its own calls. A queue is processed in log
/// order, because a call can build on the writes of the call before it.
/// </remarks>
internal sealed partial class CallChecker : IDisposable
{
    /// <summary>Several times the calls that a member can have open. A queue that overflows consists mostly of calls that have ended.</summary>
    private const int MaxQueued = 4 * Motion.MaxPendingCalls;

    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);

    private readonly ProcedureRuntime _runtime;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();

    // Guarded by the mirror's lock.
    private readonly Dictionary<string, Channel<long>> _queues = [];
    private long _newest;

    public CallChecker(ClusterClient cluster, ProcedureRuntime runtime, ILogger logger)
    {
        (Cluster, _runtime, _logger) = (cluster, runtime, logger);
        cluster.Peek(state =>
        {
            cluster.Changed += OnChanged;
            OnChanged(new MirrorChange(state, [], Restored: true));
            return true;
        });
    }

    public ClusterClient Cluster { get; }

    public void Dispose()
    {
        Cluster.Changed -= OnChanged;
        _stop.Cancel();
    }

    private static (ProcedureCommit? Commit, CallReplay? Replay) Find(long id, ClusterState state) =>
        state.Consortium.GetMotion(id) is { Command: ProcedureCommit commit } motion && AwaitsVote(motion, state)
            ? (commit, CallReplay.Of(commit, motion.Proposer, state))
            : (null, null);

    private static bool AwaitsVote(Motion motion, ClusterState state) => motion is { Status: MotionStatus.Pending, Command: ProcedureCommit }
        && state.LocalMember is { } own && motion.Proposer != own && !motion.Agreed.Contains(own) && !motion.Refused.Contains(own);

    private void OnChanged(MirrorChange change)
    {
        if (change.Restored)
        {
            _newest = 0;
            foreach (var motion in change.State.Consortium.Motions())
            {
                Enqueue(motion, change.State);
            }
        }

        for (var i = 0; i < change.Events.Count; i++)
        {
            if (change.Events[i] is MotionChanged changed && change.State.Consortium.GetMotion(changed.Id) is { } motion)
            {
                Enqueue(motion, change.State);
            }
        }
    }

    private void Enqueue(Motion motion, ClusterState state)
    {
        if (motion.Id <= _newest || !AwaitsVote(motion, state))
        {
            return;
        }

        if (!_queues.TryGetValue(motion.Proposer, out var queue))
        {
            queue = Channel.CreateBounded<long>(new BoundedChannelOptions(MaxQueued) { FullMode = BoundedChannelFullMode.DropOldest });
            _queues[motion.Proposer] = queue;
            _ = Task.Run(() => WorkAsync(motion.Proposer, queue.Reader, _stop.Token));
        }

        queue.Writer.TryWrite(_newest = motion.Id);
    }

    private async Task WorkAsync(string caller, ChannelReader<long> queue, CancellationToken stop)
    {
        var (budget, warnAt) = (new CpuBudget(), TimeSpan.Zero);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                var id = await queue.ReadAsync(stop);
                var (commit, replay) = Cluster.Peek(state => Find(id, state));
                if (commit is null)
                {
                    continue;
                }

                // A vote against a call whose reads have changed ends it with a conflict, and its gateway runs it again.
                var (matches, cpu) = replay is null ? (false, TimeSpan.Zero) : await RunAsync(replay, caller, stop);
                _ = VoteAsync(id, matches);

                var now = Stopwatch.GetElapsedTime(0);
                if (replay is not null && !matches && now >= warnAt)
                {
                    warnAt = now + WarningInterval;
                    LogMismatch(_logger, caller, commit.Name, id);
                }

                await Task.Delay(budget.Spend(cpu, now), stop);
            }
            catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
            catch (Exception error)
            {
                // One call must not end the checks of later calls. It gets no vote from this member.
                LogFailure(_logger, error, caller);
            }
        }
    }

    private async Task<(bool Matches, TimeSpan Cpu)> RunAsync(CallReplay replay, string caller, CancellationToken stop)
    {
        // A procedure's name cannot contain this character, so the member takes turns of its own.
        var (turn, cpu) = ('\0' + caller, TimeSpan.Zero);
        var matches = await _runtime.Quick.RunAsync(turn, Measure, stop) ?? await _runtime.Heavy.RunAsync(turn, Measure, stop);
        return (matches == true, cpu);

        bool? Measure(ScriptLane lane)
        {
            var (sandbox, startedAt) = (lane.Sandbox, ThreadClock.Now);
            var result = replay.Matches(sandbox);
            cpu += ThreadClock.Now - startedAt;
            return result;
        }
    }

    /// <summary>Proposes the vote before it returns, so votes enter the log in the order of the calls.</summary>
    private async Task VoteAsync(long id, bool agrees)
    {
        try
        {
            await Cluster.ExecuteAsync(new MotionVote(id, agrees), WriteOptions.None, CancellationToken.None);
        }
        catch (Exception error) when (error is NoQuorumException or OverloadedException or DiskFullException)
        {
            // Other members confirm the call, or it expires and its caller gets an error.
        }
    }

    [LoggerMessage(
        3480,
        LogLevel.Warning,
        "Member {Member} proposed an outcome of procedure {Procedure} at entry {Entry} that this member did not compute. This member voted against it.")]
    private static partial void LogMismatch(ILogger logger, string member, string procedure, long entry);

    [LoggerMessage(3481, LogLevel.Error, "A procedure call of member {Member} could not be checked. This member does not vote on it.")]
    private static partial void LogFailure(ILogger logger, Exception error, string member);
}
