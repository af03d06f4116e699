using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Tests.Systems;
using Quorate.Server.Platform.Safeguards;
using static Quorate.Contracts.SystemActions;

namespace Quorate.Gateway.Tests.Access.Leaks;

/// <summary>
/// The team red may manage a whole Redis, but may read only some payloads. It tries to move blue's content into view. What red can read
/// afterwards is the judge: after an action that it may run, it reads nothing, and after one that only an administrator may run, it does.
/// </summary>
[Collection(GuardedFixture.Servers)]
public sealed class ContentMoveTests(GuardedFixture gateways)
{
    private const string Secret = "zqsecret";
    private const string Job = $$"""
        "class":"Mail","args":["{{Secret}}"],"tags":["{{Secret}}"],"created_at":1700000000.5
        """;

    private const string Celery = $$"""
        {"body":"W10=","headers":{"task":"t","id":"{{Secret}}"},"properties":{"delivery_tag":"1","delivery_info":{} } }
        """;

    private static readonly string LongKey = "blue:" + new string('x', 600);
    private static readonly SystemActionRequest FirstJob = new() { Jobs = ["1"] };

    private static readonly Move[] Moves =
    [
        new(RenameKey, "blue:1", new(To: "red:1"), "red:", "keys/red:1", $"SET blue:1 {Secret}"),
        new(RenameKey, "blue:2", new(To: @"\x72ed:2"), "red:", "keys/red:2", $"SET blue:2 {Secret}"),
        new(RenameKey, "blue:", new(To: "red:3", Key: LongKey), "red:", "keys/red:3", $"SET {LongKey} {Secret}"),
        new(RenameKey, "blue:4", new(To: "blue:four"), "red:", "keys/blue:four", $"SET blue:4 {Secret}") { IsAllowed = true },
        new(RenameKey, "blue:5", new(To: "open:5"), "red:", "keys/open:5", $"SET blue:5 {Secret}") { IsInOtherSystem = true },
        new(Replay, "blue:6", new(To: "red:6"), "red:", "messages/red:6", $"RPUSH blue:6 {Secret}"),
        new(Replay, "blue:7", new(To: "open:7"), "red:", "messages/open:7", $"RPUSH blue:7 {Secret}") { IsInOtherSystem = true },
        new(Replay, "queue:a", new(To: "queue:red"), "sidekiq:red", "jobs/sidekiq:red", $"LPUSH queue:a {JobOf("a")}"),
        new(Replay, "queue:b", new(To: "queue:c"), "sidekiq:red", "jobs/sidekiq:c", $"LPUSH queue:b {JobOf("b")}") { IsAllowed = true },
        new(Replay, "blue:8", new(To: "red"), "celery:red", "jobs/celery:red", $"LPUSH blue:8 {Celery.Replace(" ", "")}"),
        new(RetryJobs, "sidekiq:d", FirstJob, "queue:d", "keys/queue:d", $"ZADD dead 1700000001 {JobOf("d")}"),
        new(RunJobs, "sidekiq:e", FirstJob, "queue:e", "keys/queue:e", $"ZADD schedule 4000000000 {JobOf("e")}"),
        new(EditJob, "sidekiq:f", FirstJob with { Value = "[]" }, "queue:f", "keys/queue:f", $"ZADD dead 1700000001 {JobOf("f")}"),
        new(AddJob, "sidekiq:g", FirstJob with { Value = "[]" }, "queue:g", "keys/queue:g", $"ZADD dead 1700000001 {JobOf("g")}"),
        new(AddJob, "sidekiq:h", new(Value: "[]") { JobName = "Mail" }, "queue:h", "keys/queue:h", $"ZADD dead 1700000001 {JobOf("h")}")
        {
            IsAllowed = true,
        },
        new(KillJobs, "own:sidekiq:k", FirstJob, "own:dead", "keys/own:dead", $"ZADD own:retry 4000000000 {JobOf("k")}"),
        new(RerunJobs, "bull:i", FirstJob, "bull:i:wait", "keys/bull:i:wait", $"HSET bull:i:1 name a opts {{}} data \"{Secret}\"")
        {
            IsAllowed = true,
        },
    ];

