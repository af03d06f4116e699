using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>The reply of one worker to a command.</summary>
/// <param name="IsLate">Whether it belongs to an earlier call.</param>
internal sealed record WorkerReply(string Method, string Worker, JsonElement Value, bool IsLate);

/// <param name="Listeners">The connections that have received the commands. Each worker has one.</param>
/// <param name="Mailboxes">The workers that have a mailbox. A killed worker leaves its mailbox behind.</param>
internal sealed record WorkerReplies(int Listeners, List<WorkerReply> Replies, List<string> Mailboxes)
{
    public List<WorkerReply> To(string method) => Replies.FindAll(reply => reply.Method == method && !reply.IsLate);
}

/// <summary>
/// Celery's remote control. The gateway publishes commands, and workers push their replies to a list of this gateway.
/// A worker that fails to reply stops consuming, so a reply must always be possible. The empty exchange needs no
/// binding, which a worker with another separator could not parse. The list is named like Celery's own reply lists,
/// which the workers' ACL rules allow. No command is sent while Redis rejects writes, or is about to.
/// </summary>
internal sealed class CeleryMailbox(RedisServers redis, JobStore store, CeleryNames names)
{
    private const string Suffix = ".celery.pidbox";

    /// <summary>The memory that must be free for the replies of each worker.</summary>
    private const int BytesPerWorker = 32 << 10;

    /// <summary>
    /// ARGV: the channel, the bytes for the replies, and the commands. The first write fails if Redis rejects writes.
    /// The list's last element holds its expiry, so that even a very late reply leaves no key behind. A worker
    /// subscribes with a pattern that matches only this channel, so any other subscriber is not a worker.
    /// </summary>
    private const string Send = RedisMemory.Lua + """
        if headroom < 0 or (maxMemory > 0 and maxMemory - usedMemory < tonumber(ARGV[2])) then
            return {err = 'ERR Redis is above 80% of maxmemory, or too full to take the replies. No command was sent.'}
        end
        if redis.call('LPUSH', KEYS[1], '') > 1 then redis.call('LPOP', KEYS[1]) end
        redis.call('EXPIRE', KEYS[1], 8 * 86400)
        local listeners
        for at = 3, #ARGV do listeners = redis.call('PUBLISH', ARGV[1], ARGV[at]) end
        if listeners == 0 then return 0 end
        local wildcards = tonumber(redis.pcall('PUBLISH', ARGV[1] .. '.quorate.celery.pidbox', '{}')) or 0
        local literals = redis.pcall('PUBSUB', 'NUMSUB', ARGV[1])[2] or 0
        return math.max(0, listeners - wildcards - literals)
        """;

    private const string Receive = """
        local replies, bytes = {}, 0
        while bytes < 1048576 and #replies < 1000 and redis.call('LLEN', KEYS[1]) > 1 do
            replies[#replies + 1] = redis.call('LPOP', KEYS[1])
            bytes = bytes + #replies[#replies]
        end
        return replies
        """;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(400);

    /// <summary>How long a worker that was silent before can take.</summary>
    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(150);

    private readonly string _list = $"{CeleryNames.OwnReplies}{Guid.NewGuid():N}.reply{Suffix}";

    /// <summary>The workers that have received the last call.</summary>
    public int Listeners { get; private set; }

    /// <summary>Sends commands, and waits until every listener has replied to each. Calls must not overlap.</summary>
    /// <param name="destination">The workers that reply; null for all.</param>
    /// <param name="silent">The listeners that get only a short time.</param>
    public async Task<WorkerReplies> CallAsync(
        (string Method, object Arguments)[] commands, string[]? destination, TimeSpan patience, int silent = 0)
    {
        var mailboxes = await ReadMailboxesAsync();
        var ticket = $"{Guid.NewGuid():N}";
        var messages = commands.Select(each => MessageOf(each.Method, each.Arguments, destination, ticket));
        object[] arguments = [names.Commands, Listeners * BytesPerWorker, .. messages];
        Listeners = (int)await redis.EvaluateAsync(store.Primary.Address, Send, [names.Prefix + _list], arguments);
        var call = new WorkerReplies(Listeners, [], mailboxes);
        var missing = destination?.Length ?? call.Listeners;
        var expected = missing;
        var began = RealTime.Clock.GetTimestamp();
        var pause = FirstPause;
        while (missing > 0 && RealTime.Clock.GetElapsedTime(began) < (missing > silent ? patience : ShortWait))
        {
            await Task.Delay(pause, RealTime.Clock);
            pause = Backoff.Next(pause, LongestPause);
            var replies = await redis.EvaluateAsync(store.Primary.Address, Receive, [names.Prefix + _list], []);
            call.Replies.AddRange(RedisServers.Items(replies).SelectMany(reply => Parse((byte[])reply!, ticket)));
            missing = expected - commands.Min(each => call.To(each.Method).Count);
        }

        return call;
    }

    private static IEnumerable<WorkerReply> Parse(byte[] reply, string ticket)
    {
        var message = JobData.Json(reply);
        if (message.Member("headers").TextOf("ticket")?.Split(' ') is not [var call, var method])
        {
            return [];
        }

        var byWorker = CeleryMessage.BodyOf(message).MembersExcept();
        return byWorker.Select(each => new WorkerReply(method, each.Key, each.Value, IsLate: call != ticket));
    }

    private string MessageOf(string method, object arguments, string[]? destination, string ticket)
    {
        var replyTo = new { exchange = "", routing_key = _list };
        var body = IJobEditor.Json(
            new { method, arguments, destination, ticket = $"{ticket} {method}", reply_to = replyTo });
        return CeleryMessage.Write($"{Guid.NewGuid()}", new("", 0, "celery.pidbox"), new { clock = 1 }, body);
    }

    private async Task<List<string>> ReadMailboxesAsync()
    {
        var replies = await store.ReadAsync([["SRANDMEMBER", names.Bindings + "celery.pidbox", WorkerList.MaxWorkers]]);
        var bindings = Array.ConvertAll(JobData.Strings(replies[0]), text => CeleryBinding.Parse("", text));
        var mailboxes = bindings.Where(binding => binding.Queue.EndsWith(Suffix, StringComparison.Ordinal));
        return [.. mailboxes.Select(binding => binding.Queue[..^Suffix.Length])];
    }
}
