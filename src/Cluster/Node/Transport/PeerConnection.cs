using System.Diagnostics;
using System.Net.Sockets;
using Quorate.Contracts;
using Quorate.Core.Clocks;
using Quorate.Core.Codec;
using Quorate.Node.Diagnostics;

namespace Quorate.Node.Transport;

/// <summary>
/// The connection on which this node sends to one peer: a bounded queue, emptied by whoever calls <see cref="Flush"/> while the
/// socket takes it, and a thread that connects and writes the rest. Never the thread pool: a busy one delays no heartbeat.
/// </summary>
internal sealed partial class PeerConnection
{
    /// <summary>How often an idle connection is looked at for having been closed by the other end.</summary>
    private static readonly TimeSpan IdleProbe = TimeSpan.FromMilliseconds(250);

    private readonly TransportOptions _options;
    private readonly TransportHandlers _handlers;
    private readonly TlsFiles? _tls;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Action<NodeId> _disconnected;
    private readonly Thread _thread;
    private readonly object _gate = new();
    private readonly Queue<(Message Message, int Size)> _queue = new();
    private volatile IReadOnlyList<EndPoint> _addresses;
    private Socket? _socket;
    private volatile SocketOutput? _output;
    private bool _connected;
    private bool _stopped;
    private bool _isolated;
    private bool _closedByUs;
    private bool _isThere;
    private long _queuedBytes;
    private long _dropped;
    private long _sentMessages;
    private long _sentBefore;
    private DateTimeOffset? _connectedSince;
    private string? _lastError;
    private readonly LinkNews _news = new();

    public PeerConnection(
        NodeId peer, IReadOnlyList<EndPoint> addresses, bool isolated, TransportOptions options, TransportHandlers handlers, TlsFiles? tls, TimeProvider time, ILogger logger, Action<NodeId> disconnected)
    {
        Peer = peer;
        Contact = new ContactMeter(peer, BootClock.Now);
        _addresses = addresses;
        Address = addresses[0];
        _isolated = isolated;
        _options = options;
        _handlers = handlers;
        _tls = tls;
        _time = time;
        _logger = logger;
        _disconnected = disconnected;
        _thread = new Thread(Run) { Name = $"send {options.Node}>{peer}", IsBackground = true };
        _thread.Start();
    }

    public NodeId Peer { get; }

    public ContactMeter Contact { get; }

    public bool IsConnected => Volatile.Read(ref _connected);

    /// <summary>Where it is connected, or where it was tried last.</summary>
    public EndPoint Address { get; private set; }

    /// <summary>Where the peer may be, tried in turn.</summary>
    public IReadOnlyList<EndPoint> Addresses
    {
        get => _addresses;
        set => _addresses = value;
    }

    private string ShownAddress => Transport.Addresses.Show(Address);

    public bool TrySend(Message message)
    {
        var size = MessageCodec.SizeHint(message);
        if (size > _options.MaxFrameBytes)
        {
            TransportLog.TooLarge(_logger, message.GetType().Name, size, Peer, _options.MaxFrameBytes);
            return false;
        }

        lock (_gate)
        {
            if (!_connected || _queue.Count >= _options.QueueMessages || (_queuedBytes + size > _options.QueueBytes && _queue.Count > 0))
            {
                _dropped++;
                return false;
            }

            _queue.Enqueue((message, size));
            _queuedBytes += size;
            return true;
        }
    }

    /// <summary>Sends what is queued. Does not wait.</summary>
    public void Flush()
    {
        lock (_gate)
        {
            // Where the connection is encrypted, that would wake a thread for nothing.
            if (_queue.Count == 0)
            {
                return;
            }
        }

        _output?.Flush();
    }

    public void OnProbe(PeerProbe probe)
    {
        var isAnswerDue = Contact.OnProbe(probe, BootClock.Now);
        if (isAnswerDue)
        {
            _output?.Flush();
        }
    }

    /// <summary>Looks at the connection now; called when the peer's own connection to this node has broken.</summary>
    public void Probe() => _output?.WakePump();

    /// <summary>Connects now instead of when it is time again; called when the peer has connected to this node, so that it is there.</summary>
    public void Hurry()
    {
        lock (_gate)
        {
            _isThere = !_connected;
            Monitor.PulseAll(_gate);
        }
    }

    public void SetIsolated(bool isolated)
    {
        lock (_gate)
        {
            _isolated = isolated;
            CloseSocket();
        }
    }

    public void Stop()
    {
        lock (_gate)
        {
            _stopped = true;
            CloseSocket();
        }
    }

    public void Join(TimeSpan timeout) => _thread.Join(timeout);

    public LinkState State(DateTimeOffset? receivingSince, long receivedMessages, long receivedBytes)
    {
        lock (_gate)
        {
            return new LinkState(
                Peer: Peer,
                Address: Address,
                ConnectedSince: _connectedSince,
                ReceivingSince: receivingSince,
                LastError: _lastError,
                QueuedMessages: _queue.Count,
                QueuedBytes: _queuedBytes,
                Dropped: _dropped,
                SentMessages: _sentMessages,
                SentBytes: _sentBefore + (_output?.SentBytes ?? 0),
                ReceivedMessages: receivedMessages,
                ReceivedBytes: receivedBytes);
        }
    }

