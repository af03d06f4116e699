using Quorate.Gateway.Backends.Redis.Jobs.Bull;

namespace Quorate.Gateway.Backends.Redis.Jobs.BullMq;

/// <summary>
/// The transitions of BullMQ. Workers block on the sorted set <c>marker</c>. Version 5 keeps the jobs of a paused queue in the list <c>paused</c>. Version 6
/// leaves them in <c>wait</c>, and still resumes a queue that version 5 has paused.
/// </summary>
internal static class BullMqScript
{
    public const string Text = BullScript.Checks + """
        local function isVersion6(q) return string.find(read('HGET', q .. 'meta', 'version') or '', '^bullmq:6%.') ~= nil end
        local function keptPriority(priority)
            return (tonumber(string.match(option, '^bullmq:6%.(%d+)') or '') or 0) >= 9 and tonumber(priority) or 0
        end
        local function isPaused(q) return read('HEXISTS', q .. 'meta', 'paused') == 1 end

        local function emit(q, ...)
            write('XADD', q .. 'events', 'MAXLEN', '~', tonumber(read('HGET', q .. 'meta', 'opts.maxLenEvents')) or 10000, '*', 'event', ...)
        end

        local function makeReady(q, id, push, priority, previous)
            if priority > 0 then
                local order = ((tonumber(read('GET', q .. 'pc')) or 0) + 1) % 2 ^ 32
                write('INCR', q .. 'pc')
                write('ZADD', q .. 'prioritized', string.format('%.0f', priority * 2 ^ 32 + order), id)
            else
                write(push, q .. (isPaused(q) and not isVersion6(q) and 'paused' or 'wait'), id)
            end
            if not isPaused(q) then write('ZADD', q .. 'marker', 0, '0') end
            emit(q, 'waiting', 'jobId', id, unpack(previous and {'prev', previous} or {}))
        end

        -- Returns the job scheduler whose next run this is.
        local function schedulerOf(job, key)
            local scheduler = read('HGET', key, 'rjk')
            local due = scheduler and read('ZSCORE', base .. 'repeat', scheduler)
            return due and string.match(job.id, '^repeat:.*:(%d+)$') == due and scheduler
        end

        -- A note names a job of another queue only if the action changes it, which needs a grant on that queue.
        local function isOwn(key) return string.sub(key, 1, #base) == base end

        -- A job scheduler has its own template. The earlier repeatable jobs take their data from the run that a worker starts.
        local function isRepeated(job)
            local repeatable = read('HGET', base .. job.id, 'rjk')
            if not repeatable then return string.match(job.id, '^repeat:') and exists(base .. 'repeat') end
            return read('ZSCORE', base .. 'repeat', repeatable) and read('HEXISTS', base .. 'repeat:' .. repeatable, 'ic') == 0
        end

        local function enqueueNew(given)
            emit(base, 'added', 'jobId', given.id, 'name', given.name)
            makeReady(base, given.id, given.push, given.priority)
        end

        local function remove(q, id, set)
            local deduplication = read('HGET', q .. id, 'deid')
            if deduplication and read('GET', q .. 'de:' .. deduplication) == id then
                if exists(q .. 'dn:' .. deduplication) then
                    local successor = read('HGET', q .. 'dn:' .. deduplication, 'jid')
                    note('The deduplicated job ' .. (successor and successor .. ' ' or '') .. 'that waits to follow ' .. id .. ' is discarded too.')
                end
                write('DEL', q .. 'de:' .. deduplication)
                write('DEL', q .. 'dn:' .. deduplication)
            end
            for _, part in ipairs({'', ':logs', ':dependencies', ':processed', ':failed', ':unsuccessful'}) do drop(q .. id .. part) end
            emit(q, 'removed', 'jobId', id, 'prev', string.sub(set, #q + 1))
        end

        -- Returns the keys of all children and theirs, and those that still exist. A later job can have taken the id of a child.
        local MAX_FLOW, MAX_SEARCHED = 1000, 20000000
        local function descendantsOf(root)
            local keys, existing, seen, at = {}, {}, {[root] = true}, 0
            while at <= #existing do
                local parent = existing[at] or root
                local count = read('SCARD', parent .. ':dependencies') + read('HLEN', parent .. ':processed')
                    + read('HLEN', parent .. ':failed') + read('ZCARD', parent .. ':unsuccessful')
                if #keys + count > MAX_FLOW then return end
                for _, children in ipairs(count == 0 and {} or {
                    read('SMEMBERS', parent .. ':dependencies'), read('HKEYS', parent .. ':processed'),
                    read('HKEYS', parent .. ':failed'), read('ZRANGE', parent .. ':unsuccessful', 0, -1)}) do
                    for _, child in ipairs(children) do
                        if not seen[child] then
                            seen[child], keys[#keys + 1] = true, child
                            if read('HGET', child, 'parentKey') == parent then existing[#existing + 1] = child end
                        end
                    end
                end
                at = at + 1
            end
            return keys, existing
        end

        -- Takes a child out of its set. Returns that set, the child's state, and the list elements that Redis can have to visit.
        local function unlist(q, id)
            for _, set in ipairs(SETS) do
                if read('ZSCORE', q .. set[1], id) then
                    write('ZREM', q .. set[1], id)
                    return q .. set[1], set[2], 0
                end
            end
            local visited = 0
            for _, list in ipairs({'wait', 'paused', 'active'}) do
                local length = read('LLEN', q .. list)
                if length > 0 then write('LREM', q .. list, -1, id) end
                visited = visited + length
            end
            return q .. 'wait', 'ready', visited
        end

        -- job.data is the digest of the previewed flow.
        local function cancelFlow(job, key)
            local keys, children = descendantsOf(key)
            if not keys then return 'The flow has more than 1,000 jobs. Delete some of its children first.' end
            table.sort(keys)
            table.sort(children)
            flow[1] = redis.sha1hex(table.concat(keys, ' '))
            local isRunning, searched = false, 0
            note('Its flow is cancelled: ' .. #children .. (#children == 1 and ' child is' or ' children are') .. ' deleted with it.')
            for _, child in ipairs(children) do
                local q, id = string.match(child, '^(.*:)(.+)$')
                if isOwn(child) then q, id = base, string.sub(child, #base + 1) end
                local set, state, visited = unlist(q, id)
                for _, word in ipairs({set, id, state}) do flow[#flow + 1] = word end
                isRunning, searched = isRunning or exists(child .. ':lock'), searched + visited
                remove(q, id, set)
            end
            spent = spent + searched
            local reason = isRunning and 'A worker is running a child of the job. Pause its queue, and wait for it.'
                or searched > MAX_SEARCHED and 'The children of the job are in a list that is too long. Delete some of them first.'
                or not isPreview and flow[1] ~= job.data and 'The children of the job have changed since the preview.'
            if reason then remark = '' end
            return reason
        end

        local function delete(job, key, parent)
            if exists(key .. ':lock') then return 'A worker holds the lock of the job.' end
            local scheduler = schedulerOf(job, key)
            if scheduler then
                note("Deleting it would end '" .. withoutName(scheduler, key) .. "'.")
                return 'The job is the next run of a job scheduler.'
            end
            local reason = exists(key .. ':dependencies') and cancelFlow(job, key)
            if reason then return reason end
            if parent and read('SISMEMBER', parent .. ':dependencies', key) == 1 then
                write('SREM', parent .. ':dependencies', key)
                changedParent = parent
                note('Its parent ' .. parent .. ' no longer waits for it, and runs without its result once no other child is unfinished.')
                local q, id = string.match(parent, '^(.*:)(.+)$')
                if read('SCARD', parent .. ':dependencies') == 1 and read('ZSCORE', q .. 'waiting-children', id) then
                    write('ZREM', q .. 'waiting-children', id)
                    makeReady(q, id, 'RPUSH', 0, 'waiting-children')
                end
            end
            remove(base, job.id, job.set)
        end

        -- A parent that no longer waits keeps the earlier result. A new dependency would prevent it from completing.
        local function rerun(job, key, parent, priority)
            if isRepeated(job) then return 'The job is a run of a repeatable job. A worker would schedule it again.' end
            write('HDEL', key, 'returnvalue', 'processedOn', 'finishedOn')
            local q, id = string.match(parent or '', '^(.*:)(.+)$')
            if q and read('ZSCORE', q .. 'waiting-children', id) and read('HEXISTS', parent .. ':processed', key) == 1 then
                write('HDEL', parent .. ':processed', key)
                write('SADD', parent .. ':dependencies', key)
                changedParent = parent
                note('Its parent ' .. parent .. ' waits for it again.')
            elseif q then
                note('Its parent ' .. (isOwn(parent) and parent or 'in another queue') .. ' does not receive the new result.')
            end
            makeReady(base, job.id, job.data, keptPriority(priority), 'completed')
        end

        -- As in BullMQ, a retried parent does not wait for its children.
        local function warnOfChildren(key)
            local count = read('ZCARD', key .. ':unsuccessful') + read('SCARD', key .. ':dependencies')
            if count == 0 then return end
            note(count .. (count == 1 and ' child has' or ' children have') .. ' not succeeded. The job runs without'
                .. ' their results, and fails again unless they succeed first.')
            failedChildren = read('ZRANGE', key .. ':unsuccessful', 0, 9)
            for _, child in ipairs(read('SRANDMEMBER', key .. ':dependencies', 100)) do
                local q, id = string.match(child, '^(.*:)(.+)$')
                if isOwn(child) then q, id = base, string.sub(child, #base + 1) end

                -- The user can lack the permission for the child's queue.
                spent = spent + COMMAND
                if q and #failedChildren < 10 and type(redis.pcall('ZSCORE', q .. 'failed', id)) == 'string' then
                    failedChildren[#failedChildren + 1] = child
                end
            end
        end

        local function change(job)
            if (read('HGET', base .. 'meta', 'version') or '') ~= option then return 'The BullMQ version of the queue has changed.' end
            if action == 'pause-queue' then
                if isPaused(base) then return 'The queue is already paused.' end
                write('HSET', base .. 'meta', 'paused', 1)
                write('DEL', base .. 'marker')
                emit(base, 'paused')
                return not isVersion6(base) and moveList(base .. 'wait', base .. 'paused') or nil
            elseif action == 'resume-queue' then
                if not isPaused(base) then return 'The queue is not paused.' end
                write('HDEL', base .. 'meta', 'paused')
                write('ZADD', base .. 'marker', 0, '0')
                emit(base, 'resumed')
                return moveList(base .. 'paused', base .. 'wait')
            end
            local key = base .. job.id
            if isReplaced(job, key) then return GONE end
            local other = otherStateOf(job, key)
            if other then return leaveToOtherState(other) end
            local parent, priority = unpack(read('HMGET', key, 'parentKey', 'priority'))
            if action == 'delete-jobs' then return delete(job, key, parent) end
            if not exists(key) then return 'The data of the job is missing.' end
            if action == 'rerun-jobs' then return rerun(job, key, parent, priority) end
            if action == 'run-jobs' then
                write('HSET', key, 'delay', 0)
                local scheduler = schedulerOf(job, key)
                if scheduler then
                    note("It is the next run of '" .. withoutName(scheduler, key)
                        .. "', which then does not run at its scheduled time.")
                end
                return makeReady(base, job.id, 'LPUSH', tonumber(priority) or 0, 'delayed')
            end
            if isRepeated(job) then
                note('It is a run of a repeatable job. A worker schedules the next run with its data and options, unless that run exists.')
            end
            if isPreview then warnOfChildren(key) end
            write('HDEL', key, 'failedReason', 'processedOn', 'finishedOn')
            if parent and exists(parent) and (read('ZSCORE', parent .. ':unsuccessful', key) or read('HEXISTS', parent .. ':failed', key) == 1) then
                write('ZREM', parent .. ':unsuccessful', key)
                write('HDEL', parent .. ':failed', key)
                changedParent = parent
                write('SADD', parent .. ':dependencies', key)
            end
            makeReady(base, job.id, job.data, keptPriority(priority), 'failed')
        end
        """;
}
