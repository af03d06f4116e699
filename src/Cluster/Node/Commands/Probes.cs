using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Quorate.Contracts;
using Quorate.Node.Transport;

namespace Quorate.Node.Commands;

/// <summary>
/// What an orchestrator asks a node over HTTP. <i>Live</i> fails only where a restart helps, so never for want of a quorum or during a long recovery.
/// <i>Ready</i> means that the cluster can count on this node, so that the next one may be stopped.
/// </summary>
internal static class Probes
{
    private const int MaxConnections = 32;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <exception cref="TransportException">The address cannot be listened on.</exception>
    public static IDisposable Serve(IPEndPoint address, QuorateNode node)
    {
        var builder = WebApplication.CreateEmptyBuilder(new() { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server =>
        {
            server.Listen(address);
            server.Limits.MaxConcurrentConnections = MaxConnections;
            server.Limits.KeepAliveTimeout = server.Limits.RequestHeadersTimeout = Patience;
        });
        var app = builder.Build();
        app.Run(async context =>
        {
            var path = context.Request.Path.Value;
            (context.Response.StatusCode, var text) = path is not (Routes.Live or Routes.Ready)
                ? (StatusCodes.Status404NotFound, $"use {Routes.Live} or {Routes.Ready}")
                : await (path is Routes.Live ? WhyNotLiveAsync(node) : WhyNotReadyAsync(node)) is { } why ? (StatusCodes.Status503ServiceUnavailable, why)
                : (StatusCodes.Status200OK, node.Host?.Status.Role.ToString().ToLowerInvariant() ?? "starting");
            await context.Response.WriteAsync(text + "\n");
        });
        try
        {
            app.StartAsync().GetAwaiter().GetResult();
            return app;
        }
        catch (Exception e) when (e is IOException or System.Net.Sockets.SocketException)
        {
            throw new TransportException($"--probes: cannot listen on {address}: {e.GetBaseException().Message}", e);
        }
    }

    /// <summary>The other end, for images that have no curl.</summary>
    public static async Task<int> AskAsync(string url)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var address) || address.Scheme is not ("http" or "https"))
        {
            return NodeCommandLine.Complain(ExitCode.Configuration, $"'{url}' is not of the form http://host:port{Routes.Ready}");
        }

        var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = Contracts.Dialer.ConnectAsync };
        using var http = new HttpClient(handler) { Timeout = 3 * Patience };
        try
        {
            using var answer = await http.GetAsync(address);
            Console.Write(await answer.Content.ReadAsStringAsync());
            return answer.IsSuccessStatusCode ? ExitCode.Fine : ExitCode.Fault;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return NodeCommandLine.Complain(ExitCode.Fault, $"{url}: {e.Message}");
        }
    }

    private static async Task<string?> WhyNotLiveAsync(QuorateNode node)
    {
        try
        {
            await (node.Host?.AskAsync(raft => raft.Id).WaitAsync(Patience) ?? Task.CompletedTask);
            return null;
        }
        catch (Exception e) when (e is TimeoutException or InvalidOperationException)
        {
            return "the Raft loop is not responding";
        }
    }

    private static async Task<string?> WhyNotReadyAsync(QuorateNode node)
    {
        if (node.Host is not { } host)
        {
            return "loading data or waiting for peers";
        }

        // Under load a node is always a little behind. It has to reach what was committed when it was asked.
        var committed = LogIndex.Max(host.HeardCommit, host.Status.CommitIndex);
        for (var waited = TimeSpan.Zero; host.Status.AppliedIndex < committed && waited < Patience; waited += Pause)
        {
            await Task.Delay(Pause);
        }

        return host.Status.Leader.IsNone ? "no known leader"
            : host.Status.AppliedIndex < committed ? "catching up with the log"
            : !host.HasItsPlace ? "not a voter yet"
            : await WhyNotLiveAsync(node);
    }
}
