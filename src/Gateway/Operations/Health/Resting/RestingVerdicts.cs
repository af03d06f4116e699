using System.Collections.Immutable;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Health.Resting;

/// <summary>An object that is not judged again until it changes, or until its deadline.</summary>
/// <param name="Tolerated">The rules without a verdict whose condition may hold: see <see cref="RuleAnswer"/>.</param>
internal sealed record RestingObject(string Name, Verdict[] Verdicts, string[] Tolerated, DateTimeOffset DueAt)
{
    public static readonly SortedByName<RestingObject> None = new([], each => each.Name);

    public IEnumerable<ProblemKey> Keys =>
        Verdicts.Select(verdict => verdict.Rule).Concat(Tolerated).Select(rule => new ProblemKey(rule, Name));
}

/// <summary>
/// The verdicts that an evaluation has taken over from earlier ones. None of them has an alert. It is the same instance
/// until one of them changes, so that its readers can keep what they derive from it.
/// </summary>
internal sealed class RestingVerdicts
{
    public static readonly RestingVerdicts None = new([]);

    private readonly ImmutableDictionary<string, SortedByName<RestingObject>> _byFacet;
    private readonly Lazy<List<Verdict>> _all;
    private readonly Lazy<List<ProblemCount>> _counts;

    private RestingVerdicts(ImmutableDictionary<string, SortedByName<RestingObject>> byFacet)
    {
        _byFacet = byFacet;
        _all = new(() => HealthJudge.WorstFirst(Unordered()));
        _counts = new(() => HealthJudge.CountsOf(Unordered()));
    }

    public bool IsEmpty => _byFacet.Values.All(objects => objects.Values.Count == 0);

    /// <summary>Worst first.</summary>
    public IReadOnlyList<Verdict> All => _all.Value;

    /// <summary>Of the firing problems.</summary>
    public IReadOnlyList<ProblemCount> Counts => _counts.Value;

    public SortedByName<RestingObject> Of(string facet) => _byFacet.GetValueOrDefault(facet, RestingObject.None);

    public RestingVerdicts With(string facet, SortedByName<RestingObject> objects) =>
        ReferenceEquals(objects, Of(facet)) ? this : new(_byFacet.SetItem(facet, objects));

    /// <summary>Whether the condition of a rule holds for a resting object.</summary>
    public bool Holds(ProblemKey key) =>
        key.Subject is { } name && _byFacet.Values.Any(objects => objects.Find(name)?.Keys.Contains(key) == true);

    /// <summary>What <see cref="Holds"/> was true for, and may no longer be.</summary>
    public IEnumerable<ProblemKey> WokenSince(RestingVerdicts earlier) =>
        from objects in earlier._byFacet
        from name in Of(objects.Key).ChangedSince(objects.Value)
        from key in objects.Value.Find(name)?.Keys ?? []
        select key;

    /// <summary>The verdicts of a few objects of each facet. Successive turns cover all objects.</summary>
    public IEnumerable<Verdict> InTurn(long turn, int count) =>
        from objects in _byFacet.Values
        let turns = (objects.Values.Count / count) + 1
        from resting in objects.Values.Skip((int)(turn % turns) * count).Take(count)
        from verdict in resting.Verdicts
        select verdict;

    private IEnumerable<Verdict> Unordered() =>
        _byFacet.Values.SelectMany(objects => objects.Values).SelectMany(resting => resting.Verdicts);
}
