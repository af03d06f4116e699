namespace Quorate.Server.Platform.Metrics;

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

    /// <summary>The same object for as long as the same objects are pinned.</summary>
    public object Version => _byLabel;

    public void Set(IEnumerable<SeriesSelector> selectors)
    {
        var byLabel = selectors.SelectMany(selector => selector.Labels).GroupBy(label => label.Key, label => label.Value)
            .ToDictionary(values => values.Key, values => values.ToHashSet());
        if (byLabel.Count != _byLabel.Count || !byLabel.All(label => this[label.Key].SetEquals(label.Value)))
        {
            _byLabel = byLabel;
        }
    }
}
