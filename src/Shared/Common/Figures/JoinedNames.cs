namespace Quorate.Common.Figures;

/// <summary>Lists names, such as the holders of a shared lock, in a string of bounded length.</summary>
internal static class JoinedNames
{
    public const int MaxNamed = 10;

    private const string Separator = ", ";

    /// <summary>It has no words, because the console shows it in every language.</summary>
    /// <param name="total">The number of all names, if <paramref name="names"/> has only the first.</param>
    /// <returns>Such as <c>r1, r2</c> or <c>r1, …, r10, +5</c>; null without names.</returns>
    public static string? Of(IReadOnlyList<string> names, int? total = null)
    {
        if (names.Count == 0)
        {
            return null;
        }

        var named = string.Join(Separator, names.Take(MaxNamed));
        var unnamed = (total ?? names.Count) - Math.Min(names.Count, MaxNamed);
        return unnamed == 0 ? named : FormattableString.Invariant($"{named}{Separator}+{unnamed}");
    }
}
