using Quorate.Gateway.Hosting;
using Quorate.Gateway.Live;
using Quorate.Gateway.Timeline;

namespace Quorate.Gateway.Alerts;

/// <summary>Adds the alerts of the other gateways to this gateway's timeline.</summary>
internal sealed class AlertTimeline(ChangeFeed feed, TimelineStore timeline, GatewayId gateway, TimeProvider time)
{
    private HashSet<(string Id, string State)> _seen = [];

    /// <summary>The entry for the start of a firing alert, or for the end of a resolved one.</summary>
    public static EventView EntryOf(AlertView alert)
    {
        var fires = alert.ResolvedAt is null;
        var problem = AlertOutcome.Of(alert).Problem;
        var state = fires ? "fired" : "resolved";
        return CodedMessage.Of($"alert.{state}", problem).ToEvent(
            alert.ResolvedAt ?? problem.Since, $"system.alert.{state}", fires ? problem.Severity : ProblemSeverities.Info,
            problem.Subject, problem.Kind);
    }

    public void Follow(IReadOnlyList<TrackedAlert> alerts)
    {
        var changed = alerts.Where(alert => alert.Record.Gateway != gateway.Value && !_seen.Contains(KeyOf(alert))).ToList();
        _seen = [.. alerts.Select(KeyOf)];
        if (changed.Count == 0)
        {
            return;
        }

        // After a restart, the timeline already has most of them.
        var known = timeline.All().ToLookup(entry => (entry.Subject, entry.Who));
        foreach (var alert in changed.Select(each => each.Record).OrderBy(each => each.FiredAt))
        {
            var entry = EntryOf(alert.View);
            var last = known[(entry.Subject, entry.Who)].FirstOrDefault();
            if (last?.Topic != entry.Topic || last.At < entry.At)
            {
                feed.Report(entry with { At = alert.View.ResolvedAt ?? alert.FiredAt ?? time.GetUtcNow() });
            }
        }
    }

    private static (string, string) KeyOf(TrackedAlert alert) => (alert.Current.Id, alert.Current.State);
}
