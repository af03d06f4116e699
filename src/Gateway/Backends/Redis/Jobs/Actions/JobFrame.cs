namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>
/// The Lua around a library's transitions. Redis does not roll a script back, so a library's function <c>change(job)</c> only
/// reads, and records its writes with <c>write</c>. It returns a reason to leave the job unchanged. The frame checks the
/// permission and the key type of every write, removes the job from its set, and applies the writes only if the job was there.
/// <para>
/// The frame counts its work in visited list elements, and returns early when it has spent its budget. The reply has a reason,
/// a note, the key of the changed parent, the flow and the keys of failed children for each job that it has reached.
/// A skipped job's note does not name that parent.
/// </para>
/// </summary>
internal static class JobFrame
{
    public const string Gone = "The job has left this state.";
    public const string TooFar = "The job is more than 500,000 entries from both ends of its list. Reaching it would block Redis.";

    /// <summary>Redis removes an element from a list in time proportional to its distance from the nearer end.</summary>
    public const int Reach = 500_000;

    /// <summary>ARGV: six values for the queue, then ten for each job. Pausing and resuming have one job without a set.</summary>
    public const string Head = """
        local action, base, queue, option = ARGV[1], ARGV[2], ARGV[3], ARGV[4]
        local now, isPreview = tonumber(ARGV[5]), ARGV[6] == '1'
        local BUDGET, COMMAND, REACH, MAX_FREED = 60000, 30, 500000, 50000
        local GONE = 'The job has left this state.'
        local SIZES = {hash = 'HLEN', list = 'LLEN', set = 'SCARD', zset = 'ZCARD', stream = 'XLEN'}
        local spent, writes, remark, obstacle = 0, {}, '', nil
        local changedParent, flow, failedChildren = '', {}, {}

        local function read(...)
            spent = spent + COMMAND
            return redis.call(...)
        end
        local function write(...) writes[#writes + 1] = {...} end
        local function exists(key) return read('EXISTS', key) == 1 end
        local function may(...) return redis.acl_check_cmd and redis.acl_check_cmd(...) end

        -- Describes who is affected by the job's change, or what prevents it.
        local function note(text) remark = string.sub(remark == '' and text or remark .. ' ' .. text, 1, 1000) end

        -- Whether an id is among the next 1,000 that workers take from a list. Each script reads them once.
        local upcoming = {}
        local function isUpcoming(list, id, isFromHead)
            if not upcoming[list] then
                upcoming[list] = {}
                local ids = read('LRANGE', list, isFromHead and 0 or -1000, isFromHead and 999 or -1)
                for _, each in ipairs(ids) do upcoming[list][each] = true end
                spent = spent + #ids
            end
            return upcoming[list][id]
        end

        -- The outcome for an entry whose job is also in another state. A deletion removes only the entry, so that it can be cleared.
        local function leaveToOtherState(state)
            note('It is also ' .. state .. (action == 'delete-jobs' and ', and stays so. Only its entry in this state is removed.' or '.'))
            return action ~= 'delete-jobs' and 'The job is also in another state.' or nil
        end

        -- Deletes a key of any size. DEL frees each element before it returns.
        local function drop(key)
            local kind = read('TYPE', key).ok
            if kind == 'none' then return end
            local size = SIZES[kind] and read(SIZES[kind], key) or 1
            if size > 1000 and may('UNLINK', key) then return write('UNLINK', key) end
            if size > MAX_FREED then obstacle = 'A key of the job is too large to delete without the permission for UNLINK.' end
            spent = spent + size
            write('DEL', key)
        end

        """;

    public const string Tail = "\n" + Checks + Lists + Loop;

    /// <summary>Reading each key's type also fails early while a hash slot is migrating.</summary>
    private const string Checks = """
        local WRONG_TYPE = 'A key of the job or its queue has an unexpected type.'
        local TYPES = {
            HSET = 'hash', HDEL = 'hash', LPUSH = 'list', RPUSH = 'list', LINSERT = 'list', LREM = 'list', SADD = 'set',
            SREM = 'set', ZADD = 'zset', ZREM = 'zset', XADD = 'stream', INCR = 'string'}
        local checked = {}
        local function check(command)
            local name, key = command[1], command[2]
            if checked[name .. key] then return end
            if redis.acl_check_cmd and not may(unpack(command)) then
                error('NOPERM The Redis user lacks the permission for ' .. name .. ', or for its key or channel.', 0)
            end
            local found = name == 'PUBLISH' and 'none' or read('TYPE', key).ok
            if found ~= 'none' and found ~= (TYPES[name] or found) then return WRONG_TYPE end
            checked[name .. key] = true
        end

        """;

