namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// Resolves a service from a region's container, or from the process if the region does not register it. Regions therefore share every process-wide
/// service without a list of such services. Each container disposes only the services that it created.
/// </summary>
/// <remarks><c>IEnumerable&lt;T&gt;</c> always comes from the region, so a region never runs the process's hosted services or topics.</remarks>
internal sealed class RegionServiceProvider(IServiceProvider region, IServiceProvider process) : IServiceProvider
{
    /// <summary>Builds a region's container. Constructors and factories in it can request the services of the process.</summary>
    public static ServiceProvider Build(IServiceCollection services, IServiceProvider process)
    {
        IServiceCollection linked = new ServiceCollection();
        foreach (var service in services)
        {
            var create = service.ImplementationFactory
                ?? (service.ImplementationType is { } type ? provider => ActivatorUtilities.CreateInstance(provider, type) : null);
            linked.Add(create is null ? service : new(service.ServiceType, own => create(new RegionServiceProvider(own, process)), service.Lifetime));
        }

        return linked.BuildServiceProvider();
    }

    public object? GetService(Type serviceType)
    {
        if (serviceType == typeof(IServiceProvider))
        {
            return this;
        }

        // ActivatorUtilities asks this service which constructor it can call. The process registers every type that a region does.
        var own = serviceType == typeof(IServiceProviderIsService) ? null : region.GetService(serviceType);
        return own ?? process.GetService(serviceType);
    }
}
