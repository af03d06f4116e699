using Quorate.Gateway.Backends;
using Quorate.Gateway.Consortium;
using Quorate.Gateway.Operations;
using Quorate.Server;

namespace Quorate.Gateway;

/// <summary>Everything that the gateway offers: the features of the server, and those of each module.</summary>
public static class GatewayFeatures
{
    internal static readonly GatewayModule[] Modules = [new ConsortiumModule(), new BackendsModule(), new OperationsModule()];

    /// <summary>Registers the features with their routes, problems, live topics and instruments. Call it after <c>AddCluster</c>.</summary>
    public static WebApplicationBuilder AddFeatures(this WebApplicationBuilder builder) => builder.AddFeatures(Modules);
}
