using System.Text.Json;

namespace Quorate.Client.Tests.Methods;

/// <summary>One gateway with three nodes, sign-in and an archive that is written promptly.</summary>
public sealed class MethodGateway : IAsyncLifetime
{
    public const string Name = "a gateway for the client's methods";

    public ClusterFixture Gateway { get; private set; } = null!;

    public HttpClient Http { get; } = new();

    public async Task InitializeAsync()
    {
        Gateway = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Archive:IntervalMs=250");
        Http.BaseAddress = Gateway.Address;
    }

    public Task DisposeAsync()
    {
        Http.Dispose();
        return Gateway.DisposeAsync();
    }
}

[CollectionDefinition(MethodGateway.Name)]
public sealed class MethodCollection : ICollectionFixture<MethodGateway>;

/// <summary>Gives each test an administrator's client and a name that no other test uses.</summary>
[Collection(MethodGateway.Name)]
public abstract class MethodTestBase(MethodGateway shared)
{
    protected static readonly JsonElement One = JsonElement.Parse("1");
    protected static readonly JsonElement Two = JsonElement.Parse("2");

    protected ClusterFixture Gateway => shared.Gateway;

    protected QuorateClient Client { get; } = new(shared.Http, shared.Gateway.Token);

    protected string Name { get; } = $"n{Guid.NewGuid():N}";

    protected static async Task RejectedAsync(string code, Task call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<QuorateException>(() => call)).Code);
}
