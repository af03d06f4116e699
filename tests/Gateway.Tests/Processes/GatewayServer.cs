using System.Diagnostics;
using System.Net;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Processes;

/// <summary>A gateway as a process of its own, which can be killed and started again on its data.</summary>
internal sealed class GatewayServer : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Process _process;

    private GatewayServer(Process process, Uri console)
    {
        (_process, Console, Address) = (process, console, new Uri(console, "/"));
        (Http, Api) = (QuorumWait.ClientFor(Address), new ApiClient(Address, waitsForQuorum: true));
    }

    /// <summary>The page to open first, as the gateway prints it.</summary>
    public Uri Console { get; }

    public Uri Address { get; }

    public int Id => _process.Id;

    public HttpClient Http { get; }

    public ApiClient Api { get; }

    public static Task<GatewayServer> StartAsync(string directory, params string[] settings) => StartAsync(directory, Routes.Ready, proxy: null, settings);

    /// <param name="awaited">The probe that has to succeed.</param>
    /// <param name="proxy">The machine's, for plain HTTP and without exceptions.</param>
    public static async Task<GatewayServer> StartAsync(string directory, string awaited, Uri? proxy, string[] settings)
    {
        var start = new ProcessStartInfo(
            "dotnet",
            [
                TestPrograms.Gateway, "--data", directory, "--urls", "http://127.0.0.1:0", "--Auth:Mode", "None",
                "--Archive:Enabled", "false",
                .. TestTiming.WithDefaults(settings, "--Cluster:ElectionTimeoutMs=1500-2500"),
            ])
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
        };
        if (proxy is not null)
        {
            (start.Environment["http_proxy"], start.Environment["no_proxy"]) = ($"{proxy}", "example.org");
        }

        var process = Process.Start(start)!;
        try
        {
            return await AwaitAsync(process, awaited);
        }
        catch
        {
            process.Kill();
            throw;
        }
    }

    private static async Task<GatewayServer> AwaitAsync(Process process, string probe)
    {
        using var limit = new CancellationTokenSource(Patience);
        string? line;
        do
        {
            line = await process.StandardOutput.ReadLineAsync(limit.Token);
            Assert.True(line is not null, $"The gateway ended with code {(process.WaitForExit(1000) ? process.ExitCode : -1)}.");
        }
        while (!line.Contains("  console", StringComparison.Ordinal));
        _ = GatewayErrors.InspectAsync(process.StandardOutput);
        var server = new GatewayServer(process, new Uri(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1]));
        await Eventually.HoldsAsync(async () => (await server.Api.GetAsync(probe)).Status == HttpStatusCode.OK);
        return server;
    }

    public void Stop() => _process.Stop();

    public void Continue() => _process.Continue();

    /// <summary>Kills it as the kernel would: nothing is flushed, nothing is said.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        Api.Dispose();
        if (!_process.HasExited)
        {
            await KillAsync();
        }

        _process.Dispose();
    }
}
