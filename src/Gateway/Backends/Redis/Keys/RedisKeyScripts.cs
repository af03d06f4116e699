namespace Quorate.Gateway.Backends.Redis.Keys;

/// <summary>
/// The scripts that read and change one key. They cut large values on the server, and read a page and its version atomically.
/// Redis has no revisions, so a version is a digest. It covers a string of up to 1 MiB, and a collection of up to 1,000 elements and 1 MiB.
/// The scripts do not load a hash field of more than 1 MiB. An incomplete digest can show a change, but cannot exclude one.
/// </summary>
internal static class RedisKeyScripts
{
    /// <summary>The value of <c>maxBytes</c> in the scripts.</summary>
    public const int MaxBytes = 1 << 20;

    /// <summary>
    /// ARGV: the type that the cursor is for, the position, the limit, the bytes to keep of each value, and optionally an element.
    /// Returns the type, length, TTL, memory, version, whether the version is complete, the next position, and the rows.
    /// </summary>
    public const string Read = Functions + """

        if kind == 'none' or (ARGV[1] ~= '' and ARGV[1] ~= kind) then return { kind } end
        local from, keep, name = ARGV[2], tonumber(ARGV[4]), ARGV[5]
        local rows, more = {}, false
        local function cut(value, size) return { string.sub(value, 1, keep), size or #value } end
        local content, complete = digest()
        if kind == 'string' then
            rows[1] = { false, content, { redis.call('GETRANGE', key, from, int(from + keep - 1)), length } }
        elseif name then
            local value, size = element(name)
            if value then rows[1] = { cut(name), hash(value, size), { string.sub(value, from + 1, from + keep), size or #value } } end
        elseif length then
            rows, more = walk(from, tonumber(ARGV[3]))
            for i, row in ipairs(rows) do
                local fields = {}
                for j = 1, math.min(#(row[3] or {}), 202) do fields[j] = cut(row[3][j]) end
                rows[i] = { cut(row[1]), hash(row[2], row.size), cut(row[2], row.size), fields }
            end
        end
        local memory = redis.pcall('MEMORY', 'USAGE', key)
        return { kind, length, redis.call('PTTL', key), type(memory) == 'number' and memory, content .. '.' .. expiry(), complete, more, rows }
        """;

    /// <summary>
    /// ARGV: optionally an element. Returns the type, length, expiry, content digest, whether the digest is complete, the element's version, and the
    /// beginning and size of the string or the element.
    /// </summary>
    public const string Inspect = Functions + """

        if ARGV[1] then
            local value, size = element(ARGV[1])
            size = size or (value and #value)
            return { kind, length, '', '', not size or size <= maxBytes, hash(value, size), value and string.sub(value, 1, 256), size }
        end
        local content, complete = digest()
        return { kind, length, expiry(), content, complete, '', kind == 'string' and redis.call('GETRANGE', key, 0, 255), length }
        """;

    /// <summary>
    /// ARGV: the expected type, content digest, expiry and element version (each empty to skip it), the element, and then for each command its number of
    /// words and its words. HSET removes the expiry of a field, so the script restores it. The first HPEXPIREAT proves the permission.
    /// KEYS[2] is the new name of a rename, and must not exist.
    /// </summary>
    public const string Change = Functions + """

        if kind ~= ARGV[1] or (ARGV[2] ~= '' and digest() ~= ARGV[2]) or (ARGV[3] ~= '' and expiry() ~= ARGV[3])
            or (ARGV[4] ~= '' and hash(element(ARGV[5])) ~= ARGV[4]) then return 0 end
        if KEYS[2] and redis.call('EXISTS', KEYS[2]) == 1 then return 0 end
        local deadline = ARGV[7] == 'HSET' and redis.pcall('HPEXPIRETIME', key, 'FIELDS', 1, ARGV[5])[1] or 0
        local function keepExpiry() if deadline > 0 then redis.call('HPEXPIREAT', key, int(deadline), 'FIELDS', 1, ARGV[5]) end end
        keepExpiry()
        local at = 6
        while at <= #ARGV do
            local last = at + tonumber(ARGV[at])
            redis.call(unpack(ARGV, at + 1, last))
            at = last + 1
        end
        keepExpiry()
        return 1
        """;

