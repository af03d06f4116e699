using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Quorate.Node.Hosting;

namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// Runs the gateway as a process: one clear line and exit code 2 for invalid configuration, 1 after a fault, and 0 after Ctrl+C.
/// </summary>
internal static class GatewayProcess
{
    public const int Fault = 1;
    public const int ConfigurationError = 2;

    /// <summary>Twice what the periodic work of a gateway allocates.</summary>
    private const long IdleBytesPerSecond = 4 << 20;

    private static readonly TimeSpan FirstLeaderWait = TimeSpan.FromSeconds(5);

    /// <summary>The nodes inside a gateway pause together, so a pause starts no election.</summary>
    private static readonly TimeSpan MaxIdlePause = TimeSpan.FromSeconds(1);

    public static async Task<int> RunAsync(string[] args, Func<string[], WebApplication> build)
    {
        if (CommandLine.AsksForHelp(args))
        {
            Console.Out.WriteLine(CommandLine.Help);
            return 0;
        }

        if (IdleMemory.SettingError is { } invalid)
        {
            Console.Error.WriteLine(invalid);
            return ConfigurationError;
        }

        try
        {
            await using var app = build(CommandLine.Translate(args));
            await StartAsync(app);
            Console.Out.WriteLine(Banner.Text(
                app.Services.GetRequiredService<RegionSet>(),
                app.Urls,
                app.Configuration,
                app.Services.GetService<ISignInLinks>(),
                app.Services.GetService<IConsortium>()?.View));
            using var idleMemory = new IdleMemory(IdleBytesPerSecond, MaxIdlePause);
            return await WaitForExitAsync(app);
        }
        catch (StartupException error)
        {
            Console.Error.WriteLine(error.Message);
            return ConfigurationError;
        }
    }

    /// <summary>
    /// The host stops normally when a background service fails. A supervisor such as systemd restarts it only after a non-zero
    /// code.
    /// </summary>
    public static async Task<int> WaitForExitAsync(IHost host)
    {
        var services = host.Services.GetServices<IHostedService>().OfType<BackgroundService>().ToList();

        // No service has been asked to stop yet, so a cancelled one has failed too. A later error is only a result of the
        // shutdown.
        var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await Task.Delay(Timeout.Infinite, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var failed = services.Find(service => service.ExecuteTask is { IsCompleted: true, IsCompletedSuccessfully: false });
        await host.WaitForShutdownAsync();
        if (failed is null)
        {
            return 0;
        }

        var cause = failed.ExecuteTask!.Exception?.GetBaseException().Message ?? "The operation was cancelled.";
        Console.Error.WriteLine($"The process has stopped because {failed.GetType().Name} failed: {cause}");
        return Fault;
    }

    private static async Task StartAsync(WebApplication app)
    {
        Listeners.Check(app.Services);
        app.Services.GetRequiredService<RegionSet>().Start();
        await app.StartListeningAsync();

        var addresses = app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses;
        var address = app.Services.GetRequiredService<OwnAddress>();
        address.Set(addresses);
        await WarmUpAsync(address.Url);

        // The banner promises a page that works.
        var regions = app.Services.GetRequiredService<RegionSet>().Served;
        var token = GatewayConfiguration.AsksWhoItIs(app.Configuration) ? app.Services.GetRequiredService<OwnToken>() : null;
        for (var waited = TimeSpan.Zero; IsStarting() && waited < FirstLeaderWait; waited += TimeSpan.FromMilliseconds(20))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20));
        }

        // A new or upgraded cluster takes writes once its leader has heard from every member, and has raised the format.
        bool IsStarting() => token is { Value: null }
            || regions.Any(region => region.Cluster.Leader is null || region.Cluster.IsBelowFloor);
    }

    /// <summary>The first request builds the router while the nodes elect a leader. A plain socket avoids loading the HTTP client.</summary>
    private static async Task WarmUpAsync(Uri gateway)
    {
        if (gateway.Scheme != Uri.UriSchemeHttp)
        {
            return;
        }

        using var limit = new CancellationTokenSource(FirstLeaderWait);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(gateway.IdnHost, gateway.Port, limit.Token);
            await socket.SendAsync(Encoding.UTF8.GetBytes($"GET {Routes.Live} HTTP/1.0\r\nHost: {gateway.Authority}\r\n\r\n"), limit.Token);
            var response = new byte[1024];
            while (await socket.ReceiveAsync(response, limit.Token) > 0)
            {
            }
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            // The first caller then waits for the router.
        }
    }
}
