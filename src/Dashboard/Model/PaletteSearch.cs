namespace Quorate.Dashboard.Model;

/// <param name="Kind">The name of its kind, in the user's language.</param>
/// <param name="Region">Where it is, while all regions are shown.</param>
public sealed record PaletteEntry(string Kind, string Icon, string Label, string Address, string? Region = null);

public static class PaletteSearch
{
    public const int MaxResults = 12;

    /// <summary>The best entries that contain every word of the query.</summary>
    public static IReadOnlyList<PaletteEntry> Find(IEnumerable<PaletteEntry> entries, string query) =>
        [.. entries.Where(entry => Matches(entry.Label, query)).OrderBy(entry => Rank(entry.Label, query)).Take(MaxResults)];

    internal static bool Matches(string name, string query) =>
        query.Split(' ', StringSplitOptions.RemoveEmptyEntries).All(word => name.Contains(word, StringComparison.OrdinalIgnoreCase));

    /// <summary>0 for the exact name, 1 for a name that begins with the query, otherwise 2.</summary>
    internal static int Rank(string name, string query) => query.Trim() is not [_, ..] typed ? 2
        : name.Equals(typed, StringComparison.OrdinalIgnoreCase) ? 0
        : name.StartsWith(typed, StringComparison.OrdinalIgnoreCase) ? 1
        : 2;
}
