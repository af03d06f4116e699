using Quorate.Gateway.Alerts;
using Quorate.Gateway.Permissions;
using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Incidents;

/// <summary>Finds the repairs of alerts: the actions that changed an alert's object while its problem lasted.</summary>
internal sealed class IncidentRepairs(NearbyEntries nearby, IReadOnlyList<MonitoredRegion> regions)
{
    private static readonly string[] NoRepairs =
        ["stopNode", "isolateNode", "cutLink", "misbehave", "putAlertRule", "deleteAlertRule"];

    /// <summary>The beginnings of the operations that are audited although they only read.</summary>
    private static readonly string[] Reads = ["test", "preview", "get", "list", "export", "verify"];

    /// <summary>Changes whenever this gateway has applied an action to an attached system.</summary>
    public List<AppliedAction?> Latest =>
        [.. regions.Select(region => region.Systems.Applied.Recent is [.., var last] ? last : null)];

    /// <summary>Reads the recent actions once, for any number of alerts.</summary>
    public Func<IncidentAlert, List<IncidentEntry>> Read(DateTimeOffset from, DateTimeOffset to)
    {
        var audited = new Lazy<List<IncidentEntry>>(() => [.. nearby.RecentSuccesses(from, to).Where(MayRepair)]);
        return alert =>
        {
            var view = alert.View with { Evidence = alert.Evidence };
            var problem = view.Problem;
            var affected = new AffectedObjects([view]);
            var applied = regions.Where(region => region.Id == problem.Region).SelectMany(region => region.Systems.Applied.Recent)
                .Where(action => Changes(action, problem)).Select(action => EntryOf(action, problem.Region!));
            return
            [
                .. from entry in audited.Value.Where(each => Applies(each, problem) && affected.AreConcernedBy(each))
                .Concat(applied)
                   where entry.Event.At >= problem.Since && !(entry.Event.At > view.ResolvedAt)
                   select entry with { Relation = IncidentRelations.Nearby, IsRelated = true, IsRepair = true },
            ];
        };
    }

    /// <summary>Whether an action has changed the object of a problem, and not only something near it.</summary>
    public static bool Changes(AppliedAction applied, HealthProblem problem)
    {
        var target = problem.Target;
        var about = applied.Action.About;
        if (target.System != applied.System || problem.Kind == ProblemKinds.GatewayPartitioned)
        {
            return false;
        }

        if (target.Name is null)
        {
            return applied.Action.IsDestructive && about is ActionObject.Primary or ActionObject.Key or ActionObject.JobQueue;
        }

        return about switch
        {
            ActionObject.ConsumerGroup => applied.Target == target.Name && (applied.Topic is null || IsSource(applied.Topic)),
            ActionObject.PendingEntries => applied.Group == target.Name && IsSource(applied.Target),
            ActionObject.Key when target.Source is not null => applied.Action.IsDestructive && IsSource(applied.Target),
            _ => target.Source is null && applied.Target == target.Name,
        };

        bool IsSource(string name) => target.Source is { } source && (name == source || name == EscapedNames.Escape(source));
    }

    private static bool MayRepair(IncidentEntry entry) => entry is { OperationId: { } operation, Count: not 0 }
        && !NoRepairs.Contains(operation) && !Array.Exists(Reads, verb => operation.StartsWith(verb, StringComparison.Ordinal));

    /// <summary>Settings can be saved without a change, so saving them counts only for the problem that they can cause.</summary>
    private static bool Applies(IncidentEntry entry, HealthProblem problem) => entry.OperationId switch
    {
        // A system is saved only if the gateway can connect with the saved settings.
        "putSystem" => problem.Kind == ProblemKinds.SystemAway,
        "putQueue" => problem.Kind == ProblemKinds.QueueFull,
        "putAlertChannel" or "putWorkflow" or "putProcedure" or "putLimit" => false,

        // The actions of an account with break-glass access do not repair the alert about that access.
        // No action undoes past elections.
        _ => entry.System == SystemView.Own && problem.Kind is not (ProblemKinds.GlassBroken or ProblemKinds.LeadersLost),
    };

    private static IncidentEntry EntryOf(AppliedAction applied, string region)
    {
        var resource = AuditContexts.ResourceOf(Routes.OfSystem(applied.System, "actions", applied.Action.Name, applied.Target));
        return IncidentEntries.OfAction(
            applied.At, region, applied.Actor, "actOnSystem", resource, IAuditReporter.Done, applied.Reason)
            with { Count = applied.Amount?.Count, Unit = applied.Amount?.Unit };
    }
}
