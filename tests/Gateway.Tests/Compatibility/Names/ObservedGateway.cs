using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json;
using Confluent.Kafka;
using Quorate.Gateway.Tests.Access;

namespace Quorate.Gateway.Tests.Compatibility.Names;

/// <summary>A gateway with every feature in use, so that it reads each of its settings and exports a series of each metric.</summary>
public sealed class ObservedGateway : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-names-");
    private readonly OpenIdProvider _provider = new(FreePort.Next());
    private readonly MockKafka _kafka = new("orders", "orders.dlq");
    private readonly TcpListener _silentRedis = new(IPAddress.Loopback, 0);
    private RedisServer? _redis;
    private RedisServer? _replica;
    private CompatibilityGateway _gateway = null!;
    private CompatibilityGateway? _byzantine;

    public IServiceProvider Services => _gateway.Services;

    public string DataDirectory => _directory.FullName;

    public HttpClient Http { get; private set; } = null!;

    /// <summary>A second gateway, for the settings and series that only Byzantine mode has.</summary>
    public HttpClient Byzantine { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        await _provider.StartAsync();
        _silentRedis.Start();
        await _kafka.Producer.ProduceAsync("orders", new() { Value = [1] });
        using (var reader = new ConsumerBuilder<string, string>(new ConsumerConfig { BootstrapServers = _kafka.Hosts, GroupId = "billing" }).Build())
        {
            reader.Commit([new("orders", 0, 0)]);
        }

        if (RedisServer.IsInstalled)
        {
            _redis = await RedisServer.StartAsync("maxmemory 64mb");
            _replica = await RedisServer.StartAsync($"replicaof 127.0.0.1 {_redis.Port}");
            await _redis.SayAsync("HSET bull:mail:meta version bullmq:5.0.0");
        }

        _gateway = await CompatibilityGateway.StartAsync(
            DataDirectory,
            TimeProvider.System,
            SettingRecorder.Argument,
            "--Regions:Embedded=eu,us",
            "--Replication:Followers=reader",
            "--Archive:Enabled=false",
            $"--ConnectionStrings:Redis={_silentRedis.LocalEndpoint}",
            $"--Systems:kafka=kafka://{_kafka.Hosts}?groups=billing",
            $"--Systems:redis=redis://{_redis?.Address ?? $"{_silentRedis.LocalEndpoint}"}",
            $"--Auth:Oidc:Authority={_provider.Address}",
            $"--Auth:Oidc:ClientId={OpenIdProvider.Client}",
            $"--Auth:Jwt:Authority={_provider.Address}",
            "--Auth:Jwt:Audience=api",
            "--Auth:Groups:shop=viewer");
        await _gateway.AwaitQuorumAsync();
        Http = _gateway.Browser();
        Http.DefaultRequestHeaders.Authorization = new("Bearer", _gateway.Token);
        await UseAsync(_gateway.Api(_gateway.Token));
        await FailRunAsync(new Quorate.Client.QuorateClient(Http));
        if (!Needs.IsLinux)
        {
            // The tests that need Byzantine mode are skipped.
            return;
        }

        var keyFile = Path.Combine(DataDirectory, "anchor.key");
        await File.WriteAllTextAsync(keyFile, new string('1', 64));
        _byzantine = await CompatibilityGateway.StartAsync(
            Path.Combine(DataDirectory, "byzantine"),
            TimeProvider.System,
            SettingRecorder.Argument,
            $"--Anchoring:Url=http://{_silentRedis.LocalEndpoint}",
            "--Anchoring:ChainId=31337",
            $"--Anchoring:KeyFile={keyFile}",
            "--Deployment:Mode=P2P",
            "--Consensus:Algorithm=PoS",
            "--Archive:Enabled=false",
            "--Auth:Mode=None");
        Byzantine = _byzantine.Browser();
        await OpenLinkAsync(new Quorate.Client.QuorateClient(Byzantine));
    }

    /// <summary>Some series exist only while changes travel between regions.</summary>
    public async Task ChangeDocumentAsync() =>
        (await Http.PutAsJsonAsync($"/api/v1/collections/orders/docs/{Guid.NewGuid()}", new { value = 1 })).EnsureSuccessStatusCode().Dispose();

    /// <summary>Rates need two polls, and the hit ratio needs a lookup between them.</summary>
    public async Task PollRedisAsync()
    {
        await (_redis?.SayAsync("GET missing") ?? Task.CompletedTask);
        ((Backends.Systems.SystemSet)Services.GetService(typeof(Backends.Systems.SystemSet))!).Require("redis").Refresh();
    }

    public async Task DisposeAsync()
    {
        await (_byzantine?.DisposeAsync() ?? default);
        await _gateway.DisposeAsync();
        await _provider.DisposeAsync();
        await (_replica?.DisposeAsync() ?? default);
        await (_redis?.DisposeAsync() ?? default);
        _kafka.Dispose();
        _silentRedis.Dispose();
        _directory.Delete(recursive: true);
    }

    /// <summary>The link has a lag only while a message waits.</summary>
    private static async Task OpenLinkAsync(Quorate.Client.QuorateClient client)
    {
        using var key = Quorate.Peers.Keys.PeerKey.Generate();
        var peer = new Quorate.Tendermint.Founding.Genesis("peer", 1, [new("alpha", "Alpha", $"{key.Id}")]);
        await client.PutQueueAsync("outbox", new QueueConfiguration());
        await client.EnqueueAsync("outbox", [new(JsonElement.Parse("1"))]);
        var motion = await client.ProposeMotionAsync(new(OpenLink: new("orders", JsonElement.Parse(peer.ToJson()), SourceQueue: "outbox")));
        await client.VoteOnMotionAsync(motion.Id, new(Member: "m2"));
        Assert.Equal(MotionStatuses.Passed, (await client.VoteOnMotionAsync(motion.Id, new(Member: "m3"))).Status);
    }

    private static async Task FailRunAsync(Quorate.Client.QuorateClient client)
    {
        await client.StartRunAsync("orders", new("first"));
        var task = await client.TakeTaskAsync("orders", new("worker-1", 600_000));
        await client.FailTaskAsync("orders", new(task!.FencingToken, "No stock.", Retry: false));
    }

    private async Task UseAsync(ApiClient api)
    {
        (await _gateway.Api(_provider.Sign("api", _provider.Claims)).GetAsync(Routes.Identity)).Ok();
        Answer[] writes =
        [
            await api.PutAsync("/api/v1/queues/mail", "{}"),
            await api.PostAsync("/api/v1/queues/mail/messages", """{"messages":[{"body":1}]}"""),
            await api.PutAsync("/api/v1/workflows/orders", """{"steps":[{"name":"charge"}]}"""),
            await api.PutAsync("/api/v1/cache/page:1", """{"value":1}"""),
            await api.PutAsync(
                Routes.AlertRule("pins-a-lock"), """{"severity":"info","advice":"None.","expression":"quorate_lock_held_seconds{lock=\"cron\"} > 60"}"""),
            await api.PostAsync("/api/v1/elections/scheduler/campaign", """{"candidate":"worker-1"}"""),
            await api.PostAsync("/api/v1/collections", """{"name":"orders"}"""),
            await api.PutAsync("/api/v1/procedures/answer", """{"source":"function run() { return 42; }"}"""),
            await api.PostAsync("/api/v1/procedures/answer/call", "{}"),
            await api.PutAsync("/api/v1/ledger/accounts/bank", """{"issuer":true}"""),
        ];
        Assert.All(writes, write => Assert.True(write.Status is HttpStatusCode.OK or HttpStatusCode.Created, write.Text));
    }
}
