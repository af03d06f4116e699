using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Platform;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>What a gateway has learned about one failure, from its result or from its events.</summary>
/// <param name="At">The Unix time of the failure in milliseconds.</param>
/// <param name="Ttl">The seconds for which the record must exist.</param>
/// <param name="Fields">The fields of the record. The first value of each is kept.</param>
/// <param name="Texts">Large fields. They are kept only while the queue has few failures.</param>
internal sealed record FailureNote(
    string Id,
    long At,
    string Queue,
    int Evidence,
    long Ttl,
    Dictionary<string, string> Fields,
    Dictionary<string, string> Texts);

/// <summary>
/// The index of failed tasks that all gateways keep in the broker's database. Each queue has a sorted set of ids. Each
/// failure has a hash that outlives its result. A retry or a dismissal sets <c>handled</c> in that hash, so that no
/// scan lists the failure again. ADR 42 gives the reasons.
/// </summary>
internal sealed class CeleryFailureIndex(
    RedisServers redis, JobStore store, CeleryNames names, CeleryResults results, CeleryIndexBudget budget)
{
    public const int MaxPerQueue = 100_000;

    /// <summary>The failures of a queue that keep a traceback which only an event had.</summary>
    public const int MaxWithTexts = 1000;

    private const int NotesPerScript = 25;
    private const int LargeNoteBytes = 12 << 10;
    private const int CheckedPerTurn = 1000;
    private const int QueuesPerTurn = 20;

    /// <summary>
    /// Celery can store one failure twice, and its event has a later time, so times within 5 s are one failure. A known
    /// failure causes no write. The sets expire 8 days after the last gateway has stopped watching.
    /// Texts may fill only half of the index, so that it still counts a flood of failures.
    /// </summary>
    private const string Note = CeleryIndexBudget.Lua + """
        local now, most, mostWithTexts = ARGV[2], tonumber(ARGV[3]), tonumber(ARGV[4])
        local addedBefore, listed, lost = added, 0, 0
        local function fits(bytes, limit)
            return added - freed + bytes <= limit and added - addedBefore + bytes <= headroom
        end
        local function keep(key, seconds)
            local left = call('TTL', key)
            if left ~= -2 and left < seconds then call('EXPIRE', key, seconds + 3600) end
        end
        local function note(failure)
            local id, record = failure.Id, own .. 'failure:' .. failure.Id
            local at, queue, evidence, handled = unpack(call('HMGET', record, 'at', 'queue', 'evidence', 'handled'))
            if at and failure.At < at - 5000 then return end
            local isNew = not at or failure.At > at + 5000
            if not fits(RECORD, keyBudget) then
                if isNew and not failure.Fields.backend then lost = lost + 1 end
                return keep(record, failure.Ttl)
            end
            local before = sizeOf(record)
            if at and isNew then
                call('ZREM', own .. 'failed:' .. queue, id)
                call('DEL', record)
                at, handled = false, false
            end
            if not handled then
                local isBetter = not at or failure.Evidence > tonumber(evidence)
                local target = isBetter and failure.Queue or queue
                local set = own .. 'failed:' .. target
                local size = call('ZCARD', set)
                if not call('ZSCORE', set, id) then
                    if size >= most then return end
                    call('ZADD', set, at or failure.At, id)
                    call('ZADD', own .. 'queues', now, target)
                    if at and queue ~= target then call('ZREM', own .. 'failed:' .. queue, id) end
                    keep(set, 8 * 86400)
                    keep(own .. 'queues', 8 * 86400)
                    listed = listed + 1
                end
                if isBetter then
                    call('HSET', record, 'at', at or failure.At, 'queue', target, 'evidence', failure.Evidence)
                end
                for field, value in pairs(failure.Fields) do call('HSETNX', record, field, value) end
                local bytes = RECORD
                for _, value in pairs(failure.Texts) do bytes = bytes + #value * 1.25 end
                if size < mostWithTexts and fits(bytes, keyBudget / 2) then
                    for field, value in pairs(failure.Texts) do call('HSETNX', record, field, value) end
                end
                added = added + math.max(0, sizeOf(record) - before)
            end
            keep(record, failure.Ttl)
        end
        for _, failure in ipairs(cjson.decode(ARGV[5])) do note(failure) end
        if added > addedBefore then saveUsage() end
        return {listed, lost}
        """;

    /// <summary>ARGV: the queue, the time before which an empty queue is forgotten, and the ids to remove.</summary>
    private const string Prune = """
        local set, queues = KEYS[1], KEYS[2]
        for at = 3, #ARGV do redis.call('ZREM', set, ARGV[at]) end
        local failedAt = tonumber(redis.call('ZSCORE', queues, ARGV[1]) or 0)
        if redis.call('EXISTS', set) == 0 and failedAt < tonumber(ARGV[2]) then
            redis.call('ZREM', queues, ARGV[1])
        end
        for _, key in ipairs(KEYS) do
            if redis.call('TTL', key) < 8 * 86400 then redis.call('EXPIRE', key, 8 * 86400 + 3600) end
        end
        """;

    /// <summary>How long a queue without a binding keeps its row after its last failure.</summary>
    private static readonly TimeSpan EmptyLifetime = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, long> _ranks = [];
    private string _lastQueue = "";

    public async Task<string[]> QueuesAsync()
    {
        var replies = await store.ReadAsync([["ZRANGE", names.FailedQueues, 0, JobSite.MaxQueues]]);
        return JobData.Strings(replies[0]);
    }

    /// <returns>The number of failures that were not listed before.</returns>
    public async Task<long> AddAsync(IEnumerable<FailureNote> notes)
    {
        var now = store.Time.GetUtcNow().ToUnixTimeMilliseconds();

        // Redis buffers the arguments of a script too.
        var perScript = Math.Min(NotesPerScript, budget.Memory.ReplyBytes / LargeNoteBytes);
        var calls = notes.Chunk(perScript).Select(some => redis.EvalArguments(
            Note, [names.FailedQueues], [names.Own, now, MaxPerQueue, MaxWithTexts, JsonSerializer.Serialize(some)]));
        var replies = await redis.AskEachAsync(store.Primary.Address, "EVAL", calls);
        if (replies.Exists(reply => (long)reply[1] > 0))
        {
            budget.NoteLoss();
        }

        return replies.Sum(reply => (long)reply[0]);
    }

    /// <summary>Checks the next failures in turn, and removes those whose result has expired or changed.</summary>
    /// <returns>The number of removed failures.</returns>
    public async Task<int> PruneAsync(IReadOnlyCollection<string> queues)
    {
        _ranks.RemoveWhere(each => each.Value == 0 || !queues.Contains(each.Key));
        var turn = Budget.InTurn(queues.Order(StringComparer.Ordinal), QueuesPerTurn, ref _lastQueue);
        var count = CheckedPerTurn / Math.Max(turn.Count, 1);
        var pages = await store.ReadEachAsync(turn, queue => [RangeOf(queue, count)]);
        var listed = pages.ToDictionary(each => each.Item, each => JobData.Strings(each.Replies[0]));
        var ended = await FindEndedAsync([.. listed.Values.SelectMany(ids => ids)]);
        var forgotten = (store.Time.GetUtcNow() - EmptyLifetime).ToUnixTimeMilliseconds();
        var calls = new List<object[]>();
        foreach (var (queue, ids) in listed)
        {
            var removed = Array.FindAll(ids, ended.Contains);
            var next = _ranks.GetValueOrDefault(queue) + ids.Length - removed.Length;
            _ranks[queue] = ids.Length < count ? 0 : next;
            calls.Add(redis.EvalArguments(
                Prune, [names.FailedOf(queue), names.FailedQueues], [queue, forgotten, .. removed]));
        }

        await redis.AskEachAsync(store.Primary.Address, "EVAL", calls);
        return ended.Count;
    }

    private object[] RangeOf(string queue, int count)
    {
        var first = _ranks.GetValueOrDefault(queue);
        return ["ZRANGE", names.FailedOf(queue), first, first + count - 1];
    }

    private async Task<HashSet<string>> FindEndedAsync(List<string> ids)
    {
        var records = await store.ReadEachAsync(ids, id => [["HMGET", names.Failures + id, "at", "backend"]]);
        var statuses = await results.StatusesAsync(ids);
        var ended = new HashSet<string>();
        foreach (var (id, replies) in records)
        {
            var fields = RedisServers.Items(replies[0]);
            var hasExpired = fields is [] || fields[0].IsNull;

            // A gateway with another option 'results' cannot tell whether that result still exists.
            var isStored = !hasExpired && (string?)fields[1] == names.Backend;
            if (hasExpired || (isStored && statuses.GetValueOrDefault(id) is not (CeleryResult.Failure or "")))
            {
                ended.Add(id);
            }
        }

        return ended;
    }
}
