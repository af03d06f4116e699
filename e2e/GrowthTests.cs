namespace Quorate.EndToEnd;

/// <summary>The sample application on its way from one process to three nodes, as docs/guides/embedding.md has it.</summary>
public sealed class GrowthTests : IDisposable
{
    private readonly TempDirectory _data = new();

    public void Dispose() => _data.Dispose();

    [Fact]
    public void Sample_hasAtMostFiftyLines()
    {
        var sample = File.ReadAllText(Path.Combine(Paths.Repository, "samples/Modes/Program.cs"));

        Assert.InRange(sample.Count('\n'), 1, 50);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task SingleNode_becomesThreeBehindAGateway_bySettingsAlone()
    {
        await BeginAloneAsync();
        await using var gateway = await Gateway.StartAsync("--Deployment:Mode", "Cluster", "--data", _data.Path, "--FaultInjection:Enabled", "true");
        await ThreeVoteAsync(gateway);
        await gateway.Client.ActOnNodeAsync("n1", "stop");

        Assert.Contains("b is completed; orders: 2, nodes: 3", await RunAsync("b", "--Deployment:Mode=Cluster", $"--ConnectionStrings:Quorate={gateway.Address}"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task SingleNode_becomesThreeProcesses_andOutlivesTheFirst()
    {
        await BeginAloneAsync();
        var ports = FreePort.Next(3);
        var members = string.Join(',', ports.Select((port, place) => $"n{place + 1}=127.0.0.1:{port}"));
        await using LocalServer first = Node(1), second = Node(2), third = Node(3);
        await Task.WhenAll(first.StartAgainAsync(), second.StartAgainAsync(), third.StartAgainAsync());
        await using var gateway = await Gateway.StartAsync("--members", members);
        await gateway.Client.AddMemberAsync(new("n2", second.Address));
        await gateway.Client.AddMemberAsync(new("n3", third.Address));
        await ThreeVoteAsync(gateway);
        first.Kill();

        Assert.Contains("b is completed; orders: 2, nodes: 3", await RunAsync("b", "--Deployment:Mode=Cluster", $"--Cluster:Members={members}"));

        LocalServer Node(int number) => new(
            "dotnet", ports[number - 1], [Paths.NodeAssembly, "--id", $"n{number}", "--listen", $"127.0.0.1:{ports[number - 1]}", "--peers", members, "--data", Path.Combine(_data.Path, $"n{number}")]);
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Extended")]
    public async Task Sample_runsInByzantineMode_bySettingsAlone()
    {
        string[] settings = ["--Deployment:Mode=P2P", "--Consensus:Algorithm=Byzantine"];

        Assert.Contains("do ship for a\na is completed; orders: 1, nodes: 4", await RunAsync("a", settings));
        Assert.Contains("b is completed; orders: 2, nodes: 4", await RunAsync("b", settings));
    }

    private static Task ThreeVoteAsync(Gateway gateway) => Deadlines.EventuallyAsync(async () => (await gateway.Client.GetClusterAsync()) is { HealthyVoters: 3, FaultTolerance: 1 }, "three nodes vote");

    private async Task BeginAloneAsync()
    {
        Assert.Contains("do ship for a\na is completed; orders: 1, nodes: 1", await RunAsync("a", "--Deployment:Mode=SingleNode"));
        Assert.DoesNotContain("do ", await RunAsync("a"));
    }

    private Task<string> RunAsync(string order, params string[] settings) =>
        LocalServer.RunAsync("dotnet", [Paths.Built("samples/Modes", "Modes"), $"--order={order}", $"--Cluster:DataDirectory={_data.Path}", .. settings]);
}
