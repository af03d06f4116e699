using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>
/// Keeps the <see cref="CeleryFailureIndex"/> within its part of the <see cref="RedisMemory"/>. All gateways count the
/// bytes that they add in one hash. Records expire unnoticed, so passes over all records measure what was freed. A pass
/// also adopts an index without that hash, and shrinks the index. It never removes a retry or a dismissal.
/// </summary>
internal sealed class CeleryIndexBudget(RedisServers redis, JobStore store, CeleryNames names, ScanPace pace)
{
    /// <summary>
    /// ARGV[1]: the beginning of the index's keys. RECORD is the size of the largest record without texts.
    /// </summary>
    public const string Lua = RedisMemory.Lua + """
        local call, own, RECORD = redis.call, ARGV[1], 4096
        local usage = own .. 'usage'

        -- The first pass can take minutes. Until its end, a high estimate lets a small index take new failures.
        local function estimate()
            if call('ZCARD', own .. 'queues') > 100 then return math.ceil(keyBudget) end
            local bytes = 0
            for _, queue in ipairs(call('ZRANGE', own .. 'queues', 0, -1)) do
                local count = call('ZCARD', own .. 'failed:' .. queue)
                bytes = bytes + count * 1500 + math.min(count, 1000) * 12000
            end
            return bytes
        end
        local added, freed = unpack(call('HMGET', usage, 'added', 'freed'))
        added = tonumber(added or 0)
        freed = tonumber(freed or 0 - estimate())
        local function saveUsage()
            call('HSET', usage, 'added', added, 'freed', freed)
            call('EXPIRE', usage, 31 * 86400)
        end

        -- Includes the expiry and a listed failure's entry in its set. Some hosted services disable MEMORY.
        local function sizeOf(record)
            if call('EXISTS', record) == 0 then return 0 end
            local bytes = redis.pcall('MEMORY', 'USAGE', record, 'SAMPLES', 0)
            if type(bytes) ~= 'number' then bytes = 1000 + #table.concat(call('HVALS', record)) * 1.25 end
            local entry = call('HEXISTS', record, 'handled') == 0 and #record + 110 or 0
            return math.ceil(bytes) + 60 + entry
        end

        """;

    private const string Status = Lua + """
        return {usedMemory, maxMemory, added, added - freed, added - freed + RECORD > keyBudget and 1 or 0}
        """;

    /// <summary>
    /// One step of a pass. 'reserved' is the size of the retries and dismissals if the pass must shrink the index.
    /// A record can be rebuilt if it has nothing that its result lacks.
    /// </summary>
    private const string Measure = Lua + """
        local backend, addedBefore, reserved = ARGV[4], tonumber(ARGV[5]), tonumber(ARGV[6])
        local listed, handled, lost = tonumber(ARGV[7]), tonumber(ARGV[8]), 0
        local cursor, records = unpack(call('SCAN', ARGV[2], 'MATCH', ARGV[3], 'COUNT', 500))

        -- The permissions for watching do not include HDEL, so the record is written again.
        local function dropTexts(record)
            local fields, kept, ttl = call('HGETALL', record), {}, call('TTL', record)
            for at = 1, #fields, 2 do
                if fields[at] ~= 'traceback' and fields[at] ~= 'args' and fields[at] ~= 'kwargs' then
                    table.insert(kept, fields[at])
                    table.insert(kept, fields[at + 1])
                end
            end
            if #kept == #fields then return end
            call('DEL', record)
            if #kept > 0 then call('HSET', record, unpack(kept)) end
            if ttl >= 0 then call('EXPIRE', record, ttl + 1) end
        end
        local function visit(record)
            local queue, action, source, worker = unpack(call('HMGET', record, 'queue', 'handled', 'backend', 'worker'))
            if action then
                handled = handled + sizeOf(record)
                return
            end
            if reserved and reserved + listed > keyBudget / 2 then
                dropTexts(record)
            end
            local set, id = own .. 'failed:' .. (queue or ''), string.sub(record, #own + #'failure:' + 1)
            local size = sizeOf(record)
            local isExcess = reserved and reserved + listed + size > keyBudget
            if isExcess or (headroom < 0 and source == backend and not worker) or not call('ZSCORE', set, id) then
                call('DEL', record)
                lost = lost + call('ZREM', set, id) * (source and 0 or 1)
                return
            end
            listed = listed + size
        end
        for _, record in ipairs(records) do visit(record) end
        if cursor == '0' and headroom > 0 and added - freed + listed + handled > 0 then
            freed = math.min(addedBefore, added) - listed - handled
            saveUsage()
        end
        return {cursor, listed, handled, lost}
        """;

