using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// The names of one system's queues, or of its locks. Redis deletes an empty list and a released lock, so the gateway remembers their names and reads
/// them directly. The names of absent keys have their own limit, and never displace a key that exists.
/// </summary>
/// <param name="entries">The entries of the option. Each one without a wildcard may be a whole name.</param>
internal sealed class KnownKeys(IEnumerable<string> entries, int maxAbsent)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _keys = [];

    public IReadOnlySet<string> Named { get; } = entries.Where(entry => !KeyPatterns.IsGlob(entry) && entry.Length <= Names.MaxBytes).ToHashSet();

    /// <summary>The remembered keys that did not exist at the last poll.</summary>
    public List<RememberedKey> Absent => Select(entry => entry.IsAbsent);

    public List<RememberedKey> All => Select(_ => true);

    /// <summary>The keys that have disappeared and returned. A lock with a unique name never does.</summary>
    public List<RememberedKey> Recurring => Select(entry => entry.Recurs);

    /// <summary>Whether names that have returned before use up the limit. Names that were used only once make room without notice.</summary>
    public bool IsFull => Select(entry => entry is { IsAbsent: true, Recurs: true }).Count >= maxAbsent;

    /// <summary>Notes a key that was seen, but may be gone already.</summary>
    public void Remember(string name, string type, DateTimeOffset now)
    {
        lock (_gate)
        {
            var before = _keys.GetValueOrDefault(name);
            _keys[name] = new(new(name, type, RememberedKey.DayOf(now)), now, IsAbsent: false, Recurs: before is { IsAbsent: true } or { Recurs: true });
        }
    }

    public void Forget(string name)
    {
        lock (_gate)
        {
            _keys.Remove(name);
        }
    }

    public void Import(IEnumerable<RememberedKey> keys)
    {
        lock (_gate)
        {
            foreach (var key in keys)
            {
                _keys.TryAdd(key.Name, new(key, key.SeenOn.ToDateTime(TimeOnly.MinValue, DateTimeKind.Utc), IsAbsent: true, Recurs: true));
            }
        }
    }

    /// <summary>Ends a poll. Beyond the limit, the names that never returned are dropped first, and the oldest among equals.</summary>
    /// <param name="isWanted">Other names are dropped.</param>
    public void Settle(Func<string, bool> exists, Func<string, bool> isWanted, DateTimeOffset now)
    {
        lock (_gate)
        {
            _keys.Keys.Where(name => !isWanted(name)).ToList().ForEach(name => _keys.Remove(name));
            var absent = _keys.Values.Where(entry => !exists(entry.Key.Name))
                .OrderByDescending(entry => (Named.Contains(entry.Key.Name), entry.Recurs, entry.SeenAt)).ToList();
            foreach (var (rank, entry) in absent.Index())
            {
                _keys[entry.Key.Name] = entry with { IsAbsent = true };
                if (rank >= maxAbsent || (entry.Key.IsExpiredAt(now) && !Named.Contains(entry.Key.Name)))
                {
                    _keys.Remove(entry.Key.Name);
                }
            }
        }
    }

    private List<RememberedKey> Select(Func<Entry, bool> wanted)
    {
        lock (_gate)
        {
            return [.. _keys.Values.Where(wanted).Select(entry => entry.Key)];
        }
    }

    private sealed record Entry(RememberedKey Key, DateTimeOffset SeenAt, bool IsAbsent, bool Recurs);
}
