using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Quorate.Byzantine.Storage;
using Quorate.Client;
using Quorate.Core.StateMachine.Formats;
using Quorate.Gateway.Tests.Processes;
using Quorate.Tendermint.Founding;
using Xunit.Abstractions;

namespace Quorate.Gateway.Tests.Partitions;

/// <summary>Processes with the default timing recover from a partition that silently drops their packets.</summary>
[Collection(Alone.Name)]
[Trait("Category", "Slow")]
[Trait("Program", "Node")]
public sealed class HealedPartitionTests(ITestOutputHelper output) : IDisposable
{
    private const int ApiPort = 5080;

    private static readonly JsonElement One = JsonElement.Parse("1");

    /// <summary>TCP retransmits after 13 s and after 26 s, so an unreplaced connection loses another 12 s.</summary>
    private static readonly TimeSpan Cut = TimeSpan.FromSeconds(
        int.Parse(Environment.GetEnvironmentVariable("QUORATE_TEST_CUT_SECONDS") ?? "14", CultureInfo.InvariantCulture));

    /// <summary>Twice the promised time, for a busy machine.</summary>
    private static readonly TimeSpan Allowed = TimeSpan.FromSeconds(4);

    private readonly TempDirectory _directory = new();
    private readonly List<HttpClient> _clients = [];

    private string SecretFile => _directory.Sub("secret");

    public void Dispose()
    {
        _clients.ForEach(client => client.Dispose());
        _directory.Dispose();
    }

    [NetworkFact]
    public async Task NodesAndTheirGateway_AcceptWritesAgain()
    {
        await using var network = await TestNetwork.CreateAsync(6);
        await File.WriteAllTextAsync(SecretFile, "the secret of the nodes");
        var nodes = Enumerable.Range(1, 5).ToArray();
        var peers = string.Join(',', nodes.Select(node => $"n{node}={TestNetwork.AddressOf(node)}:7001"));
        foreach (var node in nodes)
        {
            network.Start(
                node, TestPrograms.Node, "--id", $"n{node}", "--listen", $"{TestNetwork.AddressOf(node)}:7001",
                "--peers", peers, "--data", _directory.Sub($"n{node}"), "--secret-file", SecretFile);
        }

        var gateway = StartGateway(
            network, 6, "--Auth:Mode=None", "--members", peers, $"--Cluster:SecretFile={SecretFile}");

        await AssertRecoversAsync(network, (key, cancel) => gateway.PutKeyAsync(key, One, cancellation: cancel));
    }

    [NetworkFact]
    public async Task ByzantineMembers_AcceptWritesAgain()
    {
        await using var network = await TestNetwork.CreateAsync(2);
        var file = _directory.Sub("genesis.json");
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var genesis = new Genesis("test", now, [Member(1), Member(2)], format: FormatTable.Newest);
        await File.WriteAllTextAsync(file, genesis.ToJson());
        var first = StartMember(1);
        StartMember(2, $"--Deployment:BootstrapNodes={TestNetwork.AddressOf(1)}:7401");

        await AssertRecoversAsync(network, (key, cancel) => first.PutKeyAsync(key, One, cancellation: cancel));

        GenesisMember Member(int host) => new($"m{host}", $"m{host} Ltd", MemberDirectory.Initialize(DataOf(host)), 1);

        QuorateClient StartMember(int host, params string[] settings) => StartGateway(
            network,
            host,
            [
                "--Auth:Mode=None", $"--Consensus:Genesis={file}",
                $"--Deployment:Listen={TestNetwork.AddressOf(host)}:7401", .. settings,
            ]);
    }

