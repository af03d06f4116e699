using System.Collections.Concurrent;
using System.Net;
using System.Text;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>An HTTP server on loopback that keeps what is posted to it.</summary>
internal sealed class Receiver : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly ConcurrentQueue<(string Path, string Body)> _taken = [];

    public Receiver()
    {
        _listener.Prefixes.Add(Address);
        _listener.Start();
        _ = Task.Run(ServeAsync);
    }

    public string Address { get; } = $"http://127.0.0.1:{FreePort.Next()}/";

    /// <summary>Answers 503, and keeps nothing.</summary>
    public bool Refuses { get; set; }

    /// <summary>A character for each byte.</summary>
    public List<string> Bodies(string path) => [.. _taken.Where(request => request.Path == path).Select(request => request.Body)];

    public void Dispose() => _listener.Close();

    private async Task ServeAsync()
    {
        while (await _listener.GetContextAsync() is var context)
        {
            // A sender that stops in the middle of a request must not end the loop.
            await ReceiveAsync(context).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ReceiveAsync(HttpListenerContext context)
    {
        using var answer = context.Response;
        var body = await new StreamReader(context.Request.InputStream, Encoding.Latin1).ReadToEndAsync();
        if ((answer.StatusCode = Refuses ? 503 : 200) == 200)
        {
            _taken.Enqueue((context.Request.Url!.AbsolutePath, body));
        }
    }
}
