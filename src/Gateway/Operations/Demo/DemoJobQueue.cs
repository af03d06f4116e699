using System.Text;
using StackExchange.Redis;

namespace Quorate.Gateway.Operations.Demo;

/// <summary>The producer and the only worker of a sample queue in the key layout of BullMQ. The worker completes every job, including retried ones.</summary>
internal sealed class DemoJobQueue(ConnectionMultiplexer connection, string name) : IAsyncDisposable
{
    /// <summary>The most jobs that the queue keeps in one state.</summary>
    private const int MaxJobs = 200;

    private const int Attempts = 3;

    /// <summary>The score of a delayed job is its due time in milliseconds, followed by 12 bits that order equal times.</summary>
    private const long DelayScale = 1 << 12;

    private static readonly TimeSpan WorkTime = TimeSpan.FromMilliseconds(300);

    private readonly IDatabase _redis = connection.GetDatabase();

    private static long Now => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>The name of the connection identifies the worker. A second connection for subscriptions would count as another worker.</summary>
    public static async Task<DemoJobQueue> ConnectAsync(DemoRedisServer server, string name)
    {
        var connection = await ConnectionMultiplexer.ConnectAsync(new ConfigurationOptions
        {
            EndPoints = { server.Address },
            Password = server.Password,
            ClientName = $"bull:{Convert.ToBase64String(Encoding.UTF8.GetBytes(name))}",
            CommandMap = CommandMap.Create(["SUBSCRIBE"], available: false),
            AbortOnConnectFail = false,
            AsyncTimeout = 30_000,
        });
        var queue = new DemoJobQueue(connection, name);
        _ = queue._redis.HashSet(queue.Key("meta"), "opts.maxLenEvents", MaxJobs, flags: CommandFlags.FireAndForget);
        _ = queue._redis.HashSet(queue.Key("meta"), "version", "bullmq:6.0.0", flags: CommandFlags.FireAndForget);
        return queue;
    }

    public Task PauseAsync() => _redis.HashSetAsync(Key("meta"), "paused", 1);

    public async Task AddAsync(string job, object data, TimeSpan delay = default)
    {
        var delayMs = (long)delay.TotalMilliseconds;
        if (delayMs > 0)
        {
            await _redis.SortedSetAddAsync(Key("delayed"), await CreateAsync(job, data, new HashEntry("delay", delayMs)), (Now + delayMs) * DelayScale);
        }
        else if (await _redis.ListLengthAsync(Key("wait")) < MaxJobs)
        {
            await _redis.ListLeftPushAsync(Key("wait"), await CreateAsync(job, data));
        }
    }

    public async Task AddFailedAsync(string job, object data, string error)
    {
        string[] trace = [$"Error: {error}\n    at deliver (/shop/mailer.js:48:11)\n    at async Worker.processor (/shop/worker.js:17:5)"];
        var id = await CreateAsync(
            job, data, new("atm", Attempts), new("ats", Attempts), new("processedOn", Now), new("failedReason", error),
            new("stacktrace", JsonSerializer.Serialize(trace)));
        await FinishAsync(id, "failed");
    }

    /// <summary>Promotes the jobs that are due, and runs one job unless the queue is paused.</summary>
    public async Task WorkAsync(CancellationToken cancel)
    {
        foreach (var due in await _redis.SortedSetRangeByScoreAsync(Key("delayed"), stop: Now * DelayScale))
        {
            if (await _redis.SortedSetRemoveAsync(Key("delayed"), due))
            {
                await _redis.ListLeftPushAsync(Key("wait"), due);
            }
        }

        if (await _redis.HashExistsAsync(Key("meta"), "paused") || (string?)await _redis.ListRightPopLeftPushAsync(Key("wait"), Key("active")) is not { } id)
        {
            return;
        }

        await _redis.HashSetAsync(Key(id), "processedOn", Now);
        await Task.Delay(WorkTime, cancel);
        await _redis.HashIncrementAsync(Key(id), "atm");
        await _redis.HashSetAsync(Key(id), "returnvalue", "null");
        await FinishAsync(id, "completed");
        await _redis.ListRemoveAsync(Key("active"), id);
    }

    public ValueTask DisposeAsync() => connection.DisposeAsync();

    private RedisKey Key(string suffix) => $"bull:{name}:{suffix}";

    private async Task<string> CreateAsync(string job, object data, params HashEntry[] fields)
    {
        var id = (await _redis.StringIncrementAsync(Key("id"))).ToString(CultureInfo.InvariantCulture);
        await _redis.HashSetAsync(
            Key(id),
            [
                new("name", job), new("data", JsonSerializer.Serialize(data)), new("opts", JsonSerializer.Serialize(new { attempts = Attempts })),
                new("timestamp", Now), new("delay", 0), new("priority", 0), .. fields,
            ]);
        return id;
    }

    private async Task FinishAsync(string id, string state)
    {
        await _redis.HashSetAsync(Key(id), "finishedOn", Now);
        await _redis.SortedSetAddAsync(Key(state), id, Now);
        if (await _redis.SortedSetLengthAsync(Key(state)) > MaxJobs && await _redis.SortedSetPopAsync(Key(state)) is { } oldest)
        {
            await _redis.KeyDeleteAsync(Key(oldest.Element.ToString()));
        }
    }
}
