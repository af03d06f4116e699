namespace Quorate.Gateway.SchemaRegistry;

/// <summary>The schemas of one registry. Lookups run in the background, and readers wait for them only while the registry responds promptly.</summary>
/// <param name="load">Can throw only when it is cancelled.</param>
internal sealed class SchemaCache(Func<string, CancellationToken, Task<SchemaLookup>> load, TimeProvider time, CancellationToken stopping)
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
    private readonly Dictionary<string, Entry> _entries = [];
    private int _pending;
    private bool _isSlow;

    public static string Shorten(string text) => text.Length > MaxErrorLength ? text[..MaxErrorLength] + "…" : text;

    /// <summary>Starts the missing lookups, and waits up to <see cref="MaxWait"/> for those that are not overdue.</summary>
    public async Task FetchAsync(IEnumerable<string> ids)
    {
        Task[] lookups;
        lock (_entries)
        {
            lookups = [.. ids.Select(Start).OfType<Entry>().Where(entry => !_isSlow && Age(entry) < MaxWait).Select(entry => entry.Pending).OfType<Task>()];
        }

        try
        {
            await Task.WhenAll(lookups).WaitAsync(MaxWait, time);
        }
        catch (TimeoutException)
        {
            lock (_entries)
            {
                _isSlow = true;
            }
        }
    }

    public SchemaLookup Find(string id)
    {
        lock (_entries)
        {
            return _entries.GetValueOrDefault(id)?.Result ?? new(null, null, $"Schema {id} is not available, because too many schemas are in use.");
        }
    }

    private TimeSpan Age(Entry entry) => time.GetElapsedTime(entry.ChangedAt);

    private Entry? Start(string id)
    {
        var entry = _entries.GetValueOrDefault(id);
        if (_pending < MaxPending && (entry is null || (entry is { Pending: null, Result.Schema: null } && Age(entry) >= RetryAfter)))
        {
            var started = _entries[id] = entry ??= new() { Result = new(null, null, $"The Schema Registry has not returned schema {id} yet.") };
            _pending++;
            (started.ChangedAt, started.Pending) = (time.GetTimestamp(), Task.Run(() => LoadAsync(id, started), CancellationToken.None));
        }

        entry?.UsedAt = time.GetTimestamp();
        return entry;
    }

    private async Task LoadAsync(string id, Entry entry)
    {
        var result = await LookUpAsync(id);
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

    private async Task<SchemaLookup> LookUpAsync(string id)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        try
        {
            await _turns.WaitAsync(deadline.Token);
            try
            {
                return await load(id, deadline.Token);
            }
            finally
            {
                _turns.Release();
            }
        }
        catch (OperationCanceledException)
        {
            return new(null, null, $"The Schema Registry did not return schema {id} within {Timeout.TotalSeconds:0} s.");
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
    }
}
