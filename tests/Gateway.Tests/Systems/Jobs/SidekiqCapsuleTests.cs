namespace Quorate.Gateway.Tests.Systems;

/// <summary>The process is written by hand, as by Sidekiq 8.1 but without the list that version 9 is to drop.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class SidekiqCapsuleTests(GuardedFixture gateways)
{
    private const string Info = """
        {"identity": "host:1:a", "version": "8.1.8", "capsules": {
            "default": {"concurrency": 5, "mode": "strict", "weights": {"urgent": 0, "mail": 0}},
            "single": {"concurrency": 1, "mode": "strict", "weights": {"sms": 0, "mail": 0}}}}
        """;

    [RedisFact]
    public async Task Process_ServesTheQueuesOfItsCapsules()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("HSET", "host:1:a", "info", Info);
        await redis.SayAsync("SADD processes host:1:a");
        await using var queue = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Workers == 1);

        var worker = Assert.Single((await gateways.Admin.ListJobWorkersAsync(queue.System.Name)).Items);

        Assert.Equal(["sidekiq:urgent", "sidekiq:mail", "sidekiq:sms"], worker.Queues);
    }
}
