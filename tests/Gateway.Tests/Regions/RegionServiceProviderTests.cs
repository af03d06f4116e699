using Microsoft.Extensions.DependencyInjection;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Regions;

public sealed class RegionServiceProviderTests
{
    [Fact]
    public void Region_SharesEveryServiceThatItDoesNotRegister_AndDisposesOnlyItsOwn()
    {
        using var process = new ServiceCollection().AddSingleton<ProcessWide>().AddSingleton<Regional>().BuildServiceProvider();
        var container = RegionServiceProvider.Build(new ServiceCollection().AddSingleton<Regional>(), process);
        var region = new RegionServiceProvider(container, process);

        var (own, shared) = (region.GetRequiredService<Regional>(), process.GetRequiredService<ProcessWide>());

        Assert.NotSame(process.GetRequiredService<Regional>(), own);
        Assert.Same(own, own.Services.GetRequiredService<Regional>());
        Assert.Same(shared, own.Shared);
        Assert.Same(shared, region.GetRequiredService<ProcessWide>());
        Assert.Empty(region.GetServices<ProcessWide>());
        container.Dispose();
        Assert.Equal((true, false), (own.IsDisposed, shared.IsDisposed));
    }

    private class ProcessWide : IDisposable
    {
        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }

    private sealed class Regional(ProcessWide shared, IServiceProvider services) : ProcessWide
    {
        public ProcessWide Shared => shared;

        public IServiceProvider Services => services;
    }
}
