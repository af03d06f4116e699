using System.Reflection;
using System.Text.Json;
using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Tests.Systems;
using StackExchange.Redis;

namespace Quorate.Gateway.Tests.Access.Leaks;

/// <summary>
/// A gateway with two regions and attached systems, in which the teams <c>red</c> and <c>blue</c> each have an object of every kind.
/// Every name and every payload contains a mark that says whose it is and of what kind.
/// </summary>
public sealed partial class PlantedWorld : IAsyncLifetime
{
    public const string Red = "red";
    public const string Blue = "blue";

    public const string RedisSystem = "cache";
    public const string KafkaSystem = "events";
    public const string EtcdSystem = "config";

    /// <summary>Two independent Redis servers that disagree about the owner of a lock.</summary>
    public const string Pair = "pair";

    /// <summary>The Redis of <see cref="RedisSystem"/> with <c>payloads=none</c>.</summary>
    public const string Sealed = "sealed";

    /// <summary>Part of every payload in an attached system.</summary>
    public const string PayloadMark = "zqpayload";

    public static readonly string[] Teams = [Red, Blue];
    public static readonly string[] Systems = [RedisSystem, KafkaSystem, EtcdSystem, Pair];

    private readonly CancellationTokenSource _stop = new();
    private readonly List<RedisServer> _redis = [];
    private readonly StubKafka _kafka = new();
    private LocalEtcd _etcd = null!;
    private Task _publishing = Task.CompletedTask;

    public ClusterFixture Gateway { get; private set; } = null!;

    /// <summary>The names in attached systems.</summary>
    public HashSet<string> Names { get; } = [];

    /// <summary>The payloads in attached systems.</summary>
    public HashSet<string> Payloads { get; } = [];

    internal Receiver Notifications { get; } = new();

    internal RedisServer Redis => _redis[0];

    /// <summary>The reads that an administrator can make.</summary>
    internal ReadSweep Sweep { get; private set; } = null!;

    /// <summary>Part of every name and every payload of a team.</summary>
    public static string MarkOf(string team) => $"zq{team}";

    public static string NameOf(string team, string kind) => $"{team}.{MarkOf(team)}-{kind}";

    public async Task InitializeAsync()
    {
        if (LocalServer.WhyMissing(RedisServer.Program, "etcd", "etcdctl") is not null)
        {
            return;
        }

        _redis.AddRange(await Task.WhenAll(RedisServer.StartAsync(), RedisServer.StartAsync(), RedisServer.StartAsync()));
        _etcd = await LocalEtcd.StartAsync();
        _kafka.Grant(DocumentedPermissions.Systems, "Monitor depth and lag", "View messages and their timestamps", SystemActions.ResetOffsets);
        foreach (var team in Teams)
        {
            await PlantInRedisAsync(team);
            await PlantJobsAsync(team);
            await PlantFreeTextAsync(team);
            await PlantInKafkaAsync(team);
            await _etcd.SayAsync($"put {Name(team, "setting")} {Payload(team, "setting")}");
            await _etcd.LockAsync(Name(team, "lease"), Payload(team, "lease"));
        }

        _publishing = PublishAsync(Teams.ToDictionary(team => Name(team, "channel"), team => Payload(team, "message")));
        var locks = $"locks={string.Join(',', Teams.Select(team => NameOf(team, "l")))}";
        var redis = $"redis://{Redis.Address}?{locks}&queues=red.,blue.&allow={string.Join(',', OperationGroups.Allowable("redis"))}";
        Gateway = await ClusterFixture.StartAsync(
            "--Auth:Mode=Tokens", "--Auth:FailuresPerMinute=1000000", "--Regions:Embedded=eu,us", "--Archive:IntervalMs=200",
            $"--Alerts:Channels=hook webhook {Notifications.Address}hook info",
            $"--Systems:{RedisSystem}={redis}",
            $"--Systems:{Sealed}={redis}&payloads=none",
            $"--Systems:{Pair}=redis://{_redis[1].Address},{_redis[2].Address}?{locks}",
            $"--Systems:{KafkaSystem}=kafka://{_kafka.Address}?allow={string.Join(',', OperationGroups.Allowable("kafka"))}",
            $"--Systems:{EtcdSystem}=etcd://{_etcd.Hosts}?{locks}&allow=keys");
        LiftRequestBudgets();
        await PlantInClusterAsync();
        await AwaitAlertsAsync();
        Sweep = await ReadSweep.DiscoverAsync(this);
    }