    [NetworkFact]
    public async Task RegionAndReadReplica_ReceiveDocumentsAgain()
    {
        await using var network = await TestNetwork.CreateAsync(3);
        await File.WriteAllTextAsync(SecretFile, "the secret of the regions");
        var certificates = _directory.Sub("certs");
        var address = $"{TestNetwork.AddressOf(1)}";
        await LocalServer.RunAsync(
            "dotnet", TestPrograms.Node, "certs", "--out", certificates, "--regions", "eu,us", "--gateways", address);
        network.Variables["SSL_CERT_FILE"] = Path.Combine(certificates, address, "ca.crt");
        var source = $"https://{address}:5443";
        var tokenFile = Path.Combine(DataOf(1), "admin-token");
        StartGateway(
            network,
            1,
            [
                .. Region(1, "eu", 2, "us"), "--urls", $"http://127.0.0.1:{ApiPort};{source}",
                $"--Gateway:Tls={Path.Combine(certificates, address)}", "--FaultInjection:Enabled=false",
            ]);
        var us = StartGateway(network, 2, [.. Region(2, "us", 1, "eu"), "--Auth:Mode=None"]);
        await Eventually.HoldsAsync(() => File.Exists(tokenFile));
        var token = (await File.ReadAllTextAsync(tokenFile)).Trim();
        var eu = Connect(network, 1, token);
        network.Start(
            3, TestPrograms.Gateway, "--follow", source, "--follower", "f1", "--data", DataOf(3),
            "--urls", $"http://127.0.0.1:{ApiPort}", $"--Replication:TokenFile={tokenFile}");
        var replica = Connect(network, 3, token);
        await UntilSuccessAsync(_ => eu.CreateCollectionAsync("orders"));
        var written = new HashSet<string>();

        await AssertRecoversAsync(network, async (key, cancel) =>
        {
            if (!written.Contains(key))
            {
                await eu.PutDocumentAsync("orders", key, One, cancellation: CancellationToken.None);
                written.Add(key);
            }

            await us.GetDocumentAsync("orders", key, cancel);
            await replica.GetDocumentAsync("orders", key, cancel);
        });

        string[] Region(int host, string name, int otherHost, string other) =>
        [
            $"--Regions:Self={name}", "--Regions:Coordinator=eu", $"--Regions:SecretFile={SecretFile}",
            $"--Regions:Listen={TestNetwork.AddressOf(host)}:7100", $"--Regions:Tls={Path.Combine(certificates, name)}",
            $"--Regions:Peers={other}=https://{TestNetwork.AddressOf(otherHost)}:7100",
        ];
    }

    private static async Task UntilSuccessAsync(Func<CancellationToken, Task> operation)
    {
        using var deadline = new CancellationTokenSource(Eventually.Deadline);
        while (await Record.ExceptionAsync(() => operation(deadline.Token)) is { } error)
        {
            Assert.False(deadline.IsCancellationRequested, $"No success within {Eventually.Deadline}: {error}");
            await Task.Delay(50, CancellationToken.None);
        }
    }

    /// <param name="operation">Takes a key, and succeeds only if the hosts reach each other.</param>
    private async Task AssertRecoversAsync(TestNetwork network, Func<string, CancellationToken, Task> operation)
    {
        await UntilSuccessAsync(cancel => operation("before", cancel));

        await network.CutAsync();
        using var cut = new CancellationTokenSource(Cut);
        Assert.NotNull(await Record.ExceptionAsync(() => operation("during", cut.Token)));
        await Task.Delay(Timeout.Infinite, cut.Token).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await network.HealAsync();

        var sinceHeal = Stopwatch.StartNew();
        await UntilSuccessAsync(cancel => operation("after", cancel));
        var recovery = sinceHeal.Elapsed;
        output.WriteLine($"Recovered {recovery.TotalSeconds:0.00} s after a cut of {Cut.TotalSeconds} s.");
        Assert.InRange(recovery, TimeSpan.Zero, Allowed);
    }

    private string DataOf(int host) => _directory.Sub($"gateway{host}");

    private QuorateClient StartGateway(TestNetwork network, int host, params string[] settings)
    {
        string[] urls = settings.Contains("--urls") ? [] : ["--urls", $"http://127.0.0.1:{ApiPort}"];
        network.Start(
            host,
            [
                TestPrograms.Gateway, "--data", DataOf(host), "--Archive:Enabled=false",
                "--Gateway:WarmUpConsole=false", .. urls, .. settings,
            ]);
        return Connect(network, host, token: null);
    }

    private QuorateClient Connect(TestNetwork network, int host, string? token)
    {
        _clients.Add(network.CreateClient(host, ApiPort));
        return new QuorateClient(_clients[^1], token);
    }
}
