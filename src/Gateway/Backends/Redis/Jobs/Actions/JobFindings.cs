using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>What a preview has found out about its jobs. It counts all skips and effects, and names the first of them.</summary>
/// <param name="maxNamed">The number of effects, and of skipped jobs for each reason, that are named.</param>
internal sealed class JobFindings(int maxNamed)
{
    private const int MaxWarnings = 100;

    private readonly Dictionary<string, long> _reasons = [];
    private readonly List<SystemGap> _skipped = [];
    private readonly List<string> _effects = [];
    private readonly SortedDictionary<string, RelatedObject> _otherQueues = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Queue, string State), long> _descendants = [];
    private readonly List<ObjectNote> _notes = [];
    private readonly Dictionary<string, (List<string> Ids, long Count)> _warnings = [];
    private long _effectCount;

    /// <summary>The number of jobs in each queue and state that are deleted with their parents.</summary>
    public IReadOnlyDictionary<(string Queue, string State), long> Descendants => _descendants;

    public IReadOnlyList<ObjectNote> Notes => _notes;

    /// <summary>The other queues in which the action changes parents or children.</summary>
    public IReadOnlyList<RelatedObject> OtherQueues => [.. _otherQueues.Values];

    public IReadOnlyDictionary<string, long> SkipReasons => _reasons;

    /// <summary>The selected jobs that have never failed and are scheduled for later.</summary>
    public long NotYetDue { get; set; }

    public long SkippedCount => _reasons.Values.Sum();

    public List<SystemGap> Skipped =>
    [
        .. _skipped,
        .. _reasons.Where(each => each.Value > maxNamed)
            .Select(each => new SystemGap(Jobs(each.Value - maxNamed, "more "), each.Key)),
    ];

    public List<string> Effects => _effectCount > maxNamed
        ? [$"The change of {Jobs(_effectCount)} also affects other jobs or schedules. Examples follow.", .. _effects]
        : _effects;

    /// <summary>Each warning once, with the first jobs that it applies to.</summary>
    public IEnumerable<string> Warnings =>
        _warnings.Select(each => $"{SubjectOf(each.Value.Ids, each.Value.Count)}: {each.Key}");

    public static string Jobs(long count, string kind = "") =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {kind}{(count == 1 ? "job" : "jobs")}");

    /// <summary>States the size of a deletion that reaches descendants, because each change shows only a part.</summary>
    /// <param name="total">Includes the descendants.</param>
    public string[] DescribeTotal(long total)
    {
        var descendants = _descendants.Values.Sum();
        if (descendants == 0)
        {
            return [];
        }

        return [$"The action deletes {Jobs(total)}, including {Jobs(descendants, "child ")}."];
    }

    public string[] DescribeNotYetDue(string action)
    {
        if (NotYetDue == 0)
        {
            return [];
        }

        var effect = action == SystemActions.DeleteJobs ? "Such jobs never run." : "Such jobs run early.";
        var verbs = NotYetDue == 1 ? "has never failed and is" : "have never failed and are";
        return [$"The selection includes {Jobs(NotYetDue)} that {verbs} not yet due. {effect}"];
    }

    public void Add(string id, JobOutcome outcome)
    {
        foreach (var other in outcome.RelatedTo(id))
        {
            _otherQueues.TryAdd(other.Name, other);
        }

        if (outcome is { IsChanged: true, Flow: { } flow })
        {
            foreach (var place in flow.Descendants.Select(entry => (entry.Set.Queue, entry.Set.State)))
            {
                _descendants[place] = _descendants.GetValueOrDefault(place) + 1;
            }
        }

        if (outcome is { IsChanged: true, Warning: { } warning })
        {
            Warn(id, warning);
        }

        if (!outcome.IsChanged)
        {
            _reasons[outcome.Reason] = _reasons.GetValueOrDefault(outcome.Reason) + 1;
            if (_reasons[outcome.Reason] <= maxNamed)
            {
                _skipped.Add(new($"Job {id}", $"{outcome.Reason} {outcome.Note}".TrimEnd()));
            }
        }
        else if (outcome.Note != "")
        {
            _effectCount++;
            if (_effectCount <= maxNamed)
            {
                _effects.Add($"Job {id}: {outcome.Note}");
                _notes.AddRange(outcome.NotesOn(id));
            }
        }
    }

    private static string SubjectOf(List<string> ids, long count) =>
        count == 1 ? $"Job {ids[0]}" : $"Each of {Jobs(count)}, including {string.Join(", ", ids)}";

    private void Warn(string id, string warning)
    {
        if (_warnings.Count >= MaxWarnings && !_warnings.ContainsKey(warning))
        {
            warning = "It has a warning too, which a preview of fewer jobs shows.";
        }

        var (ids, count) = _warnings.GetValueOrDefault(warning, ([], 0));
        _warnings[warning] = ([.. ids.Append(id).Take(maxNamed)], count + 1);
    }
}
