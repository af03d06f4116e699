using Quorate.Client;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Versions and options of the libraries that the conformance scenario does not use. The keys are written directly.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class JobVariantTests(GuardedFixture gateways)
{
    [RedisFact]
    public async Task ASidekiqProcess_Counts_WhenItsInfoHasNoConcurrency()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SADD processes host:1:a");
        await redis.ExecuteAsync("HSET", "host:1:a", "concurrency", "5", "info", """{"identity":"host:1:a","queues":["mail"],"version":"8.1.7"}""");
        await redis.ExecuteAsync("HSET", "host:1:a:work", "t1", """{"queue":"mail","payload":"{\"jid\":\"1\",\"class\":\"Send\",\"args\":[]}"}""");
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis]);
        await queue.RowAsync(jobs => jobs is { Workers: 1, Active: 1, Version: "8.1.7", ReadOnlyReason: null });
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task ABullMqWorker_Counts_OnWhicheverShardItNamedItsConnection()
    {
        var servers = await RedisServer.StartClusterAsync(RedisServer.Program);
        await using var low = servers.Low;
        await using var high = servers.High;
        await low.SayAsync("HSET {bull}:mail:meta version bullmq:6.0.0");
        await using var queue = await AttachedQueue.AddAsync(gateways, "{bull}:mail", [low, high]);
        foreach (var server in new[] { low, high })
        {
            await queue.RowAsync(jobs => jobs.Workers == 0);
            using var worker = new System.Net.Sockets.TcpClient("127.0.0.1", server.Port);
            await worker.GetStream().WriteAsync("CLIENT SETNAME {bull}:bWFpbA==\r\n"u8.ToArray());
            await queue.RowAsync(jobs => jobs.Workers == 1);
        }
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task AHeldCeleryTask_CountsUnderItsTopic_AndIsReservedOnceItIsDue()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("SADD", "_kombu.binding.celery", "mail.#\u0006\u0016\u0006\u0016mail", "video.*\u0006\u0016\u0006\u0016video");
        await HoldAsync("1", "mail.eu.bulk", DateTimeOffset.UtcNow.AddDays(1));
        await HoldAsync("2", "video.hd", DateTimeOffset.UtcNow.AddDays(1));
        await using var queue = await AttachedQueue.AddAsync(gateways, "celery:mail", [redis]);
        await queue.RowAsync(jobs => jobs is { Delayed: 1, Reserved: 0 });
        await HoldAsync("3", "mail.us", DateTimeOffset.UtcNow.AddSeconds(2));
        await queue.RowAsync(jobs => jobs is { Delayed: 1, Reserved: 1 });

        Task HoldAsync(string id, string route, DateTimeOffset eta) => redis.ExecuteAsync(
            "HSET", "unacked", id, System.Text.Json.JsonSerializer.Serialize<object[]>([new { headers = new { id, task = "send", eta } }, "celery", route]));
    }

    [RedisFact]
    public async Task TheOldestAge_IgnoresAJobThatWasPromotedEarly_AndIncludesTheFarEndOfAList()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "HSET bull:mail:meta version bullmq:6.0.0", """HSET bull:mail:1 timestamp 1700000000000 opts {"delay":3000000000000}""", "LPUSH bull:mail:wait 1");
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        Assert.Null((await queue.RowAsync(jobs => jobs.Ready == 1)).OldestAt);
        await redis.SayAsync("HSET bull:mail:2 timestamp 1710000000000", "LPUSH bull:mail:wait 2");
        await queue.System.RowAsync<SystemQueue>("bull:mail", row => row.OldestAt == DateTimeOffset.FromUnixTimeSeconds(1_710_000_000));
    }

    [RedisFact]
    public async Task ABullMqClientOfAnotherLanguage_CountsAsAWorker_AndLeavesItsQueueWritable()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("HSET bull:ml:meta version bullmq:1.1.0");
        await using var queue = await AttachedQueue.AddAsync(gateways, "bull:ml", [redis]);
        using var unnamed = new System.Net.Sockets.TcpClient("127.0.0.1", redis.Port);
        using var named = new System.Net.Sockets.TcpClient("127.0.0.1", redis.Port);
        await unnamed.GetStream().WriteAsync("CLIENT SETNAME bull:ml\r\n"u8.ToArray());
        await named.GetStream().WriteAsync("CLIENT SETNAME bull:ml:w:gpu\r\n"u8.ToArray());

        await queue.RowAsync(jobs => jobs is { Workers: 2, Version: "1.1.0", ReadOnlyReason: null });
    }
}
