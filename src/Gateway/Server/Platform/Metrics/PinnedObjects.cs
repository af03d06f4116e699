namespace Quorate.Gateway.Metrics;

/// <summary>The series that alerting needs.</summary>
internal interface ISeriesDemand
{
    /// <summary>The selectors of the enabled custom rules.</summary>
    IReadOnlyList<SeriesSelector> OfRules();

    /// <summary>Selectors that name the objects with a health problem.</summary>
    IEnumerable<SeriesSelector> OfProblems();
}

/// <summary>The objects that are tracked regardless of their size, because a rule names them or they are alerting.</summary>
internal sealed class PinnedObjects
{
    private static readonly HashSet<string> None = [];

    private volatile Dictionary<string, HashSet<string>> _byLabel = [];

    /// <summary>The pinned values of a label, such as the names for <c>queue</c>.</summary>
    public IReadOnlySet<string> this[string label] => _byLabel.GetValueOrDefault(label, None);

    public void Set(IEnumerable<SeriesSelector> selectors) => _byLabel = selectors.SelectMany(selector => selector.Labels)
        .GroupBy(label => label.Key, label => label.Value).ToDictionary(values => values.Key, values => values.ToHashSet());
}
