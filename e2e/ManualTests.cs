using System.Diagnostics;
using System.Text.RegularExpressions;
using Quorate.Client;

namespace Quorate.EndToEnd;

/// <summary>An operator's year by the manual: the commands of docs/operations as they stand there, but for ports and directories.</summary>
[Trait("Category", "Extended")]
public sealed partial class ManualTests : IAsyncLifetime
{
    private readonly TempDirectory _directory = new();
    private readonly Dictionary<string, NodeByManual> _nodes = [];
    private readonly Dictionary<string, int> _ports = [];
    private readonly string _manual = string.Concat(
        from page in (string[])["deploy", "membership", "backup", "disaster-recovery"]
        select File.ReadAllText(Path.Combine(Paths.Repository, $"docs/operations/{page}.md")));
    private GatewayProcess? _gateway;
    private HttpClient? _http;
    private QuorateClient? _client;

    private QuorateClient Client => _client!;

    private string GatewayData => Path.Combine(_directory.Path, "gateway");

    [TerminalFact]
    public async Task Commands_OfTheManual_InstallReplaceAddMoveUpgradeRemoveAndRestore()
    {
        // Install.
        var first = Command("quorate-node --id n1");
        foreach (var id in (string[])["n1", "n2", "n3"])
        {
            Start(id, first);
        }

        await StartGatewayAsync(Command("dotnet run --project src/Gateway -- --members"));
        await PutAsync("installed");
        await AgreeAsync();

        // A disk is replaced: nothing but starting the node.
        await _nodes["n2"].KillAsync();
        Directory.Delete(Path.Combine(_directory.Path, "n2"), recursive: true);
        Start("n2", first);
        await VotersAsync("n1", "n2", "n3");
        await PutAsync("replaced");
        await AgreeAsync();

        // Add a node.
        Assert.Contains("\"id\":\"n4\"", await RunAsync(Command("curl -sSK data/curlrc localhost:5080/api/v1/cluster/members")));
        var fourth = Command("quorate-node --id n4");
        Start("n4", fourth);
        await VotersAsync("n1", "n2", "n3", "n4");

        // Move it to another port; nobody else is told.
        await _nodes["n4"].StopAsync();
        _ports.Remove("7004");
        Start("n4", Command("quorate-node --id n4"));
        var address = $"127.0.0.1:{Port("7004")}";
        await Deadlines.EventuallyAsync(
            async () => (await Client.GetClusterAsync()).Nodes.Any(node => node.Id == "n4" && node.Address == address && node.Condition == NodeConditions.Healthy),
            "the gateway has found n4 at its new address");

        // Upgrade: one after the other.
        foreach (var id in (string[])["n1", "n2", "n3"])
        {
            await _nodes[id].StopAsync();
            await PutAsync($"without {id}");
            Start(id, first);
            await Deadlines.EventuallyAsync(
                async () => (await Client.GetClusterAsync()).Nodes.All(node => node.Condition == NodeConditions.Healthy), $"all are healthy after {id}");
        }

        // Remove: the node says so, and stops.
        await Client.RemoveMemberAsync("n4");
        Assert.Contains("removed", await _nodes["n4"].EndAsync());

        // Back up, and restore into a new cluster.
        await Client.PutBlobAsync("kept", new MemoryStream([1, 2, 3]));
        await RunAsync(Command("curl -sSK data/curlrc --fail 'localhost:5080/api/v1/cluster/backup"));
        foreach (var id in (string[])["n1", "n2", "n3"])
        {
            await _nodes[id].StopAsync();
            Directory.Delete(Path.Combine(_directory.Path, id), recursive: true);
        }

        await RunAsync(Command("quorate-node restore"));
        foreach (var id in (string[])["n1", "n2", "n3"])
        {
            Start(id, first);
        }

        await VotersAsync("n1", "n2", "n3");
        Assert.Equal("replaced", (await Client.GetKeyAsync("replaced")).Value!.Value.GetString());
        using (var content = new MemoryStream())
        {
            await using var blob = await Client.GetBlobAsync("kept");
            await blob.CopyToAsync(content);
            Assert.Equal([1, 2, 3], content.ToArray());
        }

        await PutAsync("restored");
        await AgreeAsync();

        // A majority loses its disks: found anew from the node that is left.
        foreach (var id in (string[])["n1", "n2", "n3"])
        {
            await _nodes[id].StopAsync();
        }

        await RunAsync(Command("quorate-node refound"));
        Directory.Delete(Path.Combine(_directory.Path, "n1"), recursive: true);
        Directory.Delete(Path.Combine(_directory.Path, "n2"), recursive: true);
        foreach (var id in (string[])["n3", "n1", "n2"])
        {
            Start(id, first);
        }

        await VotersAsync("n1", "n2", "n3");
        Assert.Equal("restored", (await Client.GetKeyAsync("restored")).Value!.Value.GetString());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes.Values)
        {
            await node.KillAsync();
        }