    private void Run()
    {
        var backoff = _options.ReconnectMin;
        while (WaitUntilWanted())
        {
            var began = Stopwatch.GetTimestamp();
            var connected = false;
            Exception? cause = null;
            try
            {
                using var stream = Connect();
                connected = true;
                backoff = _options.ReconnectMin;
                SendUntilClosed(stream);
            }
            catch (Exception e)
            {
                // The top of a thread: whatever went wrong with this peer, the process and the other peers go on.
                cause = e;
            }

            Ended(connected, cause);
            if (!connected)
            {
                var addresses = Addresses;
                Address = addresses[(addresses.ToList().IndexOf(Address) + 1) % addresses.Count];
            }

            if (cause is HandshakeException { Refusal: { } refusal } refused)
            {
                _handlers.Refused(refusal, refused.Message);
            }

            // A slow attempt has been a pause already, and another would miss the end of a partition.
            if (Stopwatch.GetElapsedTime(began) > _options.ReconnectMax)
            {
                backoff = _options.ReconnectMin;
            }

            WaitBeforeRetry(Backoff.Jittered(backoff, Random.Shared.NextDouble()));

            // One that says "not at the moment" is there, and waits for an entry of the log.
            var longest = cause is HandshakeException { Refusal: HandshakeRefusal.Unavailable } ? _options.ReconnectMax / 8 : _options.ReconnectMax;
            backoff = Backoff.Next(backoff, longest);
        }
    }

    /// <exception cref="EndOfStreamException">The peer has closed the connection.</exception>
    private void SendUntilClosed(Stream stream)
    {
        var sending = new List<Message>();
        var output = new SocketOutput(stream, _tls is null ? _socket : null, writer => EncodeQueued(writer, sending));
        _output = output;
        output.Flush();
        while (!IsClosedByUs)
        {
            output.Pump(IdleProbe);
            if (!IsClosedByUs && IsClosedByPeer())
            {
                throw new EndOfStreamException("the peer closed the connection");
            }
        }
    }

    private bool IsClosedByUs
    {
        get
        {
            lock (_gate)
            {
                return _closedByUs;
            }
        }
    }

    // Encoded outside of the gate, so that the queue stays open meanwhile.
    private void EncodeQueued(ByteWriter writer, List<Message> sending)
    {
        sending.Clear();
        lock (_gate)
        {
            for (var bytes = 0; bytes < SocketOutput.WriteBytes && _queue.TryDequeue(out var next); bytes += next.Size)
            {
                sending.Add(next.Message);
                _queuedBytes -= next.Size;
            }

            _sentMessages += sending.Count;
        }

        foreach (var message in sending)
        {
            FrameWriter.Write(writer, message, MessageCodec.Write);
        }

        // A probe leaves with Raft's messages, or with the check of an idle connection. It wakes no thread here.
        var probe = Contact.TakeProbe(BootClock.Now);
        if (probe is not null)
        {
            FrameWriter.Write(writer, probe.Value, static (to, due) => due.Write(to));
        }
    }

    /// <summary>A peer says nothing on this connection after the handshake: readable without bytes means closed or reset.</summary>
    private bool IsClosedByPeer() => _socket!.Poll(0, SelectMode.SelectRead) && _socket.Available == 0;

    private void Ended(bool connected, Exception? cause)
    {
        var reason = SilentConnections.WhyClosed(_socket) ?? cause?.ReasonOf();
        bool byPeer;
        bool isNews;
        lock (_gate)
        {
            byPeer = !_closedByUs && reason is not null;
            isNews = byPeer && _news.IsNews(cause!);
            _lastError = byPeer ? reason : _lastError;
            _sentBefore += _output?.SentBytes ?? 0;
            _output = null;
            _socket = null;
            _connected = false;
            _connectedSince = null;
            _dropped += _queue.Count;
            _queue.Clear();
            _queuedBytes = 0;
        }

        if (byPeer && connected)
        {
            _disconnected(Peer);
        }

        if (isNews)
        {
            TransportLog.LinkDown(_logger, _options.Node, Peer, ShownAddress, reason!);
        }
    }

    /// <returns>False when the connection is no longer wanted at all.</returns>
    private bool WaitUntilWanted()
    {
        lock (_gate)
        {
            while (_isolated && !_stopped)
            {
                Monitor.Wait(_gate);
            }

            return !_stopped;
        }
    }

    private void WaitBeforeRetry(TimeSpan delay)
    {
        var until = _time.GetTimestamp();
        lock (_gate)
        {
            for (var rest = delay; rest > TimeSpan.Zero && !_stopped && !_isolated && !_isThere; rest = delay - _time.GetElapsedTime(until))
            {
                Monitor.Wait(_gate, rest);
            }

            _isThere = false;
        }
    }

    private void CloseSocket()
    {
        _closedByUs = true;
        _dialing?.Cancel();
        _socket?.Dispose();
        _output?.WakePump();
        Monitor.PulseAll(_gate);
    }
}
