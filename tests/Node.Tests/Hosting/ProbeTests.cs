using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Contracts;
using Quorate.Node.Commands;
using Quorate.Node.Tests.Access;
using Quorate.Node.Transport;

namespace Quorate.Node.Tests.Hosting;

/// <summary>The health probes of <c>quorate-node --probes</c>.</summary>
public sealed class ProbeTests : IDisposable
{
    private readonly IPEndPoint _address = new(IPAddress.Loopback, FreePort.Next());
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly TempDirectory _data = new();

    public void Dispose()
    {
        _http.Dispose();
        _data.Dispose();
    }

    [Fact]
    public async Task Node_ThatHasNotStarted_IsLiveButNotReady()
    {
        using var node = UnstartedNode();
        using var probes = Probes.Serve(_address, node);

        await RespondsAsync(Routes.Live, "200 starting");
        await RespondsAsync(Routes.Ready, "503 loading data or waiting for peers");
        await RespondsAsync("/", $"404 use {Routes.Live} or {Routes.Ready}");
        Assert.Equal(ExitCode.Fault, await Probes.AskAsync($"http://{_address}{Routes.Ready}"));
    }

    [Fact]
    public async Task Node_WithoutAQuorum_IsLiveButNotReady()
    {
        using var cluster = new TestCluster();
        using var probes = Probes.Serve(_address, cluster.Nodes[0]);
        await RespondsAsync(Routes.Ready, "200 ");

        cluster.Nodes[1].Stop();
        cluster.Nodes[2].Stop();

        await RespondsAsync(Routes.Ready, "503 no known leader");
        await RespondsAsync(Routes.Live, "200 ");
    }

    [Fact]
    public void Port_ThatIsTaken_IsNamed()
    {
        using var node = UnstartedNode();
        using var taken = new TcpListener(_address);
        taken.Start();

        var error = Assert.Throws<TransportException>(() => Probes.Serve(_address, node));

        Assert.StartsWith($"--probes: cannot listen on {_address}", error.Message);
    }

    private QuorateNode UnstartedNode() => new(
        new NodeOptions { Id = "n1", Listen = new(IPAddress.Loopback, 0), Founders = ["n1"], DataDirectory = _data.Path },
        NullLogger.Instance);

    /// <summary>The server closes a connection after two seconds without a request, which a loaded machine can exceed.</summary>
    private Task RespondsAsync(string path, string start) => Eventually.HoldsAsync(async () =>
    {
        try
        {
            using var response = await _http.GetAsync($"http://{_address}{path}");
            var text = $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
            return text.StartsWith(start, StringComparison.Ordinal);
        }
        catch (HttpRequestException)
        {
            return false;
        }
    });
}
