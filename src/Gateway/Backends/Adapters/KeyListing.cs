using System.Text;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>One page of a key scan: its filters, and the keys and folders that it has found.</summary>
/// <remarks>Names are byte strings: each character stands for one byte, so that binary names compare and sort like text.</remarks>
/// <param name="prefix">The folder that is listed.</param>
/// <param name="readable">The prefixes that the caller may read, in order.</param>
internal sealed class KeyListing(string prefix, string[] readable, PageQuery page)
{
    private readonly HashSet<string> _keys = [];
    private readonly SortedDictionary<string, long> _folders = new(StringComparer.Ordinal);

    public KeyPattern? Pattern { get; init; }

    public string? Type { get; init; }

    public string? Delimiter { get; init; }

    /// <summary>The prefixes whose keys are left out although they are within the readable ones.</summary>
    public string[] Hidden { get; init; } = [];

    public int Limit => page.Limit;

    /// <summary>The backend's own position; null on the first page.</summary>
    public string? Position => page.AfterName;

    public int Count => _keys.Count + _folders.Count;

    /// <summary>The keys of the page, including those in its folders.</summary>
    public long Found => _keys.Count + _folders.Values.Sum();

    /// <summary>The longest prefix that all listed names share.</summary>
    public string Start => readable.Aggregate((one, other) => one[..one.AsSpan().CommonPrefixLength(other)]) is var common
        && Pattern?.Head.StartsWith(common, StringComparison.Ordinal) == true ? Pattern.Head : common;

    public static string ByteString(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);

    public static byte[] BytesOf(string name) => Encoding.Latin1.GetBytes(name);

    /// <summary>Whether the caller may see all names that begin with a byte string.</summary>
    public bool ShowsAll(string start) => Shows(start) && !Array.Exists(Hidden, hidden => hidden.StartsWith(start, StringComparison.Ordinal));

    public bool Shows(string name) => name.StartsWith(prefix, StringComparison.Ordinal)
        && Array.Exists(readable, part => name.StartsWith(part, StringComparison.Ordinal))
        && !Array.Exists(Hidden, hidden => name.StartsWith(hidden, StringComparison.Ordinal));

    /// <summary>The first name that follows all names with a prefix; null if there is none.</summary>
    public static string? After(string start) => start.TrimEnd('\xff') is [.. var head, var last] ? head + (char)(last + 1) : null;

    /// <summary>The first name from this one on that the listing can show; null if there is none. A cursor must not reveal any other name.</summary>
    public string? FirstShown(string? name) => name is null || !name.StartsWith(Start, StringComparison.Ordinal) ? null
        : Shows(name) ? name
        : Array.Find(Hidden, hidden => name.StartsWith(hidden, StringComparison.Ordinal)) is { } skipped ? FirstShown(After(skipped))
        : FirstShown(readable.Where(part => string.CompareOrdinal(part, name) > 0).Min(StringComparer.Ordinal));

    /// <summary>The end of the readable range that contains a shown name; null if it has no end.</summary>
    public string? EndOfRange(string name)
    {
        var part = readable.First(each => name.StartsWith(each, StringComparison.Ordinal));
        return After(part.Length > Start.Length ? part : Start);
    }

    /// <summary>The folder of a name that the listing shows; null if the key is listed itself.</summary>
    public string? FolderOf(string name) =>
        Delimiter is not null && name.IndexOf(Delimiter, prefix.Length, StringComparison.Ordinal) is >= 0 and var at
        && at + Delimiter.Length <= KeyFormat.MaxNameBytes
            ? name[..(at + Delimiter.Length)]
            : null;

    /// <summary>Whether a name would be a further item of the page.</summary>
    public bool IsNew(string name) => Shows(name) && !(FolderOf(name) is { } folder && _folders.ContainsKey(folder));

    /// <summary>Counts a key that matches the pattern and the type.</summary>
    /// <returns>Whether the page lists the key itself.</returns>
    public bool Add(string name)
    {
        if (!Shows(name))
        {
            return false;
        }

        if (FolderOf(name) is not { } folder)
        {
            return _keys.Add(name);
        }

        AddToFolder(folder, 1);
        return false;
    }

    public void AddToFolder(string folder, long keys) => _folders[folder] = _folders.GetValueOrDefault(folder) + keys;

    /// <param name="next">The backend's position of the next page.</param>
    public SystemKeyPage ToPage(IEnumerable<(string Name, SystemKey Key)> keys, string? next, long scanned, long? total) => new(
        [.. keys.OrderBy(each => each.Name, StringComparer.Ordinal).Select(each => each.Key)],
        [.. _folders.Select(folder => new SystemKeyFolder(EscapedNames.Escape(BytesOf(folder.Key)), folder.Value))],
        next is null ? null : Cursor.Of(next),
        scanned,
        total);
}
