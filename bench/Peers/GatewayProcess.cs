using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text;
using Quorate.Bench.Load;
using Quorate.Contracts;

namespace Quorate.Bench.Peers;

/// <summary>One gateway process: how to start it, and what to ask of it.</summary>
internal sealed class GatewayProcess : IDisposable
{
    /// <summary>The default configuration: callers present a token, and writes are audited. Without these settings the benchmark turns both off.</summary>
    public static readonly string[] SignIn = ["--Auth:Mode", "Tokens"];

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(60);
    private static readonly MediaTypeHeaderValue Json = new("application/json");

    private readonly ChildProcess _process;
    private readonly HttpClient _http1;
    private readonly HttpClient _http2;
    private readonly Uri _address;
    private readonly string? _tokenFile;
    private readonly byte[] _put = Encoding.UTF8.GetBytes($$"""{"value":"{{Workload.Value}}"}""");

    public GatewayProcess(Workspace workspace, string name, params IEnumerable<string> arguments)
        : this(workspace, Host.Local, name, arguments)
    {
    }

    public GatewayProcess(Workspace workspace, Host host, string name, IEnumerable<string> arguments)
    {
        var ports = FreePort.Next(2);
        var http = $"http://127.0.0.1:{ports[0]}";
        _address = new Uri($"http://127.0.0.1:{ports[1]}");
        _http1 = new HttpClient(host.CreateHandler()) { BaseAddress = new Uri(http) };
        _http2 = Http2.Client(_address, host);
        _tokenFile = arguments.Contains("Tokens") ? Path.Combine(workspace.Folder(name), "data", "admin-token") : null;
        _process = host.Start(
            name, workspace.Executable("src/Gateway", "Quorate.Gateway"), workspace.Folder(name), workspace.EnvironmentOf("gateway"),
            ["--Auth:Mode", "None", .. arguments, "--urls", http, "--Gateway:Http2Urls", _address.GetLeftPart(UriPartial.Authority)]);
    }

    public int Id => _process.Id;

    /// <summary>Where it speaks HTTP/1.1, as it does by default.</summary>
    public Uri Address => _http1.BaseAddress!;

    public IPEndPoint EndPoint => IPEndPoint.Parse(Address.Authority);

    /// <summary>The administrator's token; null without sign-in.</summary>
    public string? Token => _http1.DefaultRequestHeaders.Authorization?.Parameter;

    /// <summary>A signed-in HTTP/1.1 client, which opens a connection for each concurrent request.</summary>
    public HttpClient Http => _http1;

    public Task AwaitReadyAsync(CancellationToken cancel) => Wait.UntilAsync($"{_process.Name} is ready", StartLimit, async attempt =>
    {
        _process.EnsureRuns();
        using var response = await _http1.GetAsync(new Uri(Routes.Ready, UriKind.Relative), attempt);
        if (File.Exists(_tokenFile))
        {
            _http1.DefaultRequestHeaders.Authorization = _http2.DefaultRequestHeaders.Authorization = new("Bearer", (await File.ReadAllTextAsync(_tokenFile, attempt)).Trim());
        }

        return response.IsSuccessStatusCode && (_tokenFile is null || _http2.DefaultRequestHeaders.Authorization is not null);
    }, cancel);

    public async Task<long> VersionAsync(string key, CancellationToken cancel) => (await GetAsync(key, cancel))?.Version ?? 0;

    public async Task PutAsync(string key, CancellationToken cancel)
    {
        using var response = await _http2.PutAsync(new Uri(Routes.Key(key), UriKind.Relative), Body(_put), cancel);
        if (response.StatusCode != HttpStatusCode.OK)
        {
            throw new BenchException($"a write was answered {(int)response.StatusCode}");
        }
    }

    /// <summary>Writes 4 KiB each second until it is cancelled, so that no node becomes idle. It ignores rejected writes.</summary>
    public async Task KeepBusyAsync(CancellationToken stop)
    {
        var json = Encoding.UTF8.GetBytes($$"""{"value":"{{new string('x', 4096)}}"}""");
        while (true)
        {
            using var response = await _http1.PutAsync(new Uri(Routes.Key("busy"), UriKind.Relative), Body(json), stop);
            await Task.Delay(TimeSpan.FromSeconds(1), stop);
        }
    }

    /// <summary>Creates a queue with default settings.</summary>
    public async Task CreateQueueAsync(string name, CancellationToken cancel)
    {
        using var response = await _http2.PutAsync(new Uri(Routes.Queue(name), UriKind.Relative), Body("{}"u8.ToArray()), cancel);
        response.EnsureSuccessStatusCode();
    }

    public async Task<QueueView> QueueAsync(string name, CancellationToken cancel) =>
        (await _http2.GetFromJsonAsync<QueueView>(new Uri(Routes.Queue(name), UriKind.Relative), ContractJson.Options, cancel))!;

    public async Task<Topology> TopologyAsync(CancellationToken cancel) =>
        (await _http1.GetFromJsonAsync<Topology>(new Uri(Routes.Cluster, UriKind.Relative), ContractJson.Options, cancel))!;

    public void Dispose()
    {
        _process.Dispose();
        _http1.Dispose();
        _http2.Dispose();
    }

    private static ByteArrayContent Body(byte[] json) => new(json) { Headers = { ContentType = Json } };

    private async Task<KeyView?> GetAsync(string key, CancellationToken cancel)
    {
        using var response = await _http2.GetAsync(new Uri(Routes.Key(key), UriKind.Relative), cancel);
        return response.StatusCode switch
        {
            HttpStatusCode.OK => await response.Content.ReadFromJsonAsync<KeyView>(ContractJson.Options, cancel),
            HttpStatusCode.NotFound => null,
            var other => throw new BenchException($"a read was answered {(int)other}"),
        };
    }
}
