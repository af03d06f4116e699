using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Npgsql;

namespace Quorate.EndToEnd.Deployment;

/// <summary>
/// Runs the services of <see cref="ComposeFile"/> as processes, with their own commands, variables, files and dependencies. Only
/// paths, addresses and the user differ. PostgreSQL is this machine's, and librdkafka's mock replaces Kafka.
/// </summary>
internal sealed class LocalCompose : IAsyncDisposable
{
    private readonly TempDirectory _root = new();
    private readonly LocalPostgres _postgres = new();
    private readonly MockKafka _kafka = new();
    private readonly ConcurrentDictionary<string, int> _ports = [];
    private readonly Dictionary<string, Process> _processes = [];

    public Dictionary<string, ComposeService> Services { get; } = ComposeFile.Read();

    /// <summary>The port that stands for the only published one.</summary>
    public int PublishedPort => PortOf(Services.Values.Single(service => service.Ports.Length > 0).Name, Published[2]);

    /// <summary>The address on the host, the host's port and the container's port.</summary>
    public string[] Published => Services.Values.SelectMany(service => service.Ports).Single().Split(':');

    public async Task UpAsync()
    {
        _ports["kafka:9092"] = new Uri($"kafka://{_kafka.Hosts.Split(',')[0]}").Port;
        _ports["postgres:5432"] = new NpgsqlConnectionStringBuilder(_postgres.Connection()).Port;
        var started = new HashSet<string>();
        foreach (var name in Services.Keys)
        {
            await StartAsync(Services[name], started);
        }
    }

    public string PathOf(string service, string inside) => Path.Combine(_root.Path, service) + inside;

    public string LogOf(string service) => File.Exists(PathOf(service, "/log")) ? File.ReadAllText(PathOf(service, "/log")) : "";

    public async Task<bool> IsHealthyAsync(string name)
    {
        using var check = Start(Services[name], Services[name].HealthCheck!, "/health");
        await check.WaitForExitAsync().WaitAsync(Deadlines.Condition);
        return check.ExitCode == 0;
    }

    public async Task KillAsync(string name)
    {
        _processes[name].Kill(entireProcessTree: true);
        await _processes[name].WaitForExitAsync();
    }

    public async Task RestartAsync(string name)
    {
        await KillAsync(name);
        _processes[name].Dispose();
        _processes[name] = Start(Services[name], Services[name].Command);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (name, process) in _processes)
        {
            await KillAsync(name);
            process.Dispose();
        }

        await _postgres.DisposeAsync();
        _kafka.Dispose();
        _root.Dispose();
    }

    private async Task StartAsync(ComposeService service, HashSet<string> started)
    {
        if (!started.Add(service.Name))
        {
            return;
        }

        foreach (var (name, condition) in service.Dependencies)
        {
            await StartAsync(Services[name], started);
            await AwaitAsync(name, condition);
        }

        Mount(service);
        switch (service.Image?.Split(':')[0])
        {
            case null:
                _processes[service.Name] = Start(service, service.Command);
                break;
            case "haproxy":
                _processes[service.Name] = Start(service, ["haproxy", "-db", "-f", "/usr/local/etc/haproxy/haproxy.cfg"]);
                break;
            case "redis":
                string[] listen = ["--bind", "127.0.0.1", "--port", $"{PortOf(service.Name, "6379")}"];
                _processes[service.Name] = Start(service, ["redis-server", .. service.Command, .. listen]);
                break;
            case "postgres":
                var password = await File.ReadAllTextAsync(PathOf(service.Name, service.Variables["POSTGRES_PASSWORD_FILE"]));
                await _postgres.StartAsync();
                await _postgres.QueryAsync(
                    $"CREATE ROLE {service.Variables["POSTGRES_USER"]} SUPERUSER LOGIN PASSWORD '{password}'");
                break;
            default:
                Assert.StartsWith("apache/kafka:", service.Image);
                break;
        }
    }

    public async Task AwaitAsync(string name, string condition)
    {
        if (condition == "service_completed_successfully")
        {
            await _processes[name].WaitForExitAsync().WaitAsync(Deadlines.ProcessStart);
            Assert.True(_processes[name].ExitCode == 0, LogOf(name));
        }
        else if (condition == "service_healthy" && _processes.ContainsKey(name))
        {
            await Deadlines.EventuallyAsync(() => IsHealthyAsync(name), $"{name} is healthy", Deadlines.ProcessStart);
        }
    }

    /// <summary>Links each path of the container to its source. A volume can be mounted inside another.</summary>
    private void Mount(ComposeService service)
    {
        Directory.CreateDirectory(PathOf(service.Name, ""));
        foreach (var (inside, source) in service.Files.OrderBy(file => file.Key.Length))
        {
            var link = PathOf(service.Name, inside);
            Directory.CreateDirectory(Path.GetDirectoryName(link)!);
            var target = Path.IsPathRooted(source) ? source : Directory.CreateDirectory(PathOf("volumes", $"/{source}")).FullName;
            File.CreateSymbolicLink(link, target);
        }
    }

    private Process Start(ComposeService service, string[] command, string log = "/log")
    {
        string[] arguments =
            ["-c", "exec \"$@\" >\"$0\" 2>&1", PathOf(service.Name, log), .. command.Select(word => Local(service, word))];
        var start = new ProcessStartInfo("sh", arguments) { WorkingDirectory = PathOf(service.Name, "") };
        start.Environment["QUORATE_HOME"] = start.WorkingDirectory;
        foreach (var (name, value) in service.Variables)
        {
            start.Environment[name] = name == "Gateway__Proxies" ? "127.0.0.1" : Local(service, value);
        }

        return Process.Start(start)!;
    }

    private string Local(ComposeService service, string text)
    {
        // The mock cannot list consumer groups.
        text = Regex.Replace(text, "^kafka://.*", "$0&groups=billing,shipping");
        text = text.Replace("chown -R 1654", "chown -R $(id -u)");
        text = Regex.Replace(text, @"(?<=^|[\s=])/[\w.-]+", path =>
            service.Files.Keys.Any(file => $"{file}/".StartsWith($"{path}/", StringComparison.Ordinal))
                ? PathOf(service.Name, path.Value)
                : path.Value);
        return Regex.Replace(text, @"(?<host>^|[\w.]+):(?<port>\d{4})\b", address =>
        {
            var port = address.Groups["port"].Value;
            return address.Groups["host"].Value switch
            {
                "localhost" when port == Published[1] => $"localhost:{PublishedPort}",

                // This machine cannot resolve the alias of gateway1. The proxy's certificate has the same CA.
                "gateway" => $"localhost:{PublishedPort}",
                "" or "0.0.0.0" or "127.0.0.1" => $"127.0.0.1:{PortOf(service.Name, port)}",
                var host => $"127.0.0.1:{PortOf(Services[host].Name, port)}",
            };
        });
    }

    private int PortOf(string service, string port) => _ports.GetOrAdd($"{service}:{port}", _ => FreePort.Next());
}
