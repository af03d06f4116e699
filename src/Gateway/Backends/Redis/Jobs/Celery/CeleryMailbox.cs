using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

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

    /// <summary>The share of <c>maxmemory</c> above which a reply could be rejected.</summary>
    private const double MaxMemoryShare = 0.95;

    /// <summary>
    /// ARGV: the channel and the commands. Redis checks its memory only at a script's first write. The list's last
    /// element holds its expiry, so that even a very late reply leaves no key behind.
    /// </summary>
    private const string Send = """
        if redis.call('LPUSH', KEYS[1], '') > 1 then redis.call('LPOP', KEYS[1]) end
        redis.call('EXPIRE', KEYS[1], 8 * 86400)
        local listeners
        for at = 2, #ARGV do listeners = redis.call('PUBLISH', ARGV[1], ARGV[at]) end
        return listeners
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

    /// <summary>Sends commands, and waits until every listener has replied to each. Calls must not overlap.</summary>
    /// <param name="destination">The workers that reply; null for all.</param>
    /// <param name="silent">The listeners that get only a short time.</param>
    public async Task<WorkerReplies> CallAsync(
        (string Method, object Arguments)[] commands, string[]? destination, TimeSpan patience, int silent = 0)
    {
        RequireMemory();
        var mailboxes = await ReadMailboxesAsync();
        var ticket = $"{Guid.NewGuid():N}";
        var messages = commands.Select(each => MessageOf(each.Method, each.Arguments, destination, ticket));
        var sent = await redis.EvaluateAsync(
            store.Primary.Address, Send, [names.Prefix + _list], [names.Commands, .. messages]);
        var call = new WorkerReplies((int)sent, [], mailboxes);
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

    private void RequireMemory()
    {
        var server = store.Primary;
        var limit = server["maxmemory_policy"] == "noeviction" ? server.Number("maxmemory") : null;
        if (limit > 0 && server.Number("used_memory") > limit * MaxMemoryShare)
        {
            throw new SystemFailure(
                new($"PUBLISH at {server.Address}", "Redis is nearly out of memory, and could reject the replies."));
        }
    }

    private async Task<List<string>> ReadMailboxesAsync()
    {
        var replies = await store.ReadAsync([["SRANDMEMBER", names.Bindings + "celery.pidbox", WorkerList.MaxWorkers]]);
        var bindings = Array.ConvertAll(JobData.Strings(replies[0]), text => CeleryBinding.Parse("", text));
        var mailboxes = bindings.Where(binding => binding.Queue.EndsWith(Suffix, StringComparison.Ordinal));
        return [.. mailboxes.Select(binding => binding.Queue[..^Suffix.Length])];
    }
}
