namespace Quorate.Dashboard.Model;

/// <summary>What another user has stored while a dialog was open. Both states have the type that the dialog edits.</summary>
public sealed record OtherChange(object Before, object After)
{
    internal OtherChange<T> Of<T>() => new((T)Before, (T)After);
}

/// <summary>A three-way merge of the other change into the fields of a form.</summary>
internal sealed record OtherChange<T>(T Before, T After)
{
    /// <summary>Takes the other value, unless the user has changed the field.</summary>
    public TField Merge<TField>(TField mine, Func<T, TField> field) => Equals(mine, field(Before)) ? field(After) : mine;

    /// <summary>Keeps the additions and removals of both sides. If the user has reordered items, that order wins.</summary>
    public List<TItem> MergeList<TItem>(IReadOnlyList<TItem> mine, Func<T, IReadOnlyList<TItem>> field)
    {
        var before = field(Before);
        if (mine.Intersect(before).SequenceEqual(before.Intersect(mine)))
        {
            return Apply(before, mine, field(After));
        }

        return Apply(before, field(After), mine);
    }

    /// <summary>An added item follows its predecessor, because the order of some lists matters.</summary>
    private static List<TItem> Apply<TItem>(IReadOnlyList<TItem> before, IReadOnlyList<TItem> edited, IReadOnlyList<TItem> target)
    {
        var merged = target.Where(item => edited.Contains(item) || !before.Contains(item)).ToList();
        var next = 0;
        foreach (var item in edited)
        {
            if (!merged.Contains(item) && !before.Contains(item))
            {
                merged.Insert(next, item);
            }

            next = Math.Max(next, merged.IndexOf(item) + 1);
        }

        return merged;
    }
}