    /// <summary>Below this share of <c>maxmemory</c>, a rebuilt index cannot cause its own release.</summary>
    private const double ResumeShare = 0.77;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BusyRest = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Rest = TimeSpan.FromMinutes(10);

    private RedisMemory? _memory;
    private Pass _pass = new("", 0, null);
    private long? _endedAt;
    private long? _lostAt;
    private bool _isFull;
    private bool _isUrgent;

    public RedisMemory Memory => _memory ?? RedisMemory.Of(store.Primary);

    /// <summary>Whether the watch records nothing, because Redis is short of memory.</summary>
    public bool IsSuspended { get; private set; }

    /// <summary>Whether failures are left out now, or one that no scan can find would still be listed.</summary>
    public bool HasOmitted =>
        Gap is not null || (_lostAt is { } at && store.Time.GetElapsedTime(at) < CeleryRecorder.EventLifetime);

    public SystemGap? Gap => (IsSuspended, _isFull) switch
    {
        (true, _) => GapOf("Redis has exceeded 80% of maxmemory, so the gateway has released its index of results."),
        (_, true) => GapOf("The index of failures has reached its memory budget, or is being measured."),
        _ => null,
    };

    public void NoteLoss() => _lostAt = store.Time.GetTimestamp();

    public async Task StepAsync()
    {
        await pace.WaitAsync(_isUrgent || _memory is null ? TimeSpan.Zero : Pause);
        var server = store.Primary.Address;
        var status = await redis.EvaluateAsync(server, Status, [names.FailedQueues], [names.Own]);
        var before = Gap;
        _memory = new((long)status[0], (long)status[1]);
        _isFull = (int)status[4] == 1;
        IsSuspended = _memory.IsScarce || (IsSuspended && _memory.IsAbove(ResumeShare));

        // A cursor is valid only on the server that returned it.
        var isNewGap = Gap is not null && Gap != before;
        var rest = (long)status[3] > _memory.Budget / 4 || IsSuspended ? BusyRest : Rest;
        var isDue = _endedAt is { } ended && (_isUrgent || store.Time.GetElapsedTime(ended) > rest);
        if (isNewGap || isDue || _pass.Server != server)
        {
            _isUrgent |= isNewGap;
            _pass = new(server, (long)status[2], _pass.MustShrink(_memory) ? _pass.Handled : null);
            _endedAt = null;
        }

        if (_endedAt is null)
        {
            await MeasureAsync();
        }
    }

    private static SystemGap GapOf(string cause) => new(
        "Recording Celery's failures",
        $"{cause} Failures with a stored result are listed once there is room. Other new failures are left out.");

    private async Task MeasureAsync()
    {
        object[] arguments =
        [
            names.Own, _pass.Cursor, KeyPattern.Starting(names.Failures), names.Backend, _pass.Added,
            $"{_pass.Reserved}", _pass.Listed, _pass.Handled,
        ];
        var step = await redis.EvaluateAsync(_pass.Server, Measure, [names.FailedQueues], arguments);
        _pass = _pass with { Cursor = $"{step[0]}", Listed = (long)step[1], Handled = (long)step[2] };
        if ((long)step[3] > 0)
        {
            NoteLoss();
        }

        if (_pass.Cursor == "0")
        {
            _endedAt = store.Time.GetTimestamp();
            _isUrgent = _pass.Reserved is null && _pass.MustShrink(Memory);
        }
    }

    /// <param name="Added">The shared count when the pass began. The pass can miss what is added later.</param>
    private sealed record Pass(
        string Server, long Added, long? Reserved, string Cursor = "0", long Listed = 0, long Handled = 0)
    {
        public bool MustShrink(RedisMemory memory) => Listed > 0 && Listed + Handled > memory.Budget / 2;
    }
}
