using Quorate.Server.Cluster.Timeline;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>Adds the start and the end of each alert to this gateway's timeline, once.</summary>
internal sealed class AlertTimeline(ChangeFeed feed, TimelineStore timeline, GatewayId gateway, TimeProvider time)
{
    private static readonly TimeSpan MaxMissedAge = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private HashSet<(string Id, string State)>? _seen;

    /// <summary>Adds the start of a firing alert, or the end of a resolved one, unless the timeline has it.</summary>
    /// <param name="firedAt">Null if it is unknown.</param>
    public void Add(AlertView alert, DateTimeOffset? firedAt)
    {
        var problem = alert.Problem;
        lock (_gate)
        {
            var known = timeline.All().Where(entry => entry.Who == problem.Kind && entry.Subject == problem.Subject)
                .Where(entry => entry.Kind == "alert").ToList();
            var lastEnd = known.Find(entry => entry.Topic == AlertEntries.Resolved)?.At;
            if (lastEnd >= (alert.ResolvedAt ?? firedAt ?? problem.Since))
            {
                return;
            }

            if (alert.ResolvedAt is null && lastEnd > problem.Since && firedAt is { } returnedAt)
            {
                // Some rules date a problem that returns before its earlier end.
                alert = alert with { Problem = problem with { Since = returnedAt } };
            }

            if (alert.ResolvedAt is not null || !IsStartOf(known.FirstOrDefault(), problem))
            {
                feed.Report(AlertEntries.Of(alert, firedAt));
            }
        }
    }

    /// <summary>Adds the alerts of the other gateways.</summary>
    /// <param name="recorded">The alerts of the recent incidents. Only the first call reads them.</param>
    public void Follow(RegionAlerts region, IEnumerable<AlertView> recorded)
    {
        var missed = _seen is null ? Missed(region.Region, recorded) : [];
        var changed = region.Alerts
            .Where(alert => alert.Record.Gateway != gateway.Value && _seen?.Contains(KeyOf(alert)) != true)
            .Select(alert => new Change(alert.Record.View, alert.Record.FiredAt))
            .Concat(missed).OrderBy(change => change.At).ToList();
        _seen = [.. region.Alerts.Select(KeyOf)];
        foreach (var change in changed)
        {
            Add(change.Alert, change.FiredAt);
        }
    }

    /// <summary>
    /// Gateways without a quorum date one problem differently. A start that was added after the problem began is
    /// therefore its own. The id of an entry is the time at which it was added.
    /// </summary>
    private static bool IsStartOf(EventView? last, HealthProblem problem) => last?.Topic == AlertEntries.Fired
        && (last.At >= problem.Since || last.Id >= problem.Since.ToUnixTimeMilliseconds());

    private static (string, string) KeyOf(TrackedAlert alert) => (alert.Current.Id, alert.Current.State);

    /// <summary>The starts and ends of the alerts that may have ended while this gateway was down.</summary>
    private IEnumerable<Change> Missed(string region, IEnumerable<AlertView> recorded)
    {
        var from = time.GetUtcNow() - MaxMissedAge;

        // The period that the previous run recorded stays as it is.
        var later = recorded.Where(each => each.ResolvedAt?.ToUnixTimeMilliseconds() > timeline.LastIdAtStart);
        foreach (var alert in later.Where(each => each.Problem.Region == region && each.ResolvedAt > from))
        {
            yield return new(alert with { State = AlertStates.Firing, ResolvedAt = null }, FiredAt: null);
            yield return new(alert, FiredAt: null);
        }
    }

    private sealed record Change(AlertView Alert, DateTimeOffset? FiredAt)
    {
        public DateTimeOffset At => Alert.ResolvedAt ?? FiredAt ?? Alert.Problem.Since;
    }
}
