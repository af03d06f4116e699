using System.Collections.Concurrent;
using System.Text.Json;
using Quorate.Client;

namespace Quorate.EndToEnd;

/// <summary>The released Linux node: the features that trimming or a missing runtime could break.</summary>
[Trait("Category", "Extended")]
[Collection(Publishers)]
public sealed class NativeNodeTests : IAsyncLifetime
{
    /// <summary>Two publishes of the node write the same intermediate files.</summary>
    public const string Publishers = "Publishers of the node";

    private const long HeapLimit = 512 << 20;

    private static readonly string[] Ids = ["n1", "n2", "n3"];

    private readonly TempDirectory _files = new();
    private readonly Dictionary<string, int> _ports = Ids.ToDictionary(id => id, _ => FreePort.Next());
    private readonly Dictionary<string, int> _probes = Ids.ToDictionary(id => id, _ => FreePort.Next());
    private readonly List<LocalServer> _servers = [];

    private string Program => _files.Sub("released/quorate-node");

    private string Members => string.Join(',', Ids.Select(id => $"{id}=127.0.0.1:{_ports[id]}"));

    [ServerFact("gcc")]
    public async Task ReleasedFile_runsWithTlsTracesAndAHeapLimit_andRestoresABackup()
    {
        var exports = new ConcurrentQueue<string>();
        using var collector = new StubHttpServer((_, body) =>
        {
            exports.Enqueue(body);
            return "";
        });
        string[] telemetry = [$"OTEL_EXPORTER_OTLP_ENDPOINT={collector.Url}", "OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf"];
        await ProvideProgramAsync();

        // The node refuses to start with 100 files, so it must have raised its soft limit.
        await LocalServer.RunAsync("sh", "-c", "ulimit -Sn 100 && exec \"$0\" --version", Program);
        await LocalServer.RunAsync(Program, "certs", "--out", _files.Sub("certs"), "--nodes", "n1,n2,n3", "--gateways", "gateway");
        string[] settings = ["--members", Members, "--Cluster:Tls", _files.Sub("certs/gateway")];

        await StartNodesAsync("original", telemetry);
        using var http = QuorumWait.ClientFor(await StartGatewayAsync(telemetry, settings));
        var client = new QuorateClient(http);
        await Deadlines.EventuallyAsync(
            async () => (await client.GetClusterAsync()).State.QuotaBytes == HeapLimit / 10 * 3,
            "the quota follows the heap limit");
        await client.PutKeyAsync("kept", JsonSerializer.SerializeToElement(1));
        await Deadlines.EventuallyAsync(
            () => exports.Count(body => body.Contains("quorate-node") && body.Contains("apply KvPut")) >= Ids.Length,
            "the nodes export their spans");
        await File.WriteAllBytesAsync(_files.Sub("backup"), await http.GetByteArrayAsync(Routes.Backup));

        foreach (var server in _servers)
        {
            server.Kill();
        }

        await LocalServer.RunAsync(Program, "restore", "--from", _files.Sub("backup"), "--data", _files.Sub("restored/n1"));
        await StartNodesAsync("restored", []);

        await using var later = await Gateway.StartAsync(settings);
        using var kept = JsonDocument.Parse(await later.Http.GetStringAsync(Routes.Key("kept")));
        Assert.Equal(1, kept.RootElement.GetProperty("value").GetInt32());
        await Deadlines.EventuallyAsync(IsReadyAsync, "a node that joined the restored cluster is ready");
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_servers.Select(server => server.DisposeAsync().AsTask()));
        _files.Dispose();
    }

    /// <summary>The release check has already compiled the file. It runs here without the assemblies beside it.</summary>
    private async Task ProvideProgramAsync()
    {
        var folder = Directory.CreateDirectory(Path.GetDirectoryName(Program)!).FullName;
        if (Paths.Published is { } published && File.Exists($"{published}/quorate-node.THIRD-PARTY-NOTICES.txt"))
        {
            File.Copy($"{published}/quorate-node", Program);
            return;
        }

        await LocalServer.RunAsync(
            "dotnet", "publish", Paths.Repository + "src/Cluster/Node", "-r", $"linux-{Paths.Architecture}",
            "-p:IsRidAgnostic=true", "-nodeReuse:false", "-o", folder);
        Assert.Empty(Directory.GetFiles(folder, "*.dll"));
    }

    private async Task<bool> IsReadyAsync()
    {
        var url = $"http://127.0.0.1:{_probes["n3"]}{Routes.Ready}";
        var printed = await LocalServer.RunAsync("sh", "-c", "\"$0\" probe \"$1\" >&2; echo $?", Program, url);
        return printed.Trim() == "0";
    }

    /// <summary>A gateway records spans only with OpenTelemetry's variables, so it needs a process of its own.</summary>
    private async Task<Uri> StartGatewayAsync(string[] variables, string[] settings)
    {
        var port = FreePort.Next();
        var url = $"http://127.0.0.1:{port}";
        string[] command =
        [
            .. variables, "dotnet", Paths.GatewayAssembly, "--urls", url, "--data", _files.Sub("gateway"),
            .. Gateway.WithDefaults(["--Auth:Mode", "None", "--Archive:Enabled", "false", .. settings]),
        ];
        var gateway = new LocalServer("env", port, command);
        _servers.Add(gateway);
        await gateway.StartAgainAsync();
        return new Uri(url);
    }

    private async Task StartNodesAsync(string folder, string[] variables)
    {
        foreach (var id in Ids)
        {
            string[] command =
            [
                $"DOTNET_GCHeapHardLimit={HeapLimit:x}", .. variables, Program,
                "--id", id, "--listen", $"127.0.0.1:{_ports[id]}", "--probes", $"127.0.0.1:{_probes[id]}", "--peers", Members,
                "--data", _files.Sub($"{folder}/{id}"), "--tls", _files.Sub($"certs/{id}"),
                "--heartbeat-ms", "100", "--election-ms", "1000-1500",
            ];
            var node = new LocalServer("env", _ports[id], command);
            _servers.Add(node);
            await node.StartAgainAsync();
        }
    }
}
