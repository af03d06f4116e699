namespace Quorate.ConsoleActions.Tests.Harness;

/// <summary>A test with an attached system, which has the test's <see cref="ConsoleTest.Name"/>.</summary>
public abstract class SystemTest(TestGateway gateway) : ConsoleTest(gateway)
{
    private readonly List<RedisServer> _servers = [];

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        if ((await Api.ListSystemsAsync()).Items.Any(system => system.Name == Name))
        {
            await Api.DeleteSystemAsync(Name);
        }

        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    /// <summary>Attaches a system, and waits for its first poll.</summary>
    protected async Task AttachAsync(string url, params string[] allowed)
    {
        await Api.PutSystemAsync(Name, $"{url}?allow={string.Join(',', allowed)}");
        await Eventually.HoldsAsync(
            async () => (await Api.ListSystemsAsync()).Items
                .Any(system => system.Name == Name && system.ReadAt is not null));
    }

    /// <summary>Starts a server that ends with the test.</summary>
    private protected async Task<RedisServer> StartRedisAsync(params string[] settings)
    {
        var server = await RedisServer.StartAsync(settings);
        _servers.Add(server);
        return server;
    }
}
