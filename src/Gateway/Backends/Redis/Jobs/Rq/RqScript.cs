namespace Quorate.Gateway.Backends.Redis.Jobs.Rq;

/// <summary>
/// The transitions of RQ. Its scheduler reads the due jobs and enqueues them in a second step, so a change between the two would
/// run a job twice. For a deletion, <c>job.data</c> is the creation time and the status, which tell jobs with the same id apart.
/// </summary>
internal static class RqScript
{
    public const string Text = Limits + Transitions;

    /// <summary>
    /// The rate limits of version 3. A job has one of its limit's slots while it is queued or runs, and otherwise waits
    /// in order of arrival. A script's writes follow its reads, so these functions count the free slots themselves.
    /// </summary>
    private const string Limits = """
        local MAX_EXAMINED = 500

        -- The current time as RQ stores it. Scripts have no calendar, so the years and months are counted off.
        local function isoTime()
            local days, year, month = math.floor(now / 86400000), 1970, 1
            local function isLeap() return year % 4 == 0 and (year % 100 ~= 0 or year % 400 == 0) end
            while days >= (isLeap() and 366 or 365) do
                days = days - (isLeap() and 366 or 365)
                year = year + 1
            end
            local lengths = {31, isLeap() and 29 or 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31}
            while days >= lengths[month] do
                days = days - lengths[month]
                month = month + 1
            end
            local seconds = math.floor(now / 1000) % 86400
            return string.format(
                '%04d-%02d-%02dT%02d:%02d:%02d.%03d000Z', year, month, days + 1, math.floor(seconds / 3600),
                math.floor(seconds / 60) % 60, seconds % 60, now % 1000)
        end

        local function limitOf(key)
            local name, slots = unpack(read('HMGET', key, 'rate_limit_key', 'rate_limit_concurrency'))
            if not name or name == '' or (tonumber(slots) or 0) < 1 then return end
            local config = base .. 'rl:' .. name
            return {
                name = name, slots = tonumber(slots), config = config, holders = config .. ':allowed',
                waiting = config .. ':rate_limited'}
        end

        -- A job that was canceled while it ran keeps its slot until that execution ends.
        local function release(limit, id)
            if not read('ZSCORE', limit.holders, id) then return 0 end
            if read('ZCOUNT', base .. 'executions:' .. id, '(' .. math.floor(now / 1000), '+inf') > 0 then return 0 end
            write('ZREM', limit.holders, id)
            return 1
        end

        local function admit(limit, id, origin, isUrgent)
            write('ZADD', limit.holders, math.floor(now / 1000), id)
            write('HSET', base .. 'job:' .. id, 'status', 'queued', 'enqueued_at', isoTime())
            write(isUrgent and 'LPUSH' or 'RPUSH', base .. 'queue:' .. origin, id)
        end

        -- Gives free slots to the jobs that have waited longest, except for one. Returns the slots that nobody waits for.
        local function fill(limit, free, except)
            local wanted = free
            for rank = 0, MAX_EXAMINED - 1 do
                local id = free > 0 and read('ZRANGE', limit.waiting, rank, rank)[1]
                if not id then return free end
                write('ZREM', limit.waiting, id)
                local job = read('HMGET', base .. 'job:' .. id, 'status', 'origin', 'enqueue_at_front')
                if id ~= except and job[1] == 'rate_limited' and job[2] then
                    admit(limit, id, job[2], job[3] == '1')
                    free = free - 1
                end
            end
            if free == wanted then
                obstacle = 'Too many expired jobs wait for the rate limit of the job. A worker of RQ removes them.'
            end
            return 0
        end

        local function leaveLimit(limit, id)
            if release(limit, id) == 0 then return end
            local slots = tonumber(read('HGET', limit.config, 'concurrency')) or limit.slots
            fill(limit, slots - read('ZCARD', limit.holders) + 1, id)
        end

        local function passLimit(limit, id, isUrgent)
            write('SADD', base .. 'rl-keys', limit.name)
            write('HSET', limit.config, 'concurrency', limit.slots)
            write('HSET', base .. 'job:' .. id, 'status', 'rate_limited', 'enqueue_at_front', isUrgent and 1 or 0)
            local free = limit.slots - read('ZCARD', limit.holders) + release(limit, id)
            if fill(limit, free, id) > 0 then return admit(limit, id, queue, isUrgent) end

            -- Equal scores would order the jobs of one script by their ids.
            local last = tonumber(read('ZRANGE', limit.waiting, -1, -1, 'WITHSCORES')[2]) or 0
            write('ZADD', limit.waiting, string.format('%.6f', math.max(now / 1000, last + 0.000001)), id)
        end

        """;

