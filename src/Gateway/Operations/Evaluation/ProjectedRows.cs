using Quorate.Gateway.Operations.Health;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>
/// Keeps the projected rows of the cluster's own objects in one facet. A row is projected again only if it was rebuilt,
/// or if it has or had a verdict. A row that does not change remains the same instance.
/// </summary>
internal sealed class ProjectedRows
{
    private IReadOnlyList<SystemRow> _read = [];
    private SystemRow[] _projected = [];
    private (string? Region, bool IsCurrent) _scope;
    private bool _hadVerdicts;

    /// <param name="read">In the order of the names.</param>
    /// <param name="verdicts">By row id.</param>
    /// <returns>In the same order. It is the same instance until a row changes.</returns>
    public IReadOnlyList<SystemRow> Update(
        IReadOnlyList<SystemRow> read, ILookup<string?, Verdict> verdicts, string? region, bool isCurrent)
    {
        if (_scope != (region, isCurrent))
        {
            _scope = (region, isCurrent);
            _read = [];
        }

        var hasVerdicts = verdicts.Count > 0;
        if (ReferenceEquals(read, _read) && read.Count == _projected.Length && !hasVerdicts && !_hadVerdicts)
        {
            return _projected;
        }

        var projected = new SystemRow[read.Count];
        var earlier = 0;
        for (var i = 0; i < read.Count; i++)
        {
            earlier = Seek(read[i], earlier);
            var isKept = earlier < _read.Count && ReferenceEquals(_read[earlier], read[i]);
            projected[i] = Project(read[i], isKept ? _projected[earlier++] : null, verdicts);
        }

        if (!projected.SequenceEqual(_projected, ReferenceEqualityComparer.Instance))
        {
            _projected = projected;
        }

        _read = read;
        _hadVerdicts = hasVerdicts;
        return _projected;
    }

    private static bool AreAlike(SystemRow one, SystemRow other) =>
        (one.Problems ?? []).SequenceEqual(other.Problems ?? []) && one with { Problems = other.Problems } == other;

    /// <summary>Skips the earlier rows that have been removed or replaced.</summary>
    private int Seek(SystemRow row, int from)
    {
        while (from < _read.Count && !ReferenceEquals(_read[from], row) && string.CompareOrdinal(_read[from].Name, row.Name) <= 0)
        {
            from++;
        }

        return from;
    }

    /// <param name="kept">The last projection of the same instance; null if there is none.</param>
    private SystemRow Project(SystemRow read, SystemRow? kept, ILookup<string?, Verdict> verdicts)
    {
        var own = verdicts.Count == 0 ? [] : verdicts[read.Id];
        if (kept is { Problems: null } && !own.Any())
        {
            return kept;
        }

        var located = _scope.Region is null ? read : read with { Region = _scope.Region };
        var row = RowProjector.Project(located, own, _scope.IsCurrent);
        return kept is not null && AreAlike(row, kept) ? kept : row;
    }
}
