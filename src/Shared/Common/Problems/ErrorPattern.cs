using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Common.Problems;

/// <summary>
/// Masks the parts of an error that differ between failures with the same cause. All parts get the same mask, because a random id can
/// look like a number. Word boundaries are those of ASCII, so that a number is also found in a language without spaces.
/// </summary>
internal static partial class ErrorPattern
{
    private const string Mask = "<*>";
    private const int MaxLength = 2000;
    public const int MaxTitle = 300;

    /// <summary>The beginning of a headline or a pattern, which defines a group.</summary>
    public static string TitleOf(string text) => Cut(text, MaxTitle);

    public static string GroupOf(string title) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(title)), 0, 8);

    public static string Of(string? error) => AdjacentMasks().Replace(Variable().Replace(HeadlineOf(error), Mask), Mask);

    /// <summary>Whether an error begins with an expected one, in which each mask stands for any text.</summary>
    public static bool Matches(string expected, string? headline)
    {
        var rest = (headline ?? "").AsSpan();
        var isFirst = true;
        foreach (var part in expected.AsSpan().Split(Mask))
        {
            var text = expected.AsSpan(part);
            var at = rest.IndexOf(text, StringComparison.Ordinal);
            if (at < 0 || (isFirst && at > 0))
            {
                return false;
            }

            rest = rest[(at + text.Length)..];
            isFirst = false;
        }

        return headline is not null;
    }

    /// <summary>Whether an expected error has any text of its own. Otherwise it would match every error.</summary>
    public static bool IsSpecific(string expected) =>
        expected.Replace(Mask, "", StringComparison.Ordinal).Any(char.IsLetterOrDigit);

    /// <summary>Proposes an expected error. An HTTP status stays, because 404 can be expected where 500 is an outage.</summary>
    public static string ExpectedOf(string headline)
    {
        var expected = headline;
        foreach (var part in Enumerable.Reverse(PartsOf(headline)).Where(part => !HttpStatus().IsMatch(headline[part])))
        {
            expected = expected[..part.Start] + Mask + expected[part.End..];
        }

        return IsSpecific(expected) ? TitleOf(expected) : headline;
    }

    /// <summary>Masks only the parts of a headline that have differed from another headline with the same pattern.</summary>
    /// <param name="differing">The positions of the parts that have differed so far. Receives those of the other headline.</param>
    public static string Common(string headline, string other, HashSet<int> differing)
    {
        var theirs = PartsOf(other).ConvertAll(part => other[part]);
        var common = headline;
        foreach (var (index, part) in PartsOf(headline).Index().Reverse())
        {
            if (headline[part] != theirs.ElementAtOrDefault(index))
            {
                differing.Add(index);
            }

            common = differing.Contains(index) ? common[..part.Start] + Mask + common[part.End..] : common;
        }

        return common;
    }

    /// <summary>
    /// The first line. If that only introduces the message, as in indented JSON, the other lines are joined to it.
    /// </summary>
    public static string HeadlineOf(string? error)
    {
        var lines = Cut(error?.TrimStart() ?? "", MaxLength).Split('\n', StringSplitOptions.TrimEntries);
        return lines[0] is [.., '[' or '{' or '(' or ':'] ? string.Join(' ', lines.Where(line => line != "")) : lines[0];
    }

    private static string Cut(string text, int length)
    {
        if (text.Length <= length)
        {
            return text;
        }

        return text[..(char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)];
    }

    /// <summary>The ranges that <see cref="Of"/> masks.</summary>
    private static List<Range> PartsOf(string headline)
    {
        var parts = new List<Range>();
        foreach (var match in Variable().EnumerateMatches(headline))
        {
            var end = match.Index + match.Length;
            if (parts is [.., var last]
                && headline[last.End..match.Index] is "" or ", " or ['-' or '.' or ':' or ',' or '/' or '+'])
            {
                parts[^1] = last.Start..end;
            }
            else
            {
                parts.Add(match.Index..end);
            }
        }

        return parts;
    }

    [GeneratedRegex(
        """
        (?<![A-Za-z0-9_]) (?:
            (?<![+.-]) [a-z][a-z0-9+.-]* :// [^\s"'<>]* [^\s"'<>.,:;)]                      # URL
          | (?<![.+%-]) [A-Za-z0-9_.+%-]+ @ [A-Za-z0-9-]+ (?: \. [A-Za-z0-9-]+ )*           # email address
          | [0-9A-Fa-f]{8} (?: - [0-9A-Fa-f]{4} ){3} - [0-9A-Fa-f]{12}                      # UUID
          | (?<!:) \[? (?= [A-Fa-f:]{0,39} [0-9] ) (?: [0-9A-Fa-f]{0,4} : ){2,7} [0-9A-Fa-f]{1,4} \]?    # IPv6 or MAC address
          | (?<![.-]) (?: [a-z0-9-]+ \. )* (?: [a-z0-9-]+ : [0-9]{2,5} | localhost )        # host and port
          | (?<![.-]) (?: [a-z0-9-]+ \. )+ (?: com|net|org|io|dev|app|cloud|edu|gov|info|internal|local|lan|svc
                |example|test|invalid|au|br|ca|ch|cn|co|de|es|eu|fr|it|jp|nl|ru|se|uk|us ) (?! \. [A-Za-z] )     # host name
          | [a-f]{8,} | [a-z]{2,6} _ (?= [a-z]* [A-Z] ) [A-Za-z]{12,}                       # id without a digit
          | -? [A-Za-z_]* [0-9] (?> [A-Za-z0-9_]* ) (?<! Error | Exception ) (?! :: )       # number or id, but no type name
        ) (?![A-Za-z0-9_])
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Variable();

    [GeneratedRegex("^[45][0-9][0-9]$")]
    private static partial Regex HttpStatus();

    /// <summary>Joins the parts of an IPv4 address, a date, a decimal number or a list.</summary>
    [GeneratedRegex(@"<\*>(?:(?:[-.:,/+]|, )?<\*>)+")]
    private static partial Regex AdjacentMasks();
}
