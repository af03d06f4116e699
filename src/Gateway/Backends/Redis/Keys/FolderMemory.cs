using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Keys;

/// <summary>Estimates the memory of the folders of one page from a sample of their keys. SCAN returns keys in no order.</summary>
internal sealed class FolderMemory(RedisServers redis, KeyListing listing)
{
    /// <summary>The MEMORY USAGE commands of one page, which its folders share equally.</summary>
    private const int MaxMeasured = 500;

    private readonly List<SampledKey> _keys = [];
    private readonly Dictionary<string, int> _counts = [];

    public void Sample(RedisNode server, IEnumerable<string> names)
    {
        foreach (var name in names.Where(listing.Shows))
        {
            if (listing.FolderOf(name) is { } folder && _counts.GetValueOrDefault(folder) < MaxMeasured)
            {
                _counts[folder] = _counts.GetValueOrDefault(folder) + 1;
                _keys.Add(new(server.Address, folder, name, _counts[folder]));
            }
        }
    }

    /// <summary>A folder has no estimate if none of its keys could be measured. Some hosted services disable MEMORY.</summary>
    public async Task<IReadOnlyList<SystemKeyFolder>> EstimateAsync(IReadOnlyList<SystemKeyFolder> folders)
    {
        var sizes = new List<(string Folder, long? Bytes)>();
        foreach (var local in _keys.OrderBy(key => key.Rank).Take(MaxMeasured).GroupBy(key => key.Server))
        {
            var arguments = local.Select(key => new object[] { KeyListing.BytesOf(key.Name) });
            var measuring = redis.AskEachAsync(local.Key, "MEMORY USAGE", arguments, omitsDenied: true);
            sizes.AddRange(
                local.Zip(await new Reading(default).OrGapAsync(measuring) ?? [], (key, size) => (key.Folder, (long?)size)));
        }

        var byPrefix = sizes.ToLookup(size => EscapedNames.Escape(KeyListing.BytesOf(size.Folder)), size => size.Bytes);
        return [.. folders.Select(
            folder => folder with { MemoryBytes = (long?)(byPrefix[folder.Prefix].Average() * folder.Keys) })];
    }

    /// <param name="Rank">The key's place in the sample of its folder.</param>
    private sealed record SampledKey(string Server, string Folder, string Name, int Rank);
}
