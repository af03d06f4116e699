using System.Threading.RateLimiting;
using Microsoft.Extensions.Caching.Memory;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>
/// What a <see cref="RecordCheck"/> needs to know about a topic. Requests share each result briefly, so a producer of
/// single records causes no registry request for each. A failure is a <see cref="RefusedRequestException"/>.
/// </summary>
/// <param name="readNewest">Reads some of a topic's newest records, newest first.</param>
internal sealed class TopicLookups(
    RegistrySubjects registry, IRecordDecoder decoder, Func<string, Task<List<RawRecord>>> readNewest)
{
    private const int MaxVersions = 100;

    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxStrictAge = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WaitAfterFailure = TimeSpan.FromMilliseconds(500);

    /// <summary>A version changes only if its subject is deleted permanently.</summary>
    private static readonly TimeSpan MaxVersionAge = TimeSpan.FromMinutes(1);

    /// <summary>Reading records costs the broker several requests, and a topic rarely changes its format.</summary>
    private static readonly TimeSpan MaxSampleAge = TimeSpan.FromSeconds(30);

    private readonly MemoryCache _recent = RealTime.Clock.CreateCache(sizeLimit: 10_000);

    /// <summary>Samples share the system's request budget with monitoring, and must not delay its polls.</summary>
    private readonly ConcurrencyLimiter _samples = new(new() { PermitLimit = 2, QueueLimit = 64 });

    public Deadlines Deadlines { get; init; } = new();

    public Task<TopicSubjects> SubjectsAsync(string topic, bool isStrict) =>
        ShareAsync(topic, isStrict, () => registry.ListAsync(topic));

    public Task<SchemaLookup> SchemaAsync(SchemaId id, bool isStrict) =>
        ShareAsync(id, isStrict, () => registry.LoadWithReferencesAsync(id));

    public Task<bool> IsVersionAsync(List<TopicSubject> subjects, SchemaId id, bool isStrict)
    {
        var names = string.Join('\n', subjects.Select(each => each.Name));
        return ShareAsync((names, id), isStrict, () => FindVersionAsync(subjects, id));
    }

    /// <param name="mayBeOld">Whether a strict request accepts a sample as old as other requests do.</param>
    public async Task<TopicMessages> MessagesAsync(string topic, bool isStrict, bool mayBeOld = false)
    {
        try
        {
            var maxAge = isStrict && !mayBeOld ? MaxStrictAge : MaxSampleAge;
            var found = await ShareAsync(topic, isStrict, () => ReadMessagesAsync(topic), maxAge);
            if (isStrict && mayBeOld && found.Failure is not null)
            {
                // Records pass without a sample, so one failed read must not count for long.
                found = await ShareAsync(topic, isStrict, () => ReadMessagesAsync(topic), MaxAge);
            }

            if (found is { IsEmpty: true, Failure: null })
            {
                // The topic is about to receive its first record.
                _recent.Remove((typeof(TopicMessages), (object)topic));
            }

            return found;
        }
        catch (RefusedRequestException)
        {
            return Unread(Budget.TimedOut);
        }
    }

    private static TopicMessages Unread(string why) =>
        new([], [], $"The topic's newest records could not be read. {why}");

    private static SampledData SampleOf(DecodedData? decoded)
    {
        if (decoded is { Error: null })
        {
            return new(decoded.MessageName ?? decoded.SchemaType, decoded.SchemaId);
        }

        return new(Type: null, decoded?.SchemaId);
    }

    /// <remarks>A failure is a result, so that writers do not repeat a read that the broker denies.</remarks>
    private async Task<TopicMessages> ReadMessagesAsync(string topic)
    {
        using var admitted = await _samples.AcquireAsync();
        if (!admitted.IsAcquired)
        {
            return Unread("Too many topics are being checked.");
        }

        try
        {
            var sample = await DecodeAsync(topic, await readNewest(topic));
            await RequireRegistryAsync(sample.UsualUndecodedIds(keys: true), $"{topic}-key");
            await RequireRegistryAsync(sample.UsualUndecodedIds(keys: false), $"{topic}-value");
            return sample;
        }
        catch (SystemFailure failure)
        {
            return Unread(failure.Gap.Why);
        }
        catch (RefusedRequestException failure)
        {
            return Unread(failure.Problem.Detail);
        }
    }

    private async Task<TopicMessages> DecodeAsync(string topic, List<RawRecord> records)
    {
        var decode = await decoder.PrepareAsync(topic, records);
        var sample = new TopicMessages([], []);
        List<RawRecord> doubtfulKeys = [];
        foreach (var record in records)
        {
            var decoded = decode(record);
            if (record.Value is not null)
            {
                sample.Values.Add(SampleOf(decoded.Value));
            }

            if (record.Key?.Length == sizeof(long) && decoded.Key is { SchemaType: null })
            {
                doubtfulKeys.Add(new(record.Partition, Key: null, Value: record.Key, []));
            }
            else if (record.Key is not null)
            {
                sample.Keys.Add(SampleOf(decoded.Key));
            }
        }

        // The decoder takes such a key for a number unless a subject of the topic has its schema. A value needs none.
        decode = await decoder.PrepareAsync(topic, doubtfulKeys);
        sample.Keys.AddRange(doubtfulKeys.Select(key => SampleOf(decode(key).Value)));
        return sample;
    }

    /// <summary>Data whose schema the registry has failed to return must not count as plain.</summary>
    /// <exception cref="RefusedRequestException">The registry neither returns nor denies the usual schema.</exception>
    private async Task RequireRegistryAsync(IEnumerable<string> ids, string subject)
    {
        foreach (var id in ids)
        {
            await registry.LoadAsync(new(id, Guid.TryParse(id, out _) ? null : subject));
        }
    }

    private async Task<bool> FindVersionAsync(List<TopicSubject> subjects, SchemaId id)
    {
        // A version does not state its GUID in every registry, so such a schema is recognized by its text.
        var wanted = id.Subject is null ? (await registry.LoadAsync(id)).Digest : id.Value;
        foreach (var subject in subjects)
        {
            // The list can lack a version that has just been registered.
            if ((await IdentitiesAsync(subject.Name, null)).Contains(wanted))
            {
                return true;
            }
        }

        var versions = subjects.SelectMany(each => each.Versions.Reverse(), (each, version) => (each.Name, version));
        foreach (var (name, version) in versions.Take(MaxVersions))
        {
            var found = await ShareAsync(
                (name, version), isStrict: true, () => IdentitiesAsync(name, version), MaxVersionAge);
            if (found.Contains(wanted))
            {
                return true;
            }
        }

        return false;
    }

    private async Task<List<string?>> IdentitiesAsync(string subject, int? version) =>
        await registry.FindAsync(subject, version) is { } found
            ? [$"{found.Id}", SchemaLookup.DigestOf(found.Schema)]
            : [];

    /// <param name="isStrict">
    /// Whether to wait for a slow lookup and to retry a failed one. A registry's outage must not stall other producers.
    /// </param>
    private async Task<T> ShareAsync<T>(object key, bool isStrict, Func<Task<T>> read, TimeSpan? maxAge = null)
    {
        maxAge ??= isStrict ? MaxStrictAge : MaxAge;
        Shared<T>? shared;
        lock (_recent)
        {
            shared = _recent.Get<Shared<T>>((typeof(T), key));
            var isOld = shared is { Result.IsCompleted: true } && shared.Age > maxAge;
            if (shared is null || isOld || (isStrict && shared.Result.IsFaulted))
            {
                var wait = shared is { Result.IsFaulted: true } ? WaitAfterFailure : SchemaCache.MaxWait;
                shared = new(Task.Run(read), RealTime.Clock.GetTimestamp(), Deadlines.Of(wait));
                var options = new MemoryCacheEntryOptions { Size = 1, AbsoluteExpirationRelativeToNow = MaxVersionAge };
                _recent.Set((typeof(T), key), shared, options);
            }
        }

        var left = TimeSpan.FromTicks(Math.Max((shared.Wait - shared.Age).Ticks, 0));
        try
        {
            return await shared.Result.WaitAsync(isStrict ? Timeout.InfiniteTimeSpan : left, RealTime.Clock);
        }
        catch (TimeoutException)
        {
            throw RegistrySubjects.Unavailable("The Schema Registry has not responded yet.");
        }
    }

    private sealed record Shared<T>(Task<T> Result, long StartedAt, TimeSpan Wait)
    {
        public TimeSpan Age => RealTime.Clock.GetElapsedTime(StartedAt);
    }
}
