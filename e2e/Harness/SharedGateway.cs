// The classes without a browser form one collection, because several of them pack or publish the same projects. Each of the three
// collections keeps about one core busy, so xunit.runner.json runs one collection for every two cores.
[assembly: CollectionBehavior(CollectionBehavior.CollectionPerAssembly)]

// The shared fixtures start a browser, so a plain `dotnet test` leaves out this project.
[assembly: AssemblyTrait("Category", "Server")]

namespace Quorate.EndToEnd.Harness;

/// <summary>One gateway for a collection or a class. Each test uses names of its own and leaves three healthy voters.</summary>
public class SharedGateway : IAsyncLifetime
{
    internal Gateway Gateway { get; private set; } = null!;

    public async Task InitializeAsync() => Gateway = await StartAsync();

    public async Task DisposeAsync() => await Gateway.DisposeAsync();

    /// <summary>Tests compare the leader before and after a step, so a stall must not cause an election.</summary>
    private protected virtual Task<Gateway> StartAsync() => Gateway.StartAsync("--Cluster:ElectionTimeoutMs=3000-4000");
}

/// <summary>With the default authentication, so sign-in is required.</summary>
public sealed class SignInGateway : SharedGateway
{
    private protected override Task<Gateway> StartAsync() => Gateway.StartAsDeliveredAsync();
}

/// <summary>The same in a process of its own.</summary>
public sealed class FreezableGateway : SharedGateway
{
    private protected override Task<Gateway> StartAsync() => Gateway.StartAsDeliveredAsync(Gateway.OwnProcess);
}

/// <summary>With an archive that is written five times a second.</summary>
public sealed class ArchivingGateway : SharedGateway
{
    private protected override Task<Gateway> StartAsync() =>
        Gateway.StartAsync(["--Archive:Enabled", "true", "--Archive:IntervalMs", "200"]);
}

/// <summary>On a port outside the ephemeral range, where another process could take it between a kill and the restart.</summary>
public sealed class RestartableGateway : SharedGateway
{
    private protected override Task<Gateway> StartAsync() => Gateway.StartAsync(Gateway.OwnProcess, "--urls", $"http://127.0.0.1:{FreePort.Next()}");
}

/// <summary>Tests that share one gateway and one browser.</summary>
[CollectionDefinition(Name)]
public sealed class SharedCollection : ICollectionFixture<SharedGateway>, ICollectionFixture<Chromium>
{
    public const string Name = "one gateway for all";
}

/// <summary>Tests that break things: they share a browser, and each test or class runs a gateway of its own.</summary>
[CollectionDefinition(Name)]
public sealed class OwnGatewayCollection : ICollectionFixture<Chromium>
{
    public const string Name = "a gateway each";
}
