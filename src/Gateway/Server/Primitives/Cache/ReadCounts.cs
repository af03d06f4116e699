using System.Collections.Concurrent;

namespace Quorate.Server.Primitives.Cache;

internal enum ReadEnd
{
    Local,
    Cluster,
    Redis,
    Miss,
}

/// <summary>Counts reads by where they ended, in total and by the first segment of their keys.</summary>
internal sealed class ReadCounts
{
    /// <summary>At this number, the least recently read half is merged into <see cref="Others"/>.</summary>
    private const int MaxPrefixes = 1000;

    private const int ShownPrefixes = 100;
    private const string Others = "*";

    private readonly Lock _gate = new();
    private readonly Counts _total = new();
    private readonly ConcurrentDictionary<string, Counts> _prefixes = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Counts>.AlternateLookup<ReadOnlySpan<char>> _byText;

    /// <summary>Advances with each new prefix, so that a read needs no clock.</summary>
    private long _generation;

    public ReadCounts() => _byText = _prefixes.GetAlternateLookup<ReadOnlySpan<char>>();

    public CacheReads Total => _total.View();

    public void Add(string key, ReadEnd end)
    {
        _total.Add(end);
        var prefix = key.AsSpan(0, Math.Max(0, key.AsSpan().IndexOfAny(':', '/')));
        if (!_byText.TryGetValue(prefix, out var counts))
        {
            counts = Admit(prefix.ToString());
        }

        counts.ReadIn = Volatile.Read(ref _generation);
        counts.Add(end);
    }

    /// <summary>The busiest first.</summary>
    public List<CachePrefix> ByPrefix() =>
    [
        .. _prefixes.Select(pair => new CachePrefix(pair.Key, pair.Value.View()))
            .OrderByDescending(prefix => prefix.Reads.Reads)
            .ThenBy(prefix => prefix.Prefix, StringComparer.Ordinal)
            .Take(ShownPrefixes),
    ];

    private Counts Admit(string prefix)
    {
        using var scope = _gate.EnterScope();
        if (_prefixes.Count >= MaxPrefixes)
        {
            var others = _prefixes.GetOrAdd(Others, _ => new Counts());
            var byAge = _prefixes.Where(each => each.Key != Others).OrderBy(each => each.Value.ReadIn);
            foreach (var idle in byAge.Take(MaxPrefixes / 2))
            {
                _prefixes.TryRemove(idle);
                others.Add(idle.Value);
            }
        }

        _generation++;
        return _prefixes.GetOrAdd(prefix, new Counts { ReadIn = _generation });
    }

    private sealed class Counts
    {
        private readonly long[] _ends = new long[4];

        public long ReadIn { get; set; }

        public void Add(ReadEnd end) => Interlocked.Increment(ref _ends[(int)end]);

        public void Add(Counts other)
        {
            for (var end = 0; end < _ends.Length; end++)
            {
                Interlocked.Add(ref _ends[end], other.Read((ReadEnd)end));
            }
        }

        public CacheReads View()
        {
            var (local, cluster, redis, misses) = (Read(ReadEnd.Local), Read(ReadEnd.Cluster), Read(ReadEnd.Redis), Read(ReadEnd.Miss));
            var hits = local + cluster + redis;
            var reads = hits + misses;
            return new CacheReads(reads, local, cluster, redis, misses, reads == 0 ? null : Math.Round((double)hits / reads, 4));
        }

        private long Read(ReadEnd end) => Interlocked.Read(ref _ends[(int)end]);
    }
}
