using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>
/// Decides whether an action can repair a problem. It must change the problem's object, and address its cause.
/// </summary>
internal static class RepairRules
{
    private static readonly string[] NoRepairs =
    [
        "stopNode", "isolateNode", "cutLink", "misbehave", "undoConflict", "putAlertRule", "deleteAlertRule",
        "putAlertChannel", "putWorkflow", "putProcedure", "putLimit", "putAlertOverride", "deleteAlertOverride",
    ];

    /// <summary>The beginnings of the operations that are audited although they only read.</summary>
    private static readonly string[] Reads = ["test", "preview", "get", "list", "export", "verify"];

    /// <summary>Whether the memory of a whole system is the problem.</summary>
    public static bool IsOfMemory(HealthProblem problem) =>
        problem.Cause is SystemCauses.OutOfMemory or SystemCauses.Evictions
        || problem.Target.Series?.Name.Split('_').Any(word => word is "memory" or "evictions" or "keys") == true;

    public static bool FreesMemory(ActionInfo action) =>
        action is { IsDestructive: true } and ({ About: ActionObject.Key } or { SelectsJobs: true });

    /// <summary>For an action on an attached system.</summary>
    public static bool Repairs(AppliedAction applied, HealthProblem problem)
    {
        var target = problem.Target;
        var action = applied.Action;
        if (target.System != applied.System || problem.Kind == ProblemKinds.GatewayPartitioned)
        {
            return false;
        }

        if (target.Name is null)
        {
            return IsOfMemory(problem) ? FreesMemory(action) : action.About == ActionObject.Primary;
        }

        if (target.Source is { } source)
        {
            return RepairsReader(applied, target.Name, source);
        }

        if (!IsNamed(applied.Target, target.Name))
        {
            return false;
        }

        if (problem.Info.About == ObjectKind.JobQueue)
        {
            return action.About == ActionObject.JobQueue && RepairsJobs(applied, problem);
        }

        // A group can have the name of a topic, and its actions leave the topic as it is.
        return action.About is not (ActionObject.ConsumerGroup or ActionObject.PendingEntries)
            && action.Declared.Effect is not (ActionEffect.Appends or ActionEffect.Creates);
    }

    /// <summary>For an audited request that concerns the problem's object.</summary>
    public static bool Repairs(IncidentEntry entry, HealthProblem problem)
    {
        if (entry is not { OperationId: { } operation, Count: not 0 } || NoRepairs.Contains(operation)
            || Array.Exists(Reads, verb => operation.StartsWith(verb, StringComparison.Ordinal)))
        {
            return false;
        }

        // A system is saved only if the gateway can connect with the saved settings.
        if (entry.System != SystemView.Own)
        {
            return operation == "putSystem" && problem.Kind == ProblemKinds.SystemAway;
        }

        // The actions of an account with break-glass access do not repair the alert about that access.
        // No action undoes past elections.
        var kind = problem.Kind;
        if (kind is ProblemKinds.GlassBroken or ProblemKinds.LeadersLost)
        {
            return false;
        }

        var isCustom = kind == ProblemKinds.Custom;
        var state = MessageStateOf(problem);
        return operation switch
        {
            // Settings can be saved without a change, so saving them counts only for the problem that they can cause.
            "putQueue" => kind == ProblemKinds.QueueFull,
            "redriveQueue" => state == MessageStates.Dead || (isCustom && state is null),
            "requeueMessages" => kind == ProblemKinds.MessageStuck
                || (isCustom && state is not (MessageStates.Ready or MessageStates.Dead)),
            "pauseQueue" => false,
            "resumeQueue" => kind == ProblemKinds.QueuePaused,
            "purgeQueue" => state is null || state == (entry.Event.Arguments?.GetValueOrDefault("state") ?? state),
            "transferLeadership" or "holdElection" => isCustom || kind == ProblemKinds.NoQuorum,
            "healLink" or "retrySyncQueue" or "triggerSync" => kind != ProblemKinds.DeletionsHeld,
            "decideBrake" => isCustom || kind == ProblemKinds.DeletionsHeld,
            "deleteWorkflow" => kind != ProblemKinds.RunsStuck,
            _ => true,
        };
    }

    /// <summary>The target of an action on a Redis key is escaped.</summary>
    private static bool IsNamed(string target, string name) => target == name || target == EscapedNames.Escape(name);

    private static bool RepairsReader(AppliedAction applied, string name, string source) => applied.Action.About switch
    {
        ActionObject.ConsumerGroup =>
            applied.Target == name && (applied.Topic is null || IsNamed(applied.Topic, source)),
        ActionObject.PendingEntries => applied.Group == name && IsNamed(applied.Target, source),
        ActionObject.Key => applied.Action.IsDestructive && IsNamed(applied.Target, source),
        _ => false,
    };

    /// <summary>Retrying, adding or promoting jobs only lengthens a backlog.</summary>
    private static bool RepairsJobs(AppliedAction applied, HealthProblem problem)
    {
        var action = applied.Action;
        var kind = problem.Kind;
        if (RetryWave.IsIn(problem) && (applied.JobState ?? action.UsualState) == problem.FailingState)
        {
            return action.SelectsJobs;
        }

        if (kind == ProblemKinds.JobsFailed)
        {
            var retries =
                action.Declared.Repairs == RepairCondition.FailedJobs || action.States.Contains(JobStates.Failed);
            return (retries || action is { IsDestructive: true, SelectsJobs: true })
                && applied.JobState is null or JobStates.Failed;
        }

        if (action.Declared.Repairs == RepairCondition.PausedQueue)
        {
            return kind != ProblemKinds.JobsUnattended;
        }

        return action.IsDestructive && applied.JobState is null or JobStates.Ready;
    }

    /// <summary>The state of the messages that a queue's problem counts; null if it counts all.</summary>
    private static string? MessageStateOf(HealthProblem problem) => problem.Kind switch
    {
        ProblemKinds.DeadLetters => MessageStates.Dead,
        ProblemKinds.MessageStuck => MessageStates.InFlight,
        ProblemKinds.QueueFull => null,
        ProblemKinds.Custom => problem.Target.Series?.Labels.GetValueOrDefault("state"),
        _ => MessageStates.Ready,
    };
}