    private const string Transitions = """
        local STATES = {
            queued = 'ready', scheduled = 'delayed', deferred = 'blocked', started = 'active', failed = 'failed', stopped = 'failed',
            finished = 'completed', canceled = 'canceled', rate_limited = 'ready', ready_to_enqueue = 'ready'}

        -- An id can be in the list twice. Beyond its beginning, the list is searched only while its jobs are older than this one.
        local function isQueued(job, enqueuedAt)
            local list = base .. 'queue:' .. queue
            if isUpcoming(list, job.id, true) then return true end
            local later = read('LINDEX', list, 1000)
            if not later or (read('HGET', base .. 'job:' .. later, 'enqueued_at') or '') > (enqueuedAt or '') then return false end
            spent = spent + math.min(read('LLEN', list), REACH)
            return read('LPOS', list, job.id, 'MAXLEN', REACH)
        end

        local function readyStatusIn(set)
            if set == base .. 'queue:' .. queue then return 'queued' end
            return set == base .. 'ready:' .. queue and 'ready_to_enqueue' or 'rate_limited'
        end

        local function otherStateOf(job, key)
            local status, origin, enqueuedAt = unpack(read('HMGET', key, 'status', 'origin', 'enqueued_at'))
            if origin and origin ~= queue then return 'in another queue' end
            if (STATES[status or ''] or job.state) ~= job.state then return STATES[status] end
            if job.state == 'ready' and STATES[status or ''] and status ~= readyStatusIn(job.set) then return 'ready' end
            if job.state ~= 'delayed' and read('ZSCORE', base .. 'scheduled:' .. queue, job.id) then return 'delayed' end
            return job.state ~= 'ready' and isQueued(job, enqueuedAt) and 'ready'
        end

        -- Names the jobs that depend on a job, also indirectly, and have not finished. It stops counting at about 100.
        local function dependentsOf(key)
            local keys, names, seen, at, isCut = {key}, {}, {}, 1, false
            while keys[at] and #names < 100 do
                local some = read('SRANDMEMBER', keys[at] .. ':dependents', 101)
                isCut = isCut or #some > 100
                for _, id in ipairs(some) do
                    local status = not seen[id] and read('HGET', base .. 'job:' .. id, 'status')
                    seen[id] = true
                    if status and status ~= 'finished' and status ~= 'canceled' then
                        names[#names + 1] = id
                        keys[#keys + 1] = base .. 'job:' .. id
                    end
                end
                at = at + 1
            end
            if #names == 0 then return isCut and 'possibly some of more than 100' end
            table.sort(names)
            local text = table.concat(names, ', ', 1, math.min(#names, 5))
            if isCut or keys[at] then return text .. ' and many more' end
            return #names > 5 and text .. ' and ' .. (#names - 5) .. ' more' or text
        end

        local function delete(job, key)
            local dependents = dependentsOf(key)
            if dependents and job.state == 'completed' then
                note('Dependents: ' .. dependents .. '.')
                return 'Unfinished jobs depend on the result of the job.'
            end
            if dependents then note('These jobs wait for it, and can stay blocked or run without its result: ' .. dependents .. '.') end
            local repeats = job.state ~= 'completed' and read('HGET', key, 'repeats_left')
            if repeats and (tonumber(repeats) or 0) > 0 then note('Its remaining repetitions (' .. repeats .. ') do not run.') end
            local limit = limitOf(key)
            if limit then leaveLimit(limit, job.id) end
            for _, part in ipairs({'', ':dependents', ':dependencies'}) do drop(key .. part) end
            drop(base .. 'job::' .. job.id .. ':dependencies')
            drop(base .. 'results:' .. job.id)
        end

        local function change(job)
            local key = base .. 'job:' .. job.id
            if job.state == 'delayed' and tonumber(job.score) <= now / 1000 + 5 and exists(base .. 'scheduler-lock:' .. queue) then
                return 'The job is due, and the scheduler is about to enqueue it.'
            end
            local created, status = unpack(read('HMGET', key, 'created_at', 'status'))
            if action == 'delete-jobs' and created and created .. ' ' .. (status or '') ~= job.data then return GONE end
            local other = created and otherStateOf(job, key)
            if other then return leaveToOtherState(other) end
            if action == 'delete-jobs' then return delete(job, key) end
            if not exists(key) then return 'The data of the job is missing.' end
            local ttl, atFront = unpack(read('HMGET', key, 'ttl', 'enqueue_at_front'))
            local list = base .. 'queue:' .. queue
            write('HSET', key, 'started_at', '', 'ended_at', '')
            write('HDEL', key, 'exc_info', 'result')
            if (tonumber(ttl) or 0) > 0 then write('EXPIRE', key, math.ceil(tonumber(ttl))) else write('PERSIST', key) end
            write('SADD', base .. 'queues', list)
            local isUrgent = action == 'run-jobs' and atFront == '1'
            local limit = limitOf(key)
            if limit then
                note('It passes through its rate limit, and can wait there.')
                return passLimit(limit, job.id, isUrgent)
            end
            write('HSET', key, 'status', 'queued', 'enqueued_at', job.data)
            write(isUrgent and 'LPUSH' or 'RPUSH', list, job.id)
        end
        """;
}
