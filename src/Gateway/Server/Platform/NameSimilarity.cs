using F23.StringSimilarity;

namespace Quorate.Server.Platform;

/// <summary>Finds the known name that a misspelled name most likely means.</summary>
/// <remarks>The distance is the share of the longer name that must be edited, ignoring case and separators.</remarks>
internal static class NameSimilarity
{
    /// <summary>For a name that can be unrelated, and that is an error only if it is a misspelling.</summary>
    public const double Near = 0.34;

    /// <summary>For a suggestion in the error of a name that is rejected in any case.</summary>
    public const double Loose = 0.65;

    /// <summary>Bounds the cost of a comparison.</summary>
    private const int MaxLength = 128;

    private static readonly Damerau Edits = new();

    /// <param name="known">The first of equally close names wins.</param>
    /// <returns>Null if no known name is within the distance.</returns>
    public static string? Closest(string name, IEnumerable<string> known, double maxDistance = Near) =>
        NearestFirst(name, known).Take(1).FirstOrDefault(nearest => Distance(name, nearest) <= maxDistance);

    public static IEnumerable<string> NearestFirst(string name, IEnumerable<string> known) =>
        known.OrderBy(each => Distance(name, each));

    private static double Distance(string name, string known)
    {
        var left = LettersOf(name);
        var right = LettersOf(known);
        return Edits.Distance(left, right) / Math.Max(1, Math.Max(left.Length, right.Length));
    }

    private static string LettersOf(string name) =>
        string.Concat(name.Take(MaxLength).Where(char.IsLetterOrDigit)).ToLowerInvariant();
}
