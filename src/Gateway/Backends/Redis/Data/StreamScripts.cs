namespace Quorate.Gateway.Backends.Redis.Data;

/// <summary>The scripts of <see cref="RedisStreamLog"/>. KEYS[1] is the stream. They use no command or option that Redis 6.0 lacks.</summary>
internal static class StreamScripts
{
    /// <summary>ARGV: for each entry, its number of words and then the words. Returns the ids, and an error as <c>!message</c>.</summary>
    public const string Produce = """
        redis.call('XLEN', KEYS[1])
        local results, at = {}, 1
        while at <= #ARGV do
            local last = at + tonumber(ARGV[at])
            local id = redis.pcall('XADD', KEYS[1], '*', unpack(ARGV, at + 1, last))
            results[#results + 1] = type(id) == 'string' and id or '!' .. id.err
            at = last + 1
        end
        return results
        """;

    public const string Length = "return redis.call('XLEN', KEYS[1])";

    /// <summary>ARGV: a count. Returns the id of the oldest of that many newest entries. It reads one entry at a time, because entries can be large.</summary>
    public const string Newest = """
        local function before(id)
            local found = redis.call('XREVRANGE', KEYS[1], id, '-', 'COUNT', 2)
            return found[2] and found[2][1]
        end
        local last = redis.call('XREVRANGE', KEYS[1], '+', '-', 'COUNT', 1)[1]
        local id = last and last[1]
        for _ = 2, id and tonumber(ARGV[1]) or 0 do id = before(id) or id end
        return id or false
        """;

    /// <summary>
    /// ARGV: the id to read after, the most entries, the most bytes. Returns false without a stream, and otherwise the last id, the first id, the number of
    /// entries ever added (false before Redis 7.0), the length, the entries, and 1 if there are no more.
    /// </summary>
    public const string Fetch = Functions + """

        local stream = describe()
        if not stream then return false end
        local entries, isAll = read(ARGV[1], tonumber(ARGV[2]), tonumber(ARGV[3]))
        local first = stream['first-entry']
        return {stream['last-generated-id'], first and first[1], stream['entries-added'] or false, stream['length'], entries, isAll and 1 or 0}
        """;

    /// <summary>
    /// ARGV: the group, a nonce, the visibility in milliseconds, the most entries, the most bytes. Returns false without a stream; or <c>member</c> and
    /// the name of another consumer; or <c>batch</c>, the lease, the entries, the ranges of deleted entries, 1 if it created the group,
    /// and 1 if the range of trimmed entries may have been empty.
    /// </summary>
    /// <remarks>
    /// Each batch is pending at a consumer of its own, <c>quorate:nonce:deadline</c>. The name is the lease, so all gateways see it, and it expires by the
    /// clock of Redis. Pending entries are delivered before new ones, which keeps the order.
    /// </remarks>
    public const string Consume = Functions + """

        local key, name, most, maxBytes = KEYS[1], ARGV[1], tonumber(ARGV[4]), tonumber(ARGV[5])
        local stream = describe()
        if not stream then return false end
        local group = findGroup(name)
        local created, added, first = group and 0 or 1, stream['entries-added'], stream['first-entry']
        if not group then
            local counter = added and not first and {'ENTRIESREAD', string.format('%.0f', added)} or {}
            redis.call('XGROUP', 'CREATE', key, name, first and '0' or '$', unpack(counter))
            group = findGroup(name)
        end

        local time = redis.call('TIME')
        local now, isLeased, unused = time[1] * 1000 + math.floor(time[2] / 1000), false, {}
        for _, each in ipairs(redis.call('XINFO', 'CONSUMERS', key, name)) do
            local consumer = map(each)
            local deadline = string.match(consumer.name, '^quorate:%x+:(%d+)$')
            if not deadline then return {'member', consumer.name} end
            isLeased = isLeased or (consumer.pending > 0 and tonumber(deadline) > now)
            if consumer.pending == 0 then unused[#unused + 1] = consumer.name end
        end
        if isLeased then return {'batch', '', {}, {}, created, 0} end

        local lease = ARGV[2] .. ':' .. string.format('%.0f', now + ARGV[3])
        local entries, missed, bytes, doubt = {}, {}, 0, 0
        for _, pending in ipairs(redis.call('XPENDING', key, name, '-', '+', most)) do
            if bytes >= maxBytes then break end
            local entry = redis.call('XRANGE', key, pending[1], pending[1])[1]
            if entry then
                redis.call('XCLAIM', key, name, 'quorate:' .. lease, 0, pending[1], 'RETRYCOUNT', pending[4] + 1, 'JUSTID')
                entries[#entries + 1], bytes = entry, bytes + sizeOf(entry)
            else
                redis.call('XACK', key, name, pending[1])
                missed[#missed + 1] = {pending[1], pending[1]}
            end
        end

        if group.pending == 0 then
            local last, removed = group['last-delivered-id'], added and added - stream.length
            local seen = last == '0-0' and 0 or group['entries-read']
            local canLose = last ~= stream['last-generated-id'] and removed ~= 0 and (last ~= '0-0' or (removed and created == 0))
            if canLose and not redis.call('XREVRANGE', key, last, '-', 'COUNT', 1)[1] and not (removed and seen and seen >= removed) then
                doubt = removed and seen and stream['max-deleted-entry-id'] == '0-0' and 0 or 1
                missed[1] = {last, first and first[1] or stream['last-generated-id'], first and 'between' or 'through'}
                last = first and last or stream['last-generated-id']
                redis.call('XGROUP', 'SETID', key, name, last, unpack(removed and {'ENTRIESREAD', string.format('%.0f', removed)} or {}))
            end
            local count = #read(last, most, maxBytes)
            if count > 0 then entries = redis.call('XREADGROUP', 'GROUP', name, 'quorate:' .. lease, 'COUNT', count, 'STREAMS', key, '>')[1][2] end
        end

        for _, consumer in ipairs(#entries > 0 and unused or {}) do redis.call('XGROUP', 'DELCONSUMER', key, name, consumer) end
        local at = findGroup(name)['last-delivered-id']
        if #entries > 0 and at ~= entries[#entries][1] then lease = lease .. ':' .. at end
        return {'batch', lease, entries, missed, created, doubt}
        """;

