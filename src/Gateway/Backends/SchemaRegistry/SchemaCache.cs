namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>The schemas of one registry. Lookups run in the background, and readers wait for them only while the registry responds promptly.</summary>
/// <param name="load">Can throw only when it is cancelled.</param>
internal sealed class SchemaCache(Func<SchemaId, CancellationToken, Task<SchemaLookup>> load, TimeProvider time, CancellationToken stopping)
{
    public const int MaxSchemas = 1000;
    public const int MaxPending = 256;

    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(4);
    public static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    private const int MaxTotalSize = 4 * SchemaSize.Max;
    private const int MaxConcurrent = 4;
    private const int MaxErrorLength = 400;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _turns = new(MaxConcurrent);
    private readonly Dictionary<SchemaId, Entry> _entries = [];
    private readonly LookupThrottle _throttle = new(time);
    private int _pending;
    private bool _isSlow;

    public Deadlines Deadlines { get; init; } = new();

    public static string Shorten(string text) => text.Length > MaxErrorLength ? text[..MaxErrorLength] + "…" : text;

    /// <summary>Starts the missing lookups, and waits up to <see cref="MaxWait"/> for those that are not overdue.</summary>
    public async Task FetchAsync(IEnumerable<SchemaId> ids)
    {
        Task[] lookups;
        lock (_entries)
        {
            // Ids that failed before come last, so that they cannot use up the throttle's budget ahead of a real schema.
            var entries = ids.OrderBy(id => _entries.GetValueOrDefault(id)?.Attempts ?? 0).Select(Start).OfType<Entry>();
            var awaited = entries.Where(entry => !_isSlow && Age(entry) < Deadlines.Of(MaxWait));
            lookups = [.. awaited.Select(entry => entry.Pending).OfType<Task>()];
        }

        try
        {
            await Task.WhenAll(lookups).WaitAsync(Deadlines.Of(MaxWait), time);
        }
        catch (TimeoutException)
        {
            lock (_entries)
            {
                _isSlow = true;
            }
        }
    }

    /// <summary>For a writer, which cannot continue without its schema. It also waits for a slow registry.</summary>
    public async Task<SchemaLookup> WaitForAsync(SchemaId id, TimeSpan limit)
    {
        Task lookup;
        lock (_entries)
        {
            lookup = Start(id)?.Pending ?? Task.CompletedTask;
        }

        await lookup.WaitAsync(Deadlines.Of(limit), time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Find(id);
    }

    public SchemaLookup Find(SchemaId id)
    {
        lock (_entries)
        {
            return _entries.GetValueOrDefault(id)?.Result ?? new(null, null, $"Schema {id.Value} is not available, because too many schemas are in use.");
        }
    }

    private TimeSpan Age(Entry entry) => time.GetElapsedTime(entry.ChangedAt);

    private Entry? Start(SchemaId id)
    {
        var entry = _entries.GetValueOrDefault(id);
        if (_pending < MaxPending && (entry is null || (entry is { Pending: null, Result.Schema: null } && Age(entry) >= RetryAfter)))
        {
            var started = _entries[id] = entry ??= new() { Result = new(null, null, $"The Schema Registry has not returned schema {id.Value} yet.") };
            _pending++;
            started.ChangedAt = time.GetTimestamp();
            started.Pending = LoadAsync(id, started);
        }

        entry?.UsedAt = time.GetTimestamp();
        return entry;
    }

    private async Task LoadAsync(SchemaId id, Entry entry)
    {
        // A lookup can finish before this line awaits it. The rest must still run after the caller has stored this task as pending.
        var result = await LookUpAsync(id, entry).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_entries)
        {
            _pending--;
            _isSlow &= Age(entry) >= MaxWait;
            entry.Result = result with { Error = result.Error is null ? null : Shorten(result.Error) };
            (entry.ChangedAt, entry.Pending) = (time.GetTimestamp(), null);

            // Failures are evicted first, so that records with arbitrary ids do not displace real schemas.
            while (_entries.Count - _pending > MaxSchemas || _entries.Values.Sum(each => each.Result.Size) > MaxTotalSize)
            {
                var loaded = _entries.Where(each => each.Value.Pending is null);
                _entries.Remove(loaded.MinBy(each => (each.Value.Result.Schema is not null, each.Value.UsedAt)).Key);
            }
        }
    }

    private async Task<SchemaLookup> LookUpAsync(SchemaId id, Entry entry)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        try
        {
            // The caller takes the place in line, so lookups start in order. The rest must not run under the caller's lock.
            await _turns.WaitAsync(deadline.Token).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            try
            {
                if (_throttle.Objection(id) is { } objection)
                {
                    return new(null, null, objection);
                }

                entry.Attempts++;
                var result = await load(id, deadline.Token);
                _throttle.Record(id, result);
                return result;
            }
            finally
            {
                _turns.Release();
            }
        }
        catch (OperationCanceledException)
        {
            return new(null, null, $"The Schema Registry did not return schema {id.Value} within {Timeout.TotalSeconds:0} s.");
        }
    }

    private sealed class Entry
    {
        /// <summary>During a retry, this is the previous failure.</summary>
        public required SchemaLookup Result { get; set; }

        public Task? Pending { get; set; }

        /// <summary>When the last lookup began or ended.</summary>
        public long ChangedAt { get; set; }

        public long UsedAt { get; set; }

        public int Attempts { get; set; }
    }
}
