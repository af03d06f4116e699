using System.Net.WebSockets;
using System.Text;
using Quorate.Contracts;

namespace Quorate.Bench.Push;

/// <summary>One WebSocket that speaks SignalR's JSON protocol. It searches messages for a text instead of parsing them, so that it uses little CPU.</summary>
internal sealed class HubSubscriber : IDisposable
{
    private const byte Separator = 0x1e;
    private const int BufferBytes = 2048;

    private static readonly byte[] MarkerStart = Encoding.UTF8.GetBytes(PushServer.MarkerStart);

    private readonly ClientWebSocket _socket = new() { Options = { KeepAliveInterval = TimeSpan.Zero } };
    private Task _receiving = Task.CompletedTask;
    private volatile Expected? _expected;
    private volatile BenchException? _fault;
    private volatile bool _isClosing;

    public async Task ConnectAsync(PushServer server, HttpMessageInvoker invoker, CancellationToken cancel)
    {
        _socket.Options.SetRequestHeader("Authorization", server.Http.DefaultRequestHeaders.Authorization?.ToString());
        await _socket.ConnectAsync(new Uri($"ws://{server.Http.BaseAddress!.Authority}{Routes.Hub}"), invoker, cancel);
        _receiving = ReceiveAsync();
        await CallAsync("""{"protocol":"json","version":1}""", "{}", cancel);
    }

    /// <summary>Sends a message, and waits for one that contains <paramref name="reply"/>.</summary>
    public async Task CallAsync(string message, string reply, CancellationToken cancel)
    {
        var replied = ExpectAsync(reply);
        await _socket.SendAsync(Encoding.UTF8.GetBytes(message + (char)Separator), WebSocketMessageType.Text, endOfMessage: true, cancel);
        await replied.WaitAsync(cancel);
    }

    /// <summary>Completes with the next message that contains a text. Any other change is a fault: a duplicate, or one of another prefix.</summary>
    /// <exception cref="BenchException">The subscriber has had a fault.</exception>
    public Task<byte[]> ExpectAsync(string text)
    {
        var expected = _expected = new(Encoding.UTF8.GetBytes(text), new(TaskCreationOptions.RunContinuationsAsynchronously));
        return _fault is { } fault ? throw fault : expected.Message.Task;
    }

    /// <exception cref="BenchException">The subscriber has had a fault.</exception>
    public async Task CloseAsync(CancellationToken cancel)
    {
        _isClosing = true;
        if (_fault is null)
        {
            await _socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, cancel);
            await _receiving.WaitAsync(cancel);
        }

        Dispose();
        if (_fault is { } fault)
        {
            throw fault;
        }
    }

    public void Dispose() => _socket.Dispose();

    private async Task ReceiveAsync()
    {
        var (buffer, length) = (new byte[BufferBytes], 0);
        try
        {
            while (await _socket.ReceiveAsync(buffer.AsMemory(length), CancellationToken.None) is { MessageType: not WebSocketMessageType.Close } received)
            {
                length += received.Count;
                while (buffer.AsSpan(0, length).IndexOf(Separator) is >= 0 and var end)
                {
                    Handle(buffer.AsSpan(0, end));
                    length -= end + 1;
                    buffer.AsSpan(end + 1, length).CopyTo(buffer);
                }

                if (length == buffer.Length)
                {
                    Array.Resize(ref buffer, 2 * length);
                }
            }
        }
        catch (Exception error) when (error is WebSocketException or OperationCanceledException or ObjectDisposedException)
        {
            // Reported below, unless this side has closed the connection.
        }

        if (!_isClosing)
        {
            Fail("the server closed a subscriber's connection");
        }
    }

    private void Handle(ReadOnlySpan<byte> message)
    {
        var isError = message.IndexOf("\"error\":"u8) >= 0;
        if (!isError && _expected is { Message.Task.IsCompleted: false } expected && message.IndexOf(expected.Text) >= 0)
        {
            expected.Message.TrySetResult(message.ToArray());
        }
        else if (isError || message.IndexOf(MarkerStart) >= 0)
        {
            Fail($"a subscriber received an unexpected message: {Encoding.UTF8.GetString(message)}");
        }
    }

    private void Fail(string reason)
    {
        var fault = _fault ??= new BenchException(reason);
        _expected?.Message.TrySetException(fault);
    }

    private sealed record Expected(byte[] Text, TaskCompletionSource<byte[]> Message);
}
