namespace Quorate.Gateway.Redis;

/// <summary>
/// Runs a library's transitions. Redis does not roll a script back, so a library's function <c>change(job)</c> only reads, and records its writes with
/// <c>write</c>. It returns a reason to leave the job unchanged. The frame then checks the permission and the key type of every write, removes the job
/// from its set, and applies the writes only if the job was still there. Reading each key's type also fails early while a hash slot is migrating.
/// </summary>
internal static class JobScript
{
    /// <summary>Removing an element from a list takes time in proportion to the list's length.</summary>
    private const int ListBatch = 100;

    private const int SetBatch = 500;

    /// <summary>ARGV: six values for the queue, then seven for each job. Pausing and resuming have one job without a set.</summary>
    private const string Head = """
        local action, base, queue, option = ARGV[1], ARGV[2], ARGV[3], ARGV[4]
        local now, isPreview = tonumber(ARGV[5]), ARGV[6] == '1'
        local read, writes = redis.call, {}
        local function write(...) writes[#writes + 1] = {...} end
        local function exists(key) return read('EXISTS', key) == 1 end

        """;

    private const string Tail = """

        local GONE = 'The job has left this state.'
        local TYPES = {
            HSET = 'hash', HDEL = 'hash', LPUSH = 'list', RPUSH = 'list', LINSERT = 'list', LREM = 'list', SADD = 'set', SREM = 'set',
            ZADD = 'zset', ZREM = 'zset', XADD = 'stream', INCR = 'string'}
        local checked = {}
        local function check(command)
            local name, key = command[1], command[2]
            if checked[name .. key] then return end
            if redis.acl_check_cmd and not redis.acl_check_cmd(unpack(command)) then
                error({err = 'NOPERM The Redis user lacks the permission for ' .. name .. ', or for its key or channel.'})
            end
            local found = name == 'PUBLISH' and 'none' or read('TYPE', key).ok
            if found ~= 'none' and found ~= (TYPES[name] or found) then return 'A key of the job or its queue has an unexpected type.' end
            checked[name .. key] = true
        end
        local function run(job)
            writes = {}
            if job.score ~= '' then
                if tonumber(read('ZSCORE', job.set, job.member)) ~= tonumber(job.score) then return GONE end
                write('ZREM', job.set, job.member)
            elseif job.set ~= '' then
                write('LREM', job.set, job.from, job.member)
            end
            local reason = change(job)
            for _, command in ipairs(writes) do reason = reason or check(command) end
            if reason or isPreview then return reason end
            for at, command in ipairs(writes) do
                if redis.call(unpack(command)) == 0 and at == 1 and job.set ~= '' then return GONE end
            end
        end
        local reasons = {}
        for at = 7, #ARGV, 7 do
            reasons[#reasons + 1] = run({
                set = ARGV[at], member = ARGV[at + 1], score = ARGV[at + 2], from = ARGV[at + 3], id = ARGV[at + 4], state = ARGV[at + 5],
                data = ARGV[at + 6]}) or ''
        end
        return reasons
        """;

    /// <summary>Splits jobs into the groups that one script changes. Workers wait while a script runs.</summary>
    public static IEnumerable<Job[]> Batches(List<Job> jobs) => jobs.Chunk(jobs.Exists(job => job.Entry.Set.Kind == JobSetKind.List) ? ListBatch : SetBatch);

    /// <param name="isPreview">If true, the script makes all checks and changes nothing.</param>
    /// <returns>For each job, why it is unchanged; empty if it was changed.</returns>
    public static Task<string[]> ChangeAsync(JobQueue queue, string action, IEnumerable<Job> jobs, bool isPreview) => RunAsync(
        queue, action, isPreview,
        jobs.SelectMany(job => (object[])
        [
            job.Entry.Set.Key, job.Entry.Member, job.Entry.Score, job.Entry.Set.IsReversed ? 1 : -1, job.Id, job.State,
            action == SystemActions.DeleteJobs ? job.Hint : queue.Library.DataOf(job),
        ]));

    /// <returns>Why the queue is unchanged; empty if it was paused or resumed.</returns>
    public static async Task<string> ChangeQueueAsync(JobQueue queue, string action, bool isPreview) =>
        (await RunAsync(queue, action, isPreview, Enumerable.Repeat("", 7)))[0];

    private static async Task<string[]> RunAsync(JobQueue queue, string action, bool isPreview, IEnumerable<object> jobs)
    {
        var layout = queue.Layout;
        object[] arguments = [action, layout.Base, layout.Queue, layout.Option, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), isPreview ? 1 : 0, .. jobs];
        return JobData.Strings(await queue.Store.EvaluateAsync(Head + queue.Library.Script + Tail, layout.Sets[0].Key, arguments));
    }
}
