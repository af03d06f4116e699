using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Simulation.Histories;
using Quorate.Simulation.Invariants;
using Quorate.Simulation.Running;
using Quorate.Simulation.Time;

namespace Quorate.Simulation.Clients;

/// <summary>Starts and cancels runs, works on their tasks, proposes and votes. Until the faults end it also dies with a task, and reports long after its lease.</summary>
internal sealed class SimFlowWorker
{
    private const string Name = WorkflowWatch.Name;
    private const long LeaseMs = 500;
    private const long DayMs = 86_400_000;

    private static readonly string[] Voters = ["v0", "v1", "v2"];
    private static readonly WorkflowStep First = new("first", StepKind.Task, [], Name, Compensation: Name, MaxAttempts: 30, DelayMs: 1, DayMs, Voters, Quorum: 2);
    private static readonly Workflow Diamond = new(
        Name,
        [
            First, First with { Name = "work", After = [0] }, First with { Name = "pause", After = [0], Kind = StepKind.Timer, Compensation = null, DelayMs = 100 },
            First with { Name = "agree", After = [0], Kind = StepKind.Approval, Compensation = null }, First with { Name = "last", After = [1, 2, 3] },
        ],
        TimeoutMs: null,
        DayMs,
        Version: 0);

    private readonly World _world;
    private readonly SimGateway _gateway;
    private readonly SeededRandom _random;
    private readonly string _name;
    private int _requests;

    public SimFlowWorker(World world, int number, SimGateway gateway, SeededRandom random)
    {
        (_world, _gateway, _random, _name) = (world, gateway, random, $"flow{number}");
        Then(Steer);
        Then(Take);
        Then(Vote);
    }

    private bool IsUnruly => _world.Time.Now < _world.Swarm.SafetyPhase;

    private void Then(Action next, long meanMs = 30) => _world.Time.After(_random.Exponential(meanMs * Duration.Millisecond), next);

    private void Execute(Command command, Action<CommandResult?> answer) => _gateway.Execute(command, null, $"{_name}.{++_requests}", outcome => answer(outcome.Result));

    private void Steer()
    {
        var command = _gateway.Peek<Command>(state => state.Workflows.Runs(Name).Where(run => !run.HasEnded).ToList() switch
        {
            _ when state.Workflows.Get(Name) is null => new WorkflowDefine(Diamond),
            [] or [_] => new RunStart(Name, null, default, []),
            [var run, ..] when _random.Chance(0.1) => new RunCancel(Name, run.Id),
            _ when _random.Chance(0.2) => new ProposalOpen(_name, Name, default, ProposalOpen.Encode(new Transaction([], [new CounterAdd(Name, 1, null, null, null, null)], [])), Voters, 2, DayMs, CommitsByItself: true),
            _ => new WorkflowDefine(Diamond),
        });
        if (IsUnruly)
        {
            Execute(command, _ => Then(Steer, 500));
        }
    }

    private void Take()
    {
        var called = _world.History.Call();
        Execute(new TaskTake(Name, _name, LeaseMs, _random.Between(0, 1000)), result =>
        {
            if (result is WorkflowResult.Taken task)
            {
                _world.History.Steps.Answered(task.IdempotencyKey, called, new(StepAction.Take, task.Token));
                if (!IsUnruly || _random.Chance(0.9))
                {
                    Then(() => Report(task), IsUnruly ? LeaseMs / 2 : 1);
                }
            }

            Then(Take);
        });
    }

    private void Report(WorkflowResult.Taken task)
    {
        var steps = _world.History.Steps;
        var called = steps.Asked(task.IdempotencyKey, new(StepAction.Complete, task.Token, IsAnswered: false));
        Execute(new TaskComplete(Name, task.Token, default), result =>
        {
            if (result is WorkflowResult.Accepted)
            {
                steps.Answered(task.IdempotencyKey, called, new(StepAction.Complete, task.Token));
            }
            else if (result is not null)
            {
                steps.Refused(called);
            }

            Then(() => Read(task), 300);
        });
    }

    private void Read(WorkflowResult.Taken task)
    {
        var called = _world.History.Call();
        _gateway.Read(state =>
        {
            if (state is not null)
            {
                var history = state.Workflows.GetRun(Name, task.Run)?.Steps[Diamond.IndexOf(task.Step)].History ?? [];
                var (lease, _) = history.Zip(history.Skip(1)).FirstOrDefault(pair => pair.Second.Status == (task.Compensates ? StepStatus.Compensated : StepStatus.Completed));
                _world.History.Steps.Answered(task.IdempotencyKey, called, new(StepAction.Read, lease?.Number ?? 0));
            }
        });
    }

    private void Vote()
    {
        if (_gateway.Peek(state => state.Approvals.Proposals().FirstOrDefault(each => each.Proposal!.IsOpen && each.Voters.SequenceEqual(Voters))) is not { } open)
        {
            Then(Vote, 100);
            return;
        }

        var vote = new VoteOperation(IsUnruly ? _random.Below(3) : Array.FindIndex(Voters, voter => !open.Agreed.Concat(open.Proposal!.Refused).Contains(voter)), _random.Chance(0.75));
        var (name, votes) = ($"{open.Id}", _world.History.Proposals);
        var called = votes.Asked(name, vote);
        Execute(new ApprovalVote(open.Id, Voters[vote.Voter], vote.Agrees), result =>
        {
            if (((result as ApprovalResult.Stands)?.Status ?? (result as ApprovalResult.Conflict)?.Status) is { } status and not ProposalStatus.Withdrawn)
            {
                votes.Answered(name, called, vote with { Status = status });
            }

            Then(Vote);
        });
    }
}
