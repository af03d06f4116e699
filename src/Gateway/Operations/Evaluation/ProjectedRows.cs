using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Resting;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>
/// Keeps the projected rows of the cluster's own objects in one facet. A row is projected again only if it was rebuilt,
/// or if its verdicts can have changed. A row that does not change remains the same instance.
/// </summary>
internal sealed class ProjectedRows
{
    private IReadOnlyList<SystemRow> _read = [];
    private SystemRow[] _projected = [];
    private (string? Region, bool IsCurrent) _scope;
    private List<string> _judged = [];
    private SortedByName<RestingObject> _resting = RestingObject.None;

    /// <param name="read">In the order of the names.</param>
    /// <param name="verdicts">Of the objects that do not rest, by row id.</param>
    /// <returns>In the same order. It is the same instance until a row changes.</returns>
    public IReadOnlyList<SystemRow> Update(
        IReadOnlyList<SystemRow> read, ILookup<string?, Verdict> verdicts, SortedByName<RestingObject> resting,
        string? region, bool isCurrent)
    {
        var projected = _scope == (region, isCurrent) ? Keep(read) : new SystemRow[read.Count];
        var isRebuilt = !ReferenceEquals(projected, _projected);
        var judged = verdicts.Where(row => !row.First().Problem.Target.IsAttached)
            .Select(row => row.Key).OfType<string>().ToList();
        var affected = judged.Union(_judged).Select(id => IndexOf(read, row => row.Id, id))
            .Union(resting.ChangedSince(_resting).Select(name => IndexOf(read, row => row.Name, name)))
            .Where(index => index >= 0).ToList();
        _scope = (region, isCurrent);
        _read = read;
        _judged = judged;
        _resting = resting;
        foreach (var index in affected)
        {
            var row = Project(read[index], verdicts);
            if (!AreAlike(row, projected[index]))
            {
                // Readers share the earlier list.
                projected = ReferenceEquals(projected, _projected) ? [.. projected] : projected;
                projected[index] = row;
            }
        }

        for (var index = 0; isRebuilt && index < projected.Length; index++)
        {
            projected[index] ??= Project(read[index], verdicts);
        }

        _projected = projected;
        return projected;
    }

    private static bool AreAlike(SystemRow one, SystemRow? other) => other is not null
        && (one.Problems ?? []).SequenceEqual(other.Problems ?? [])
        && one with { Problems = other.Problems } == other;

    /// <returns>-1 if there is no such row.</returns>
    private static int IndexOf(IReadOnlyList<SystemRow> rows, Func<SystemRow, string> keyOf, string key)
    {
        var index = SortedByName<SystemRow>.PlaceOf(rows, keyOf, key);
        return index < rows.Count && keyOf(rows[index]) == key ? index : -1;
    }

    /// <summary>The earlier projections at their new places. The places of the rebuilt rows are empty.</summary>
    private SystemRow[] Keep(IReadOnlyList<SystemRow> read)
    {
        if (ReferenceEquals(read, _read))
        {
            return _projected;
        }

        var kept = new SystemRow[read.Count];
        var earlier = 0;
        for (var index = 0; index < read.Count; index++)
        {
            earlier = Seek(read[index], earlier);
            if (earlier < _read.Count && ReferenceEquals(_read[earlier], read[index]))
            {
                kept[index] = _projected[earlier];
                earlier++;
            }
        }

        return kept.SequenceEqual(_projected, ReferenceEqualityComparer.Instance) ? _projected : kept;
    }

    /// <summary>Skips the earlier rows that have been removed or replaced.</summary>
    private int Seek(SystemRow row, int from)
    {
        while (from < _read.Count && !ReferenceEquals(_read[from], row)
            && string.CompareOrdinal(_read[from].Name, row.Name) <= 0)
        {
            from++;
        }

        return from;
    }

    private SystemRow Project(SystemRow read, ILookup<string?, Verdict> verdicts)
    {
        var judged = verdicts.Count == 0 ? [] : verdicts[read.Id];
        var own = judged.Concat(_resting.Find(read.Name)?.Verdicts ?? [])
            .OrderBy(verdict => ProblemGrouping.Order(verdict.Problem.Severity));
        var located = _scope.Region is null ? read : read with { Region = _scope.Region };
        return RowProjector.Project(located, own, _scope.IsCurrent);
    }
}
