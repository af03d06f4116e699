using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Quorate.Testing;

/// <summary>
/// Hosts in network namespaces of their own, around one router. The router drops packets, so the hosts see silence:
/// their links stay up, and ARP is still answered. Nothing here is reachable from the machine's own network.
/// </summary>
internal sealed class TestNetwork : IAsyncDisposable
{
    private const int NetworkNamespace = 0x40000000; // CLONE_NEWNET

    public static readonly string Ip = File.Exists("/usr/sbin/ip") ? "/usr/sbin/ip" : "ip";

    private readonly string _prefix = $"quorate-{Guid.NewGuid():N}";
    private readonly List<string> _namespaces = [];
    private readonly List<Process> _processes = [];
    private readonly int _hosts;

    private TestNetwork(int hosts) => _hosts = hosts;

    /// <summary>Environment variables for the programs that start from now on.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>The addresses of all hosts, as the value of <c>no_proxy</c>.</summary>
    public string Addresses => string.Join(',', Enumerable.Range(1, _hosts).Select(AddressOf));

    private string Router => $"{_prefix}-router";

    /// <param name="hosts">They are numbered from 1.</param>
    public static async Task<TestNetwork> CreateAsync(int hosts)
    {
        var network = new TestNetwork(hosts);
        try
        {
            await network.BuildAsync();
            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    /// <summary>From the range that RFC 2544 reserves for tests.</summary>
    public static IPAddress AddressOf(int host) => IPAddress.Parse($"198.18.{host}.2");

    /// <summary>Drops all packets between the hosts.</summary>
    public Task CutAsync() => SetForwardingAsync(0);

    public Task HealAsync() => SetForwardingAsync(1);

    /// <summary>Drops all packets to and from one host.</summary>
    public async Task CutAsync(int host)
    {
        await SetForwardingAsync(0, $"conf/host{host}/forwarding");
        await IpAsync($"-n {Router} route add blackhole {AddressOf(host)}/32");
    }

    public async Task HealAsync(int host)
    {
        await IpAsync($"-n {Router} route delete blackhole {AddressOf(host)}/32");
        await SetForwardingAsync(1, $"conf/host{host}/forwarding");
    }

    /// <summary>The arguments that make <see cref="Ip"/> run the following command on a host.</summary>
    public string[] Enter(int host) => ["netns", "exec", NameOf(host)];

    /// <summary>A socket belongs to the namespace of the thread that creates it.</summary>
    public Socket CreateSocket(int host) => Task.Factory.StartNew(
        () =>
        {
            using var file = File.OpenHandle($"/run/netns/{NameOf(host)}");
            var result = SetNamespace((int)file.DangerousGetHandle(), NetworkNamespace);
            if (result != 0)
            {
                throw new IOException($"Cannot enter the network namespace of host {host}.");
            }

            return new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default).GetAwaiter().GetResult();

    public async Task<Socket> ConnectAsync(int from, IPEndPoint to, CancellationToken cancel)
    {
        var socket = CreateSocket(from);
        try
        {
            await socket.ConnectAsync(to, cancel);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>A client for a port on the host's loopback, which a cut does not affect.</summary>
    public HttpClient CreateClient(int host, int port)
    {
        var server = new IPEndPoint(IPAddress.Loopback, port);
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (_, cancel) => new NetworkStream(await ConnectAsync(host, server, cancel), true),
        };
        return new HttpClient(handler) { BaseAddress = new Uri($"http://{server}") };
    }

    /// <summary>Runs a .NET program on a host until the network is disposed.</summary>
    public void Start(int host, params string[] arguments)
    {
        string[] command = [.. TestPrograms.CommandOf(arguments[0]), .. arguments[1..]];
        var start = new ProcessStartInfo(Ip, [.. Enter(host), .. command])
        {
            RedirectStandardOutput = true,
            Environment = { ["no_proxy"] = Addresses },
        };
        foreach (var (name, value) in Variables)
        {
            start.Environment[name] = value;
        }

        var process = Process.Start(start)!;
        _processes.Add(process);
        _ = GatewayErrors.InspectAsync(process.StandardOutput);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        foreach (var name in _namespaces)
        {
            await IpAsync($"netns delete {name}");
        }
    }

    private static Task<string> IpAsync(string command) => LocalServer.RunAsync(Ip, command.Split(' '));

    private string NameOf(int host) => $"{_prefix}-{host}";

    private async Task BuildAsync()
    {
        await AddNamespaceAsync(Router);
        await HealAsync();
        for (var host = 1; host <= _hosts; host++)
        {
            var name = NameOf(host);
            await AddNamespaceAsync(name);
            await IpAsync($"-n {Router} link add name host{host} type veth peer name eth0 netns {name}");
            await IpAsync($"-n {Router} address add 198.18.{host}.1/24 dev host{host}");
            await IpAsync($"-n {Router} link set host{host} up");
            await IpAsync($"-n {name} address add {AddressOf(host)}/24 dev eth0");
            await IpAsync($"-n {name} link set eth0 up");
            await IpAsync($"-n {name} route add default via 198.18.{host}.1");
        }
    }

    private async Task AddNamespaceAsync(string name)
    {
        await IpAsync($"netns add {name}");
        _namespaces.Add(name);
        await IpAsync($"-n {name} link set lo up");
    }

    /// <summary>A router that does not forward sends no ICMP errors either.</summary>
    private Task<string> SetForwardingAsync(int value, string setting = "ip_forward") =>
        LocalServer.RunAsync(Ip, "netns", "exec", Router, "sh", "-c", $"echo {value} >/proc/sys/net/ipv4/{setting}");

    [DllImport("libc", EntryPoint = "setns")]
    private static extern int SetNamespace(int file, int kind);
}
