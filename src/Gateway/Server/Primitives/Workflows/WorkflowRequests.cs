using Quorate.Core.StateMachine.Workflows;
using Quorate.Server.Primitives.Proposals;

namespace Quorate.Server.Primitives.Workflows;

/// <summary>Definitions as the state machine takes them. What is not valid is an <see cref="InvalidArgumentException"/>.</summary>
internal static class WorkflowRequests
{
    private const long DayMs = 86_400_000;
    private const long MinMs = 100;
    private const long MaxMs = Ballots.MaxTtlMs;
    private const int MaxAttempts = 30;

    public static Workflow ToWorkflow(string name, WorkflowDefinition definition)
    {
        if (definition.Steps is not { Count: > 0 and <= Workflow.MaxSteps } steps)
        {
            throw Invalid("steps", $"must have 1 to {Workflow.MaxSteps} steps");
        }

        var order = TopologicalOrder(steps);
        return new Workflow(
            name,
            [.. order.Values.Select(place => ToStep($"steps[{place}].", steps[place], name, [.. (steps[place].After ?? []).Distinct().Select(order.IndexOf)]))],
            Durations.Require("timeoutMs", definition.TimeoutMs, MinMs, MaxMs),
            Durations.Require("keepMs", definition.KeepMs, 1000, MaxMs) ?? DayMs,
            Version: 0);
    }

    public static long LeaseOf(long? ms) => Durations.Require("leaseMs", ms, MinMs, DayMs) ?? 30_000;

    /// <summary>The steps that a worker declares; null if it declares none.</summary>
    public static string[]? StepsOf(IReadOnlyList<string>? steps) => steps switch
    {
        null => null,
        { Count: 0 or > Workflow.MaxSteps } => throw Invalid("steps", $"must have 1 to {Workflow.MaxSteps} names"),
        _ => [.. steps.Select(step => Names.Require("steps", step)).Distinct()],
    };

    /// <summary>The steps' names with their places in the request, by depth-first search.</summary>
    private static OrderedDictionary<string, int> TopologicalOrder(IReadOnlyList<StepDefinition> steps)
    {
        var (places, order, path) = (new Dictionary<string, int>(), new OrderedDictionary<string, int>(), new List<string>());
        foreach (var (place, step) in steps.Index())
        {
            if (!places.TryAdd(Names.Require($"steps[{place}].name", step?.Name), place))
            {
                throw Invalid($"steps[{place}].name", $"repeats the step name '{step.Name}'");
            }
        }

        foreach (var step in steps)
        {
            Visit(step.Name, places[step.Name]);
        }

        return order;

        void Visit(string name, int place)
        {
            var field = $"steps[{place}].after";
            path.Add(name);
            foreach (var before in (steps[place].After ?? []).Where(before => !order.ContainsKey(Names.Require(field, before))))
            {
                if (path.Contains(before))
                {
                    throw Invalid(field, $"creates a cycle: {string.Join(" after ", path.SkipWhile(each => each != before).Append(before))}");
                }

                Visit(before, places.TryGetValue(before, out var found) ? found : throw Invalid(field, $"names the unknown step '{before}'"));
            }

            path.Remove(name);
            order.TryAdd(name, place);
        }
    }

    private static WorkflowStep ToStep(string at, StepDefinition step, string workflow, int[] after)
    {
        var kind = step.Kind ?? StepKinds.Task;
        var bare = new WorkflowStep(step.Name, StepKind.Task, after, Queue: "", Compensation: null, MaxAttempts: 1, DelayMs: 0, Durations.Require(at + "timeoutMs", step.TimeoutMs, MinMs, MaxMs), [], Quorum: 0);
        var read = kind switch
        {
            StepKinds.Task => bare with
            {
                Queue = Names.Require(at + "queue", step.Queue ?? workflow),
                Compensation = step.Compensation is null ? null : Names.Require(at + "compensation", step.Compensation),
                MaxAttempts = step.MaxAttempts is < 1 or > MaxAttempts ? throw Invalid(at + "maxAttempts", $"must be 1 to {MaxAttempts}") : step.MaxAttempts ?? 3,
                DelayMs = Durations.Require(at + "backoffMs", step.BackoffMs, 0, DayMs) ?? 1000,
            },
            StepKinds.Timer => bare with { Kind = StepKind.Timer, DelayMs = Durations.Require(at + "delayMs", step.DelayMs, 0, MaxMs) ?? throw Invalid(at + "delayMs", "is required for a timer") },
            StepKinds.Signal => bare with { Kind = StepKind.Signal },
            StepKinds.Proposal => bare with { Kind = StepKind.Proposal },
            StepKinds.Approval => bare with
            {
                Kind = StepKind.Approval, Voters = step.Voters!, Quorum = Ballots.QuorumOf(at, step.Voters, step.Quorum, leastVoters: 1), TimeoutMs = bare.TimeoutMs ?? Ballots.DefaultTtlMs,
            },
            _ => throw Invalid(at + "kind", $"must be task, timer, signal, approval or proposal, but is '{kind}'"),
        };

        // Voters on a step whose kind was forgotten must not become a task that nobody approves.
        var (isTask, isTimer, isApproval) = (kind == StepKinds.Task, kind == StepKinds.Timer, kind == StepKinds.Approval);
        (string Name, object? Value, bool Fits)[] members =
        [
            ("queue", step.Queue, isTask), ("compensation", step.Compensation, isTask), ("maxAttempts", step.MaxAttempts, isTask), ("backoffMs", step.BackoffMs, isTask),
            ("delayMs", step.DelayMs, isTimer), ("timeoutMs", step.TimeoutMs, !isTimer), ("voters", step.Voters, isApproval), ("quorum", step.Quorum, isApproval),
        ];
        return Array.Find(members, member => member is { Value: not null, Fits: false }).Name is { } foreign
            ? throw Invalid(at + foreign, $"is not supported in a step of the kind '{kind}'")
            : read;
    }

    private static InvalidArgumentException Invalid(string field, string why) => new(field, $"'{field}' {why}.");
}
