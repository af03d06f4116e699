using Quorate.Gateway.Adapters;
using Quorate.Gateway.Browsing;
using Quorate.Gateway.DataApi;
using Quorate.Gateway.Etcd;
using Quorate.Gateway.Kafka;
using Quorate.Gateway.Kafka.Worker;
using Quorate.Gateway.Redis;
using Quorate.Gateway.Streaming;
using Quorate.Gateway.Systems;

namespace Quorate.Gateway;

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
