using System.Diagnostics;
using System.Net.Sockets;
using Quorate.Core.Clocks;
using Quorate.Node.Clients;
using Quorate.Node.Diagnostics;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node.Access;

public sealed partial class TcpNodeLink
{
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(2);

    private readonly TlsFiles? _tls;
    private readonly LinkNews _news = new();
    private readonly CancellationTokenSource _stopDialing = new();
    private Socket? _socket;
    private bool _stopped;
    private byte _version;

    private void Run()
    {
        var backoff = _options.ReconnectMin;
        while (!IsStopped)
        {
            var began = Stopwatch.GetTimestamp();
            try
            {
                using var stream = Connect();
                backoff = _options.ReconnectMin;
                Serve(stream);
            }
            catch (Exception e)
            {
                // The top of a thread: whatever went wrong with this connection, the next is tried.
                Report(e);
            }

            // A slow attempt has been a pause already, and another would miss the end of a partition.
            if (Stopwatch.GetElapsedTime(began) > _options.ReconnectMax)
            {
                backoff = _options.ReconnectMin;
            }

            WaitBeforeRetry(Backoff.Jittered(backoff, Random.Shared.NextDouble()));
            backoff = Backoff.Next(backoff, _options.ReconnectMax);
        }
    }

    private Stream Connect()
    {
        Socket? socket = null;
        try
        {
            socket = Dialing.Connect(_address, _options.HandshakeTimeout, _stopDialing.Token);
            lock (_gate)
            {
                _socket = socket;
                if (_stopped)
                {
                    socket.Dispose();
                }
            }

            var stream = HandshakeDeadline.Run(socket, _options.HandshakeTimeout, () =>
            {
                var stream = _tls.Over(socket);
                var accepted = Handshake.Dial(stream, ConnectionPurpose.Client, _options.Client, Id, _options.Secret);
                _version = accepted.TakesFormat ? ClientProtocol.Version : ClientProtocol.WithoutFormats;
                return stream;
            });
            socket.SendTimeout = socket.ReceiveTimeout = (int)ClientProtocol.SilenceLimit.TotalMilliseconds;
            return stream;
        }
        catch
        {
            socket?.Dispose();
            (_address, _elsewhere) = _elsewhere is { } elsewhere ? (elsewhere, _address) : (_address, null);
            throw;
        }
    }

    private void Serve(Stream stream)
    {
        var output = new TcpLinkOutput(stream, _tls is null ? _socket : null, $"link {Id} send", _options.QueuedRequestBytes, _socket!.Dispose);
        output.TryWrite(new ClientRequest.Hello(_version));
        output.Flush();
        try
        {
            var frames = new FrameReader(stream, ClientProtocol.MaxReplyBytes, _tls is null ? _socket : null);
            var first = ReadReply(frames) ?? throw new EndOfStreamException("the node closed the connection");
            if (first is not ClientReply.Welcome welcome || welcome.Version != _version)
            {
                throw new FormatException("the node uses a different version of the client protocol");
            }

            LastError = null;
            _news.Up();
            LinkLog.Connected(_logger, Id, Address);
            lock (_gate)
            {
                _output = output;
            }

            while (ReadReply(frames) is { } reply)
            {
                Handle(reply, frames);
            }

            throw new EndOfStreamException("the node closed the connection");
        }
        finally
        {
            output.Close();
            Down();
        }
    }

    private static ClientReply? ReadReply(FrameReader frames) =>
        frames.Read() is { } frame ? ClientReplyCodec.Read(frame) : null;

    private void Down()
    {
        TaskCompletionSource<bool>[] unanswered;
        lock (_gate)
        {
            _output = null;
            _following = false;
            unanswered = [.. _questions.Values];
        }

        foreach (var question in unanswered)
        {
            question.TrySetResult(false);
        }

        var wasUp = _status is { Failure: null };
        _status = null;
        PresentClients = null;
        if (wasUp)
        {
            _events?.OnDown(this);
        }
    }

    private void Report(Exception error)
    {
        if (IsStopped)
        {
            return;
        }

        LastError = error.ReasonOf();
        if (_news.IsNews(error))
        {
            LinkLog.Down(_logger, Id, Address, LastError);
        }
    }

    private void WaitBeforeRetry(TimeSpan delay)
    {
        lock (_gate)
        {
            if (!_stopped)
            {
                Monitor.Wait(_gate, delay);
            }
        }
    }

    private bool IsStopped
    {
        get
        {
            lock (_gate)
            {
                return _stopped;
            }
        }
    }

    private void Stop()
    {
        lock (_gate)
        {
            _stopped = true;
            _stopDialing.Cancel();
            _socket?.Dispose();
            Monitor.PulseAll(_gate);
        }
    }
}
