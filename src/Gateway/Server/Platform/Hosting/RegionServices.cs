namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// What the features have for each region that this process serves. The first region's services are those of the process; each other region has some of its
/// own, so that whatever a handler asks for belongs to the region that its request names.
/// </summary>
/// <param name="first">The services of the process.</param>
/// <param name="create">Makes those of another region.</param>
public sealed class RegionServices(RegionSet regions, IServiceProvider first, Func<Region, ServiceProvider> create) : BackgroundService, IAsyncDisposable
{
    private readonly Dictionary<string, Lazy<ServiceProvider>> _others = regions.Served.Skip(1).ToDictionary(region => region.Id, region => new Lazy<ServiceProvider>(() => create(region)), StringComparer.Ordinal);

    public IServiceProvider Of(Region region) => _others.TryGetValue(region.Id, out var services) ? new RegionServiceProvider(services.Value, first) : first;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var service in Hosted())
        {
            await service.StartAsync(cancellationToken);
        }

        await base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(Hosted().Select(service => service.StopAsync(cancellationToken)));
        await base.StopAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var services in _others.Values.Where(services => services.IsValueCreated))
        {
            await services.Value.DisposeAsync();
        }

        Dispose();
    }

    /// <summary>Ends when one of them fails, which the host then treats as it does with its own.</summary>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var running = Hosted().OfType<BackgroundService>().Select(service => service.ExecuteTask!).ToList();
        while (running.Count > 0)
        {
            var ended = await Task.WhenAny(running);
            running.Remove(ended);
            await ended;
        }
    }

    private IEnumerable<IHostedService> Hosted() => _others.Values.SelectMany(services => services.Value.GetServices<IHostedService>());
}
