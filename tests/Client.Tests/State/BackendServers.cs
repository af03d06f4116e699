using Quorate.Client.Kafka;
using Quorate.Client.Redis;

namespace Quorate.Client.Tests;

/// <summary>What stands behind the backends: this process, a gateway with three nodes, librdkafka's cluster, and a redis-server.</summary>
public sealed class BackendServers : IAsyncLifetime
{
    private readonly MockKafka _kafka = new();
    private ClusterFixture _cluster = null!;
    private RedisServer? _redis;

    /// <summary>Every backend. Redis is left out where its tests would be skipped.</summary>
    public static TheoryData<string> All { get; } = RedisServer.IsInstalled
        ? [StateBackends.Memory, StateBackends.Cluster, StateBackends.Kafka, StateBackends.Redis]
        : [StateBackends.Memory, StateBackends.Cluster, StateBackends.Kafka];

    public Uri Gateway => _cluster.Address;

    public string Token => _cluster.Token!;

    public async Task InitializeAsync()
    {
        _cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens");
        if (All.Count == 4)
        {
            _redis = await RedisServer.StartAsync();
        }
    }

    public async Task DisposeAsync()
    {
        _kafka.Dispose();
        await _cluster.DisposeAsync();
        if (_redis is not null)
        {
            await _redis.DisposeAsync();
        }
    }

    public string ConnectionString(string name) => name switch
    {
        StateBackends.Cluster => $"http://{Token}@{Gateway.Authority}",
        StateBackends.Redis => $"redis://{_redis!.Address}",
        StateBackends.Kafka => _kafka.Log,
        _ => "memory://",
    };

    /// <summary>A backend as a process of its own would have it.</summary>
    public ISyncBackend Open(string name) => name switch
    {
        StateBackends.Memory => new MemorySyncBackend(),
        StateBackends.Cluster => new ClusterSyncBackend(new ClusterSyncOptions { GatewayUrl = _cluster.Address, AccessToken = Token, Timeout = TimeSpan.FromSeconds(30) }),
        StateBackends.Redis => new RedisSyncBackend(new RedisSyncOptions { ConnectionString = _redis!.Address, Timeout = TimeSpan.FromSeconds(30) }),
        StateBackends.Kafka => new KafkaSyncBackend(_kafka.Log),
        _ => throw new ArgumentOutOfRangeException(nameof(name)),
    };
}

[CollectionDefinition(Name)]
public sealed class BackendCollection : ICollectionFixture<BackendServers>
{
    public const string Name = "all backends";
}
