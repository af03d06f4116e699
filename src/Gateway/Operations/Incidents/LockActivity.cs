using Quorate.Server.Primitives.Locks;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>
/// Finds who acquired, awaited and gave up the lock of one alert. The lock's own history is too short to be read later.
/// </summary>
internal sealed class LockActivity(string name, DateTimeOffset since)
{
    public const string Topic = "system.lock.changed";

    /// <summary>A contended lock can change its holder hundreds of times in a second.</summary>
    private const int MaxEntries = 50;
    private const int MaxParties = 5;

    private static readonly Dictionary<string, string> Codes = new()
    {
        [LockTransitions.Granted] = "lock.granted",
        [LockTransitions.Waiting] = "lock.waiting",
        [LockTransitions.Released] = "lock.released",
        [LockTransitions.Expired] = "lock.expired",
        [LockTransitions.GaveUp] = "lock.gave_up",
        [LockTransitions.Withdrawn] = "lock.gave_up",
        [LockTransitions.SessionEnded] = "lock.session_ended",
    };

    private readonly HashSet<Step> _recorded = [];

    /// <summary>
    /// Returns what it has not returned before. The entry beyond the limit has the relation that reports the omission.
    /// </summary>
    public List<IncidentEntry> Take(ClusterState state, string region)
    {
        var current = state.Locks.Get(name);
        var holds = (current?.Holds ?? []).Take(MaxParties)
            .Select(hold => new Step(Times.Of(hold.AcquiredAt), "lock.granted", hold.Owner));
        var waits = (current?.Waits ?? []).Take(MaxParties)
            .Select(wait => new Step(Times.Of(wait.Since), "lock.waiting", wait.Owner));
        var changes =
            from each in LockViews.Of(name, current, state.Locks.History(name)).Transitions.Reverse()
            where each.At >= since && each.Owner is not null && Codes.ContainsKey(each.What)
            select new Step(each.At, Codes[each.What], each.Owner!);
        var entries = new List<IncidentEntry>();
        var steps = holds.Concat(waits).Concat(changes).Except(_recorded).Take(MaxEntries + 1 - _recorded.Count).ToList();
        foreach (var step in steps)
        {
            _recorded.Add(step);
            var entry = IncidentEntries.Of(EventOf(step), region);
            entries.Add(_recorded.Count > MaxEntries ? entry with { Relation = ActivityRecorder.Omitted } : entry);
        }

        return entries;
    }

    /// <summary>A grant that precedes the timeline is reported at the start of the problem, with its age.</summary>
    private EventView EventOf(Step step)
    {
        var isOld = step.Code == "lock.granted" && step.At < since - IncidentTimelines.Before;
        var message = isOld
            ? CodedMessage.Of(
                "lock.held", ("lock", name), ("owner", step.Owner), ("heldMs", (long)(since - step.At).TotalMilliseconds))
            : CodedMessage.Of(step.Code, ("lock", name), ("owner", step.Owner));
        return message.ToEvent(isOld ? since : step.At, Topic, ProblemSeverities.Info, name, step.Owner);
    }

    private sealed record Step(DateTimeOffset At, string Code, string Owner);
}
