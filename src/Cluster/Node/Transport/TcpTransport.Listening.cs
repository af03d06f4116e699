using System.Net.Sockets;
using Quorate.Contracts;
using Quorate.Node.Diagnostics;

namespace Quorate.Node.Transport;

public sealed partial class TcpTransport
{
    private const int Backlog = 512;

    private readonly Dictionary<NodeId, InboundPeer> _inbound = [];
    private readonly HashSet<Socket> _accepted = [];
    private readonly HashSet<Thread> _threads = [];
    private readonly FaultNews _news = new();
    private Socket? _listener;

    /// <summary>Listens and takes connections.</summary>
    /// <exception cref="TransportException">The address is taken or not of this machine.</exception>
    public void Start()
    {
        Listen();
        Accept();
    }

    /// <summary>Takes the address. Whoever connects waits until <see cref="Accept"/> is called.</summary>
    /// <exception cref="TransportException">The address is taken or not of this machine.</exception>
    public void Listen()
    {
        var listener = new Socket(_options.Listen.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            listener.Bind(_options.Listen);
            listener.Listen(Backlog);
        }
        catch (SocketException e)
        {
            listener.Dispose();
            throw new TransportException(
                $"cannot listen on {_options.Listen}: {e.Message}. Choose another address or port, or stop the process that uses it.", e);
        }

        LocalEndPoint = (IPEndPoint)listener.LocalEndPoint!;
        _listener = listener;
    }

    /// <summary>Lets in who connects. To be called once, when there is somebody to serve them.</summary>
    public void Accept()
    {
        var listener = _listener!;
        lock (_gate)
        {
            StartThread($"accept {_options.Node}", () => AcceptAll(listener));
        }

        TransportLog.Listening(_logger, _options.Node, LocalEndPoint);
    }

    private void AcceptAll(Socket listener)
    {
        while (!_stopping.IsCancellationRequested)
        {
            Socket socket;
            try
            {
                socket = listener.Accept();
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                if (_stopping.IsCancellationRequested)
                {
                    return;
                }

                // Out of file descriptors, or the dialler has gone again: listening goes on.
                if (_news.IsNews(e.Message))
                {
                    TransportLog.AcceptFailed(_logger, _options.Node, e.Message);
                }

                _stopping.Token.WaitHandle.WaitOne(_options.ReconnectMin);
                continue;
            }

            Take(socket);
        }
    }

    private void Take(Socket socket)
    {
        lock (_gate)
        {
            if (_disposed)
            {
                socket.Dispose();
                return;
            }

            _accepted.Add(socket);
            var visitor = _visitors.Add(socket);
            StartThread($"receive {_options.Node}", () => Serve(socket, visitor));
        }
    }

    /// <summary>Only with the gate held.</summary>
    private void StartThread(string name, Action run)
    {
        Thread? thread = null;
        thread = new Thread(() =>
        {
            run();
            lock (_gate)
            {
                _threads.Remove(thread!);
            }
        })
        { Name = name, IsBackground = true };
        _threads.Add(thread);
        thread.Start();
    }

    private void Serve(Socket socket, Visitor visitor)
    {
        EndPoint? remote = null;
        try
        {
            remote = socket.RemoteEndPoint;
            var (stream, hello) = HandshakeDeadline.Run(socket, _options.HandshakeTimeout, () => Welcome(socket));
            using var served = stream;
            lock (_gate)
            {
                _visitors.Introduce(visitor, isClient: hello.Purpose != ConnectionPurpose.Peer);
            }

            if (hello.Purpose == ConnectionPurpose.Peer)
            {
                try
                {
                    Receive(socket, stream, hello.Card);
                }
                finally
                {
                    _handlers.Left(hello.Card);
                }
            }
            else if (hello.Purpose == ConnectionPurpose.Introduction)
            {
                Handshake.Say(stream, _handlers.Introduced!(Handshake.Listen(stream)));
            }
            else
            {
                var serve = hello.Purpose == ConnectionPurpose.Client ? _handlers.ClientConnected! : _handlers.ChunksConnected!;
                serve(new ClientConnection(hello.From.Value, remote, stream, _tls is null ? socket : null) { Heard = visitor.Heard });
            }
        }
        catch (Exception e) when (e is IOException and not HandshakeException || e is ObjectDisposedException or SocketException || _stopping.IsCancellationRequested || _isolated)
        {
            // Gone, as clients go.
            TransportLog.ConnectionEnded(_logger, _options.Node, remote, e.ReasonOf());
        }
        catch (Exception e)
        {
            // The top of a thread: a stranger or a damaged frame ends this connection and nothing else. Whoever comes a moment too early comes again.
            if (e is not HandshakeException { Refusal: HandshakeRefusal.Unavailable } && _news.IsNews($"{(remote as IPEndPoint)?.Address} {e.ReasonOf()}"))
            {
                TransportLog.ConnectionClosed(_logger, _options.Node, remote, e.ReasonOf());
            }
        }

        Release(socket, visitor);
    }

