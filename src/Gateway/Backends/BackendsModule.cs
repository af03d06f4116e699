using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Browsing;
using Quorate.Gateway.Backends.DataApi;
using Quorate.Gateway.Backends.Etcd;
using Quorate.Gateway.Backends.Kafka;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Gateway.Backends.Redis;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Streaming;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server;

namespace Quorate.Gateway.Backends;

/// <summary>The attached Redis, Kafka and etcd systems.</summary>
internal sealed class BackendsModule : GatewayModule
{
    public override void AddToProcess(WebApplicationBuilder builder) => builder.Services
        .ConfigureHttpJsonOptions(json => json.SerializerOptions.Converters.Add(new SchemaChoiceConverter()))
        .AddSingleton(provider => new KafkaSupervisor(
            WorkerCommand.Find, RealTime.Clock, provider.GetRequiredService<ILogger<KafkaSupervisor>>()));

    public override void AddToRegion(IServiceCollection services) => services
        .AddSingleton<SharedStamps>()
        .AddSingleton<IBackend, RedisBackend>()
        .AddSingleton<IBackend, KafkaBackend>()
        .AddSingleton<IBackend, EtcdBackend>()
        .AddBrowsing()
        .AddSystems()
        .AddSystemData()
        .AddRecords();
}
