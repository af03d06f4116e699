using Quorate.Gateway.Systems;

namespace Quorate.Gateway;

/// <summary>The attached Redis, Kafka and etcd systems.</summary>
internal sealed class BackendsModule : GatewayModule
{
    public override void AddToRegion(IServiceCollection services) => services
        .AddSystems();
}
