using System.Security.Cryptography;
using System.Text;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Caching.Memory;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.SchemaRegistry;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>What the data requests for one attached system share on this gateway: their limits, recent metadata and the readers of tails.</summary>
/// <param name="detached">Cancelled when the system is removed, or its connection string changes.</param>
internal sealed class SystemTopics(AttachedSystem system, TimeProvider time, CancellationToken detached)
{
    // The limits of one account.
    public const int MaxConsumers = 32;
    public const int MaxTailedTopics = 32;
    private const int MaxViewers = 10_000;
    private const int MaxRequests = 1056;

    private static readonly TimeSpan MetadataAge = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PositionMemory = TimeSpan.FromHours(1);

    private readonly MemoryCache _recent = time.CreateCache(sizeLimit: 1000);
    private readonly MemoryCache _issued = time.CreateCache(sizeLimit: 10_000);
    private readonly Dictionary<(string Topic, string? LogId), SharedReader> _readers = [];

    public IRecordLog Log { get; } = system.Get<IRecordLog>();

    public IGroupOffsets Groups => system.Get<IGroupOffsets>();

    /// <summary>Null if the system has no Schema Registry.</summary>
    public RegistrySubjects? Subjects => system.Find<RegistrySubjects>();

    /// <inheritdoc cref="Subjects"/>
    public TopicLookups? Lookups => system.Find<TopicLookups>();

    public CancellationToken Detached => detached;

    public TimeProvider Time => time;

    /// <summary>Requests that produce, acknowledge or start a tail.</summary>
    public ConcurrencyLimiter Requests { get; } = new(new() { PermitLimit = 32, QueueLimit = AccountShares.CapacityFactor * MaxRequests });

    /// <summary>A request takes its share before it waits for <see cref="Requests"/>.</summary>
    public AccountShares RequestShares { get; } = new(MaxRequests, "requests for the system");

    public AccountShares Consumers { get; } = new(MaxConsumers, "concurrent consume requests for the system");

    public AccountShares Viewers { get; } = new(MaxViewers, "viewers for the system");

    public AccountShares TailedTopics { get; } = new(MaxTailedTopics, "tailed topics for the system");

    /// <summary>Viewers that are behind the shared reader take turns here.</summary>
    public ConcurrencyLimiter CatchUps { get; } = new(new() { PermitLimit = 4, QueueLimit = AccountShares.CapacityFactor * MaxViewers });

    /// <exception cref="RefusedRequestException">The limit is reached.</exception>
    public static async Task<RateLimitLease> AdmitAsync(ConcurrencyLimiter limiter, string what, CancellationToken cancel) =>
        await limiter.AcquireAsync(1, cancel) is { IsAcquired: true } lease ? lease : throw TooMany(what);

    /// <exception cref="RefusedRequestException">The topic does not exist.</exception>
    public async Task<TopicLayout> LayoutAsync(string topic) =>
        await Recent(("layout", topic), () => Log.DescribeAsync(topic)) ?? await Log.DescribeAsync(topic)
        ?? throw Missing(topic);

    public static RefusedRequestException Missing(string topic) =>
        new(new ProblemResult(ApiProblems.NotFound, $"The topic '{topic}' does not exist."));

    /// <summary>Reads with the shared layout, and again if a failure shows that the topic was created again.</summary>
    public async Task<T> WithLayoutAsync<T>(string topic, Func<TopicLayout, Task<T>> read)
    {
        var layout = await LayoutAsync(topic);
        try
        {
            return await read(layout);
        }
        catch (SystemFailure) when (layout.LogId is not null)
        {
            var current = await RefreshAsync(topic);
            if (current is null || current.LogId == layout.LogId)
            {
                throw;
            }

            return await read(current);
        }
    }

    /// <summary>Reads the layout now, and shares it with the requests that follow.</summary>
    /// <returns>Null if the topic does not exist.</returns>
    public Task<TopicLayout?> RefreshAsync(string topic)
    {
        lock (_recent)
        {
            _recent.Remove(("layout", topic));
            return Recent(("layout", topic), () => Log.DescribeAsync(topic));
        }
    }

    /// <summary>Remembers the log of a tail's first or last position, for callers that resume without the cursor.</summary>
    public void NoteIssued(string topic, string position, string? logId) =>
        _issued.Set(KeyOf(topic, position), logId,
            new MemoryCacheEntryOptions { Size = 1, AbsoluteExpirationRelativeToNow = PositionMemory });

    public string? LogOfIssued(string topic, string position) => _issued.Get<string?>(KeyOf(topic, position));

    /// <summary>The ends of the partitions. Further viewers of a topic share a recent result, so that they add no load on the system.</summary>
    public Task<Dictionary<int, long>> EndsAsync(string topic, TopicLayout layout)
    {
        var key = ("ends", topic, layout.LogId);
        lock (_readers)
        {
            if (!_readers.ContainsKey((topic, layout.LogId)) && _recent.Get<Task>(key) is { IsCompleted: true })
            {
                _recent.Remove(key);
            }
        }

        return Recent(key, () => Log.OffsetsAsync(topic, layout.Partitions, time: null));
    }

    /// <inheritdoc cref="IRecordLog.StartsAsync"/>
    public Task<Dictionary<int, long>> StartsAsync(string topic, string? logId, int[] partitions) =>
        Recent(("starts", logId, KeyOf(topic, string.Join(',', partitions))), () => Log.StartsAsync(topic, partitions));

    /// <inheritdoc cref="IRecordLog.EpochsAsync"/>
    public Task<Dictionary<int, long>> EpochsAsync(string topic, string? logId, Dictionary<int, long> offsets) =>
        Recent(("epochs", logId, KeyOf(topic, Positions.Format(offsets))), () => Log.EpochsAsync(topic, offsets));

    /// <returns>A function that decodes any of the records, if the system has schemas.</returns>
    public async Task<Func<RawRecord, DecodedRecord>> DecoderAsync(string topic, List<RawRecord> records) =>
        system.Find<IRecordDecoder>() is { } decoder ? await decoder.PrepareAsync(topic, records) : _ => default;

    /// <summary>Counts a viewer of the topic. The caller must call <see cref="Leave"/>.</summary>
    /// <param name="ends">Where a new reader starts.</param>
    public SharedReader Join(string topic, string? logId, Dictionary<int, long> ends)
    {
        lock (_readers)
        {
            if (!_readers.TryGetValue((topic, logId), out var reader))
            {
                _readers[(topic, logId)] = reader = new(this, topic, logId, ends);
            }

            reader.Viewers++;
            return reader;
        }
    }

    public void Leave(string topic, string? logId)
    {
        lock (_readers)
        {
            if (--_readers[(topic, logId)].Viewers == 0)
            {
                _readers.Remove((topic, logId));
            }
        }
    }

    private static RefusedRequestException TooMany(string what) => new(ApiProblems.Overload($"This gateway has reached its limit of {what} for the system."));

    private static string KeyOf(string topic, string position) =>
        Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes($"{topic}/{position}")));

    private Task<T> Recent<T>(object key, Func<Task<T>> read)
    {
        lock (_recent)
        {
            return _recent.GetOrCreate(key, _ => read(), new() { Size = 1, AbsoluteExpirationRelativeToNow = MetadataAge })!;
        }
    }
}
