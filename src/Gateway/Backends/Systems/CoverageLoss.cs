using static System.FormattableString;

namespace Quorate.Gateway.Systems;

/// <summary>What the gateway could read of a system, and can no longer read.</summary>
/// <param name="Parts">Noun phrases, such as "2 queues ('mail', 'video')".</param>
/// <param name="Count">The number of rows and kinds of request.</param>
internal sealed record CoverageLoss(IReadOnlyList<string> Parts, int Count, SystemGap Cause)
{
    private const int NamedRows = 3;

    public static string PartOf(string noun, IReadOnlyList<SystemRow> rows)
    {
        var names = string.Join(", ", rows.Take(NamedRows).Select(row => $"'{row.Name}'"));
        var more = rows.Count > NamedRows ? ", …" : "";
        return Invariant($"{rows.Count:N0} {noun}{(rows.Count == 1 ? "" : "s")} ({names}{more})");
    }

    /// <summary>Whether a text contains a <see cref="PartOf"/>.</summary>
    public static bool NamesRows(string text) => text.Contains(" ('", StringComparison.Ordinal);

    public static bool Names(string text, SystemRow row) => text.Contains($"'{row.Name}'", StringComparison.Ordinal);
}
