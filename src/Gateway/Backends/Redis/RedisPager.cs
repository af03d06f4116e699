using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// Reads collections in replies that are bounded in bytes. Redis limits a reply only by its number of elements, and does not
/// report their sizes. A script therefore takes small steps, and returns at most 1 MiB or one element. For a user that may not
/// run scripts, the gateway takes the same steps itself, and each reply has the elements of one step.
/// </summary>
internal sealed class RedisPager(RedisServers redis)
{
    public const int MaxBytes = 1 << 20;

    /// <summary>A list shows only the beginning of a value that is larger.</summary>
    public const int LargeBytes = 32 << 10;

    /// <summary>A value that Redis copies without sending it costs this fraction of its size.</summary>
    public const int CopyDiscount = 16;

    private const int MaxRanges = 500;
    private const int ConcurrentRanges = 8;

    /// <summary>
    /// ARGV: whether to abbreviate, the text that exempts a value from that, seven values for each key, and the limit.
    /// Returns the elements and the next position of the first ranges. A step that exceeds the limit is repeated with
    /// single elements.
    /// </summary>
    private const string Script = """
        local MAX, LARGE, DISCOUNT, bytes, pages = tonumber(ARGV[#ARGV]), 32768, 16, 0, {}
        local function call(...)
            local reply = redis.pcall(...)
            if not reply.err then return reply end
            return string.find(reply.err, 'WRONGTYPE', 1, true) and {} or redis.call(...)
        end
        local function step(name, key, from, count, match, min, max)
            if string.find(name, 'SCAN') then
                local page = call(name, key, from, 'MATCH', match, 'COUNT', count)
                return page[2] or {}, page[1] ~= '0' and page[1]
            elseif string.find(name, '^X') then
                local entries = call(name, key, from, name == 'XRANGE' and '+' or '-', 'COUNT', count + 1)
                return entries, entries[count + 1] and table.remove(entries)[1]
            end
            local items, last = {}, from + count - 1
            if name == 'LRANGE' then items = call(name, key, from, last)
            elseif name == 'ZRANGEBYSCORE' then items = call(name, key, min, max, 'WITHSCORES', 'LIMIT', from, count)
            elseif name ~= 'LREVRANGE' then items = call(name, key, from, last, 'WITHSCORES')
            else
                local read = call('LRANGE', key, -last - 1, -from - 1)
                for at, item in ipairs(read) do items[#read + 1 - at] = item end
            end
            return items, #items == count * (string.find(name, '^Z') and 2 or 1) and string.format('%.0f', last + 1)
        end
        local function measure(items)
            local size = 0
            for at, item in ipairs(items) do
                if type(item) == 'table' then size = size + measure(item)
                elseif ARGV[1] == '1' and #item > LARGE and (ARGV[2] == '' or not string.find(item, ARGV[2], 1, true)) then
                    items[at] = {string.sub(item, 1, 4096), string.sub(item, -16384), #item}
                    size = size + math.max(20480, #item / DISCOUNT)
                else size = size + #item end
            end
            return size
        end
        for index, key in ipairs(KEYS) do
            local name, from, left, overlaps, match, min, max = unpack(ARGV, 7 * index - 4, 7 * index + 2)
            local items, count, isFree = {}, 1, overlaps == '1'
            local most = 8 + (string.find(name, '^L') and math.floor(from / 2000) or 0)
            left = tonumber(left)
            while from and left > 0 and bytes < MAX do
                count = math.min(count, left)
                local read, after = step(name, key, from, count, match, min, max)
                local size = measure(read)
                if count > 1 and bytes + size > MAX then most = 1
                else
                    for _, item in ipairs(read) do items[#items + 1] = item end
                    from, left, bytes, isFree = after, left - count, bytes + (isFree and 0 or size), false
                end
                count = size > 4096 * count and 1 or math.min(2 * count, most)
            end
            pages[index] = {items, from or false}
            if bytes >= MAX then break end
        end
        return pages
        """;

    /// <summary>How long no script is sent after a denial, which the server logs.</summary>
    private static readonly TimeSpan DeniedPause = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan TimeForSteps = TimeSpan.FromMilliseconds(500);

    private DateTimeOffset _deniedAt;

    /// <summary>A script with this header also runs while a failover pauses writes. Redis 6 cannot compile it.</summary>
    private string _header = "#!lua flags=no-writes\n";

    private int Limit => Math.Min(MaxBytes, redis.ReplyBytes);

