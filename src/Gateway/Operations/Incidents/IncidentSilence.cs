using Quorate.Gateway.Operations.Alerts;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>
/// A silence that applied to an incident. The cluster deletes a silence when it ends, so the incident has a copy.
/// </summary>
/// <param name="DeletedAt">Null unless a user ended the silence early.</param>
internal sealed record IncidentSilence(SilenceView Silence, DateTimeOffset? DeletedAt = null, string? DeletedBy = null)
{
    private const int MaxKept = 20;

    /// <summary>Whether a silence of a region applies to some alerts of an incident.</summary>
    public static bool Applies(SilenceView silence, string region, Incident incident, IEnumerable<AlertView> alerts) =>
        (silence.IncidentId is null || incident.Ids().Contains(silence.IncidentId))
        && alerts.Any(alert => alert.Problem.Region == region && AlertSilences.Matches(silence, alert));

    /// <returns>Oldest first; null if there are none.</returns>
    public static List<IncidentSilence>? Merge(IEnumerable<IncidentSilence>? one, IEnumerable<IncidentSilence>? other)
    {
        var merged = (one ?? []).Concat(other ?? [])
            .OrderBy(each => each.DeletedAt ?? DateTimeOffset.MaxValue)
            .ThenBy(each => each.DeletedBy, StringComparer.Ordinal)
            .DistinctBy(each => (each.Silence.Id, each.Silence.Until))
            .OrderBy(each => (each.Silence.CreatedAt, each.Silence.Until))
            .ThenBy(each => each.Silence.Id, StringComparer.Ordinal)
            .TakeLast(MaxKept)
            .ToList();
        return merged.Count > 0 ? merged : null;
    }

    /// <summary>The starts and ends of the silences of some alerts, for the timeline of their incident.</summary>
    public static IEnumerable<EventView> EventsOf(
        Incident incident, IncidentDetails details, bool withReasons, DateTimeOffset now)
    {
        var all = incident.Silences ?? [];
        var visible = all.Where(each => details.Alerts.Any(alert => AlertSilences.Matches(each.Silence, alert)));
        foreach (var (silence, deletedAt, deletedBy) in visible)
        {
            // A silence that 0.9.0 stored has no time of creation, so its start has no place in a timeline.
            if (silence.CreatedAt is { } created)
            {
                yield return EventOf(DescribeStart(silence, withReasons), created, silence.By);
            }

            var start = silence.CreatedAt ?? DateTimeOffset.MinValue;
            var isReplaced = all.Any(later => later.Silence.Id == silence.Id
                && later.Silence.CreatedAt > start && later.Silence.CreatedAt < silence.Until);
            if (deletedAt is { } end)
            {
                yield return EventOf(Describe("incident.silence_deleted", silence), end, deletedBy);
            }
            else if (!isReplaced && silence.Until < (details.Incident.End ?? now))
            {
                yield return EventOf(Describe("incident.silence_expired", silence), silence.Until, null);
            }
        }
    }

    private static CodedMessage DescribeStart(SilenceView silence, bool withReason)
    {
        var began = Describe("incident.silenced", silence).With("until", CodedMessage.TimeArgument(silence.Until));
        if (withReason && silence.Reason is { } reason)
        {
            return began.With("reason", reason);
        }

        return began;
    }

    private static CodedMessage Describe(string code, SilenceView silence) => CodedMessage.Of(
        code, ("alerts", silence.Subject is null ? silence.Rule : $"{silence.Rule} ({silence.Subject})"));

    private static EventView EventOf(CodedMessage message, DateTimeOffset at, string? account) =>
        message.ToEvent(at, "", ProblemSeverities.Info, null, account);
}
