namespace Quorate.ConsoleActions.Tests.Harness;

/// <summary>A real gateway with sign-in, which the tests of one class share.</summary>
public abstract class TestGateway(params string[] settings) : IAsyncLifetime
{
    private readonly HttpClient _http = new();

    public ClusterFixture Server { get; private set; } = null!;

    /// <summary>The data directory.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("quorate-console-").FullName;

    /// <param name="token">Null for the administrator's.</param>
    public QuorateClient Connect(string? token = null) => new(_http, token ?? Server.Token);

    public virtual async Task InitializeAsync()
    {
        Server = await ClusterFixture.StartAsync(
            ["--Auth:Mode=Tokens", $"--Cluster:DataDirectory={Folder}", .. settings]);
        _http.BaseAddress = Server.Address;
    }

    public virtual async Task DisposeAsync()
    {
        _http.Dispose();
        await Server.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
    }
}

public sealed class OneNode() : TestGateway("--Cluster:Embedded:Nodes=1");

public sealed class ThreeNodes() : TestGateway;

public sealed class TwoRegions() : TestGateway("--Regions:Embedded=eu,us", "--Regions:DeletionGuardMinimum=1");

public sealed class FourMembers() : TestGateway("--Consensus:Algorithm=PoS")
{
    // xUnit starts a fixture even if all of its tests are skipped.
    public override Task InitializeAsync() => Needs.IsLinux ? base.InitializeAsync() : Task.CompletedTask;

    public override Task DisposeAsync() => Needs.IsLinux ? base.DisposeAsync() : Task.CompletedTask;
}
