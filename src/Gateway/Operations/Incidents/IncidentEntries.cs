using Quorate.Gateway.Operations.Alerts;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Converts alerts, events and audit entries to timeline entries. All of them are only nearby, unless the timeline marks them as its own.</summary>
internal static class IncidentEntries
{
    public const string KeyTopic = "system.key.changed";

    public static IncidentEntry Of(EventView change, string region)
    {
        var kind = change switch
        {
            { Kind: "alert" } => IncidentEntryKinds.Alert,
            { Kind: "leader" or "election" } => IncidentEntryKinds.Leader,
            { Kind: "key" or "setting" } or { Topic: "system.queue.changed" } => IncidentEntryKinds.Configuration,
            { Kind: "audit" or "annotation" } or { Topic: "system.lock.forced" or "system.queue.purged" } => IncidentEntryKinds.Action,
            _ => IncidentEntryKinds.Event,
        };

        // An alert's event has the kind of its problem in Who. Only in these two kinds of events is Who an account.
        var system = change.Kind == "alert" ? AlertMessages.ProblemOf(change).Object.System : SystemView.Own;
        var actor = change.Kind is "audit" or "annotation" ? change.Who : null;
        return new(kind, IncidentRelations.Nearby, system, actor, change with { Id = change.At.ToUnixTimeMilliseconds(), Region = region });
    }

    /// <summary>The entries for the start of an alert, its latest renewal and its end.</summary>
    public static IEnumerable<IncidentEntry> Of(AlertView alert)
    {
        var problem = alert.Problem;
        yield return Of(AlertEntries.OfStart(alert, firedAt: null), problem.Region!);
        if (problem.RenewedAt is { } renewedAt)
        {
            // The figures of the new fault are from a later time, so its entry has none.
            var isWave = problem.Failures is not null && problem.Kind != ProblemKinds.DocumentsBlocked;
            var message = CodedMessage.Of(isWave ? "alert.wave" : "alert.renewed", ("subject", problem.Subject));
            yield return OfStart(message, problem, renewedAt);
        }

        if (alert.ResolvedAt is { } end)
        {
            yield return Of(AlertEntries.OfEnd(alert, end), problem.Region!);
        }
    }

    /// <summary>Has the wording of the same action in the list of changes, so that the timeline recognizes the duplicate.</summary>
    public static IncidentEntry OfAction(
        DateTimeOffset at, string region, string? actor, string operation, string resource, string result, string? reason)
    {
        var action = new AuditedAction(operation, resource, result, reason);
        return Of(action.ToEvent(at, actor), region) with
        {
            Kind = operation.StartsWith("put", StringComparison.Ordinal) || operation == "deleteKey"
                ? IncidentEntryKinds.Configuration : IncidentEntryKinds.Action,
            System = action.Target.System,
            OperationId = operation,
            Result = result,
        };
    }

    /// <returns>Null for what changed nothing: reads, sign-ins and denied requests.</returns>
    public static IncidentEntry? Of(AuditEntry entry, string firstRegion) =>
        entry is { Level: AccessLevels.Manage, Account.Length: > 0, Result: not (ErrorCodes.Forbidden or ErrorCodes.Unauthorized or ErrorCodes.Overloaded) }
            ? OfAction(
                entry.At, entry.Region ?? firstRegion, AuditContexts.ActorOf(entry.Member, entry.Account), entry.OperationId, entry.Resource,
                entry.Result, entry.Reason) with { Part = entry.Parts is [var first, ..] ? first : null }
            : null;

    public static bool IsVisible(IncidentEntry entry, Rights rights) => entry is { Kind: IncidentEntryKinds.Leader, System: not SystemView.Own }
        ? rights.ReadsAllOf(entry.System)
        : rights.Sees(entry.Event);

    public static bool IsKeyWrite(IncidentEntry entry) => entry.Event.Topic == KeyTopic || entry.OperationId is "putKey" or "deleteKey";

    private static IncidentEntry OfStart(CodedMessage message, HealthProblem problem, DateTimeOffset at) =>
        Of(message.ToEvent(at, AlertEntries.Fired, problem.Severity, problem.Subject, problem.Kind), problem.Region!);
}