    private (Stream Stream, Handshake.Hello Hello) Welcome(Socket socket)
    {
        Stream? stream = null;
        try
        {
            socket.NoDelay = true;
            socket.ReceiveTimeout = socket.SendTimeout = (int)_options.HandshakeTimeout.TotalMilliseconds;
            stream = new NetworkStream(socket, ownsSocket: true);
            if (_tls is not null)
            {
                stream = _tls.Accept(stream);
            }

            var hello = Handshake.Accept(stream, _options.Node, _options.Secret, Refuse, _handlers.Others);
            socket.ReceiveTimeout = 0;
            SilentConnections.Watch(socket);
            socket.SendTimeout = (int)_options.SendTimeout.TotalMilliseconds;
            return (stream, hello);
        }
        catch (EndOfStreamException)
        {
            stream?.Dispose();
            throw new HandshakeException(
                "the peer disconnected during the handshake. If this repeats, check that it has the same cluster secret");
        }
        catch
        {
            stream?.Dispose();
            throw;
        }
    }

    private (HandshakeRefusal Why, string Reason)? Refuse(Handshake.Hello hello)
    {
        var isTaken = hello.Purpose switch
        {
            ConnectionPurpose.Client => _handlers.ClientConnected is not null,
            ConnectionPurpose.Chunks => _handlers.ChunksConnected is not null,
            ConnectionPurpose.Introduction => _handlers.Introduced is not null && !_isolated,
            _ => !_isolated,
        };
        return !isTaken ? (HandshakeRefusal.Unavailable, "the connection cannot be accepted now")
            : hello.Purpose == ConnectionPurpose.Peer ? RefusePeer(hello.Card)
            : null;
    }

    private (HandshakeRefusal Why, string Reason)? RefusePeer(PeerCard card)
    {
        var name = card.Id.Name;
        lock (_gate)
        {
            if (_inbound.TryGetValue(name, out var other) && other.Card.Run != card.Run)
            {
                return (HandshakeRefusal.RunsAlready, $"another process with the id '{name}' is connected");
            }
        }

        return _handlers.Refuse(card)
            ?? (Volatile.Read(ref _outbound).ContainsKey(name)
                ? null
                : (HandshakeRefusal.UnknownSender, $"node '{name}' is not a member, and has not been added"));
    }

    private void Receive(Socket socket, Stream stream, PeerCard card)
    {
        var peer = card.Id.Name;
        InboundPeer inbound;
        lock (_gate)
        {
            if (_disposed || _isolated || !_outbound.TryGetValue(peer, out var back))
            {
                return;
            }

            // A peer that dials again has given its older connection up.
            CloseInbound(peer);
            inbound = new InboundPeer(card, socket, _time.GetUtcNow(), back);
            inbound.Contact.OnConnected(BootClock.Now);
            _inbound[peer] = inbound;
            back.Hurry();
        }

        var reason = "the peer closed the connection";
        try
        {
            inbound.ReadAll(stream, _options.MaxFrameBytes, _handlers.Card?.Invoke().Id ?? _options.Node, _handlers);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            reason = SilentConnections.WhyClosed(socket) ?? e.Message;
        }
        finally
        {
            Forget(inbound);
        }

        if (!inbound.ClosedByUs)
        {
            // Told before it is logged: an election may hang on it.
            OnDisconnected(peer);
            TransportLog.PeerLost(_logger, _options.Node, peer, reason);
        }
    }

    /// <summary>Closes a peer's connection. It dials again, and is judged anew.</summary>
    public void Disconnect(NodeId peer)
    {
        lock (_gate)
        {
            CloseInbound(peer);
        }
    }

    /// <summary>Hears a peer no more on its present connection, because of something that it said, told as the end of a sentence.</summary>
    public void Refuse(NodeId peer, string claim)
    {
        lock (_gate)
        {
            CloseInbound(peer);
        }

        if (_news.IsNews($"{peer} claims"))
        {
            TransportLog.Disbelieved(_logger, _options.Node, peer, claim);
        }
    }

    private void Forget(InboundPeer inbound)
    {
        lock (_gate)
        {
            if (_inbound.GetValueOrDefault(inbound.Peer) == inbound)
            {
                _inbound.Remove(inbound.Peer);
                inbound.Contact.OnDisconnected();
            }

            if (!inbound.ClosedByUs && _outbound.TryGetValue(inbound.Peer, out var link))
            {
                link.Probe();
            }
        }
    }

    private void Release(Socket socket, Visitor visitor)
    {
        socket.Dispose();
        lock (_gate)
        {
            _accepted.Remove(socket);
            _visitors.Remove(visitor);
        }
    }

    /// <summary>Only with the gate held.</summary>
    private void CloseInbound(NodeId peer)
    {
        if (_inbound.Remove(peer, out var inbound))
        {
            inbound.Close();
        }
    }

    /// <summary>Only with the gate held.</summary>
    private void CloseAllInbound()
    {
        foreach (var inbound in _inbound.Values)
        {
            inbound.Close();
        }

        _inbound.Clear();
    }

    /// <summary>Only with the gate held.</summary>
    private void CloseAllAccepted()
    {
        foreach (var socket in _accepted)
        {
            socket.Dispose();
        }
    }
}
