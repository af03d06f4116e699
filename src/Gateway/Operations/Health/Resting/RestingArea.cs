using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Health.Resting;

/// <summary>
/// Decides which objects of one area a round must judge. An object rests once its problems have been reported and only
/// a change or a deadline can affect them. The cost of a round therefore does not grow with the idle objects.
/// </summary>
internal sealed class RestingArea
{
    /// <summary>An area with fewer objects is cheap to judge as a whole.</summary>
    public const int MinObjects = 250;

    /// <summary>An object must be unchanged this long. Objects also begin to rest only this often.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);

    /// <summary>When each object that is judged was last changed or woken.</summary>
    private readonly Dictionary<string, DateTimeOffset> _awake = [];

    private readonly SortedSet<(DateTimeOffset At, string Name)> _deadlines =
        new(Comparer<(DateTimeOffset At, string Name)>.Create(Compare));

    private ObjectFacts? _facts;
    private List<HealthRule> _rules = [];
    private DateTimeOffset _judgedAt;
    private DateTimeOffset _settledAt;

    public SortedByName<RestingObject> Objects { get; private set; } = RestingObject.None;

    /// <summary>Begins a round.</summary>
    /// <param name="rules">The enabled rules of the area.</param>
    /// <returns>The facts that the rules must judge.</returns>
    public ObjectFacts Wake(ObjectFacts facts, List<HealthRule> rules, HealthFacts round)
    {
        if (facts.Count < MinObjects)
        {
            Clear();
            return facts;
        }

        if (round.Now < _judgedAt || rules.Count != _rules.Count || !rules.Zip(_rules, AreAlike).All(same => same))
        {
            Clear();
        }

        var alerted = round.Open.Where(alert => rules.Exists(rule => rule.Name == alert.Rule))
            .Select(alert => alert.Problem.Subject).OfType<string>();
        var due = _deadlines.TakeWhile(deadline => deadline.At <= round.Now).Select(deadline => deadline.Name);
        var woken = facts.ChangedSince(_facts).Union(due).Union(alerted).ToList();
        foreach (var name in woken)
        {
            Wake(name, facts, round.Now);
        }

        Objects = Objects.With(woken.Select(name => (name, (RestingObject?)null)));
        _facts = facts;
        _rules = rules;
        _judgedAt = round.Now;
        return facts.Only(_awake.Keys);
    }

    /// <summary>Ends a round.</summary>
    /// <returns>The verdicts of the objects that remain awake.</returns>
    public List<Verdict> Settle(List<Verdict> verdicts, IReadOnlyDictionary<string, RuleAnswer> answers)
    {
        if (_facts is null || _judgedAt - _settledAt < Settling)
        {
            return verdicts;
        }

        if (_rules.Exists(rule => answers[rule.Name].Facts is null))
        {
            return verdicts;
        }

        _settledAt = _judgedAt;
        var rules = _rules.ToDictionary(rule => rule.Name);
        var byName = verdicts.Where(verdict => rules.ContainsKey(verdict.Rule))
            .ToLookup(verdict => verdict.Problem.Subject);
        var settled = _awake.Where(each => _judgedAt - each.Value >= Settling)
            .Select(each => RestingOf(each.Key, [.. byName[each.Key]], rules, answers))
            .Where(resting => resting.DueAt > _judgedAt)
            .ToDictionary(resting => resting.Name);
        foreach (var resting in settled.Values)
        {
            _awake.Remove(resting.Name);
            if (resting.DueAt < DateTimeOffset.MaxValue)
            {
                _deadlines.Add((resting.DueAt, resting.Name));
            }
        }

        // The time to enumerate a table depends on its capacity.
        _awake.TrimExcess(Math.Max(_awake.Count, MinObjects));
        Objects = Objects.With(settled.Select(each => (each.Key, (RestingObject?)each.Value)));
        return verdicts.FindAll(
            verdict => !rules.ContainsKey(verdict.Rule) || !settled.ContainsKey(verdict.Problem.Subject!));
    }

    /// <summary>The next round judges all objects.</summary>
    public void Clear()
    {
        _facts = null;
        _settledAt = default;
        _awake.Clear();
        _deadlines.Clear();
        Objects = RestingObject.None;
    }

    private static int Compare((DateTimeOffset At, string Name) one, (DateTimeOffset At, string Name) other) =>
        one.At == other.At ? string.CompareOrdinal(one.Name, other.Name) : one.At.CompareTo(other.At);

    private static bool AreAlike(HealthRule one, HealthRule other) =>
        one.Overrides.SequenceEqual(other.Overrides) && one with { Overrides = other.Overrides } == other;

    /// <summary>The message must not state the age of the last failure, which would become wrong.</summary>
    private static Verdict Timeless(Verdict verdict)
    {
        if (verdict.Problem.Failures is null)
        {
            return verdict;
        }

        var message = ProblemSentences.Of(verdict.Problem, Tense.Present, now: null);
        return verdict with { Problem = verdict.Problem with { Message = message } };
    }

    private void Wake(string name, ObjectFacts facts, DateTimeOffset now)
    {
        if (Objects.Find(name) is { } resting)
        {
            _deadlines.Remove((resting.DueAt, name));
        }

        if (facts.Has(name))
        {
            _awake[name] = now;
        }
        else
        {
            _awake.Remove(name);
        }
    }

    private RestingObject RestingOf(
        string name, Verdict[] verdicts, Dictionary<string, HealthRule> rules,
        IReadOnlyDictionary<string, RuleAnswer> answers)
    {
        // A rule that cannot tell needs a new reading, which changes the object's facts.
        var undecided = _rules.Where(rule => answers[rule.Name].Undecided.Contains(name));
        var tolerated = _rules.Where(rule => answers[rule.Name].Tolerated.Contains(name)).Concat(undecided);
        var dueAt = verdicts.Select(verdict => DueAt(verdict, rules[verdict.Rule]))
            .Append(_facts!.DueAt(name, verdicts.Length > 0, _judgedAt)).Min();
        return new(name, Array.ConvertAll(verdicts, Timeless), [.. tolerated.Select(rule => rule.Name)], dueAt);
    }

    /// <summary>When a verdict can change although its object does not.</summary>
    private DateTimeOffset DueAt(Verdict verdict, HealthRule rule)
    {
        if (verdict.Fires)
        {
            var isReported = verdict is { Note.IsCovered: true, Problem.Failures: null or { HasStopped: true } };
            return isReported ? DateTimeOffset.MaxValue : _judgedAt;
        }

        // Only the judge remembers the start of an undated problem.
        if (!verdict.IsDated || _judgedAt - verdict.Problem.Since < Verdict.Noteworthy)
        {
            return _judgedAt;
        }

        return verdict.Problem.Since + rule.For(verdict.Problem).After;
    }
}
