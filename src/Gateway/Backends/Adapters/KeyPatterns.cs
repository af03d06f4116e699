using System.Text;

namespace Quorate.Gateway.Adapters;

/// <summary>
/// The entries of an option such as <c>locks</c>. An entry that contains <c>*</c> or <c>?</c> is a Redis glob for the whole key. Any other entry is a
/// literal prefix. Like Redis, this class compares bytes.
/// </summary>
internal sealed class KeyPatterns(IEnumerable<string> entries)
{
    /// <summary>A suffix of this length selects keys better than a prefix, which a whole application often shares.</summary>
    private const int SelectiveSuffix = 3;

    private const int MaxAlternatives = 32;
    private const string Special = @"*?[]\^-";

    private static readonly char[] AnyByte = [.. Enumerable.Range(0, 256).Select(code => (char)code)];

    private readonly string?[][] _globs =
        [.. entries.Select(entry => IsGlob(entry) ? Parse(Bytes(entry)) : [.. Bytes(entry).Select(each => $"{each}"), null])];

    public static bool IsGlob(string entry) => entry.AsSpan().ContainsAny('*', '?');

    /// <summary>The text that every key of an entry begins with. It can be empty.</summary>
    public static string PrefixOf(string entry) => IsGlob(entry) ? entry[..entry.AsSpan().IndexOfAny(@"*?[\")] : entry;

    public bool Matches(string key) => Bytes(key) is var bytes && Array.Exists(_globs, glob => Matches(glob, bytes));

    /// <summary>
    /// Returns few globs that together match all keys of the entries, and some others. Each glob of a scan costs the server one pass over all its keys,
    /// so all prefixes become one glob and all suffixes another: <c>lock:*</c> and <c>redlock:*</c> become <c>[lr][oe][cd][kl][:o]*</c>.
    /// </summary>
    public List<byte[]> Merge()
    {
        var byEnd = _globs.ToLookup(glob => glob[^1] is not null && glob.Contains(null) && (glob[0] is null || Suffix(glob).Count >= SelectiveSuffix));
        var byStart = byEnd[false].ToLookup(glob => glob[0] is not null);
        List<IEnumerable<string?>> merged =
        [
            .. byStart[false],
            .. byStart[true].Count() > 1 ? [[.. Union(byStart[true].Select(Prefix)), null]] : byStart[true],
            .. byEnd[true].Count() > 1 ? [[null, .. Union(byEnd[true].Select(Suffix)).Reverse()]] : byEnd[true],
        ];
        return merged.ConvertAll(glob => Encoding.Latin1.GetBytes(string.Concat(glob.Select(Write))));

        static List<string?> Prefix(IEnumerable<string?> glob) => [.. glob.TakeWhile(token => token is not null)];
        static List<string?> Suffix(string?[] glob) => Prefix(Enumerable.Reverse(glob));
    }

    private static IEnumerable<string?> Union(IEnumerable<List<string?>> ends) =>
        Enumerable.Range(0, ends.Min(end => end.Count)).Select(at => (string?)string.Concat(ends.SelectMany(end => end[at]!).Distinct()));

    private static string Write(string? token) => token switch
    {
        null => "*",
        { Length: 0 or > MaxAlternatives } => "?",
        [var only] => Escape(only),
        _ => $"[{string.Concat(token.Select(Escape))}]",
    };

    private static string Escape(char letter) => Special.Contains(letter) ? $@"\{letter}" : $"{letter}";

    /// <summary>One character for each byte of the UTF-8 form.</summary>
    private static string Bytes(string text) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text));

    /// <returns>For each position, the bytes that it accepts; null for <c>*</c>.</returns>
    private static string?[] Parse(string glob)
    {
        var (tokens, at) = (new List<string?>(), 0);
        while (at < glob.Length)
        {
            var letter = glob[at++];
            tokens.Add(letter switch
            {
                '*' => null,
                '?' => new string(AnyByte),
                '[' => ReadClass(),
                '\\' when at < glob.Length => $"{glob[at++]}",
                _ => $"{letter}",
            });
        }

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

            at++;
            return string.Concat(AnyByte.Where(each => listed.Contains(each) != isNegated));
        }
    }

    /// <summary>Only the last <c>*</c> is ever extended, so the time is at most the product of both lengths.</summary>
    private static bool Matches(string?[] glob, string key)
    {
        var (token, at, star, starAt) = (0, 0, -1, 0);
        while (at < key.Length)
        {
            if (token < glob.Length && glob[token] is null)
            {
                (star, starAt) = (token++, at);
            }
            else if (token < glob.Length && glob[token]!.Contains(key[at]))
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

        return glob.Skip(token).All(rest => rest is null);
    }
}
