using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Quorate.Gateway;

/// <summary>Finds the known name that a misspelled name most likely means.</summary>
/// <remarks>
/// From the closest match down: the names differ in letter case or separators; in plural or unit suffix; by one edit; by two edits; or one is a longer form
/// of the other. Short names allow fewer edits, because two edits turn almost any short word into another (<c>note</c>, <c>mode</c>).
/// </remarks>
internal static partial class NameSimilarity
{
    /// <summary>A longer name resembles nothing. This bounds the cost of a comparison.</summary>
    private const int MaxLength = 128;

    private const int MinAbbreviation = 3;

    private const int MinLengthForTwoEdits = 5;

    private static readonly HashSet<string> Units =
        ["ms", "msec", "millis", "milliseconds", "s", "sec", "secs", "seconds", "mins", "minutes", "hours", "days", "bytes", "kb", "mb", "gb", "in"];

    /// <summary>Words that end many unrelated names: <c>traceId</c> is not a form of <c>id</c>.</summary>
    private static readonly HashSet<string> GenericWords = ["id", "name", "key", "at", "to", "op", "for", "if"];

    private static readonly ConcurrentDictionary<string, Spelling> KnownSpellings = new(StringComparer.Ordinal);

    public enum Difference
    {
        CaseOrSeparators,
        PluralOrUnit,
        OneEdit,
        TwoEdits,
        Length,
        Unrelated,
    }

    /// <param name="known">A fixed vocabulary, never user input: its spellings are cached. The first of equally close names wins.</param>
    /// <param name="admits">Whether a known name counts at its difference. Default: all do.</param>
    /// <returns>Null if no known name resembles <paramref name="name"/>.</returns>
    public static string? Closest(string name, IEnumerable<string> known, Func<string, Difference, bool>? admits = null)
    {
        var given = Spelling.Of(name);
        (string? Name, (Difference, int, int) Rank) best = (null, (Difference.Unrelated, 0, 0));
        foreach (var candidate in given.Letters.Length == 0 ? [] : known)
        {
            var spelling = KnownSpellings.GetOrAdd(candidate, Spelling.Of);
            var (difference, common) = (Compare(given, spelling), given.Letters.AsSpan().CommonPrefixLength(spelling.Letters));

            // The capital in 'partitionSetting' begins a word. It is not the plural of 'partitions'.
            common -= candidate.EndsWith('s') && name.StartsWith(candidate[..^1] + "S", StringComparison.Ordinal) ? 1 : 0;

            // Of several longer or shorter forms, the one that shares the longest beginning wins: 'ifValueSet' means 'ifValue', not 'value'.
            // Of names that are two edits away, one that the given name abbreviates wins: 'retentionB' means 'retentionBytes', not 'retentionMs'.
            var rank = difference == Difference.Length ? (difference, -common, spelling.Letters.Length - common)
                : (difference, difference == Difference.TwoEdits && common == given.Letters.Length ? -1 : 0, 0);
            if (rank.CompareTo(best.Rank) < 0 && admits?.Invoke(candidate, difference) != false)
            {
                best = (candidate, rank);
            }
        }

        return best.Name;
    }

    /// <summary>The name without letter case, separators, plural and unit suffix: <c>ttl</c> for both <c>ttlMs</c> and <c>TTL_seconds</c>.</summary>
    public static string Stem(string name) => Spelling.Of(name).Stem;

    /// <summary>The words of the name: lower case and singular, without the unit suffix.</summary>
    public static string[] Words(string name) => Spelling.Of(name).Words;

    private static Difference Compare(Spelling given, Spelling known)
    {
        if (given.Letters == known.Letters || given.Stem == known.Stem)
        {
            return given.Letters == known.Letters ? Difference.CaseOrSeparators : Difference.PluralOrUnit;
        }

        var edits = Edits(given.Letters, known.Letters);
        if (known.Stem.Length >= MinLengthForTwoEdits && Edits(given.Stem, known.Stem) == Difference.OneEdit && edits > Difference.TwoEdits)
        {
            return Difference.TwoEdits;
        }

        return edits != Difference.Unrelated ? edits
            : Abbreviates(given.Letters, known.Letters) || Contains(given.Words, known.Words) || Contains(known.Words, given.Words) ? Difference.Length
            : Difference.Unrelated;
    }

