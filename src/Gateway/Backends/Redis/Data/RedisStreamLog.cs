using Microsoft.Extensions.Caching.Memory;
using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Data;

/// <summary>The records of Redis streams. It polls for new entries, because a blocking read would stall the shared connection.</summary>
internal sealed class RedisStreamLog(RedisDataPath path) : IEntryLog
{
    private const string MayBeEmpty = "Redis cannot count the trimmed entries, so the missed range may have been empty.";

    /// <summary>How many entries were ever added before each offset at which a recent read ended. Ids alone do not show a trimmed entry.</summary>
    private readonly MemoryCache _ranks = path.Time.CreateCache(sizeLimit: 10_000);

    public async Task<TopicLayout?> DescribeAsync(string topic)
    {
        await LengthAsync(topic);
        return IEntryLog.Layout;
    }

    public async Task<long> LengthAsync(string topic) => (long)await path.RunAsync("read a stream", StreamScripts.Length, topic);

    public void RequireStorable(RawRecord record, string at) => StreamEntries.RequireStorable(record, at);

    public async Task<ProduceResult[]> ProduceAsync(string topic, RawRecord[] records)
    {
        RedisValue[] words = [.. records.Select(StreamEntries.FieldsOf).SelectMany(fields => fields.Prepend(fields.Length))];
        try
        {
            var results = await path.WriteAsync(SystemCapabilities.Produce, StreamScripts.Produce, RedisDataStore.RequireUnreserved(topic), words);
            return Array.ConvertAll(RedisServers.Items(results), each => $"{each}" is ['!', .. var error] ? new(null, error) : new ProduceResult($"{each}"));
        }
        catch (SystemFailure failure)
        {
            return Array.ConvertAll(records, _ => new ProduceResult(null, failure.Message, failure.MayBeApplied));
        }
    }

    public async Task<Dictionary<int, long>> OffsetsAsync(string topic, int[] partitions, DateTimeOffset? time)
    {
        var from = EntryIds.OffsetOf($"{Math.Max(time?.ToUnixTimeMilliseconds() ?? 0, 0)}-0") ?? long.MaxValue;
        var page = await ReadAsync(topic, from, time is null ? 0 : 1, 1);
        Remember(topic, page.End, page.Added);
        if (page.Records is [var found] && found.Offset == page.First)
        {
            Remember(topic, found.Offset, page.Added - page.Length);
        }

        return new() { [0] = page.Records is [var first] ? first.Offset : page.End };
    }

    public async Task<FoundOffsets> NewestAsync(string topic, Dictionary<int, long> ends, int count) =>
        (string?)await path.RunAsync(SystemCapabilities.Tail, StreamScripts.Newest, topic, count) is { } id
            ? new(new() { [0] = OffsetOf(id) }) : new([]);

    public async Task<RecordBatch> FetchAsync(FetchRequest request)
    {
        var (topic, from) = (request.Topic, request.From[0]);
        for (var began = RealTime.Clock.GetTimestamp(); ; await Task.Delay(IEntryLog.Poll, RealTime.Clock))
        {
            var page = await ReadAsync(topic, Math.Max(from, 0), request.MaxRecords, request.MaxBytes);
            var rank = from == 0 ? 0 : _ranks.Get<long?>((topic, from));

            // A stream has no identity. It was created again if it has had fewer entries before the offset than were counted
            // there.
            if (from > page.End || rank > page.Added || (from <= page.First && rank > page.Added - page.Length))
            {
                return new([], new() { [0] = 0 }, [new(0, from, 0)]);
            }

            var (next, removed) = (page.IsAll ? page.End : page.Records[^1].Offset + 1, page.Added - page.Length);
            var isLost = from >= 0 && from < page.First && !(removed <= (rank ?? 0));
            Remember(topic, next, next == page.End ? page.Added : (from <= page.First ? removed : rank) + page.Records.Count);

            // A read without progress always pauses, so that its caller cannot spin.
            var waitMs = Math.Max(request.WaitMs, next == from ? IEntryLog.Poll.TotalMilliseconds : 0);
            if (page.Records.Count > 0 || isLost || RealTime.Clock.GetElapsedTime(began).TotalMilliseconds >= waitMs)
            {
                var doubt = isLost && (rank is null || removed is null) ? MayBeEmpty : null;
                var warning = page.End == 0 ? Missing(topic) : doubt;
                return new(page.Records, new() { [0] = next }, isLost ? [new(0, from, page.First)] : [], warning);
            }
        }
    }