    public static long SizeOf(RedisResult reply) =>
        reply.Length < 0 ? ((RedisValue)reply).Length() : RedisServers.Items(reply).Sum(SizeOf);

    public async Task<RedisPage> ReadAsync(string server, RedisRange range) => (await ReadAsync(server, [range]))[0];

    /// <summary>Returns one page for each range.</summary>
    /// <param name="abbreviates">
    /// Whether a large element can be returned as an array of its beginning, its end and its size.
    /// </param>
    /// <param name="sought">An element that contains this text is never abbreviated.</param>
    public async Task<List<RedisPage>> ReadAsync(
        string server, IReadOnlyList<RedisRange> ranges, bool abbreviates = false, string? sought = null)
    {
        var pages = new List<RedisPage>();
        while (pages.Count < ranges.Count)
        {
            var some = ranges.Skip(pages.Count).Take(MaxRanges).ToList();
            var words = some.SelectMany(
                range => new object[] { range.Command, range.From, range.Count, range.Overlaps ? 1 : 0, range.Match, range.Min, range.Max });
            var reply = await TryScriptAsync(
                server, Script, some.Select(range => range.Key), [abbreviates ? 1 : 0, sought ?? "", .. words, Limit]);
            pages.AddRange(reply is null ? await StepAsync(server, some) : some.Zip(RedisServers.Items(reply), PageOf));
        }

        return pages;

        static RedisPage PageOf(RedisRange range, RedisResult page) =>
            new(range.RowsOf(RedisServers.Items(page[0])), (string?)page[1]);
    }

    /// <summary>Runs a script that only reads.</summary>
    /// <returns>Null if the server rejects it. Plain commands then either succeed or report the cause.</returns>
    public async Task<RedisResult?> TryScriptAsync(string server, string script, IEnumerable<object> keys, object[] arguments)
    {
        if ((redis.Time.GetUtcNow() - _deniedAt).Duration() < DeniedPause)
        {
            return null;
        }

        var header = _header;
        var words = redis.EvalArguments(script, [.. keys], arguments);
        try
        {
            return await redis.AskAsync(server, "EVAL", [header + words[0], .. words[1..]]);
        }
        catch (SystemFailure failure) when (header != "" && failure.Gap.Why.Contains("compiling", StringComparison.Ordinal))
        {
            _header = "";
            return await TryScriptAsync(server, script, keys, arguments);
        }
        catch (SystemFailure failure) when (failure.Gap.Kind != FailureKinds.TimedOut)
        {
            _deniedAt = RedisServers.IsUnavailable(failure.Gap) ? redis.Time.GetUtcNow() : _deniedAt;
            return null;
        }
    }

    private async Task<RedisPage> StepAsync(Func<object[], Task<RedisResult>> send, RedisRange range, Func<bool> hasTime)
    {
        var rows = new List<RedisResult[]>();
        var next = range.From;
        var left = range.Count;
        var bytes = 0L;
        var count = 1;

        // Redis walks a list to each step, so the steps are longer far from its ends.
        var most = 8 + (range.Command[0] == 'L' ? (int)Math.Min(long.Parse(next, CultureInfo.InvariantCulture) / 2000, 500) : 0);
        do
        {
            var step = range with { From = next, Count = Math.Min(count, left) };
            var page = step.PageOf(await send(step.ToCommand()));
            var size = page.Rows.Sum(row => row.Sum(SizeOf));
            rows.AddRange(page.Rows);
            next = page.Next;
            left -= step.Count;
            bytes += size;
            count = size > 4096 * step.Count ? 1 : Math.Min(2 * count, most);
        }
        while (next is not null && left > 0 && ((range.Overlaps && rows.Count < 2) || (bytes < Limit && hasTime())));
        return new(rows, next);
    }

    private Task<List<RedisPage>> StepAsync(string server, List<RedisRange> ranges) => redis.ConverseAsync(
        server, ranges[0].Command == RedisRange.ListFromEnd ? "LRANGE" : ranges[0].Command, async send =>
        {
            var began = RealTime.Clock.GetTimestamp();
            var pages = new List<RedisPage>();
            foreach (var some in ranges.Chunk(ConcurrentRanges).TakeWhile(_ => pages is [] || HasTime()))
            {
                pages.AddRange(await Task.WhenAll(some.Select(range => StepAsync(send, range, HasTime))));
            }

            return pages;

            bool HasTime() => RealTime.Clock.GetElapsedTime(began) < TimeForSteps;
        });
}
