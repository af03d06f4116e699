using Quorate.Client;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>One node that requires a token. Only tests of commands use it, so they may fill it and list everything.</summary>
public sealed class CommandGateway : IAsyncLifetime
{
    public const string Name = "one node for commands";

    private HttpClient _http = null!;

    public ClusterFixture Gateway { get; private set; } = null!;

    public QuorateClient Client => new(_http, Gateway.Token);

    public async Task InitializeAsync()
    {
        Gateway = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Cluster:Embedded:Nodes=1");
        _http = Connect(Gateway.Address);
    }

    public Task DisposeAsync()
    {
        _http.Dispose();
        return Gateway.DisposeAsync();
    }

    private static HttpClient Connect(Uri address) => new() { BaseAddress = address };
}

[CollectionDefinition(CommandGateway.Name)]
public sealed class CommandCollection : ICollectionFixture<CommandGateway>;

public abstract class CommandTestBase(CommandGateway fixture) : IDisposable
{
    private protected Shell Shell { get; } = new(fixture.Gateway);

    protected QuorateClient Client => fixture.Client;

    protected ApiClient Api => fixture.Gateway.Api;

    public void Dispose()
    {
        Shell.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected Task<Shell.Outcome> RunAsync(string lines) => fixture.Gateway.QuorateAsync(lines);

    /// <summary>The output of commands that must succeed.</summary>
    protected async Task<string> OutputOfAsync(string lines) => (await RunAsync(lines)).Succeeded();
}