    public async Task<ConsumedRecords> ConsumeAsync(
        string topic, EntryConsumer consumer, int maxRecords, int maxBytes, TimeSpan visibility, string encoding)
    {
        var group = consumer.Group;
        RedisValue[] arguments = [group, consumer.Nonce, (long)visibility.TotalMilliseconds, maxRecords, maxBytes];
        var reply = await path.WriteAsync(SystemCapabilities.Consume, StreamScripts.Consume, topic, arguments);
        if (reply.IsNull || $"{reply[0]}" == "member")
        {
            return reply.IsNull ? new([], null, [], Missing(topic))
                : throw Plan.Refuse($"The group '{group}' has other members, such as '{reply[1]}', so no entry was taken from them. Use another group.");
        }

        if ((long)reply[4] == 1)
        {
            consumer.OnGroupCreated();
        }

        var records = Array.ConvertAll(RedisServers.Items(reply[2]), entry => RecordFormat.ViewOf(StreamEntries.RecordOf(entry), encoding));
        var receipt = records is [] ? null : $"{reply[1]}~{records[0].Position}~{records[^1].Position}~{records.Length}~{group}";
        var missed = RedisServers.Items(reply[3]).Select(MissedOf).Where(range => range.From != range.To).ToList();
        return new(records, receipt, missed, missed.Count > 0 && (long)reply[5] == 1 ? MayBeEmpty : null);
    }

    public async Task<AckRecordsResponse?> AckAsync(string topic, string? receipt)
    {
        if (receipt?.Split('~', 5) is not [var lease, var first, var last, var number, [_, ..] group] || EntryIds.Parse(first) is null
            || EntryIds.Parse(last) is not { } end || !ushort.TryParse(number, NumberStyles.None, null, out var count) || count == 0)
        {
            throw new InvalidArgumentException("receipt", "'receipt' must be the receipt of a consumed batch.");
        }

        var reached = (string?)await path.WriteAsync("ack", StreamScripts.Ack, topic, [group, lease, first, last, (int)count]);
        return EntryIds.Parse(reached)?.CompareTo(end) >= 0 ? new(group, EntryIds.After(last)) : null;
    }

    private static string Missing(string topic) => $"The stream '{topic}' does not exist yet.";

    /// <param name="range">Two ids. A third item excludes the first id, and <c>between</c> excludes both.</param>
    private static MissedRecords MissedOf(RedisResult range) => new(
        range.Length > 2 ? EntryIds.After($"{range[0]}") : $"{range[0]}",
        range.Length > 2 && $"{range[2]}" == "between" ? $"{range[1]}" : EntryIds.After($"{range[1]}"),
        "deleted");

    private static long OffsetOf(string id) => EntryIds.OffsetOf(id)
        ?? throw Plan.Refuse($"The stream cannot be tailed: its id {id} is not a time in milliseconds and a sequence number below 1,048,576.");

    private void Remember(string topic, long offset, long? rank)
    {
        if (rank is not null)
        {
            _ranks.Set((topic, offset), rank, new MemoryCacheEntryOptions { Size = 1, SlidingExpiration = TimeSpan.FromMinutes(10) });
        }
    }

    private async Task<Page> ReadAsync(string topic, long from, int maxRecords, int maxBytes)
    {
        var reply = await path.RunAsync(SystemCapabilities.Tail, StreamScripts.Fetch, topic, EntryIds.IdOf(Math.Max(from - 1, 0)), maxRecords, maxBytes);
        if (reply.IsNull)
        {
            return new([], 0, 0, 0, 0, IsAll: true);
        }

        var end = OffsetOf($"{reply[0]}") + 1;
        var records = RedisServers.Items(reply[4]).Select(StreamEntries.RecordOf).Select(record => record with { Offset = OffsetOf(record.Id!) });
        return new([.. records], reply[1].IsNull ? end : OffsetOf($"{reply[1]}"), end, (long?)reply[2], (long)reply[3], (long)reply[5] == 1);
    }

    /// <param name="First">The offset of the oldest entry; the end if there is none.</param>
    /// <param name="End">The offset after the last entry that was ever added; 0 if the stream does not exist.</param>
    /// <param name="Added">The number of entries ever added; null before Redis 7.0.</param>
    /// <param name="IsAll">Whether the records reach the end.</param>
    private sealed record Page(List<RawRecord> Records, long First, long End, long? Added, long Length, bool IsAll);
}
