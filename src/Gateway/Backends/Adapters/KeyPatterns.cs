using System.Text;

namespace Quorate.Gateway.Backends.Adapters;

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

    private readonly KeyPattern[] _globs = [.. entries.Select(entry => new KeyPattern(Bytes(IsGlob(entry) ? entry : KeyPattern.Starting(entry))))];

    public static bool IsGlob(string entry) => entry.AsSpan().ContainsAny('*', '?');

    /// <summary>The text that every key of an entry begins with. It can be empty.</summary>
    public static string PrefixOf(string entry) => IsGlob(entry) ? entry[..entry.AsSpan().IndexOfAny(@"*?[\")] : entry;

    public bool Matches(string key) => Bytes(key) is var bytes && Array.Exists(_globs, glob => glob.Matches(bytes));

    /// <summary>
    /// Returns few globs that together match all keys of the entries, and some others. Each glob of a scan costs the server one pass over all its keys,
    /// so all prefixes become one glob and all suffixes another: <c>lock:*</c> and <c>redlock:*</c> become <c>[lr][oe][cd][kl][:o]*</c>.
    /// </summary>
    public List<byte[]> Merge()
    {
        var byEnd = _globs.Select(glob => glob.Tokens)
            .ToLookup(glob => glob[^1] is not null && glob.Contains(null) && (glob[0] is null || Suffix(glob).Count >= SelectiveSuffix));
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
}
