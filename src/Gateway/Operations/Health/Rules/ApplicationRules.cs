using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Elections;
using Quorate.Server.Primitives.Workflows;
using static Quorate.Contracts.ProblemTarget;
using static Quorate.Gateway.Operations.Health.Finding;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>Workflows, client elections, the ledger, approvals and break-glass access.</summary>
internal sealed class ApplicationRules(
    ClusterClient cluster, TaskQueueMonitor taskQueues, ElectionMeter elections, FailedRunMeter runs, TimeProvider time)
    : IRuleArea
{
    /// <summary>All low accounts are read, because any limit would let the old ones hide a new one.</summary>
    private readonly ThrottledScan<LedgerAccount[]> _lowAccounts =
        new(() => cluster.Peek(state => state.Ledger.LowCount == 0 ? [] : state.Ledger.Low.ToArray()), time);

    public AreaFacts? Read(DateTimeOffset now) => cluster.IsReplaying ? null : new Facts(
        cluster.Peek(state => taskQueues.Range(state)),
        cluster.Peek(state => state.Workflows.Count(RunStatus.Stuck)),
        runs.Read(),
        [.. elections.All().Where(election => election.Leader is null)],
        _lowAccounts.Read(),
        cluster.Peek(state => state.Approvals.All().Where(each => !each.IsGiven).Select(each => each.Account).ToList()),
        cluster.Peek(state => Emergency.All(state.Access, now)))
    {
        StuckTimes = runs.ReadStuck(),
    };

    [Finds(ProblemKinds.TasksUnattended)]
    public static IEnumerable<Finding> UnattendedTasks(Facts facts) =>
        from queue in facts.TaskQueues
        where queue.UnattendedSince is not null
        let message = $"No worker takes tasks from '{queue.Name}', which has {Many(queue.Backlog, "ready task")}."
        select new Finding(Named(queue.Name), message, queue.Backlog, Since: queue.UnattendedSince);

    [Finds(ProblemKinds.RunsStuck)]
    public static IEnumerable<Finding> StuckRuns(Facts facts)
    {
        if (facts.StuckRuns > 0)
        {
            var message = $"Compensation has failed in {Many(facts.StuckRuns, "workflow run")}.";
            yield return new(WholeCluster, message, facts.StuckRuns) { Failures = facts.StuckTimes };
        }
    }

    [Finds(ProblemKinds.RunsFailed)]
    public static IEnumerable<Finding> FailingWorkflows(Facts facts) =>
        from runs in facts.Failed
        let message = $"Workflow '{runs.Workflow}' has {Many(runs.Count, "failed run")}."
        select new Finding(Named(runs.Workflow), message, runs.Count) { Failures = runs.Times };

    /// <summary>
    /// A leader that resigned has ended its work deliberately. An internal election has a rule for its own work.
    /// </summary>
    [Finds(ProblemKinds.ElectionVacant)]
    public static IEnumerable<Finding> VacantElections(Facts facts) =>
        from election in facts.Vacant
        where election.Past is [.., { Cause: not TermEnd.Resigned }]
        where !ElectionViews.IsInternal(election)
        let last = election.Past[^1]
        let since = DateTimeOffset.FromUnixTimeMilliseconds(last.To.UnixMs)
        let message = $"Election '{election.Name}' has no leader. It lost {last.Leader}, and has no candidate."
        select new Finding(
            Named(election.Name), message, Detail: last.Leader, Since: since, Measure: (facts.Now - since).TotalHours);

    [Finds(ProblemKinds.LedgerAccountLow)]
    public static IEnumerable<Finding> LowAccounts(Facts facts) =>
        from account in facts.LowAccounts
        let available = account.Available.ToString("N0", CultureInfo.InvariantCulture)
        let message = $"The ledger account '{account.Name}' is running out: {available} available."
        select new Finding(Named(account.Name), message, account.Available, available);

    [Finds(ProblemKinds.ApprovalsOpen)]
    public static IEnumerable<Finding> OpenApprovals(Facts facts) => facts.Requesters is [var first, ..] all
        ? [new(WholeCluster, $"{Waits(all.Count, "request")} for approval. The first is from {first}.", all.Count)]
        : [];

    [Finds(ProblemKinds.GlassBroken)]
    public static IEnumerable<Finding> Emergencies(Facts facts) =>
        from each in facts.Emergencies.DistinctBy(emergency => emergency.Account)
        select new Finding(
            Named(each.Account), $"{each.Account} has break-glass access and can act without approval.", Detail: each.Reason);

    /// <param name="Requesters">The account of each request that waits for approval.</param>
    public sealed record Facts(
        IReadOnlyList<TaskQueueView> TaskQueues, int StuckRuns, IReadOnlyList<FailedRuns> Failed,
        IReadOnlyList<ElectionState> Vacant, IReadOnlyList<LedgerAccount> LowAccounts, IReadOnlyList<string> Requesters,
        IReadOnlyList<Emergency> Emergencies) : AreaFacts
    {
        public FailureTimes? StuckTimes { get; init; }
    }
}
