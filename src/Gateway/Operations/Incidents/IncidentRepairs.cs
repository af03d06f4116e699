using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Finds the repairs of alerts: the actions that changed an alert's object while its problem lasted.</summary>
internal sealed class IncidentRepairs(NearbyEntries nearby, IReadOnlyList<MonitoredRegion> regions)
{
    private HashSet<AppliedAction> _taken = [];

    /// <summary>
    /// Returns the actions on attached systems since the last call, by region. Each is judged once, by the cause that
    /// a problem has then.
    /// </summary>
    public ILookup<string?, AppliedAction> TakeApplied()
    {
        var recent = regions
            .SelectMany(region => region.Systems.Applied.Recent, (region, action) => (region.Id, Action: action))
            .ToList();
        var fresh =
            recent.Where(each => !_taken.Contains(each.Action)).ToLookup(each => (string?)each.Id, each => each.Action);
        _taken = [.. recent.Select(each => each.Action)];
        return fresh;
    }

    /// <summary>Reads the recent actions once, for any number of alerts.</summary>
    /// <param name="applied">The result of <see cref="TakeApplied"/>; null for none.</param>
    public Func<AlertView, List<IncidentEntry>> Read(
        DateTimeOffset from, DateTimeOffset to, ILookup<string?, AppliedAction>? applied = null)
    {
        var recent = new Lazy<List<IncidentEntry>>(() => [.. nearby.RecentSuccesses(from, to)]);
        return alert =>
        {
            var problem = alert.Problem;
            var affected = new AffectedObjects([alert]);
            var audited =
                recent.Value.Where(entry => RepairRules.Repairs(entry, problem) && affected.AreConcernedBy(entry));
            var actions = (applied?[problem.Region] ?? []).Where(action => RepairRules.Repairs(action, problem));

            // An action at the very start of a problem has caused it.
            return audited.Concat(actions.Select(action => EntryOf(action, problem.Region!)))
                .Where(entry => entry.Event.At > problem.Since && !(entry.Event.At > alert.ResolvedAt))
                .Select(entry => entry with { Relation = IncidentRelations.Nearby, IsRelated = true, IsRepair = true })
                .ToList();
        };
    }

    private static IncidentEntry EntryOf(AppliedAction applied, string region)
    {
        var resource = AuditContexts.ResourceOf(Routes.OfSystem(applied.System, "actions", applied.Action.Name, applied.Target));
        return IncidentEntries.OfAction(
            applied.At, region, applied.Actor, "actOnSystem", resource, IAuditReporter.Done, applied.Reason)
            with { Count = applied.Amount?.Count, Unit = applied.Amount?.Unit };
    }
}
