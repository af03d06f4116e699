using System.Text.RegularExpressions;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>A glob in Redis's syntax: <c>*</c>, <c>?</c>, <c>[a-z]</c>, <c>[^a]</c>, and a backslash before a literal character.</summary>
/// <remarks>Each character of a pattern or name stands for one byte.</remarks>
internal sealed partial class KeyPattern(string glob)
{
    private const string Field = "pattern";

    /// <summary>Redis matches by backtracking, so each further asterisk multiplies the time for which a pattern can block the server.</summary>
    private const int MaxAsterisks = 5;

    private static readonly char[] AnyByte = [.. Enumerable.Range(0, 256).Select(code => (char)code)];

    public string Glob { get; } = glob;

    /// <summary>For each position, the bytes that it accepts; null for <c>*</c>.</summary>
    public string?[] Tokens { get; } = Parse(glob, out _);

    /// <summary>The characters before the first wildcard.</summary>
    public string Head => field ??= string.Concat(Tokens.TakeWhile(token => token is { Length: 1 }));

    /// <summary>Whether the pattern matches only the name <see cref="Head"/>.</summary>
    public bool IsLiteral => Head.Length == Tokens.Length;

    /// <summary>Validates the pattern of a request.</summary>
    /// <exception cref="InvalidArgumentException">The pattern is not valid.</exception>
    public static KeyPattern Require(string glob)
    {
        var tokens = Parse(glob, out var isWellFormed);
        if (!isWellFormed)
        {
            throw new InvalidArgumentException(Field, @"'pattern' has an empty or unclosed '[', or ends with '\'. Write \[ or \\ for the character itself.");
        }

        // Redis treats adjacent asterisks as one.
        var asterisks = tokens.Where((token, i) => token is null && (i == 0 || tokens[i - 1] is not null)).Count();
        return asterisks <= MaxAsterisks ? new(glob)
            : throw new InvalidArgumentException(Field, $"'pattern' must have at most {MaxAsterisks} asterisks.");
    }

    /// <summary>The glob of all names with a prefix.</summary>
    public static string Starting(string prefix) => Special().Replace(prefix, @"\$0") + "*";

    /// <summary>Only the last <c>*</c> is ever extended, so the time is at most the product of both lengths.</summary>
    public bool Matches(string name)
    {
        var (token, at, star, starAt) = (0, 0, -1, 0);
        while (at < name.Length)
        {
            if (token < Tokens.Length && Tokens[token] is null)
            {
                (star, starAt) = (token++, at);
            }
            else if (token < Tokens.Length && Tokens[token]!.Contains(name[at]))
            {
                (token, at) = (token + 1, at + 1);
            }
            else if (star >= 0)
            {
                (token, at) = (star + 1, ++starAt);
            }
            else
            {
                return false;
            }
        }

        return Tokens.Skip(token).All(rest => rest is null);
    }

    private static string?[] Parse(string glob, out bool isWellFormed)
    {
        var isBroken = false;
        var (tokens, at) = (new List<string?>(), 0);
        while (at < glob.Length)
        {
            var letter = glob[at++];
            isBroken |= letter == '\\' && at == glob.Length;
            tokens.Add(letter switch
            {
                '*' => null,
                '?' => new string(AnyByte),
                '[' => ReadClass(),
                '\\' when at < glob.Length => $"{glob[at++]}",
                _ => $"{letter}",
            });
        }

        isWellFormed = !isBroken;
        return [.. tokens];

        string ReadClass()
        {
            var (listed, isNegated) = (new HashSet<char>(), at < glob.Length && glob[at] == '^');
            for (at += isNegated ? 1 : 0; at < glob.Length && glob[at] != ']'; at++)
            {
                var isEscaped = glob[at] == '\\' && at + 1 < glob.Length;
                var first = glob[isEscaped ? ++at : at];
                var last = !isEscaped && at + 2 < glob.Length && glob[at + 1] == '-' ? glob[at += 2] : first;
                listed.UnionWith(AnyByte[Math.Min(first, last)..(Math.Max(first, last) + 1)]);
            }

            isBroken |= at >= glob.Length || (listed.Count == 0 && !isNegated);
            at++;
            return string.Concat(AnyByte.Where(each => listed.Contains(each) != isNegated));
        }
    }

    [GeneratedRegex(@"[*?\[\]\\]")]
    private static partial Regex Special();
}
