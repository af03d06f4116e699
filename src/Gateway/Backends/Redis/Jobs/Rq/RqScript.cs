namespace Quorate.Gateway.Backends.Redis.Jobs.Rq;

/// <summary>
/// The transitions of RQ. Its scheduler reads the due jobs and enqueues them in a second step, so a change between the two would
/// run a job twice. For a deletion, <c>job.data</c> is the creation time and the status, which tell jobs with the same id apart.
/// </summary>
internal static class RqScript
{
    public const string Text = """
        local STATES = {
            queued = 'ready', scheduled = 'delayed', deferred = 'blocked', started = 'active', failed = 'failed', stopped = 'failed',
            finished = 'completed', canceled = 'canceled'}

        -- An id can be in the list twice. Beyond its beginning, the list is searched only while its jobs are older than this one.
        local function isQueued(job, enqueuedAt)
            local list = base .. 'queue:' .. queue
            if isUpcoming(list, job.id, true) then return true end
            local later = read('LINDEX', list, 1000)
            if not later or (read('HGET', base .. 'job:' .. later, 'enqueued_at') or '') > (enqueuedAt or '') then return false end
            spent = spent + math.min(read('LLEN', list), REACH)
            return read('LPOS', list, job.id, 'MAXLEN', REACH)
        end

        local function otherStateOf(job, key)
            local status, origin, enqueuedAt = unpack(read('HMGET', key, 'status', 'origin', 'enqueued_at'))
            if origin and origin ~= queue then return 'in another queue' end
            if (STATES[status or ''] or job.state) ~= job.state then return STATES[status] end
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
            write('HSET', key, 'status', 'queued', 'enqueued_at', job.data, 'started_at', '', 'ended_at', '')
            write('HDEL', key, 'exc_info', 'result')
            if (tonumber(ttl) or 0) > 0 then write('EXPIRE', key, math.ceil(tonumber(ttl))) else write('PERSIST', key) end
            write('SADD', base .. 'queues', list)
            write(action == 'run-jobs' and atFront == '1' and 'LPUSH' or 'RPUSH', list, job.id)
        end
        """;
}
