using Quorate.Gateway.Hosting;
using Quorate.Gateway.Live;
using Quorate.Gateway.Timeline;

namespace Quorate.Gateway.Alerts;

/// <summary>Adds the alerts of the other gateways to this gateway's timeline.</summary>
internal sealed class AlertTimeline(ChangeFeed feed, TimelineStore timeline, GatewayId gateway, TimeProvider time)
{
    private static readonly TimeSpan MaxMissedAge = TimeSpan.FromDays(1);

    private HashSet<(string Id, string State)>? _seen;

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

    /// <param name="recorded">The alerts of the recent incidents. Only the first call reads them.</param>
    public void Follow(RegionAlerts region, IEnumerable<AlertView> recorded)
    {
        var missed = _seen is null ? Missed(region.Region, recorded) : [];
        var changed = region.Alerts
            .Where(alert => alert.Record.Gateway != gateway.Value && _seen?.Contains(KeyOf(alert)) != true)
            .Select(alert => new Change(alert.Record.View, alert.Record.View.ResolvedAt ?? alert.Record.FiredAt))
            .Concat(missed).OrderBy(change => change.At).ToList();
        _seen = [.. region.Alerts.Select(KeyOf)];
        if (changed.Count == 0)
        {
            return;
        }

        // After a restart, the timeline already has most of them.
        var known = timeline.All().GroupBy(entry => (entry.Topic, entry.Subject, entry.Who))
            .ToDictionary(same => same.Key, same => same.Max(entry => entry.At));
        foreach (var change in changed)
        {
            var entry = EntryOf(change.Alert);
            var key = (entry.Topic, entry.Subject, entry.Who);
            if (known.GetValueOrDefault(key) < entry.At)
            {
                known[key] = change.At ?? time.GetUtcNow();
                feed.Report(entry with { At = known[key] });
            }
        }
    }

    private static (string, string) KeyOf(TrackedAlert alert) => (alert.Current.Id, alert.Current.State);

    /// <summary>The starts and ends of the alerts that may have ended while this gateway was down.</summary>
    private IEnumerable<Change> Missed(string region, IEnumerable<AlertView> recorded)
    {
        var from = time.GetUtcNow() - MaxMissedAge;

        // The period that the previous run recorded stays as it is.
        var later = recorded.Where(each => each.ResolvedAt?.ToUnixTimeMilliseconds() > timeline.LastIdAtStart);
        foreach (var alert in later.Where(each => each.Problem.Region == region && each.ResolvedAt > from))
        {
            yield return new(alert with { State = AlertStates.Firing, ResolvedAt = null }, alert.Problem.Since);
            yield return new(alert, alert.ResolvedAt);
        }
    }

    private sealed record Change(AlertView Alert, DateTimeOffset? At);
}
