using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>Bull 3 and 4. A queue is found by its id counter. The sorted set <c>priority</c> repeats ids from <c>wait</c>, and is not counted.</summary>
internal sealed class BullLibrary(JobStore store, string[] prefixes) : BullFamily(store, prefixes, ":id"), IJobLibrary
{
    public string Name => JobLibraries.Bull;

    public string Title => "Bull";

    public IEnumerable<string> Patterns => Prefixes.Select(prefix => KeyPattern.Starting(prefix) + ":id");

    public string Script => MoveList + """
        local function delete(job, key)
            write('ZREM', base .. 'priority', job.id)
            write('DEL', key)
            write('DEL', key .. ':logs')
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
            local ahead = math.min(read('ZCOUNT', base .. 'priority', 0, priority), read('LLEN', list))
            local previous = ahead > 0 and read('LINDEX', list, -ahead)
            if previous then write('LINSERT', list, 'BEFORE', previous, id) else write('RPUSH', list, id) end
            write('ZADD', base .. 'priority', priority, id)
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
            if exists(key .. ':lock') then return 'A worker holds the lock of the job.' end
            if action == 'delete-jobs' then return delete(job, key) end
            if not exists(key) then return 'The data of the job is missing.' end
            local list = base .. (isPaused and 'paused' or 'wait')
            if action == 'retry-jobs' then
                write('HDEL', key, 'failedReason', 'processedOn', 'finishedOn')
                write('HSET', key, 'retriedOn', ARGV[5])
                write(job.data, list, job.id)
            else
                local priority = tonumber(read('HGET', key, 'priority')) or 0
                if priority > 0 then insert(list, job.id, priority) else write('LPUSH', list, job.id) end
                write('HSET', key, 'delay', 0)
            end
            write('PUBLISH', base .. 'waiting@quorate', job.id)
        end
        """;

    public bool OwnsChannel(string channel) => Owns(channel);

    protected override bool IsCandidate(string queue) => PrefixOf(queue)?.Length < queue.Length;

    protected override async Task<List<JobLayout>> DescribeAsync(List<string> candidates) =>
    [
        .. from each in await Store.ReadEachAsync(
               candidates, queue => [.. KindCommands(queue), ["GETRANGE", $"{queue}:id", 0, 20], ["EXISTS", $"{queue}:meta-paused"]])
           where !IsBullMq(each.Replies) && $"{each.Replies[1]}" != "stream" && long.TryParse($"{each.Replies[2]}", out _)
           select new JobLayout(each.Item, each.Item[PrefixOf(each.Item)!.Length..], each.Item + ":", SetsOf(each.Item))
           {
               IsPaused = (long?)each.Replies[3] == 1,
               ConsequenceOf = action => action == SystemActions.DeleteJobs ? "Deleting the delayed run of a repeatable job ends its repetition." : null,
           },
    ];
}
