using System.Collections;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>
/// The rows of a view, in the order of <see cref="FacetState.KeyOf"/>. The locks, queues, elections and conflicts of
/// each cluster stay in a list of their own, so that work on them is repeated only after one of them has changed.
/// </summary>
internal sealed class FacetRows : IReadOnlyList<SystemRow>
{
    private static readonly Memo<object, IReadOnlyList<SystemRow>> Selected = new();

    private readonly Lazy<List<SystemRow>> _sorted;

    public FacetRows(IReadOnlyList<SystemRow> others, IEnumerable<IReadOnlyList<SystemRow>> objects)
    {
        Others = others;
        Objects = [.. objects.Where(rows => rows.Count > 0)];
        _sorted = new(() =>
            [.. Others.Concat(Objects.SelectMany(rows => rows)).OrderBy(FacetState.KeyOf, StringComparer.Ordinal)]);
    }

    /// <summary>The rows of nodes, attached systems, remote regions and the archive.</summary>
    public IReadOnlyList<SystemRow> Others { get; }

    /// <summary>One list for each region that has objects. It remains the same instance until a row changes.</summary>
    public IReadOnlyList<IReadOnlyList<SystemRow>> Objects { get; }

    public int Count => Others.Count + Objects.Sum(rows => rows.Count);

    public SystemRow this[int index] => _sorted.Value[index];

    public static FacetRows Of(IReadOnlyList<SystemRow> rows) => rows as FacetRows ?? new(rows, []);

    /// <param name="key">Equal for all conditions that select the same rows.</param>
    public FacetRows Where(object key, Func<SystemRow, bool> selects) => new(
        [.. Others.Where(selects)],
        Objects.Select(rows => Selected.Of(rows, key, () => Select(rows, selects))));

    /// <param name="system">Null selects all.</param>
    public FacetRows In(string? system)
    {
        if (system is null)
        {
            return this;
        }

        return new([.. Others.Where(row => row.System == system)], system == SystemView.Own ? Objects : []);
    }

    public bool IsSameAs(FacetRows other) =>
        Objects.SequenceEqual(other.Objects, ReferenceEqualityComparer.Instance) && Others.SequenceEqual(other.Others);

    public IEnumerator<SystemRow> GetEnumerator() => Joined().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static IReadOnlyList<SystemRow> Select(IReadOnlyList<SystemRow> rows, Func<SystemRow, bool> selects) =>
        rows.All(selects) ? rows : [.. rows.Where(selects)];

    private static bool Precedes(SystemRow row, string key) => string.CompareOrdinal(FacetState.KeyOf(row), key) < 0;

    /// <summary>
    /// The keys of a cluster's objects share a prefix. Only the objects of other regions sort between them.
    /// </summary>
    private IEnumerable<SystemRow> Joined()
    {
        if (Objects is not [var objects])
        {
            return Objects.Count == 0 ? Others : _sorted.Value;
        }

        var first = FacetState.KeyOf(objects[0]);
        var before = Others.TakeWhile(row => Precedes(row, first)).Count();
        if (before < Others.Count && Precedes(Others[before], FacetState.KeyOf(objects[^1])))
        {
            return _sorted.Value;
        }

        return Others.Take(before).Concat(objects).Concat(Others.Skip(before));
    }
}
