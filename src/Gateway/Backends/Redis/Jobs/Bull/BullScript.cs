namespace Quorate.Gateway.Backends.Redis.Jobs.Bull;

/// <summary>The transitions of Bull. A worker schedules the next run of a repeatable job when it takes the current one.</summary>
internal static class BullScript
{
    /// <summary>
    /// Lua, also for BullMQ: whether another job has taken the id since the gateway read the job, and whether the job has
    /// another entry.
    /// </summary>
    public const string Checks = """
        local function isReplaced(job, key)
            local created = job.created > 0 and tonumber(read('HGET', key, 'timestamp'))
            return created and created >= 1e11 and math.abs(created - job.created) >= 1
        end

        -- The key of a repeatable job begins with the job's name, which can be free text.
        local function withoutName(schedule, key)
            local start = (read('HGET', key, 'name') or '') .. ':'
            local rest = string.sub(schedule, #start + 1)
            if string.sub(schedule, 1, #start) == start and string.find(rest, ':.*:') then return rest end
            return schedule
        end

        local SETS = {{'delayed', 'delayed'}, {'prioritized', 'ready'}, {'waiting-children', 'blocked'}, {'failed', 'failed'}, {'completed', 'completed'}}
        local function otherStateOf(job, key)
            for _, set in ipairs(SETS) do
                if set[2] ~= job.state and read('ZSCORE', base .. set[1], job.id) then return set[2] end
            end
            if isUpcoming(base .. 'active', job.id) then return 'active' end
            if job.state == 'ready' then return end
            if isUpcoming(base .. 'wait', job.id) or isUpcoming(base .. 'paused', job.id) then return 'ready' end

            -- A job that was created after this entry, and has no outcome, is further back in the list.
            local isLater = (job.state == 'failed' or job.state == 'completed') and job.created > tonumber(job.score)
            if isLater and read('HEXISTS', key, 'finishedOn') + read('HEXISTS', key, 'failedReason') + read('HEXISTS', key, 'returnvalue') == 0 then
                return 'ready'
            end
        end

        """;

    public const string Text = Checks + """
        -- Returns the repeatable job whose next run this is. Early versions do not record its key in the job.
        local function repeatableOf(job, key)
            local due = (job.state == 'delayed' or job.state == 'ready') and string.match(job.id, '^repeat:.*:(%d+)$')
            if not due then return end
            local isJson, options = pcall(cjson.decode, read('HGET', key, 'opts') or '')
            local name = isJson and type(options) == 'table' and type(options['repeat']) == 'table' and options['repeat'].key
            if type(name) ~= 'string' then return read('ZRANGEBYSCORE', base .. 'repeat', due, due, 'LIMIT', 0, 1)[1] end
            return tonumber(read('ZSCORE', base .. 'repeat', name)) == tonumber(due) and name
        end

        local function delete(job, key)
            local repeatable = repeatableOf(job, key)
            if repeatable then
                note("Deleting it would end '" .. withoutName(repeatable, key) .. "'.")
                return 'The job is the next run of a repeatable job.'
            end
            write('ZREM', base .. 'priority', job.id)
            drop(key)
            drop(key .. ':logs')
            local debounce = read('HGET', key, 'deid')
            if debounce and read('GET', base .. 'de:' .. debounce) == job.id then write('DEL', base .. 'de:' .. debounce) end
            local limited = read('HGET', base .. 'limiter:index', job.id)
            if limited then
                write('SREM', limited, job.id)
                write('HDEL', base .. 'limiter:index', job.id)
            end
        end

        -- Jobs with a priority are at the consuming end of the list, the lowest number first.
        local function insert(list, id, priority)
            local length = read('LLEN', list)
            local ahead = math.min(read('ZCOUNT', base .. 'priority', 0, priority), length)
            if ahead > 0 then
                spent = spent + length - ahead
                if length - ahead > REACH then obstacle = 'The queue is too long to insert a job by its priority.' end
            end
            local previous = ahead > 0 and read('LINDEX', list, -ahead)
            if previous then write('LINSERT', list, 'BEFORE', previous, id) else write('RPUSH', list, id) end
            write('ZADD', base .. 'priority', priority, id)
        end

        local function isRepeated(job) return string.match(job.id, '^repeat:') and exists(base .. 'repeat') end

        local function enqueueNew(given)
            local list = base .. (exists(base .. 'meta-paused') and 'paused' or 'wait')
            if given.priority > 0 then insert(list, given.id, given.priority) else write(given.push, list, given.id) end
            write('PUBLISH', base .. 'waiting@quorate', given.id)
        end

        local function change(job)
            local isPaused, key = exists(base .. 'meta-paused'), base .. job.id
            if action == 'pause-queue' then
                if isPaused then return 'The queue is already paused.' end
                write('SET', base .. 'meta-paused', 1)
                write('HSET', base .. 'meta', 'paused', 1)
                write('PUBLISH', base .. 'paused', 'paused')
                return moveList(base .. 'wait', base .. 'paused')
            elseif action == 'resume-queue' then
                if not isPaused then return 'The queue is not paused.' end
                write('DEL', base .. 'meta-paused')
                write('HDEL', base .. 'meta', 'paused')
                write('PUBLISH', base .. 'resumed', 'resumed')
                return moveList(base .. 'paused', base .. 'wait')
            end
            if isReplaced(job, key) then return GONE end
            if exists(key .. ':lock') then return 'A worker holds the lock of the job.' end
            local other = otherStateOf(job, key)
            if other then return leaveToOtherState(other) end
            if action == 'delete-jobs' then return delete(job, key) end
            if not exists(key) then return 'The data of the job is missing.' end
            local list = base .. (isPaused and 'paused' or 'wait')
            if action == 'rerun-jobs' then
                if string.match(job.id, '^repeat:') then
                    return 'The job is a run of a repeatable job. A worker would schedule it again.'
                end
                write('HDEL', key, 'returnvalue')
            end
            if action == 'retry-jobs' and isRepeated(job) then
                note('It is a run of a repeatable job. A worker schedules the next run with its data and options, unless that run exists.')
            end
            if action ~= 'run-jobs' then
                write('HDEL', key, 'failedReason', 'processedOn', 'finishedOn')
                write('HSET', key, 'retriedOn', ARGV[5])
                write(job.data, list, job.id)
            else
                local priority = tonumber(read('HGET', key, 'priority')) or 0
                if priority > 0 then insert(list, job.id, priority) else write('LPUSH', list, job.id) end
                write('HSET', key, 'delay', 0)
                local repeatable = repeatableOf(job, key)
                if repeatable then
                    note("It is the next run of '" .. withoutName(repeatable, key)
                        .. "', which then does not run at its scheduled time.")
                end
            end
            write('PUBLISH', base .. 'waiting@quorate', job.id)
        end
        """;
}
