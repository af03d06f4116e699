namespace Quorate.Gateway.Redis;

/// <summary>
/// The transitions of Hangfire. It changes a job's state only while it holds the job's state lock, so the script leaves a locked job alone. A deleted job
/// has the state Deleted and expires after one day. Hangfire reads times as Unix milliseconds too.
/// </summary>
internal static class HangfireScript
{
    public const string Text = """
        local NAMES = {ready = 'Enqueued', delayed = 'Scheduled', failed = 'Failed'}

        local function setState(key, state)
            state.Reason = 'Changed through Quorate'
            write('HSET', key, 'State', state.State)
            write('DEL', key .. ':state')
            for field, value in pairs(state) do write('HSET', key .. ':state', field, value) end
            state.CreatedAt = ARGV[5]
            write('RPUSH', key .. ':history', cjson.encode(state))
        end

        local function change(job)
            local key = base .. 'job:' .. job.id
            if exists(key .. ':state-lock') then return 'Hangfire is changing the state of the job.' end
            if not exists(key) then return action ~= 'delete-jobs' and 'The data of the job is missing.' or nil end
            if read('HGET', key .. ':state', 'State') ~= NAMES[job.state] then return 'The job has left this state.' end

            -- An attribute in the application's code can choose the queue of a job that was never enqueued.
            if action == 'run-jobs' and job.data ~= 'has-queue' and option ~= 'one-queue' then
                write('ZADD', job.set, math.floor(now / 1000) - 1, job.member)
                return write('HSET', key .. ':state', 'EnqueueAt', ARGV[5])
            end
            write('ZREM', base .. 'retries', job.id)
            if action == 'delete-jobs' then
                if (read('HGET', key, 'Continuations') or '[]') ~= '[]' then return 'The job has continuations, which only Hangfire can resolve.' end
                setState(key, {State = 'Deleted', DeletedAt = ARGV[5]})
                write('LPUSH', base .. 'deleted', job.id)
                write('INCR', base .. 'stats:deleted')
                for _, part in ipairs({'', ':state', ':history'}) do write('EXPIRE', key .. part, 86400) end
                return
            end
            setState(key, {State = 'Enqueued', EnqueuedAt = ARGV[5], Queue = queue})
            write('SADD', base .. 'queues', queue)
            write('LPUSH', base .. 'queue:' .. queue, job.id)
            write('PUBLISH', base .. 'JobFetchChannel', job.id)
        end
        """;
}
