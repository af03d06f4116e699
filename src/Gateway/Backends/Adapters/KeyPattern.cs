using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Adapters;

/// <summary>A glob in Redis's syntax: <c>*</c>, <c>?</c>, <c>[a-z]</c>, <c>[^a]</c>, and a backslash before a literal character.</summary>
/// <remarks>Each character of a pattern or name stands for one byte.</remarks>
internal sealed partial class KeyPattern
{
    private const string Field = "pattern";

    /// <summary>Redis matches by backtracking, so each further asterisk multiplies the time for which a pattern can block the server.</summary>
    private const int MaxAsterisks = 5;

    private readonly Lazy<Regex> _regex;

    /// <exception cref="InvalidArgumentException">The pattern is not valid.</exception>
    public KeyPattern(string glob)
    {
        var tokens = Token().Matches(glob).Select(match => match.Value).ToList();
        if (tokens.Exists(token => token is "[" or @"\"))
        {
            throw new InvalidArgumentException(Field, @"'pattern' has an empty or unclosed '[', or ends with '\'. Write \[ or \\ for the character itself.");
        }

        if (tokens.Count(token => token[0] == '*') > MaxAsterisks)
        {
            throw new InvalidArgumentException(Field, $"'pattern' must have at most {MaxAsterisks} asterisks.");
        }

        var literals = tokens.TakeWhile(token => token[0] is not ('*' or '?' or '[')).ToList();
        (Glob, Head, IsLiteral) = (glob, string.Concat(literals.Select(token => token[^1])), literals.Count == tokens.Count);
        _regex = new(() => new($@"\A{string.Concat(tokens.Select(Translate))}\z", RegexOptions.NonBacktracking | RegexOptions.Singleline));
    }

    public string Glob { get; }

    /// <summary>The characters before the first wildcard.</summary>
    public string Head { get; }

    /// <summary>Whether the pattern matches only the name <see cref="Head"/>.</summary>
    public bool IsLiteral { get; }

    /// <summary>The glob of all names with a prefix.</summary>
    public static string Starting(string prefix) => Special().Replace(prefix, @"\$0") + "*";

    public bool Matches(string name) => _regex.Value.IsMatch(name);

    private static string Translate(string token) => token switch
    {
        ['*', ..] => ".*",
        "?" => ".",
        "[^]" => ".",
        ['[', '^', .. var set, _] => $"[^{TranslateSet(set)}]",
        ['[', .. var set, _] => $"[{TranslateSet(set)}]",
        _ => Literal(token[^1]),
    };

    private static string TranslateSet(string set)
    {
        var ranges = new StringBuilder();
        for (var i = 0; i < set.Length; i++)
        {
            var isRange = set[i] != '\\' && i + 2 < set.Length && set[i + 1] == '-';
            var first = set[i] == '\\' && i + 1 < set.Length ? set[++i] : set[i];
            var last = isRange ? set[i += 2] : first;
            ranges.Append(Literal(first < last ? first : last)).Append('-').Append(Literal(first < last ? last : first));
        }

        return ranges.ToString();
    }

    private static string Literal(char character) => $@"\u{(int)character:x4}";

    [GeneratedRegex(@"\*+|\[(?:\\.|[^\]\\])+\]|\\.|.", RegexOptions.Singleline)]
    private static partial Regex Token();

    [GeneratedRegex(@"[*?\[\]\\]")]
    private static partial Regex Special();
}