    /// <summary>The token of a new account with a built-in role and further grants.</summary>
    public static async Task<string> TokenAsync(ClusterFixture gateway, string role, params AccessGrant[] grants)
    {
        var name = Guid.NewGuid().ToString("N");
        (await gateway.Api.PutAsync(Routes.Role(name), JsonSerializer.Serialize(new { grants }, ContractJson.Options))).Ok();
        (await gateway.Api.PutAsync(Routes.Account(name), $$"""{"roles":["{{role}}","{{name}}"]}""")).Ok();
        return (await gateway.Api.PostAsync($"{Routes.Account(name)}/tokens", "{}"))["token"].GetString()!;
    }

    public Task<string> TokenAsync(string role, params AccessGrant[] grants) => TokenAsync(Gateway, role, grants);

    public async Task DisposeAsync()
    {
        await _stop.CancelAsync();
        await _publishing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (Gateway?.DisposeAsync() ?? Task.CompletedTask);
        await Task.WhenAll(_redis.Select(server => server.DisposeAsync().AsTask()));
        await (_etcd?.DisposeAsync() ?? default);
        _kafka.Dispose();
        Notifications.Dispose();
        _stop.Dispose();
    }

    /// <summary>The gateway sends a system 20 requests per second, at which rate a sweep would take minutes.</summary>
    private void LiftRequestBudgets()
    {
        const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;
        foreach (var watch in Gateway.Service<SystemSet>().All)
        {
            var budget = typeof(SystemWatch).GetField("_budget", Private)!.GetValue(watch)!;
            budget.GetType().GetField("_requests", Private)!.SetValue(budget, new RequestRate(GatewayTime.WithoutBudgetWaits()));
        }
    }

    private string Name(string team, string kind)
    {
        Names.Add(NameOf(team, kind));
        return NameOf(team, kind);
    }

    private string Payload(string team, string kind)
    {
        var payload = $"{PayloadMark}-{MarkOf(team)}-{kind}";
        Payloads.Add(payload);
        return payload;
    }

    private async Task PlantInRedisAsync(string team)
    {
        var stream = Name(team, "stream");
        var group = Name(team, "readers");
        await Redis.SayAsync(
            $"SET {Name(team, "string")} {Payload(team, "string")}",
            $"HSET {Name(team, "hash")} {Payload(team, "field")} {Payload(team, "hash")}",
            $"RPUSH {Name(team, "backlog")} {Payload(team, "list")}",
            $"SADD {Name(team, "set")} {Payload(team, "member")}",
            $"ZADD {Name(team, "zset")} 1 {Payload(team, "ranked")}",
            $"XADD {stream} 1-1 {Payload(team, "attribute")} {Payload(team, "entry")}",
            $"XADD {stream} 2-1 unread {Payload(team, "entry")}",
            $"XGROUP CREATE {stream} {group} 0",
            $"XREADGROUP GROUP {group} {Name(team, "consumer")} COUNT 1 STREAMS {stream} >",
            $"SET {Name(team, "lock")} {Payload(team, "owner")} EX 3600",
            "CONFIG SET slowlog-log-slower-than 0",
            $"SISMEMBER {Name(team, "set")} {Payload(team, "argument")}",
            "CONFIG SET slowlog-log-slower-than -1");
        await _redis[1].SayAsync($"SET {Name(team, "lock-disputed")} {PayloadMark}-{MarkOf(team)}-first EX 3600");
        await _redis[2].SayAsync($"SET {Name(team, "lock-disputed")} {PayloadMark}-{MarkOf(team)}-second EX 3600");
    }