    /// <summary>
    /// A row is the name and the value of an element, and the fields of a stream entry. The size of elements is unknown before they are read, so
    /// <c>walk</c> starts with one element and doubles its step, up to 8, until it has enough elements or bytes.
    /// </summary>
    private const string Functions = """
        local key, maxBytes, maxCompared = KEYS[1], 1048576, 1000
        local kind = redis.call('TYPE', key).ok
        local counter = ({ string = 'STRLEN', hash = 'HLEN', list = 'LLEN', set = 'SCARD', zset = 'ZCARD', stream = 'XLEN' })[kind]
        local length = counter and redis.call(counter, key) or false
        local function int(number) return string.format('%.0f', number) end
        local function hash(value, size)
            if not value then return 'none' end
            size = size or #value
            if size > maxBytes + 64 or size > #value then value = int(size) .. string.sub(value, 1, 65536) .. string.sub(value, -65536) end
            return string.sub(redis.sha1hex(value), 1, 20)
        end
        local function expiry()
            local at = redis.acl_check_cmd and redis.call('PEXPIRETIME', key) or math.min(redis.call('PTTL', key), 0)
            return at < 0 and 'never' or int(at)
        end
        local function element(name)
            if kind == 'hash' then
                local size = redis.call('HSTRLEN', key, name)
                if size > maxBytes then return '', size end
                return redis.call('HGET', key, name)
            elseif kind == 'list' then return string.match(name, '^%d+$') and tonumber(name) < length and redis.call('LINDEX', key, int(name))
            elseif kind == 'set' then return redis.call('SISMEMBER', key, name) == 1 and ''
            elseif kind == 'zset' then return redis.call('ZSCORE', key, name)
            elseif kind == 'stream' then return string.match(name, '^%d+%-%d+$') and redis.pcall('XRANGE', key, name, name)[1] and '' end
        end
        local namesBesideLargeField
        local function hasLargeField()
            if namesBesideLargeField == nil then
                namesBesideLargeField = false
                local memory = length <= maxCompared and redis.pcall('MEMORY', 'USAGE', key, 'SAMPLES', 0)
                local names = type(memory) == 'number' and memory > maxBytes and redis.call('HKEYS', key) or {}
                for _, name in ipairs(names) do
                    if redis.call('HSTRLEN', key, name) > maxBytes then namesBesideLargeField = names end
                end
            end
            return namesBesideLargeField
        end
        local function step(rows, from, count)
            if kind == 'stream' then
                local entries = redis.call('XRANGE', key, from, '+', 'COUNT', count + 1)
                for i = 1, math.min(#entries, count) do rows[#rows + 1] = { entries[i][1], '', entries[i][2] } end
                return entries[count + 1] and entries[count + 1][1] or false
            elseif kind == 'list' then
                for i, value in ipairs(redis.call('LRANGE', key, from, int(from + count - 1))) do rows[#rows + 1] = { int(from + i - 1), value } end
                return from + count < length and int(from + count)
            elseif kind == 'hash' and hasLargeField() then
                for i = from + 1, math.min(from + count, length) do
                    local value, size = element(namesBesideLargeField[i])
                    rows[#rows + 1] = { namesBesideLargeField[i], value or '', size = size }
                end
                return from + count < length and int(from + count)
            end
            local page = kind == 'zset'
                and { from + count < length and int(from + count) or '0', redis.call('ZRANGE', key, from, int(from + count - 1), 'WITHSCORES') }
                or redis.call(kind == 'hash' and 'HSCAN' or 'SSCAN', key, from, 'COUNT', count)
            for i = 1, #page[2], kind == 'set' and 1 or 2 do rows[#rows + 1] = { page[2][i], kind == 'set' and '' or page[2][i + 1] } end
            return page[1] ~= '0' and page[1]
        end
        local function walk(from, limit)
            local rows, bytes, count = {}, 0, 1
            for _ = 1, 256 do
                local first = #rows + 1
                from = step(rows, from, math.min(count, limit - #rows))
                for i = first, #rows do
                    bytes = bytes + #rows[i][1] + #rows[i][2]
                    for _, field in ipairs(rows[i][3] or {}) do bytes = bytes + #field end
                end
                if not from or #rows >= limit or bytes >= maxBytes then break end
                count = math.min(count * 2, 8)
            end
            return rows, from
        end
        local function digest()
            local parts, complete = {}, kind == 'stream'
            if kind == 'string' then
                complete = length <= maxBytes
                parts = { redis.call('GETRANGE', key, 0, complete and maxBytes - 1 or 65535), not complete and redis.call('GETRANGE', key, -65536, -1) or '' }
            elseif kind == 'stream' then
                parts = { (redis.call('XREVRANGE', key, '+', '-', 'COUNT', 1)[1] or { '' })[1] }
            elseif length then
                local ordered = kind == 'list' or kind == 'zset'
                local rows = length <= maxCompared and walk('0', length) or ordered and walk('0', 100) or {}
                complete = #rows >= length
                local isSampled = false
                for _, row in ipairs(rows) do isSampled = isSampled or math.max(#row[1], row.size or #row[2]) > maxBytes end
                if ordered and not complete then step(rows, int(length - 1), 1) end
                for i, row in ipairs((complete or ordered) and rows or {}) do parts[i] = hash(row[1]) .. hash(row[2], row.size) end
                table.sort(parts)
                complete = complete and not isSampled
            end
            return hash(kind .. int(length or 0) .. ' ' .. table.concat(parts)), complete
        end
        """;
}
