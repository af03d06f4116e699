using System.Net.Sockets;
using Quorate.Node.Diagnostics;

namespace Quorate.Node.Transport;

internal sealed partial class PeerConnection
{
    private CancellationTokenSource? _dialing;

    private Socket Dial()
    {
        using var dialing = new CancellationTokenSource();
        lock (_gate)
        {
            _closedByUs = _stopped || _isolated;
            if (_closedByUs)
            {
                throw new OperationCanceledException();
            }

            _dialing = dialing;
        }

        try
        {
            return Dialing.Connect(Address, _options.HandshakeTimeout, dialing.Token);
        }
        finally
        {
            lock (_gate)
            {
                _dialing = null;
            }
        }
    }

    private Stream Connect()
    {
        var socket = Dial();
        lock (_gate)
        {
            _socket = socket;
            if (_closedByUs)
            {
                socket.Dispose();
            }
        }

        try
        {
            var (stream, accepted) = HandshakeDeadline.Run(socket, _options.HandshakeTimeout, () =>
            {
                var stream = _tls.Over(socket);
                return (stream, Handshake.Dial(stream, ConnectionPurpose.Peer, _handlers.Card?.Invoke() ?? PeerCard.Of(_options.Node), Peer, _options.Secret));
            });
            socket.SendTimeout = (int)_options.SendTimeout.TotalMilliseconds;
            lock (_gate)
            {
                if (_closedByUs)
                {
                    throw new OperationCanceledException();
                }

                _connected = true;
                _connectedSince = _time.GetUtcNow();
                _lastError = null;
            }

            _news.Up();
            TransportLog.Connected(_logger, _options.Node, Peer, ShownAddress);
            _handlers.Told(accepted.Others);
            return stream;
        }
        catch (Exception e)
        {
            socket.Dispose();
            if (e is HandshakeException { Others.Count: > 0 } refusal)
            {
                _handlers.Told(refusal.Others);
            }

            throw;
        }
    }
}
