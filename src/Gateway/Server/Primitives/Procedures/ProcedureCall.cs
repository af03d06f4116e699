using System.Diagnostics;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>One call of a procedure, from its first run to its result.</summary>
/// <remarks>
/// <para>A run with writes commits them with its reads as conditions, and starts again after a conflict.</para>
/// <para>
/// A run without writes, including one that failed, adds nothing to the log. It is linearizable if its reads are still current after a quorum has
/// confirmed the mirror. If they are not, the call takes their current values in one step and runs again on those, so writers cannot starve it.
/// </para>
/// </remarks>
/// <param name="arguments">JSON.</param>
internal sealed class ProcedureCall(
    ProcedureRuntime runtime, string name, ReadOnlyMemory<byte> arguments, Rights rights, WriteOptions options, CancellationToken cancel)
{
    private const int MaxRetries = 500;
    private const long FirstHoldMs = 25;

    private static readonly TimeSpan MaxRetryTime = TimeSpan.FromSeconds(20);

    private readonly ClusterClient _cluster = runtime.Cluster;
    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private readonly long _id = Random.Shared.NextInt64(1L << 56);
    private readonly bool _isRemembered = options is not { IdempotencyKey: null, Session: null };

    // See ProcedureCommit.Arguments.
    private readonly ReadOnlyMemory<byte> _identity = runtime.Commits.RecordsCalls ? arguments
        : options is { IdempotencyKey: null, Session: null } ? Array.Empty<byte>() : ProcedureCommit.DigestOf(arguments.Span);

    private long _since;
    private bool _isHeavy;

    /// <summary>A dry run commits nothing. It needs both the caller's permissions and the declared grants, because it reveals what was read.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>What a dry run executes instead of the current version.</summary>
    public Procedure? Draft { get; init; }

    /// <summary>The version that ran last; null if there is none.</summary>
    public Procedure? Procedure { get; private set; }

    public Run? LastRun { get; private set; }

    public int Retries { get; private set; }

    /// <summary>Whether the log has the call's result, so that the audit has it too.</summary>
    public bool IsLogged { get; private set; }

    private TimeSpan Age => Stopwatch.GetElapsedTime(_startedAt);

    /// <summary>Whether the headers ask for the result to be remembered, fenced or certified, which takes a log entry.</summary>
    private bool NeedsEntry => _isRemembered || options.Fence is not null || options.Answered is not null;

    /// <exception cref="RefusedRequestException">The procedure failed, or its conflicts did not end.</exception>
    public Task<CommandResult> ExecuteAsync() => runtime.Commits.CommitCallAsync(arguments, RepeatAsync, cancel);

    private async Task<CommandResult> RepeatAsync()
    {
        try
        {
            var view = IsDryRun ? await _cluster.ReadAsync(state => Pin(state, []), cancel) : null;
            while (true)
            {
                var (procedure, remembered) = view is null ? _cluster.Peek(Find) : (view.Procedure, null);
                if (procedure is null && view is null && remembered is null)
                {
                    (procedure, remembered) = await _cluster.ReadAsync(Find, cancel);
                }

                if (remembered is not null || procedure is null)
                {
                    IsLogged = true;
                    return remembered ?? new ProcedureResult.NotFound();
                }

                Procedure = procedure;
                var run = LastRun = await RunAsync(procedure, view);
                (var result, view) = run.Commit is { } commit ? (await FinishAsync(run, commit), null)
                    : run.Obstacle is not null ? (await YieldAsync(run), null)
                    : await ValidateAsync(run, view);
                if (result is not null)
                {
                    return result;
                }

                if (Retries >= MaxRetries || Age > MaxRetryTime)
                {
                    throw new RefusedRequestException(ProcedureProblems.Contended(Retries));
                }
            }
        }
        finally
        {
            if (_isHeavy)
            {
                runtime.Pipeline.Release(_id);
            }
        }
    }

    private (Procedure?, CommandResult?) Find(ClusterState state)
    {
        _since = _since == 0 ? state.AppliedIndex.Value : _since;
        return (state.Procedures.Get(name), Remembered(state));
    }

    private CommandResult? Remembered(ClusterState state) => !_isRemembered ? null : state.Remembered(new CommandEnvelope(
        default, new ProcedureCommit(name, _identity, 0, new([], [], []), [], default, new(0, 0, 0, 0)), options.Session, options.IdempotencyKey));

    private async Task<Run> RunAsync(Procedure procedure, PinnedView? view)
    {
        if (!_isHeavy && await runtime.Quick.RunAsync(name, Execute, cancel) is { Outcome.ExceededLimit: false } quick)
        {
            return quick;
        }

        _isHeavy = true;
        return await runtime.Heavy.RunAsync(name, Execute, cancel);

        // The commit is proposed on the lane, so that commits enter the log in the order in which they read each other's writes.
        Run Execute(ScriptLane lane)
        {
            var (sandbox, startedAt) = (lane.Sandbox, Stopwatch.GetTimestamp());
            var transaction = new ProcedureTransaction(Read, procedure, RightsOf(procedure), runtime.MaxWrittenBytes) { Member = runtime.Commits.Member };
            var outcome = sandbox.Run(procedure, arguments, transaction);
            var holdMs = Backoff.Doubled(FirstHoldMs, Retries, maxDoublings: 7) + (2 * (long)Stopwatch.GetElapsedTime(startedAt).TotalMilliseconds);
            var run = new Run(procedure, transaction, outcome, new Contender(_isHeavy ? 0 : runtime.Pipeline.Origin, _id, _since, holdMs));
            return view is not null || !Commits(run) ? run
                : runtime.Pipeline.FindObstacle(transaction, run.Contender, Age) is { } obstacle ? run with { Obstacle = obstacle }
                : run with { Commit = runtime.Pipeline.CommitAsync(CommandOf(run, transaction.Conditions()), transaction, OptionsOf(procedure)) };
        }

        StoredValue Read(ObjectName read) => view is null ? runtime.Pipeline.Read(read)
            : view.Values.TryGetValue(read, out var value) ? value
            : _cluster.Peek(read.ReadFrom);
    }

    /// <summary>Other members can confirm a result only from its reads, so among them a run without writes commits like any other.</summary>
    private bool Commits(Run run) => run.HasEffects || (runtime.Commits.RecordsCalls && NeedsEntry && run.Outcome.Failure is null);

    private Rights RightsOf(Procedure procedure) => procedure.Grants.Count == 0 || IsDryRun ? rights : Rights.All;

    private WriteOptions OptionsOf(Procedure procedure) =>
        options.Audit is { } audit ? options with { Audit = ProcedureRuntime.AuditOf(audit, procedure) } : options;

    private ProcedureCommit CommandOf(Run run, Condition[] conditions) => new(
        name,
        _identity,
        run.Procedure.Revision,
        new Transaction(conditions, run.HasEffects ? run.Transaction.Effects() : [], []),
        run.Transaction.Fences,
        _isRemembered || runtime.Commits.RecordsCalls ? run.Outcome.Result : default,
        run.Contender);

    /// <returns>Null after a conflict.</returns>
    private async Task<CommandResult?> FinishAsync(Run run, Task<CommandResult> commit)
    {
        var result = await commit;
        IsLogged = result is not ProcedureResult.Conflict;
        Retries += IsLogged ? 0 : 1;
        return !IsLogged ? null : result is ProcedureResult.Called { Result.IsEmpty: true } called ? called with { Result = run.Outcome.Result } : result;
    }

    private async Task<CommandResult?> YieldAsync(Run run)
    {
        // The next run will probably touch the same names, so it starts only when all of them are free.
        for (var obstacle = run.Obstacle; obstacle is { IsCompleted: false }; obstacle = runtime.Pipeline.FindObstacle(run.Transaction, run.Contender, Age))
        {
            await obstacle.WaitAsync(cancel);
        }

        return null;
    }

    /// <returns>The call's result, or else the view for its next run. Without a view, the next run may commit.</returns>
    private async Task<(CommandResult?, PinnedView?)> ValidateAsync(Run run, PinnedView? view)
    {
        if (Commits(run) && !IsDryRun)
        {
            Retries++;
            return (null, null);
        }

        var (command, reads) = (CommandOf(run, run.Transaction.Conditions()), run.Transaction.Reads);
        if (view is null)
        {
            await runtime.Pipeline.WhenSettled(run.Transaction);
        }

        var (result, next) = view is null ? await _cluster.ReadAsync(Check, cancel) : _cluster.Peek(Check);
        if (next is not null)
        {
            Retries++;
            return (null, next);
        }

        if (result is not null)
        {
            return (result, null);
        }

        // The headers ask for the result to be remembered or fenced, which takes a log entry. The reads need no second check.
        return run.Outcome.Failure is { } failure
            ? throw new RefusedRequestException(failure)
            : (await FinishAsync(run, _cluster.ExecuteAsync(CommandOf(run, []), OptionsOf(run.Procedure), cancel)), null);

        (CommandResult?, PinnedView?) Check(ClusterState state)
        {
            // A retry must get the first result, even if the procedure would fail now.
            if (Remembered(state) is { } remembered)
            {
                IsLogged = true;
                return (remembered, null);
            }

            var index = view is not null && reads.Keys.All(view.Values.ContainsKey) ? view.Index
                : (Draft is null ? command.IsCurrent(state) : command.AreReadsCurrent(state)) ? state.AppliedIndex.Value
                : (long?)null;
            return index is null ? (null, Pin(state, reads.Keys))
                : run.Outcome.Failure is not null || NeedsEntry ? (null, null)
                : (command.Preview(state) ?? new ProcedureResult.Called(index.Value, run.Procedure.Version, run.Outcome.Result), null);
        }
    }

    private PinnedView Pin(ClusterState state, IEnumerable<ObjectName> names) =>
        new(Draft ?? state.Procedures.Get(name), state.AppliedIndex.Value, names.ToDictionary(each => each, each => each.ReadFrom(state)));

    internal sealed record Run(Procedure Procedure, ProcedureTransaction Transaction, RunOutcome Outcome, Contender Contender)
    {
        public bool HasEffects => Outcome.Failure is null && Transaction.HasEffects;

        public Task<CommandResult>? Commit { get; init; }

        /// <summary>See <see cref="CommitPipeline.FindObstacle"/>.</summary>
        public Task? Obstacle { get; init; }
    }

    /// <summary>The procedure and some values, all as of one log index that a quorum had confirmed after the call arrived.</summary>
    private sealed record PinnedView(Procedure? Procedure, long Index, Dictionary<ObjectName, StoredValue> Values);
}
