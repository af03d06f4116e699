using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway;

/// <summary>
/// Requests the overview once after the start. The runtime then compiles its code before the first visitor needs it.
/// </summary>
internal sealed class ConsoleWarmUp(OwnAddress address, OwnToken token, ClusterClient cluster) : BackgroundService
{
    /// <summary>Also follows readiness, so that the first requests do not share the CPU with the render.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (address.Known is null || token.IsAwaited || cluster.Leader is null || cluster.IsReplaying)
            {
                await Task.Delay(Pause, stoppingToken);
            }

            await Task.Delay(Pause, stoppingToken);
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });
            if (token.Value is { } own)
            {
                http.DefaultRequestHeaders.Authorization = new("Bearer", own);
            }

            using var page = await http.GetAsync(address.Url, stoppingToken);
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            // The first visitor then waits for the compiler.
        }
    }
}
