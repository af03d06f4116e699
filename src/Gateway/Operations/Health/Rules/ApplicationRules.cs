using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Workflows;
using static Quorate.Common.Problems.ProblemTarget;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>Workflows, the ledger, approvals and break-glass access.</summary>
internal sealed class ApplicationRules(
    ClusterClient cluster, TaskQueueMonitor taskQueues, FailedRunMeter runs, TimeProvider time)
    : IRuleArea
{
    private const int MaxNamedSteps = 10;

    /// <summary>All low accounts are read, because any limit would let the old ones hide a new one.</summary>
    private readonly ThrottledScan<LedgerAccount[]> _lowAccounts =
        new(() => cluster.Peek(state => state.Ledger.LowCount == 0 ? [] : state.Ledger.Low.ToArray()), time);

    public AreaFacts? Read(DateTimeOffset now) => cluster.IsReplaying ? null : new Facts(
        cluster.Peek(state => taskQueues.Range(state)),
        cluster.Peek(state => state.Workflows.Count(RunStatus.Stuck)),
        runs.Read(),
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
        let tasks = queue.UnhandledSteps?.Values.Sum() ?? queue.Backlog
        let steps = queue.UnhandledSteps?.Keys.Take(MaxNamedSteps).ToList()
        select Of(Named(queue.Name), new() { Tasks = tasks, Steps = steps }, tasks) with { Since = queue.UnattendedSince };

    [Finds(ProblemKinds.RunsStuck)]
    public static IEnumerable<Finding> StuckRuns(Facts facts)
    {
        if (facts.StuckRuns > 0)
        {
            yield return Of(WholeCluster, new() { Runs = facts.StuckRuns }, facts.StuckRuns) with { Failures = facts.StuckTimes };
        }
    }

    [Finds(ProblemKinds.RunsFailed)]
    public static IEnumerable<Finding> FailingWorkflows(Facts facts) =>
        from runs in facts.Failed
        select Of(Named(runs.Workflow), new() { Runs = runs.Count }, runs.Count) with { Failures = runs.Times };

    [Finds(ProblemKinds.LedgerAccountLow)]
    public static IEnumerable<Finding> LowAccounts(Facts facts) =>
        from account in facts.LowAccounts
        select Of(Named(account.Name), new() { Available = account.Available }, account.Available);

    [Finds(ProblemKinds.ApprovalsOpen)]
    public static IEnumerable<Finding> OpenApprovals(Facts facts) => facts.Requesters is [var first, ..] all
        ? [Of(WholeCluster, new() { Requests = all.Count, FirstRequester = first }, all.Count)]
        : [];

    [Finds(ProblemKinds.GlassBroken)]
    public static IEnumerable<Finding> Emergencies(Facts facts) =>
        from each in facts.Emergencies.DistinctBy(emergency => emergency.Account)
        select Of(Named(each.Account), new() { Reason = each.Reason });

    private static Finding Of(ProblemTarget target, ApplicationEvidence evidence, double? value = null) =>
        new(target, new() { Application = evidence }, value);

    /// <param name="Requesters">The account of each request that waits for approval.</param>
    public sealed record Facts(
        IReadOnlyList<TaskQueueView> TaskQueues, int StuckRuns, IReadOnlyList<FailedRuns> Failed,
        IReadOnlyList<LedgerAccount> LowAccounts, IReadOnlyList<string> Requesters,
        IReadOnlyList<Emergency> Emergencies) : AreaFacts
    {
        public FailureTimes? StuckTimes { get; init; }
    }
}
