using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Quorate.Server.Platform.Http;

namespace Quorate.Gateway.Tests.Http;

/// <summary>What passes over the wire while a request waits. A proxy measures real time; here the clock is moved.</summary>
public sealed class SignsOfLifeTests : IAsyncLifetime
{
    private readonly ManualClock _clock = new();
    private readonly TaskCompletionSource<int> _outcome = new();
    private readonly TaskCompletionSource<bool> _begun = new();
    private WebApplication _app = null!;
    private volatile bool _aborted;

    public async Task InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton<TimeProvider>(_clock);
        _app = builder.Build();
        _app.UseMiddleware<Heartbeat>();
        _app.MapPost("/wait", async (HttpContext context) =>
        {
            context.RequestAborted.Register(() => _aborted = true);
            context.Response.OnCompleted(() =>
            {
                _begun.SetResult(context.Response.HasStarted);
                return Task.CompletedTask;
            });
            return Results.Json(new { done = true }, statusCode: await _outcome.Task);
        });
        _app.MapGet("/events", () => new EventStream<int>(EventsAsync()));
        await _app.StartAsync();
    }

    public async Task DisposeAsync()
    {
        _outcome.TrySetCanceled();
        await _app.DisposeAsync();
    }

    [Fact]
    public async Task Wait_WithHeartbeat_SendsSpacesBeforeTheAnswer()
    {
        using var client = await SendAsync("POST /wait HTTP/1.1\r\nPrefer: heartbeat\r\nContent-Length: 0");
        await PassIntervalAsync();
        Assert.Equal("HTTP/1.1 200 OK", await client.ReadLineAsync());
        Assert.Contains("Preference-Applied: heartbeat", await HeadersAsync(client));
        Assert.Equal("1\n ", await LinesAsync(client, 2));
        await PassIntervalAsync();
        Assert.Equal("1\n ", await LinesAsync(client, 2));

        _outcome.SetResult(StatusCodes.Status409Conflict);

        await client.ReadLineAsync();
        Assert.Equal("""{"done":true}""", await client.ReadLineAsync());
        Assert.True(await _begun.Task);
    }

    [Fact]
    public async Task Wait_AnsweredBeforeTheFirstSpace_HasItsOwnStatus()
    {
        using var client = await SendAsync("POST /wait HTTP/1.1\r\nPrefer: heartbeat\r\nContent-Length: 0");

        _outcome.SetResult(StatusCodes.Status409Conflict);

        Assert.Equal("HTTP/1.1 409 Conflict", await client.ReadLineAsync());
    }

    [Fact]
    public async Task Wait_WithoutHeartbeat_SaysNothingBeforeItsStatus()
    {
        using var client = await SendAsync("POST /wait HTTP/1.1\r\nContent-Length: 0");
        _clock.Advance(SignsOfLife.Interval);

        _outcome.SetResult(StatusCodes.Status409Conflict);

        Assert.Equal("HTTP/1.1 409 Conflict", await client.ReadLineAsync());
    }

    /// <summary>What was granted to somebody who has gone is taken back, although spaces were sent.</summary>
    [Fact]
    public async Task Wait_WhoseCallerHasGone_CountsAsNotAnswered()
    {
        var client = await SendAsync("POST /wait HTTP/1.1\r\nPrefer: heartbeat\r\nContent-Length: 0");
        await PassIntervalAsync();
        Assert.Equal("HTTP/1.1 200 OK", await client.ReadLineAsync());
        client.Dispose();
        await Eventually.HoldsAsync(() => _aborted);

        _outcome.SetResult(StatusCodes.Status200OK);

        Assert.False(await _begun.Task);
    }

    [Fact]
    public async Task Stream_Silent_SendsComments()
    {
        using var client = await SendAsync("GET /events HTTP/1.1");
        Assert.Equal("HTTP/1.1 200 OK", await client.ReadLineAsync());
        Assert.Contains("Content-Type: text/event-stream", await HeadersAsync(client));
        Assert.Equal("retry: 1000", await SecondLineAsync(client));

        await PassIntervalAsync();
        Assert.Equal(":", await SecondLineAsync(client));

        _outcome.SetResult(7);
        await client.ReadLineAsync();
        Assert.Equal("id: 7\ndata: 7\n", await LinesAsync(client, 3));
    }

    private async IAsyncEnumerable<StreamEvent<int>> EventsAsync()
    {
        var number = await _outcome.Task;
        yield return new StreamEvent<int>(number, number);
    }

    private async Task PassIntervalAsync()
    {
        await Eventually.HoldsAsync(() => _clock.IsAwaited(SignsOfLife.Interval));
        _clock.Advance(SignsOfLife.Interval);
    }

    private static async Task<string> LinesAsync(StreamReader client, int count)
    {
        var lines = new List<string?>();
        while (lines.Count < count)
        {
            lines.Add(await client.ReadLineAsync());
        }

        return string.Join('\n', lines);
    }

    /// <summary>The line after the length of a chunk; the rest of the chunk is read as well.</summary>
    private static async Task<string?> SecondLineAsync(StreamReader client)
    {
        await client.ReadLineAsync();
        var line = await client.ReadLineAsync();
        await client.ReadLineAsync();
        await client.ReadLineAsync();
        return line;
    }

    private static async Task<List<string>> HeadersAsync(StreamReader client)
    {
        var headers = new List<string>();
        while (await client.ReadLineAsync() is { Length: > 0 } line)
        {
            headers.Add(line);
        }

        return headers;
    }

    private async Task<StreamReader> SendAsync(string request)
    {
        var address = new Uri(_app.Urls.Single());
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, address.Port);
        var stream = client.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"{request}\r\nHost: localhost\r\n\r\n"));
        return new StreamReader(stream);
    }
}
