namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Reduces the overlapping sources of a timeline to one entry for each thing that happened.</summary>
internal static class EntryMerging
{
    /// <summary>
    /// Gateways and regions record the same alert, conflict or reading of an attached system up to this far apart.
    /// </summary>
    public static readonly TimeSpan Skew = TimeSpan.FromSeconds(30);

    public static List<IncidentEntry> Merge(IEnumerable<IncidentEntry> entries) => WithActors(Distinct(entries));

    /// <summary>Of the copies of an action, keeps the one that has its operation.</summary>
    private static List<IncidentEntry> Distinct(IEnumerable<IncidentEntry> entries)
    {
        var distinct = new List<IncidentEntry>();
        var seen = new Dictionary<(string?, string, string?, string, string?), EventView>();
        foreach (var entry in entries.OrderBy(entry => (entry.Event.At, entry.OperationId is null)))
        {
            // Every region finds a conflict, and reads an attached system.
            var item = entry.Event;
            var isPolled = entry is { Kind: IncidentEntryKinds.Leader, System: not SystemView.Own };
            var region = isPolled || item.Kind == "conflict" ? null : item.Region;
            var key = (region, item.Topic, item.Subject, item.Message, entry.Actor);
            var earlier = seen.GetValueOrDefault(key);
            var tolerance = isPolled || earlier?.Region != item.Region ? Skew : TimeSpan.Zero;
            if (earlier is null || item.At - earlier.At > tolerance)
            {
                seen[key] = item;
                distinct.Add(entry);
            }
        }

        return distinct;
    }

    /// <summary>An action and the change that it made become one entry, which has the region of the change.</summary>
    private static List<IncidentEntry> WithActors(List<IncidentEntry> entries)
    {
        var actions = entries.Where(entry => entry.OperationId is not null)
            .ToLookup(entry => NameOf(ActionTarget.Of(entry.Event.Subject!)));
        var joined = new HashSet<IncidentEntry>();
        var all = entries.ConvertAll(entry =>
        {
            var change = entry.Event;
            var candidates = actions[(change.Kind, change.Subject)].Where(action => Caused(action.Event, change)).ToList();
            var isFault = change.Kind is "node" or "region";
            if (candidates.Count == 0 || (candidates.Count > 1 && !isFault))
            {
                return entry;
            }

            var cause = candidates.MinBy(action => (action.Event.At - change.At).Duration())!;
            joined.Add(cause);
            return entry with
            {
                Kind = isFault ? IncidentEntryKinds.Action : entry.Kind,
                Actor = cause.Actor,
                OperationId = cause.OperationId,
                Result = cause.Result,
                Count = cause.Count,
                Unit = cause.Unit,
            };
        });
        all.RemoveAll(joined.Contains);
        return all;
    }

    /// <summary>The kind and the subject of the events about an action's object.</summary>
    private static (string Kind, string? Subject) NameOf(ActionTarget target) => target.Area switch
    {
        "kv" => ("key", target.Name),
        "queues" or "locks" or "nodes" => (target.Area[..^1], target.Name),
        "regions" => ("region", $"{target.Name}-{target.Part}"),
        _ => ("", null),
    };

    /// <summary>
    /// A write and its change have the time of one log entry. An injected fault has no log entry: the first region records it
    /// when the request ends, and its path ends in the verb of the event's topic.
    /// </summary>
    private static bool Caused(EventView action, EventView change) => change.Kind is "node" or "region"
        ? (action.At - change.At).Duration() <= Skew && AuditedAction.Of(action) is { TookEffect: true }
            && change.Topic.Split('.')[^1].StartsWith(action.Subject!.Split('/')[^1], StringComparison.Ordinal)
        : action.Region == change.Region && action.At == change.At && change.Topic != LockActivity.Topic;
}
