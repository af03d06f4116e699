using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Simulation.Running;

namespace Quorate.Simulation.Invariants;

/// <summary>A step is recorded as finished once and stays so, no run stands still or vanishes, and a proposal's change is carried out exactly when it commits.</summary>
internal sealed class WorkflowWatch
{
    /// <summary>Of the workflow, its queue, the proposals' subject and the counter that they add one to.</summary>
    public const string Name = "diamond";

    private readonly Dictionary<(string Run, int Step), long> _completions = [];

    public static bool AllHaveEnded(ClusterState state) => state.Workflows.Runs(Name).All(run => run.HasEnded);

    public void Applied(ClusterState state, IReadOnlyList<StateEvent> events)
    {
        foreach (var changed in events.OfType<RunChanged>().Where(changed => changed.Workflow == Name))
        {
            var run = state.Workflows.GetRun(Name, changed.Id);
            SimulationFailure.Unless(run is not null && run.HasEnded != run.Steps.Any(step => step.IsActive), Invariant.StepOnce, $"run {changed.Id} is lost or stands still");
            foreach (var (place, step) in run!.Steps.Index())
            {
                var numbers = step.History.Where(each => each.Status == StepStatus.Completed).Select(each => each.Number).ToList();
                var holds = numbers is [var only]
                    ? _completions.TryAdd((run.Id, place), only) || _completions[(run.Id, place)] == only
                    : numbers is [] && run.Status != RunStatus.Completed && !_completions.ContainsKey((run.Id, place));
                SimulationFailure.Unless(holds, Invariant.StepOnce, $"step {place} of run {run.Id} has {numbers.Count} completions, or another than before");
            }
        }

        if (events.Any(change => change is ApprovalChanged))
        {
            var (committed, carried) = (state.Approvals.Proposals().Count(each => each is { Subject: Name, Proposal.Status: ProposalStatus.Committed }), state.Counters.Get(Name)?.Value ?? 0);
            SimulationFailure.Unless(committed == carried, Invariant.ProposalCarriedOut, $"{committed} proposals are committed, and {carried} changes carried out");
        }
    }
}
