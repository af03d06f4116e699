using System.Net;
using System.Net.Sockets;

namespace Quorate.Cli;

/// <summary>
/// Exercises the code for HTTP and JSON on stubs in memory. The runtime then loads and compiles that code on another core, while the main thread is still
/// parsing the command line. Nothing is sent over the network.
/// </summary>
internal static class WarmUp
{
    public static void Begin(ThreadStart work)
    {
        if (Environment.ProcessorCount > 1)
        {
            new Thread(work) { IsBackground = true }.Start();
        }
    }

    public static void Http()
    {
        var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, _) => new(new StubConnection()) };
        using var http = new HttpMessageInvoker(handler);
        using var response = http.Send(new(HttpMethod.Get, "http://127.0.0.1/"), CancellationToken.None);
        response.Content.ReadAsByteArrayAsync().GetAwaiter().GetResult();
    }

    public static void JsonAndSockets()
    {
        JsonSerializer.Deserialize("""{"key":"k","value":1,"revision":1,"modifiedAt":"2000-01-01T00:00:00+00:00"}"""u8, ClientJson.Of<KeyView>());
        try
        {
            using var unconnected = new Socket(IPAddress.Parse("127.0.0.1").AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        }
        catch (SocketException)
        {
            // The command reports it, if it needs a socket.
        }
    }

    /// <summary>Discards the request, and returns a fixed response.</summary>
    private sealed class StubConnection() : MemoryStream("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n1\r\n0\r\n\r\n"u8.ToArray())
    {
        public override void Write(ReadOnlySpan<byte> buffer)
        {
        }

        public override void Write(byte[] buffer, int offset, int count)
        {
        }
    }
}
