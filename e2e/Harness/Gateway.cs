using System.Text.Json;
using Quorate.Client;

namespace Quorate.EndToEnd.Harness;

/// <summary>A gateway with its embedded cluster: a port and a data directory of its own, and a client for it.</summary>
internal sealed class Gateway : IAsyncDisposable
{
    /// <summary>
    /// An argument for tests that kill or freeze the gateway, or depend on a new process. Others get a
    /// <see cref="HostedGateway"/>.
    /// </summary>
    public const string OwnProcess = "own process";

    private static int _pictured;

    private readonly TempDirectory _directory = new();
    private readonly string[] _arguments;
    private readonly string _data;
    private readonly bool _isHosted;
    private string _assembly;
    private GatewayRun _run;
    private HttpClient? _http;

    private Gateway(string assembly, string[] arguments)
    {
        _assembly = assembly;
        _data = Path.Combine(_directory.Path, "data");

        // The output is no terminal.
        _arguments = ["--data", _data, "--Auth:SignInLink=true", .. WithDefaults([.. arguments.Where(argument => argument != OwnProcess)])];
        if (Look.WantsPictures)
        {
            WriteFixedId();
        }

        _isHosted = assembly == Paths.GatewayAssembly && !arguments.Contains(OwnProcess);
        _run = Run("http://127.0.0.1:0");
    }

    public Uri Address { get; private set; } = null!;

    /// <summary>The page to open first, as the gateway prints it.</summary>
    public Uri Console { get; private set; } = null!;

    /// <summary>An administrator's; null where nobody signs in.</summary>
    public string? Token { get; private set; }

    /// <summary>Where the gateway was started.</summary>
    public string Directory => _directory.Path;

    public QuorateClient Client { get; private set; } = null!;

    public string Log => _run.Output + _run.Errors;

    public HttpClient Http => _http!;

    private GatewayProcess Process =>
        _run as GatewayProcess ?? throw new InvalidOperationException($"Start this gateway with {nameof(OwnProcess)}.");

    /// <summary>The first election waits for this election timeout, so a longer one delays every test.</summary>
    public static string[] WithDefaults(string[] arguments) =>
        TestTiming.WithDefaults(arguments, "--Cluster:HeartbeatMs=250", "--Cluster:ElectionTimeoutMs=1500-2500");

    /// <summary>Starts one where nobody signs in, and without an archive unless the arguments ask for one.</summary>
    public static Task<Gateway> StartAsync(params string[] arguments) => StartAsDeliveredAsync(["--Auth:Mode", "None", "--Archive:Enabled", "false", .. arguments]);

    /// <summary>Starts one as newcomers do: they sign in with what the gateway prints and leaves in its data directory.</summary>
    public static Task<Gateway> StartAsDeliveredAsync(params string[] arguments) => StartVersionAsync(Paths.GatewayAssembly, arguments);

    /// <summary>The same with the gateway of any version.</summary>
    public static async Task<Gateway> StartVersionAsync(string assembly, params string[] arguments)
    {
        var gateway = new Gateway(assembly, arguments);
        gateway.Console = await gateway._run.ConsoleAddressAsync();
        gateway.Address = new Uri(gateway.Console, "/");
        gateway._http = QuorumWait.ClientFor(gateway.Address);

        // A lock request can wait for the rest of a test.
        gateway._http.Timeout = Deadlines.Script;
        if (gateway.Console.AbsolutePath.Contains(Routes.SignIn, StringComparison.Ordinal))
        {
            gateway.Token = await ReadTokenAsync(gateway._data);
            gateway._http.DefaultRequestHeaders.Authorization = new("Bearer", gateway.Token);
        }

        gateway.Client = new QuorateClient(gateway._http);

        // Each region rejects newer commands until it has raised its log format. The banner waits for that for 5 seconds at most.
        var regions = arguments.SkipWhile(argument => argument != "--regions").ElementAtOrDefault(1)?.Split(',');
        foreach (var client in regions?.Select(gateway.Client.In) ?? [gateway.Client])
        {
            await Deadlines.EventuallyAsync(
                async () => (await client.GetSettingsAsync()).Items.Single(setting => setting.Key == "format").Value is not (null or "1"), "the log format is raised");
        }

        return gateway;
    }

    /// <summary>The banner can precede the token on a slow machine. The gateway writes <c>curlrc</c> last.</summary>
    public static async Task<string> ReadTokenAsync(string data)
    {
        await Deadlines.EventuallyAsync(() => File.Exists(Path.Combine(data, "curlrc")), "the gateway has written its token");
        return (await File.ReadAllTextAsync(Path.Combine(data, "admin-token"))).Trim();
    }

    /// <summary>Sends many writes concurrently. Such a load can outlast the quorum timeout, so each write has an idempotency key.</summary>
    public async Task WriteManyAsync(int count, Func<QuorateClient, int, Task> write)
    {
        var once = new FailoverHandler([Address]) { AnswerLimit = Deadlines.Condition, Patience = Deadlines.Condition, InnerHandler = new HttpClientHandler() };
        using var http = new HttpClient(once) { BaseAddress = Address };
        var client = new QuorateClient(http, Token);
        await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 64 }, async (number, _) => await write(client, number));
    }

    public Task KillAsync() => Process.KillAsync();

    public Task StopAsync() => Process.StopAsync();

    public Task HangAsync() => Process.HangAsync();

    public Task WakeAsync() => Process.WakeAsync();

    /// <summary>Starts the killed gateway again, on the same port with the same data.</summary>
    /// <param name="assembly">The gateway of another version; null: the same as before.</param>
    public async Task RestartAsync(string? assembly = null)
    {
        _assembly = assembly ?? _assembly;
        await Process.DisposeAsync();
        _run = Run(Address.ToString());
        await _run.ConsoleAddressAsync();
    }

    public async Task<string> LeaderAsync()
    {
        Topology? topology = null;
        await Deadlines.EventuallyAsync(async () => (topology = await Client.GetClusterAsync()).Leader is not null, "the cluster has a leader");
        return topology!.Leader!;
    }

    public Task PutAsync(string key, object value) => Client.PutKeyAsync(key, JsonSerializer.SerializeToElement(value));

    public async ValueTask DisposeAsync()
    {
        _http?.Dispose();
        await _run.DisposeAsync();
        _directory.Dispose();
    }

    private GatewayRun Run(string url)
    {
        string[] arguments = ["--urls", url, .. _arguments];
        if (_isHosted)
        {
            return new HostedGateway(arguments);
        }

        return GatewayProcess.StartVersion(_assembly, _directory.Path, arguments);
    }

    /// <summary>A new gateway's id begins with the host name, which does not belong in the manual.</summary>
    private void WriteFixedId()
    {
        var id = $"gateway-{Interlocked.Increment(ref _pictured)}";
        var regions = _arguments.SkipWhile(argument => argument != "--regions").ElementAtOrDefault(1) ?? "";
        foreach (var region in regions.Split(','))
        {
            var directory = System.IO.Directory.CreateDirectory(Path.Combine(_data, region));
            File.WriteAllText(Path.Combine(directory.FullName, "gateway-id"), id);
        }
    }
}
