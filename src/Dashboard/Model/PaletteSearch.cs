namespace Quorate.Dashboard.Model;

/// <param name="Kind">The name of its kind, in the user's language.</param>
/// <param name="Region">Where it is, while all regions are shown.</param>
public sealed record PaletteEntry(string Kind, string Icon, string Label, string Address, string? Region = null)
{
    /// <summary>Other words for a page, separated by commas.</summary>
    internal string? Synonyms { get; init; }
}

public static class PaletteSearch
{
    public const int MaxResults = 12;

    /// <summary>A shorter query must be a whole synonym, because it would match too many.</summary>
    private const int MinSynonymPrefix = 4;

    /// <summary>The best entries that contain every word of the query, or have a synonym that begins with it.</summary>
    public static IReadOnlyList<PaletteEntry> Find(IEnumerable<PaletteEntry> entries, string query) =>
    [
        .. entries.Where(entry => Matches(entry.Label, query) || HasSynonym(entry, query.Trim()))
            .OrderBy(entry => Matches(entry.Label, query) ? Rank(entry.Label, query) : int.MaxValue).Take(MaxResults),
    ];

    internal static bool Matches(string name, string query) =>
        query.Split(' ', StringSplitOptions.RemoveEmptyEntries).All(word => name.Contains(word, StringComparison.OrdinalIgnoreCase));

    /// <summary>0 for the exact name, 1 for a name that begins with the query, otherwise 2.</summary>
    internal static int Rank(string name, string query) => query.Trim() is not [_, ..] typed ? 2
        : name.Equals(typed, StringComparison.OrdinalIgnoreCase) ? 0
        : name.StartsWith(typed, StringComparison.OrdinalIgnoreCase) ? 1
        : 2;

    private static bool HasSynonym(PaletteEntry entry, string query) => (entry.Synonyms?.Split(',', StringSplitOptions.TrimEntries) ?? [])
        .Any(word => query.Length >= Math.Min(word.Length, MinSynonymPrefix) && word.StartsWith(query, StringComparison.OrdinalIgnoreCase));
}
