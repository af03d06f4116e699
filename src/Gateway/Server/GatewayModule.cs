using Quorate.Server.Platform.Hosting;

namespace Quorate.Server;

/// <summary>An optional part of the gateway. The server calls these methods in order, and hosted services start in the order of their registration.</summary>
internal abstract class GatewayModule
{
    /// <summary>Registers services that run the cluster itself.</summary>
    public virtual void AddToCluster(WebApplicationBuilder builder, ClusterOptions cluster)
    {
    }

    /// <summary>Registers services that all regions of the process share.</summary>
    public virtual void AddToProcess(WebApplicationBuilder builder)
    {
    }

    /// <summary>Registers routes, and services of which each region gets its own instance.</summary>
    public abstract void AddToRegion(IServiceCollection services);

    /// <summary>Registers services that use the services of several regions.</summary>
    public virtual void AddAcrossRegions(WebApplicationBuilder builder)
    {
    }
}