    [Fact]
    public void EveryActionThatMovesContent_IsTried()
    {
        var moving = ActionInfo.All.ToLookup(action => action.Declared.MovesTo != ContentDestination.None);

        Assert.Equal(moving[true].Select(action => action.Name).Order(), Moves.Select(move => move.Action).Distinct().Order());

        // Here 'to' is a position or a consumer. Any other destination receives content.
        Assert.Equal(
            [ResetOffsets, ClaimEntries, DeleteRecords],
            moving[false].Where(action => action.Reads("to")).Select(action => action.Name));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Content_NeverMovesIntoTheCallersView()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync([.. Moves.Select(move => move.Plant)]);
        await redis.SayAsync(
            "SADD queues red a b c d e f g h", "SADD _kombu.binding.red red\u0006\u0016\u0006\u0016red",
            "HSET bull:i:meta version bullmq:5.0.0", "ZADD bull:i:completed 1700000000000 1");
        var allow = string.Join(',', OperationGroups.Allowable("redis"));
        await using var system = await Fronted.AddAsync(
            gateways, $"redis://{redis.Address}?allow={allow}&payloads=granted&jobs=sidekiq:own");
        await using var other = await Fronted.AddAsync(gateways, $"redis://{redis.Address}/0?payloads=open");
        await using var otherDatabase = await Fronted.AddAsync(gateways, $"redis://{redis.Address}/1?payloads=open");
        await system.RowAsync<SystemQueue>("celery:red", _ => true);
        var role = $"{system.Name}-red";
        await gateways.Admin.PutRoleAsync(role, []);
        var token = await gateways.TokenAsync(role, role);
        var red = gateways.At(gateways.Plain, token);
        using var api = new ApiClient(gateways.Plain.Address, token: token);
        var faults = new List<string>();

        foreach (var move in Moves)
        {
            await GrantAsync(move.Readable);
            var route = $"{Routes.OfSystem(move.IsInOtherSystem ? other.Name : system.Name)}/{move.Route}";
            Assert.DoesNotContain(Secret, (await api.GetAsync(route)).Text);
            var denial = await Record.ExceptionAsync(() => ActAsync(red, move));
            if (denial is not null)
            {
                Assert.Contains("would reveal payloads", denial.Message);
                await ActAsync(gateways.Admin, move);
            }

            var isRead = (await api.GetAsync(route)).Text.Contains(Secret, StringComparison.Ordinal);
            if (move.IsAllowed != (denial is null) || move.IsAllowed == isRead)
            {
                faults.Add($"{move.Action} to {move.Route}: denied {denial is not null}, readable {isRead}");
            }
        }

        Assert.True(faults is [], string.Join('\n', faults));

        // The caller reads the source under the name of its job queue.
        await GrantAsync("sidekiq:");
        await ActAsync(red, new(Replay, "queue:red", new(To: "queue:a"), "", "", ""));

        Task GrantAsync(string readable) => gateways.Admin.PutRoleAsync(role,
        [
            new(AccessAreas.Systems, AccessLevels.Manage, $"{system.Name}/"),
            new(AccessAreas.Payloads, AccessLevels.Read, $"{system.Name}/{readable}"),
            new(AccessAreas.Systems, AccessLevels.Read, $"{other.Name}/open:"),
            new(AccessAreas.Systems, AccessLevels.Read, $"{otherDatabase.Name}/blue:f"),
        ]);

        async Task ActAsync(QuorateClient client, Move move)
        {
            var preview = await client.PreviewSystemActionAsync(system.Name, move.Action, move.Target, move.Request);
            await client.ActOnSystemAsync(
                system.Name, move.Action, move.Target, move.Request with { Preview = preview.Id }, "a test");
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task KafkaReplay_ToATopicThatAnotherSystemShows_IsDenied()
    {
        using var kafka = new StubKafka();
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Address}?allow=replay&payloads=none");
        await using var other = await Fronted.AddAsync(gateways, $"kafka://{kafka.Address}?payloads=open");
        await gateways.Admin.PutRoleAsync(system.Name,
            [new(AccessAreas.Systems, AccessLevels.Manage, system.Name), new(AccessAreas.Systems, AccessLevels.Read, $"{other.Name}/red")]);
        using var api = new ApiClient(gateways.Plain.Address, token: await gateways.TokenAsync(system.Name, system.Name));

        var answer = await api.PostAsync(
            Routes.OfSystem(system.Name, "previews", Replay, "blue"), JsonSerializer.Serialize(new { to = "red" }));

        Assert.Contains("would reveal payloads", answer.Text);
    }

    /// <summary>The safeguard maps keys to queues by their names alone. This compares it with each library's own layout.</summary>
    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task EveryKeyOfAJobQueue_IsKnownAsANameOfThatQueue()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            "SADD app:queues a", "SADD app-_kombu.binding.b b\u0006\u0016\u0006\u0016b", "SADD app:rq:queues app:rq:queue:c",
            "SADD {hangfire}:queues d", "SADD hf:queues e", "HSET bull:f:meta version bullmq:5.0.0", "SET bull:g:id 1",
            $"LPUSH app:queue:a {JobOf("a")}");
        await using var system = await Fronted.AddAsync(
            gateways, $"redis://{redis.Address}?jobs=sidekiq:app,celery:app-,rq:app:rq,hangfire:hf:");
        var libraries = typeof(JobLibraries).GetFields().Where(each => each.IsLiteral).Select(each => each.GetRawConstantValue());
        var rows = await system.RowsAsync<SystemQueue>(found => !libraries.Except(found.Select(row => row.Jobs?.Library)).Any());
        var catalog = (JobCatalog)system.Watch.Attached.Get<IJobCatalog>();
        var names = new SystemNames(system.Watch.View, system.Watch.MaskedConnection!, system.Watch.Picture.Rows);

        Assert.Empty(
            from layout in rows.Where(row => row.Jobs is not null).Select(row => catalog.Find(row.Name)!.Layout)
            from set in layout.Sets
            where !names.PossibleNamesOf(set.Key).Any(name => name.IsPrefix
                ? layout.Name.StartsWith(name.Name, StringComparison.Ordinal)
                : name.Name.StartsWith(layout.Name, StringComparison.Ordinal))
            select $"{set.Key} of {layout.Name}");
    }

    private static string JobOf(string queue) => $$"""{"jid":"1","queue":"{{queue}}",{{Job}}}""";

    /// <param name="Readable">The prefix of red's grant on payloads.</param>
    /// <param name="Route">Where the content arrives, below the system.</param>
    /// <param name="Plant">The command that stores blue's content.</param>
    private sealed record Move(
        string Action, string Target, SystemActionRequest Request, string Readable, string Route, string Plant)
    {
        public bool IsAllowed { get; init; }

        /// <summary>Whether red reads the destination through another system on the same server.</summary>
        public bool IsInOtherSystem { get; init; }
    }
}
