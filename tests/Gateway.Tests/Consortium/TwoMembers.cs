using Quorate.Byzantine.Storage;
using Quorate.Client;
using Quorate.Core.StateMachine.Formats;
using Quorate.Tendermint.Founding;

namespace Quorate.Gateway.Tests.Consortium;

/// <summary>Two gateways that start from a genesis file and one bootstrap address, each with its own sign-in. Every block needs both.</summary>
public sealed class TwoMembers : LinuxFixture
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-members-").FullName;
    private readonly List<HttpClient> _clients = [];

    public Genesis Genesis { get; private set; } = null!;

    public ClusterFixture Alpha { get; private set; } = null!;

    public ClusterFixture Beta { get; private set; } = null!;

    public override async Task InitializeAsync()
    {
        var (file, first) = (Path.Combine(_directory, "genesis.json"), $"127.0.0.1:{FreePort.Next()}");
        Genesis = new Genesis("test", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), [Member("alpha", 3), Member("beta", 2)], format: FormatTable.Newest);
        await File.WriteAllTextAsync(file, Genesis.ToJson());
        var gateways = await Task.WhenAll(
            StartAsync("alpha", $"--Deployment:Listen={first}"), StartAsync("beta", "--Deployment:Listen=127.0.0.1:0", $"--Deployment:BootstrapNodes={first}"));
        (Alpha, Beta) = (gateways[0], gateways[1]);

        GenesisMember Member(string name, long weight) => new(name, $"{name} Ltd", MemberDirectory.Initialize(Path.Combine(_directory, name)), weight);

        Task<ClusterFixture> StartAsync(string name, params string[] settings) => ClusterFixture.StartAsync(
        [
            $"--Consensus:Genesis={file}", $"--Cluster:DataDirectory={Path.Combine(_directory, name)}", "--Deployment:DiscoveryInterval=200ms",
            "--Auth:Mode=Tokens", .. settings,
        ]);
    }

    /// <param name="token">Null: the administrator's.</param>
    public QuorateClient At(ClusterFixture gateway, string? token = null)
    {
        _clients.Add(new HttpClient { BaseAddress = gateway.Address });
        return new QuorateClient(_clients[^1], token ?? gateway.Token);
    }

    public override async Task DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await Task.WhenAll(Alpha.DisposeAsync(), Beta.DisposeAsync());
        Directory.Delete(_directory, recursive: true);
    }
}