    /// <summary>ARGV: the group, the lease, the first id, the last id, the count. Returns the id up to which the range is acknowledged, or false.</summary>
    /// <remarks>
    /// The group's last delivered id is the batch's last id, unless the lease ends with another. Only a reset or a later batch
    /// changes it, and a later batch replaces the lease's consumer.
    /// </remarks>
    public const string Ack = Functions + """

        local key, name, count = KEYS[1], ARGV[1], tonumber(ARGV[5])
        local group = describe() and findGroup(name)
        if not group then return false end
        local lease, mark = string.match(ARGV[2], '^([^:]*:[^:]*):(.+)$')
        local consumer, at = 'quorate:' .. (lease or ARGV[2]), group['last-delivered-id']
        local hasMoved = at ~= (mark or ARGV[4])
        local own = redis.call('XPENDING', key, name, ARGV[3], ARGV[4], count, consumer)
        if #own == count then
            if hasMoved then return false end
            for _, pending in ipairs(own) do redis.call('XACK', key, name, pending[1]) end
            return ARGV[4]
        end
        if redis.call('XPENDING', key, name, ARGV[3], ARGV[4], 1)[1] then return false end
        if not hasMoved then return ARGV[4] end
        for _, each in ipairs(redis.call('XINFO', 'CONSUMERS', key, name)) do
            if map(each).name == consumer and group.pending == 0 then return false end
        end
        return group.consumers > 0 and at
        """;

    private const string Functions = """
        local function map(reply)
            local fields = {}
            for i = 1, #reply, 2 do fields[reply[i]] = reply[i + 1] end
            return fields
        end
        local function describe()
            return redis.call('EXISTS', KEYS[1]) == 1 and map(redis.call('XINFO', 'STREAM', KEYS[1]))
        end
        local function findGroup(name)
            for _, each in ipairs(redis.call('XINFO', 'GROUPS', KEYS[1])) do
                if map(each).name == name then return map(each) end
            end
        end
        local function sizeOf(entry)
            local bytes = 0
            for _, word in ipairs(entry[2]) do bytes = bytes + #word end
            return bytes
        end
        local function read(after, most, maxBytes)
            local entries, bytes = {}, 0
            while #entries < most and bytes < maxBytes do
                local found = redis.call('XREAD', 'COUNT', 1, 'STREAMS', KEYS[1], after)
                local entry = found and found[1] and found[1][2][1]
                if not entry then return entries, true end
                entries[#entries + 1], bytes, after = entry, bytes + sizeOf(entry), entry[1]
            end
            return entries, false
        end
        """;
}
