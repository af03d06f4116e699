using System.Diagnostics;
using System.Globalization;
using System.Net.NetworkInformation;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorate.EndToEnd.Deployment;

/// <summary>What docker-compose.yml describes, as the processes of deploy/local.sh.</summary>
public sealed class TopologyTests : IDisposable
{
    private const int Ports = 15;

    private static readonly string Script = Path.Combine(Paths.Repository, "deploy/local.sh");
    private static readonly string Compose = File.ReadAllText(Path.Combine(Paths.Repository, "docker-compose.yml"));

    private readonly TempDirectory _data = new();

    // Below those of FreePort, which other tests take one by one.
    private readonly int _port = Enumerable.Range(1000, 300).Select(block => block * Ports).Shuffle().First(first => !Listening(first).Any());

    public void Dispose() => _data.Dispose();

    [Fact]
    public void Script_givesGatewaysTheSettingsThatComposeDoes() => Assert.Equal(Find(@"\w+__\w+", Compose), Find(@"\w+__\w+", File.ReadAllText(Script)));

    [PostgresFact("curl", "haproxy", "psql", "redis-server", "java", "npm")]
    [Trait("Category", "Extended")]
    public async Task Processes_serveThroughTheProxy_outliveANodeAndAGateway_andEndTogether()
    {
        using var script = Process.Start(new ProcessStartInfo(Script, [_data.Path])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PORT"] = $"{_port}", ["QUORATE_BIN"] = Path.GetDirectoryName(Paths.GatewayAssembly) },
        })!;
        try
        {
            var said = await script.StandardOutput.ReadLineAsync().WaitAsync(5 * Deadlines.ProcessStart) ?? throw new InvalidOperationException(await script.StandardError.ReadToEndAsync());
            Assert.Equal(
                Find(@"(?m)(?<=^  )\w+(?=:$)", Compose.Split("\nservices:")[1].Split("\nvolumes:")[0]).Except(["seed", "workload"]),
                Directory.GetFiles(_data.Path, "*.log").Select(Path.GetFileNameWithoutExtension).Except(["zookeeper"]).Order());

            Assert.StartsWith("401", await CurlAsync(Routes.Cluster, "-o", "/dev/null", "-w", "%{http_code}"));
            await CurlAsync(new Uri(said.Split(' ')[^1]).AbsolutePath, "-c", In("cookies"));
            Assert.Contains("\"admin\"", await CurlAsync(Routes.Identity, "-b", In("cookies")));
            await AskAsync("/api/v1/kv/kept", "-X", "PUT", "--json", """{"value":"before"}""");
            await Deadlines.EventuallyAsync(
                async () => (await AskAsync(Routes.Systems))["items"]!.AsArray().Count(system => $"{system!["name"]}" is "redis" or "kafka" && system["readAt"] is not null) == 2, "Redis and Kafka are read");
            Assert.Contains("postgres", $"{(await AskAsync(Routes.Archive))["database"]}", StringComparison.OrdinalIgnoreCase);
            await Deadlines.EventuallyAsync(async () => (await AskAsync("/api/v1/changes"))["items"]!.AsArray().Count > 0, "PostgreSQL has history");

            await Deadlines.EventuallyAsync(() => RestAsync("n1", "n2", "n3", "gateway1", "gateway2"), "nodes and gateways rest while nobody asks");

            // The gateway that the proxy has chosen for this address, and the leader.
            await KillAsync(Find(@"gateway\d", $"{await AskAsync(Routes.Settings)}").Single());
            var leader = "";
            await Deadlines.EventuallyAsync(async () => (leader = $"{(await AskAsync(Routes.Cluster))["leader"]}") != "", "the cluster has a leader");
            await KillAsync(leader);
            await AskAsync("/api/v1/kv/later", "-X", "PUT", "--json", """{"value":"after"}""");
            Assert.Equal("before", $"{(await AskAsync("/api/v1/kv/kept"))["value"]}");
            Assert.Contains("\"admin\"", await CurlAsync(Routes.Identity, "-b", In("cookies")));

            // The health check of the containers.
            await Deadlines.EventuallyAsync(
                async () => (await Task.WhenAll(Enumerable.Range(_port + 4, 3).Select(ProbeAsync))).Order().SequenceEqual([0, 0, 1]),
                "the probes succeed, except that of the killed node");

            await LocalServer.RunAsync("kill", $"{script.Id}");
            await script.WaitForExitAsync().WaitAsync(Deadlines.ProcessStart);
            Assert.Equal(0, script.ExitCode);
            Assert.Empty(Listening(_port));
        }
        finally
        {
            script.Kill(entireProcessTree: true);
        }
    }

    private static IEnumerable<int> Listening(int first) => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(each => each.Port).Intersect(Enumerable.Range(first, Ports));

    private static IEnumerable<string> Find(string pattern, string text) => Regex.Matches(text, pattern).Select(match => match.Value).Distinct().Order();

    private static async Task<int> ProbeAsync(int port)
    {
        using var probe = Process.Start("dotnet", [Paths.NodeAssembly, "probe", $"http://127.0.0.1:{port}{Routes.Ready}"]);
        await probe.WaitForExitAsync();
        return probe.ExitCode;
    }

    private string In(string file) => Path.Combine(_data.Path, file);

    private int IdOf(string service) => int.Parse(File.ReadAllText(In($"{service}.pid")), CultureInfo.InvariantCulture);

    private Task<string> KillAsync(string service) => LocalServer.RunAsync("kill", "-KILL", $"{IdOf(service)}");

    /// <summary>Whether none takes more than a fifth of a core for a second. A thread that spins takes all that it gets.</summary>
    private async Task<bool> RestAsync(params string[] services)
    {
        var (before, window) = (Array.ConvertAll(services, Used), TimeSpan.FromSeconds(1));
        await Task.Delay(window);
        return services.Zip(before).All(each => Used(each.First) - each.Second < window / 5);

        TimeSpan Used(string service)
        {
            using var process = Process.GetProcessById(IdOf(service));
            return process.TotalProcessorTime;
        }
    }

    private Task<string> CurlAsync(string path, params string[] options) =>
        LocalServer.RunAsync("curl", ["-sS", "--noproxy", "*", "--max-time", "30", "--cacert", In("secrets/ca.crt"), .. options, $"https://localhost:{_port}{path}"]);

    private async Task<JsonNode> AskAsync(string path, params string[] options) => JsonNode.Parse(await CurlAsync(path, ["--fail", "--retry", "5", "-K", In("gateway1/curlrc"), .. options]))!;
}
