namespace Quorate.Gateway.Tests.Hosting;

/// <summary>A class fixture for tests that share a gateway with settings of their own.</summary>
public abstract class ConfiguredCluster(params string[] settings) : IAsyncLifetime
{
    public ClusterFixture Gateway { get; private set; } = null!;

    public async Task InitializeAsync() => Gateway = await ClusterFixture.StartAsync(settings);

    public Task DisposeAsync() => Gateway.DisposeAsync();
}