    /// <summary>Writes the two kinds of layout: Sidekiq keeps whole jobs in sets that all queues share, and BullMQ has a hash for each job.</summary>
    private async Task PlantJobsAsync(string team)
    {
        var queue = Name(team, "mail");
        var job = $$"""
            "class":"{{Name(team, "Mailer")}}","queue":"{{queue}}","args":["{{Payload(team, "arguments")}}"],"created_at":1700000000.5
            """;
        var failure = $$"""
            "error_class":"Error","error_message":"{{Payload(team, "error")}}","error_backtrace":["{{Payload(team, "trace")}}"],"failed_at":1700000001.5
            """;
        var bull = $"bull:{Name(team, "render")}";
        await Redis.SayAsync(
            $"SADD queues {queue}",
            $$"""ZADD dead 1700000001 {"jid":"1",{{job}},{{failure}}}""",
            $$"""ZADD retry 4000000000 {"jid":"2",{{job}},{{failure}}}""",
            $$"""ZADD schedule 4000000000 {"jid":"3",{{job}}}""",
            $$"""LPUSH queue:{{queue}} {"jid":"4",{{job}}}""",
            $"HSET {bull}:meta opts.maxLenEvents 10000 version bullmq:5.0.0",
            $"SET {bull}:id 3",
            $$"""HSET {{bull}}:1 name a opts {} data "{{Payload(team, "data")}}" failedReason {{Payload(team, "reason")}} finishedOn 1700000000000""",
            $$"""HSET {{bull}}:2 name a opts {} data 1 returnvalue "{{Payload(team, "result")}}" finishedOn 1700000000000""",
            $$"""HSET {{bull}}:3 name a opts {} data 1 finishedOn 1700000000000""",
            $"RPUSH {bull}:1:logs {Payload(team, "log")}",
            $"ZADD {bull}:failed 1700000000000 1",
            $"ZADD {bull}:completed 1700000000000 2 1700000000000 3");
    }

    private async Task PlantInKafkaAsync(string team)
    {
        var topic = Name(team, "topic");
        _kafka.Create(topic);
        _kafka.Groups[Name(team, "group")] = new(0);
        _kafka.Commits[(Name(team, "group"), topic, 0)] = 0;
        using var producer = new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = _kafka.Address }).Build();
        await producer.ProduceAsync(new TopicPartition(topic, 0), new()
        {
            Key = Payload(team, "key"),
            Value = Payload(team, "record"),
            Headers = [new Header("tenant", System.Text.Encoding.UTF8.GetBytes(Payload(team, "header")))],
        });
    }

    /// <summary>A channel keeps nothing, so its message is repeated.</summary>
    private async Task PublishAsync(Dictionary<string, string> messages)
    {
        await using var connection = await ConnectionMultiplexer.ConnectAsync($"{Redis.Address},connectTimeout=60000,asyncTimeout=60000");
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (await timer.WaitForNextTickAsync(_stop.Token))
        {
            await Task.WhenAll(messages.Select(each => connection.GetSubscriber().PublishAsync(RedisChannel.Literal(each.Key), each.Value)));
        }
    }

    /// <summary>Waits until the disputed locks, the failed jobs and the dead letters have led to notifications and an incident.</summary>
    private async Task AwaitAlertsAsync()
    {
        string[] rules = [ProblemKinds.SystemConflict, ProblemKinds.ReaderStuck, ProblemKinds.JobsFailed, ProblemKinds.DeadLetters];
        foreach (var rule in rules)
        {
            (await Gateway.Api.PutAsync(Routes.AlertRule(rule), """{"severity":"critical","advice":"Look.","forMs":0}""")).Ok();
        }

        foreach (var team in Teams)
        {
            var path = Routes.AlertOverride(ProblemKinds.QueueFull, AlertOverrideMatches.OneObject, NameOf(team, "own"));
            (await Gateway.Api.PutAsync(path, """{"threshold":95}""")).Ok();
        }

        var deep = """{"severity":"warning","advice":"Look.","expression":"quorate_system_depth > 0"}""";
        (await Gateway.Api.PutAsync(Routes.AlertRule("deep"), deep)).Ok();
        var pair = Gateway.Service<SystemSet>().Require(Pair);
        string[] kinds = ["lock-disputed", "topic", "backlog", "own"];
        await Eventually.HoldsAsync(async () =>
        {
            if (!pair.Picture.Rows[SystemFacets.Conflicts].Any())
            {
                pair.Refresh();
            }

            var notified = string.Concat(Notifications.Bodies("/hook"));
            return Teams.SelectMany(_ => kinds, NameOf).All(notified.Contains)
                && (await Gateway.Api.GetAsync(Routes.Incidents))["items"].GetArrayLength() > 0;
        });
    }
}
