using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>The steps of scripts that are about workflows and proposals, and what holds of them after every entry.</summary>
internal static class WorkflowSteps
{
    public static readonly (int Weight, string Kind)[] Kinds = [(3, "run"), (8, "work"), (1, "steer"), (1, "propose"), (2, "vote")];

    private static readonly string[] Voters = ["a", "b", "c"];

    public static Command? Resolve(ScriptStep step, ClusterState state)
    {
        var (kind, a, b, c, _) = step;
        var (table, run) = (state.Workflows, $"r{a % 6}");
        var token = table.Runs("").SelectMany(each => each.Steps).Where(each => each.Status == StepStatus.Running).Skip(b % 2).FirstOrDefault()?.Number;
        var proposal = state.Approvals.Proposals().LastOrDefault()?.Id ?? 0;
        return kind switch
        {
            "run" or "work" when state.Formats.Version < FormatTable.Newest => new FormatRaise(FormatTable.Newest),
            "run" when table.Get("w") is null || c % 7 == 0 => new WorkflowDefine(Graph(new Random(a + b + c))),
            "run" => new RunStart("w", run, default, [.. table.Get("w")!.Steps.Where(each => each.Kind == StepKind.Proposal).Select(each => new AwaitedProposal(each.Name, proposal))]),
            "work" when token is { } held => (c % 7) switch
            {
                0 or 1 => new TaskFail("q", held, "no", Retry: a % 2 == 0, HadEffect: a % 3 == 0),
                2 => new TaskRenew("q", held, 500),
                3 => new TaskGiveBack("q", held, HadEffect: a % 2 == 0),
                _ => new TaskComplete("q", held, new[] { (byte)c }),
            },
            "work" => new TaskTake("q", $"worker{a % 2}", 300 << (c % 5), a % 3 * 700),
            "steer" => ((Command[])[new RunCancel("w", run), new RunResume("w", run), new RunDelete("w", run), new RunSignal("w", run, $"s{b % 4}", default)])[c % 4],
            "propose" when c % 3 == 0 => new ProposalClose(proposal, Commits: a % 2 == 0),
            "propose" => new ProposalOpen("p", "s", default, ProposalOpen.Encode(new Transaction([], [new CounterAdd("proposed", 1, null, 1, null, null)], [])), Voters, b % 3, 5000, CommitsByItself: a % 2 == 0),
            "vote" => new ApprovalVote(proposal, Voters[a % 3], Agrees: c % 3 > 0),
            _ => null,
        };
    }

    public static void Check(ClusterState state)
    {
        foreach (var run in state.Workflows.Runs(""))
        {
            Assert.Equal(!run.HasEnded, run.Steps.Any(step => step.IsActive));
            Assert.False(run.NextDue <= state.Lease);
            Assert.InRange(run.Steps.Count(step => step is { Compensates: true, IsActive: true }), 0, run.Steps.Any(step => step is { Compensates: false, IsActive: true }) ? 0 : 1);
            foreach (var (place, (step, definition)) in run.Steps.Zip(run.Workflow.Steps).Index())
            {
                Assert.All(step.History.SkipWhile(each => each.Status != StepStatus.Completed).Skip(1), later => Assert.True(later.Compensates));
                Assert.True(step.History is [] || definition.After.All(before => run.Steps[before].History.Any(each => each.Status == StepStatus.Completed && each.Number < step.History[0].Number)));
                Assert.True(run.Status != RunStatus.Completed || step.Status == StepStatus.Completed);
                Assert.Equal(step.Status == StepStatus.Running, step.History.Any(each => state.Workflows.IsLeased(run.QueueOf(place), each.Number)));
                Assert.InRange(step.Attempts, 0, definition.MaxAttempts);
                Assert.True(step is not { Status: StepStatus.Waiting, Proposal: { } awaited } || state.Approvals.GetProposal(awaited)!.Proposal!.IsOpen);
                if (run.Status is RunStatus.Failed or RunStatus.Cancelled)
                {
                    Assert.Equal(definition.Compensation is not null && step.Effect > 0, step.Status == StepStatus.Compensated);
                }
            }
        }

        foreach (var approval in state.Approvals.Proposals())
        {
            Assert.Distinct(approval.Agreed.Concat(approval.Proposal!.Refused));
            Assert.Subset(approval.Voters.ToHashSet(), approval.Agreed.ToHashSet());
            Assert.True(approval.IsGiven || approval.Proposal.Status is not (ProposalStatus.Approved or ProposalStatus.Committed or ProposalStatus.Failed));
        }
    }

    private static Workflow Graph(Random random) => new(
        "w",
        [.. Enumerable.Range(0, random.Next(1, 5)).Select(place => (Place: place, Kind: (StepKind)Math.Max(1, random.Next(-4, 6)))).Select(step => new WorkflowStep(
            $"s{step.Place}", step.Kind, [.. Enumerable.Range(0, step.Place).Where(_ => random.Next(2) == 0)], "q", step.Kind == StepKind.Task && random.Next(2) == 0 ? "q" : null, 2, 100, 4000, Voters, 1))],
        random.Next(2) == 0 ? null : 6000,
        KeepMs: 3000,
        Version: 0);
}
