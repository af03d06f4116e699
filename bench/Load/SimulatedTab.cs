using System.Net;
using System.Net.WebSockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;

namespace Quorate.Bench.Load;

/// <summary>
/// The browser's side of a Blazor circuit, without a browser. It acknowledges each render batch and responds to script calls, over a compressed WebSocket.
/// It builds no document and runs no script.
/// </summary>
internal sealed partial class SimulatedTab : IAsyncDisposable
{
    private const int ObjectReferenceResult = 1;

    private static readonly TimeSpan OpenLimit = TimeSpan.FromSeconds(60);

    private static readonly IHubProtocol BlazorPack =
        new ServiceCollection().AddServerSideBlazor().Services.BuildServiceProvider().GetServices<IHubProtocol>().Single(each => each.Name == "blazorpack");

    private readonly Uri _address;
    private readonly HubConnection _hub;
    private readonly TaskCompletionSource _showsRows = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long? _visibilityReceiver;
    private long _renders;
    private volatile string? _failure;

    public SimulatedTab(Uri address, CookieContainer cookies)
    {
        var builder = new HubConnectionBuilder().WithUrl(new Uri(address, "_blazor"), HttpTransportType.WebSockets, http =>
        {
            http.Cookies = cookies;
            http.WebSocketConfiguration = socket => socket.DangerousDeflateOptions = new WebSocketDeflateOptions();
        });
        builder.Services.AddSingleton(BlazorPack);
        (_address, _hub) = (address, builder.WithKeepAliveInterval(TimeSpan.FromSeconds(5)).Build());
        _hub.On<long, byte[]>("JS.RenderBatch", AcknowledgeAsync);
        _hub.On<long, string, string?, int, long, int>(
            "JS.BeginInvokeJS", (call, name, arguments, result, _, _) => RespondAsync(call, name, arguments, result));
        _hub.On<string>("JS.Error", Fail);
        _hub.Closed += error =>
        {
            Fail(error?.Message ?? "the connection was closed");
            return Task.CompletedTask;
        };
    }

    public string? Circuit { get; private set; }

    /// <summary>The render batches received so far.</summary>
    public long Renders => Interlocked.Read(ref _renders);

    /// <param name="document">The prerendered page, which describes its interactive components in comments.</param>
    public async Task OpenAsync(string document, CancellationToken cancel)
    {
        var operations = Marker().Matches(document)
            .Select((marker, index) => new { type = "add", ssrComponentId = index + 1, marker = JsonNode.Parse(marker.Groups[1].Value) });
        var state = State().Match(document).Groups[1].Value;
        await _hub.StartAsync(cancel);
        Circuit = await _hub.InvokeAsync<string?>("StartCircuit", _address.AbsoluteUri, _address.AbsoluteUri, "[]", state, cancel);
        await _hub.SendAsync("UpdateRootComponents", JsonSerializer.Serialize(new { batchId = 1, operations }), state, cancel);
        await _showsRows.Task.WaitAsync(OpenLimit, cancel);
        EnsureRuns();
    }

    /// <summary>Makes the call that the console's script makes. A version that does not watch the page's visibility receives none.</summary>
    public Task SetHiddenAsync(bool isHidden, CancellationToken cancel) => _visibilityReceiver is { } receiver
        ? _hub.SendAsync("BeginInvokeDotNetFromJS", null, null, "SetHiddenAsync", receiver, isHidden ? "[true]" : "[false]", cancel)
        : Task.CompletedTask;

    /// <exception cref="BenchException">The circuit has ended.</exception>
    public void EnsureRuns()
    {
        if (_failure is { } failure)
        {
            throw new BenchException($"a tab's circuit has ended: {failure}");
        }
    }

    public ValueTask DisposeAsync() => _hub.DisposeAsync();

    [GeneratedRegex("""<!--Blazor:(\{"type":"server".*?\})-->""")]
    private static partial Regex Marker();

    [GeneratedRegex("<!--Blazor-Server-Component-State:(.*?)-->")]
    private static partial Regex State();

    private void Fail(string reason)
    {
        _failure ??= reason;
        _showsRows.TrySetResult();
    }

    private Task AcknowledgeAsync(long id, byte[] batch)
    {
        Interlocked.Increment(ref _renders);
        if (!_showsRows.Task.IsCompleted && batch.AsSpan().IndexOf("overview-row"u8) >= 0)
        {
            _showsRows.TrySetResult();
        }

        return _hub.SendAsync("OnRenderCompleted", id, null, CancellationToken.None);
    }

    private Task RespondAsync(long call, string function, string? arguments, int resultType)
    {
        if (function == "watchVisibility")
        {
            _visibilityReceiver = (long)JsonNode.Parse(arguments!)![0]!["__dotNetObject"]!;
        }

        var result = resultType == ObjectReferenceResult ? $$"""{"__jsObjectId":{{call}}}"""
            : function.EndsWith("countProviders", StringComparison.Ordinal) ? "1"
            : "null";
        return call == 0 ? Task.CompletedTask : _hub.SendAsync("EndInvokeJSFromDotNet", call, true, $"[{call},true,{result}]");
    }
}