    /// <summary>
    /// Removes jobs from a list. <c>job.from</c> is 1 if jobs arrive at the head, and -1 otherwise. <c>job.position</c> is the
    /// distance from that end at which the gateway has read the job. Jobs far from both ends are overwritten with a tombstone,
    /// and one LREM removes all tombstones before the script ends. Without the permission for LSET, each job takes one LREM.
    /// </summary>
    private const string Lists = $$"""
        local TOMBSTONE, NEAR, SLACK = '\0quorate:removed', 200, 1000
        local shift, sweep = 0, nil

        local function search(job, length, side, limit)
            limit = math.max(1, math.min(math.ceil(limit), length, REACH))
            local at = read('LPOS', job.set, job.member, 'RANK', side, 'MAXLEN', limit)
            spent = spent + (at and (side == 1 and at or length - at) or limit)
            return at
        end

        local function locate(job, length)
            if job.position < 0 then
                return search(job, length, 1, SLACK) or search(job, length, -1, SLACK)
                    or search(job, length, 1, length / 2) or search(job, length, -1, length / 2)
            end
            local expected = math.max(0, job.position + shift)
            local at = job.from == 1 and expected or length - 1 - expected
            if expected < length and read('LINDEX', job.set, at) == job.member then return at end
            at = expected * 2 < length and search(job, length, job.from, REACH)
                or search(job, length, -job.from, length - expected + SLACK)
            if at then shift = (job.from == 1 and at or length - 1 - at) - job.position end
            return at
        end

        -- In a very long list, a search reaches only the jobs near its ends.
        local function hasLeftList(job)
            local length = read('LLEN', job.set)
            return (length <= 2 * REACH or job.position > length - REACH) and not locate(job, length)
        end

        local function removeFromList(job)
            local length = read('LLEN', job.set)
            local at = locate(job, length)
            if not at then return job.position < 0 and length > 2 * REACH and '{{TooFar}}' or GONE end
            local side, distance = at * 2 < length and 1 or -1, math.min(at, length - 1 - at)
            if distance > REACH then return '{{TooFar}}' end

            -- LINDEX and LSET skip whole nodes of 8 KiB. LSET fails at maxmemory.
            spent = spent + 2 * distance * math.min(1, (#job.member + 2) / 8192)
            if distance > NEAR and job.position >= 0 and may('LSET', job.set, at, TOMBSTONE)
                and redis.pcall('LSET', job.set, at, TOMBSTONE).ok then
                sweep = sweep or {set = job.set, side = side, count = 0}
                sweep.count = sweep.count + 1
                return
            end
            spent = spent + distance
            if read('LREM', job.set, side, job.member) == 0 then return GONE end
            shift = shift - 1
        end

        """;

    /// <summary>An error reply means that nothing was changed: after the first job, an error only ends the script early.</summary>
    private const string Loop = """
        local function run(job)
            local isListed = job.set ~= '' and job.score == ''
            if isListed then
                write('LREM', job.set, job.from, job.member)
            elseif job.set ~= '' then
                if tonumber(read('ZSCORE', job.set, job.member)) ~= tonumber(job.score) then return GONE end
                write('ZREM', job.set, job.member)
            end

            -- The keys of a job with an unknown format could belong to something else, so only its entry is removed.
            local reason = not job.isUnknown and change(job) or obstacle
            for _, command in ipairs(writes) do reason = reason or check(command) end

            -- A worker can have taken the job since it was read. Its new state is then no finding.
            local hasFinding = reason or (isPreview and remark ~= '')
            if isListed and hasFinding and reason ~= GONE and hasLeftList(job) then return GONE end
            if reason or isPreview then return reason end
            reason = isListed and removeFromList(job)
            if reason then return reason end
            for at = isListed and 2 or 1, #writes do read(unpack(writes[at])) end
        end

        local outcomes = {}
        for at = 7, #ARGV, 10 do
            writes, remark, obstacle = {}, '', nil
            changedParent, flow, failedChildren = '', {}, {}
            local isDone, reason = pcall(run, {
                set = ARGV[at], member = ARGV[at + 1], score = ARGV[at + 2], from = tonumber(ARGV[at + 3]), id = ARGV[at + 4],
                state = ARGV[at + 5], data = ARGV[at + 6], position = tonumber(ARGV[at + 7]), created = tonumber(ARGV[at + 8]),
                isUnknown = ARGV[at + 9] == '1'})
            if not isDone then
                local message = type(reason) == 'table' and reason.err or tostring(reason)
                if not string.find(message, 'WRONGTYPE', 1, true) then
                    if #outcomes == 0 or isPreview then return {err = message} end
                    break
                end
                reason = WRONG_TYPE
            end
            if reason == GONE or (reason and changedParent ~= '') then remark = '' end
            outcomes[#outcomes + 1] = {reason or '', remark, changedParent, flow, failedChildren}
            if spent > BUDGET * (isPreview and 2 or 1) then break end
        end
        if sweep then redis.call('LREM', sweep.set, sweep.side * sweep.count, TOMBSTONE) end
        return outcomes
        """;
}