        _http?.Dispose();
        if (_gateway is not null)
        {
            await _gateway.DisposeAsync();
        }

        _directory.Dispose();
    }

    private async Task PutAsync(string key) => await Client.PutKeyAsync(key, System.Text.Json.JsonSerializer.SerializeToElement(key));

    /// <summary>A write needs only a majority, and the topology is a snapshot. Only this check shows that a given node has a write.</summary>
    private Task AgreeAsync() => Deadlines.EventuallyAsync(
        async () => await Client.CheckConsistencyAsync() is { Consistent: true } report && report.Nodes.Count(node => node.Hash is not null) == 3,
        "all nodes hold the same state");

    private Task VotersAsync(params string[] ids) => Deadlines.EventuallyAsync(async () =>
    {
        var voters = (await Client.ListMembersAsync()).Items.Where(member => member.State == MemberStates.Voter).Select(member => member.Id).ToList();
        var topology = await Client.GetClusterAsync();
        return voters.SequenceEqual(ids) && topology.Leader is not null && topology.Nodes.Count(node => node.Condition == NodeConditions.Healthy) == ids.Length;
    }, $"{string.Join(", ", ids)} vote and are healthy");

    /// <summary>The line of the manual that begins like this, with the ports and directories of this test.</summary>
    private string Command(string beginning)
    {
        var line = _manual.Split('\n', StringSplitOptions.TrimEntries).First(line => line.StartsWith(beginning, StringComparison.Ordinal));
        line = NodePort().Replace(line, port => $":{Port(port.Groups[1].Value)}");
        return line.Replace("/var/lib/quorate", _directory.Path).Replace("localhost:5080", _http?.BaseAddress?.Authority).Replace("quorate.tar", Path.Combine(_directory.Path, "quorate.tar")).Replace("data/curlrc", Path.Combine(GatewayData, "curlrc"));
    }

    private int Port(string name)
    {
        if (!_ports.TryGetValue(name, out var port))
        {
            _ports[name] = port = FreePort.Next();
        }

        return port;
    }

    private void Start(string id, string command)
    {
        var number = id[1..];
        var own = id == "n4" ? command : command
            .Replace("--id n1", $"--id {id}")
            .Replace($"--listen 127.0.0.1:{Port("7001")}", $"--listen 127.0.0.1:{Port("700" + number)}")
            .Replace("/n1", $"/{id}");
        _nodes[id] = new NodeByManual(Shell(own));
    }

    private async Task StartGatewayAsync(string command)
    {
        _gateway = GatewayProcess.Start(_directory.Path, [.. command.Split(" -- ")[1].Split(' '), "--urls", "http://127.0.0.1:0", "--data", GatewayData]);
        _http = QuorumWait.ClientFor(new Uri(await _gateway.ConsoleAddressAsync(), "/"));
        _client = new QuorateClient(_http, await Gateway.ReadTokenAsync(GatewayData));
    }

    private async Task<string> RunAsync(string command)
    {
        using var shell = Process.Start(Shell(command))!;
        var (output, errors) = (shell.StandardOutput.ReadToEndAsync(), shell.StandardError.ReadToEndAsync());
        using var limit = new CancellationTokenSource(Deadlines.ProcessStart);
        await shell.WaitForExitAsync(limit.Token);
        Assert.True(shell.ExitCode == 0, $"exit code {shell.ExitCode} of: {command}\n{await errors}");
        return await output;
    }

    private ProcessStartInfo Shell(string command) => new("bash", ["-c", "exec " + command.Replace("quorate-node ", $"dotnet '{Paths.NodeAssembly}' ")])
    {
        WorkingDirectory = _directory.Path,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
    };

    [GeneratedRegex(@":(70\d\d)\b")]
    private static partial Regex NodePort();

    /// <summary>A node that was started as the manual says.</summary>
    private sealed class NodeByManual
    {
        private readonly Process _process;
        private readonly Task<string> _errors;

        public NodeByManual(ProcessStartInfo start)
        {
            _process = Process.Start(start)!;
            _errors = _process.StandardError.ReadToEndAsync();
            _ = _process.StandardOutput.ReadToEndAsync();
        }

        /// <summary>As a service manager does.</summary>
        public async Task StopAsync()
        {
            using var kill = Process.Start("kill", ["-TERM", $"{_process.Id}"]);
            await EndAsync();
        }

        public async Task KillAsync()
        {
            if (!_process.HasExited)
            {
                _process.Kill();
            }

            await _process.WaitForExitAsync();
        }

        /// <summary>Waits until it has ended; what it complained of.</summary>
        public async Task<string> EndAsync()
        {
            using var limit = new CancellationTokenSource(Deadlines.ProcessStart);
            await _process.WaitForExitAsync(limit.Token);
            return await _errors;
        }
    }
}