    private static Difference Edits(string left, string right)
    {
        var (shorter, longer) = (Math.Min(left.Length, right.Length), Math.Max(left.Length, right.Length));
        if (longer < MinAbbreviation)
        {
            return left is [var first, var second] && right == $"{second}{first}" ? Difference.OneEdit : Difference.Unrelated;
        }

        var allowsTwo = shorter >= MinLengthForTwoEdits || (longer >= MinLengthForTwoEdits && left.AsSpan().CommonPrefixLength(right) >= 2);
        return IsWithin(left, right, 1) ? Difference.OneEdit : allowsTwo && IsWithin(left, right, 2) ? Difference.TwoEdits : Difference.Unrelated;
    }

    /// <summary>An edit inserts, deletes or replaces a letter, or swaps two adjacent letters.</summary>
    private static bool IsWithin(ReadOnlySpan<char> left, ReadOnlySpan<char> right, int edits)
    {
        if (Math.Abs(left.Length - right.Length) > edits)
        {
            return false;
        }

        var common = left.CommonPrefixLength(right);
        left = left[common..];
        right = right[common..];
        return left.IsEmpty || right.IsEmpty || (edits > 0 && (
            IsWithin(left[1..], right[1..], edits - 1) || IsWithin(left[1..], right, edits - 1) || IsWithin(left, right[1..], edits - 1)
            || (left.Length > 1 && right.Length > 1 && left[0] == right[1] && left[1] == right[0] && IsWithin(left[2..], right[2..], edits - 1))));
    }

    /// <summary>Whether <paramref name="whole"/> has the words of <paramref name="part"/> in a row, possibly abbreviated.</summary>
    private static bool Contains(string[] whole, string[] part)
    {
        var lastStart = part is [var only] && GenericWords.Contains(only) ? 0 : whole.Length - part.Length;
        for (var start = 0; start <= lastStart; start++)
        {
            var matched = 0;
            while (matched < part.Length && (whole[start + matched] == part[matched] || Abbreviates(whole[start + matched], part[matched])))
            {
                matched++;
            }

            if (matched == part.Length)
            {
                return true;
            }
        }

        return false;
    }

    private static bool Abbreviates(string left, string right) =>
        Math.Min(left.Length, right.Length) is var shorter and >= MinAbbreviation && left.AsSpan().CommonPrefixLength(right) == shorter;

    [GeneratedRegex(@"[^\p{L}\p{N}]+|(?<=[\p{Ll}\p{N}])(?=\p{Lu})")]
    private static partial Regex WordBoundary();

    /// <param name="Letters">Lower case, without separators.</param>
    /// <param name="Words">Lower case and singular, without the unit suffix.</param>
    private sealed record Spelling(string Letters, string[] Words, string Stem)
    {
        public static Spelling Of(string name)
        {
            var words = WordBoundary().Split(name.Length > MaxLength ? "" : name).Where(word => word.Length > 0).ToList();
            words = words.ConvertAll(word => word.ToLowerInvariant());
            var letters = string.Concat(words);
            while (words.Count > 1 && Units.Contains(words[^1]))
            {
                words.RemoveAt(words.Count - 1);
            }

            string[] singular = [.. words.Select(Singular)];
            return new Spelling(letters, singular, string.Concat(singular));
        }

        private static string Singular(string word) => word switch
        {
            [_, _, .., 'i', 'e', 's'] => word[..^3] + "y",
            [.., 'x', 'e', 's'] or [.., 's', 's', 'e', 's'] => word[..^2],
            [_, .., not 's', 's'] => word[..^1],
            _ => word,
        };
    }
}
