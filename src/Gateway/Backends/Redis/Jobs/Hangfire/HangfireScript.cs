namespace Quorate.Gateway.Backends.Redis.Jobs.Hangfire;

/// <summary>
/// The transitions of Hangfire. It changes a job's state only while it holds the job's state lock, so the script leaves a locked job alone. A deleted job
/// has the state Deleted and expires after one day. Hangfire reads times as Unix milliseconds too.
/// </summary>
internal static class HangfireScript
{
    public const string Text = """
        local NAMES = {ready = 'Enqueued', delayed = 'Scheduled', failed = 'Failed', completed = 'Succeeded'}

        local function setState(key, state)
            state.Reason = 'Changed through Quorate'
            write('HSET', key, 'State', state.State)
            write('DEL', key .. ':state')
            for field, value in pairs(state) do write('HSET', key .. ':state', field, value) end
            state.CreatedAt = ARGV[5]
            write('RPUSH', key .. ':history', cjson.encode(state))
        end

        -- Hangfire keeps 500 deleted ids by default, and later removes each with a command that reads the whole list. LREM takes
        -- the oldest here, because the documented permissions do not include LTRIM. A list that is already longer keeps its length.
        local function listAsDeleted(id)
            local list = base .. 'deleted'
            if read('LLEN', list) >= 500 then write('LREM', list, -1, read('LINDEX', list, -1)) end
            write('LPUSH', list, id)
        end

        local function delete(job, key)
            local continuations, recurring = unpack(read('HMGET', key, 'Continuations', 'RecurringJobId'))
            if (continuations or '[]') ~= '[]' then
                local ids = {}
                for id in string.gmatch(string.sub(continuations, 1, 500), '"JobId":"(.-)"') do ids[#ids + 1] = id end
                note('Continuations: ' .. table.concat(ids, ', ') .. (#continuations > 500 and ' and more.' or '.'))
                return 'The job has continuations, which only Hangfire can resolve.'
            end
            if recurring then note('The recurring job ' .. recurring .. ' loses this run.') end
            setState(key, {State = 'Deleted', DeletedAt = ARGV[5]})
            listAsDeleted(job.id)
            write('INCR', base .. 'stats:deleted')
            for _, part in ipairs({'', ':state', ':history'}) do write('EXPIRE', key .. part, 86400) end
        end

        -- An attribute in the application's code can choose the queue of a job that was never enqueued.
        local function leaveToScheduler(job, key)
            local due = math.floor(now / 1000) - 1
            if action == 'run-jobs' then
                write('ZADD', job.set, due, job.member)
                return write('HSET', key .. ':state', 'EnqueueAt', ARGV[5])
            end
            local named = read('HGET', key, 'Queue')
            setState(key, {State = 'Scheduled', EnqueueAt = ARGV[5], ScheduledAt = ARGV[5]})
            write('ZADD', base .. 'schedule', due, named and named .. ':' .. job.id or job.id)
        end

        -- A succeeded job expires, and is part of a counter. The documented permissions do not include DECR.
        local function leaveSucceeded(key)
            for _, part in ipairs({'', ':state', ':history'}) do write('PERSIST', key .. part) end
            local succeeded = tonumber(read('GET', base .. 'stats:succeeded')) or 0
            if succeeded > 0 then write('SET', base .. 'stats:succeeded', string.format('%.0f', succeeded - 1)) end
        end

        local function change(job)
            local key = base .. 'job:' .. job.id
            if exists(key .. ':state-lock') then return 'Hangfire is changing the state of the job.' end
            if not exists(key) then return action ~= 'delete-jobs' and 'The data of the job is missing.' or nil end
            if read('HGET', key .. ':state', 'State') ~= NAMES[job.state] then return GONE end
            if action == 'rerun-jobs' then leaveSucceeded(key) end
            if action ~= 'delete-jobs' and job.data ~= 'has-queue'
                and (action == 'run-jobs' or string.find(read('LINDEX', key .. ':history', 0) or '', '"Scheduled"', 1, true)) then
                return leaveToScheduler(job, key)
            end
            write('ZREM', base .. 'retries', job.id)
            if action == 'delete-jobs' then return delete(job, key) end
            setState(key, {State = 'Enqueued', EnqueuedAt = ARGV[5], Queue = queue})
            write('SADD', base .. 'queues', queue)
            write('LPUSH', base .. 'queue:' .. queue, job.id)
            write('PUBLISH', base .. 'JobFetchChannel', job.id)
        end
        """;
}
