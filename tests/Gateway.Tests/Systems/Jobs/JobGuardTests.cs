using Quorate.Client;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>What raw actions and metrics may do with the keys of job libraries. The keys are written directly.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class JobGuardTests(GuardedFixture gateways)
{
    private const string SidekiqJob = """{"jid":"1","class":"Send","args":[],"queue":"mail"}""";

    private const string CeleryTask = """
        {"body":"e30=","headers":{"id":"1","task":"send"},
        "properties":{"delivery_tag":"t","delivery_info":{"exchange":"","routing_key":"mail"}}}
        """;

    [RedisFact]
    public async Task TheListsOfAQueue_KeepTheirDepthSeries_BesideThatOfTheQueue()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "SADD queues mail", $"RPUSH queue:mail {SidekiqJob}", "HSET bull:a:meta version bullmq:6.0.0", "RPUSH bull:a:active 1 2",
            "XADD bull:a:events * a b");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}");

        await DepthsAsync("bull:a 0", "bull:a:active 2", "bull:a:events 1", "bull:a:wait 0", "queue:mail 1", "sidekiq:mail 1");
        Assert.Equal(["bull:a", "sidekiq:mail"], (await system.RowsAsync<SystemQueue>()).Select(row => row.Name).Order());
        var depth = new Backends.Systems.SystemMeter(gateways.Plain.Service<Backends.Systems.SystemSet>(), null!).Metrics.First();
        var selector = SeriesSelector.Parse($"quorate_system_depth{{system=\"{system.Name}\",source=\"queue:mail\"}}");
        Assert.Equal(1, Assert.Single(depth.Select(selector!)).Value);

        Task DepthsAsync(params string[] expected) => system.UntilAsync(async () =>
        {
            var lines = (await gateways.Plain.Api.GetAsync("/metrics")).Text.Split('\n')
                .Where(line => line.StartsWith("quorate_system_depth{", StringComparison.Ordinal) && line.Contains(system.Name));
            var series = lines.Select(line => $"{line.Split("source=\"")[1].Split('"')[0]} {line.Split("} ")[1].Split(' ')[0]}");
            return series.Order(StringComparer.Ordinal).SequenceEqual(expected);
        });
    }

    [RedisFact]
    public Task ASidekiqQueue_TakesWholeJobs_AndNothingElse() => TakesJobsAsync(
        "sidekiq:mail", "queue:mail", SidekiqJob, """{"jid":"1","class":"Send"}""", "queue:video",
        "SADD queues mail video", "MSET stat:processed 0 stat:failed 0");

    [RedisFact]
    public Task ACeleryQueue_TakesWholeTasks_AndNothingElse() => TakesJobsAsync(
        "celery:mail", "mail", CeleryTask, """{"body":"e30=","headers":{"id":"1","task":"send"}}""", "video",
        "SADD _kombu.binding.celery mail::mail video::video");

    [RedisFact]
    public async Task CeleryQueues_AreRecognized_WhateverTheirSeparatorAndExchangeType()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync(
            "SADD", "_kombu.binding.tasks", @"feed.#:^feed\..*?$:feeds", "a-b||a-b", @"c.*__^c\..*?[^\.]$__video", "x/y/z/odd");
        string[] lists = ["feeds", "feeds:3", "a-b|6", "video__9", "odd", "odd/3"];
        await redis.SayAsync([.. lists.Select(list => $"RPUSH {list} 1")]);
        await using var queue = await AttachedQueue.AddAsync(gateways, "", [redis]);

        Assert.Equal(
            [("celery:a-b", 1), ("celery:feeds", 2), ("celery:odd", 2), ("celery:video", 1)],
            (await queue.System.RowsAsync<SystemQueue>()).Select(row => (row.Name, row.Depth)));
        await RefusesAsync(queue.System, lists);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Queues_BeyondTheLimitOfARegistry_StayGuarded()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", "for i = 1, 40000 do redis.call('SADD', 'queues', 't' .. i) end", 0);
        var lists = Enumerable.Range(1, 12).Select(number => $"queue:t{number}").ToArray();
        await redis.SayAsync([.. lists.Select(list => $"RPUSH {list} junk"), "MSET stat:processed 0 stat:failed 0"]);
        await using var queue = await AttachedQueue.AddAsync(gateways, "", [redis]);

        Assert.Contains(queue.System.Watch.View.Gaps, gap => gap.Why == "Only 20000 queues of Sidekiq are listed.");
        await RefusesAsync(queue.System, lists);
    }

    [RedisFact]
    public async Task AList_WhoseRegistryIsDeniedOrMissing_IsGuardedByItsContent()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SADD queues mail", $"RPUSH queue:mail {SidekiqJob}", "RPUSH queue:plain 1", "SADD rq:queues odd", "RPUSH rq:queue:a 1");
        await redis.ExecuteAsync("RPUSH", "mail", CeleryTask);
        await redis.SayAsync("ACL SETUSER limited on >secret +@all ~queue:* ~mail ~rq:*");
        await using var system = await Fronted.AddAsync(gateways, $"redis://limited:secret@{redis.Address}?{AttachedQueue.Allow}");

        await RefusesAsync(system, "queue:mail", "mail", "rq:queue:a");
        await system.ActAsync(SystemActions.Publish, "queue:plain", new(Value: "x"));
    }

    [RedisFact]
    public async Task ABullMqQueue_StaysGuarded_WithoutItsMarker_AndUnderADeepPrefix()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("HSET app:mail:meta version bullmq:6.0.0", "RPUSH app:mail:wait 1");
        await using var queue = await AttachedQueue.AddAsync(gateways, "app:mail", [redis]);
        await queue.RowAsync(jobs => jobs.Ready == 1);
        await redis.SayAsync("SET app:mail:meta corrupt", "ACL SETUSER quorate -scan");
        await queue.System.RowsAsync<SystemQueue>(rows => rows is []);
        await redis.SayAsync("HSET a:b:c:d:e:f:g:h:i:j:k:meta version bullmq:6.0.0", "RPUSH a:b:c:d:e:f:g:h:i:j:k:wait 1");

        await RefusesAsync(queue.System, "app:mail:wait", "a:b:c:d:e:f:g:h:i:j:k:wait");
    }

    private static async Task RefusesAsync(Fronted system, params string[] lists)
    {
        foreach (var list in lists)
        {
            Assert.Contains("belongs to", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Publish, list, new(Value: "{}")));
            Assert.Contains("belongs to", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Replay, list, new(To: "other")));
        }
    }

    private async Task TakesJobsAsync(string name, string list, string job, string incomplete, string sibling, params string[] registry)
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(registry);
        await redis.ExecuteAsync("RPUSH", "parked", job, incomplete);
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?{AttachedQueue.Allow}");

        await system.ActAsync(SystemActions.Publish, list, new(Value: job));
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Publish, list, new(Value: incomplete));
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Replay, "parked", new(To: list));
        await system.ActAsync(SystemActions.Replay, "parked", new(To: list, Count: 1));
        await system.RowAsync<SystemQueue>(name, row => row.Jobs is { Ready: 2, ReadOnlyReason: null });

        await RefusesAsync(system, list);
        await system.ActAsync(SystemActions.Replay, list, new(To: sibling));
        Assert.Equal("2", await redis.SayAsync($"LLEN {sibling}"));
    }
}
