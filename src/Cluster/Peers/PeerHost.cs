using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Quorate.Peers.Discovery;
using Quorate.Peers.Keys;
using Quorate.Peers.Wire;

namespace Quorate.Peers;

/// <summary>
/// A libp2p host that keeps one connection to each admitted key. Any key may complete the handshake, ping and identify.
/// Only admitted keys reach the other protocols. The host dials only configured addresses and addresses that admitted keys have signed.
/// </summary>
public sealed partial class PeerHost : IAsyncDisposable
{
    internal const int MaxInboundStreams = 32;
    internal const int MaxUnadmittedStreams = 8;
    internal const int MaxUnadmittedConnections = 32;

    private readonly PeerKey _key;
    private readonly PeerHostOptions _options;
    private readonly AddressBook _book;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly Dictionary<PeerId, PeerConnection> _connections = [];
    private readonly ConcurrentDictionary<string, Func<PeerStream, Task>> _handlers = new();
    private readonly ConcurrentDictionary<object, string> _errors = new();
    private readonly Channel<Action> _events = Channel.CreateUnbounded<Action>(new() { SingleReader = true });
    private volatile HashSet<PeerId> _admitted = [];
    private TlsHandshake? _tls;
    private Socket? _listener;
    private Task _background = Task.CompletedTask;

    /// <param name="key">Remains the caller's to dispose, after the host.</param>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    public PeerHost(PeerKey key, PeerHostOptions options)
    {
        options.Validate();
        (_key, _options, _book) = (key, options, new(key, options.Network));
        Handle(PeerConnection.PingProtocol, PeerConnection.AnswerPingsAsync);
        Handle(Identify.Protocol, AnswerIdentifyAsync);
        Handle(DiscoveryProtocol, AnswerExchangeAsync);
    }

    /// <summary>Both sides admit each other. Events are raised in order, one at a time, on the thread pool.</summary>
    public event Action<PeerConnection>? Connected;

    /// <summary>Follows each <see cref="Connected"/>, and precedes the next one for the same peer.</summary>
    public event Action<PeerConnection>? Disconnected;

    public PeerId Id => _key.Id;

    /// <summary>The advertised addresses, with this host's id. Empty before <see cref="Start"/>.</summary>
    public IReadOnlyList<Multiaddress> Addresses { get; private set; } = [];

    /// <summary>The connections on which both sides admit each other.</summary>
    public IReadOnlyList<PeerConnection> Connections => Select(connection => connection.IsReported);

    /// <summary>
    /// Connections to bootstrap nodes that admit this host, but that this host does not admit. A newcomer knows only the initial members,
    /// so it may have to fetch data from such a node. It must verify that data.
    /// </summary>
    public IReadOnlyList<PeerConnection> BootstrapConnections => Select(each => each.AdmitsUs && !IsAdmitted(each.Peer) && IsBootstrap(each.Peer));

    /// <summary>Offers a protocol to admitted keys. The stream is closed when the handler ends, and reset if it throws.</summary>
    public void Handle(string protocol, Func<PeerStream, Task> handler)
    {
        if (!_handlers.TryAdd(protocol, handler))
        {
            throw new InvalidOperationException($"{protocol} already has a handler.");
        }
    }

    /// <exception cref="SocketException">The listen address cannot be bound.</exception>
    public void Start()
    {
        lock (_gate)
        {
            if (_listener is not null || _stopped.IsCancellationRequested)
            {
                throw new InvalidOperationException("A host starts only once.");
            }

            _tls = TlsHandshake.For(_key);
            (_listener, var bound) = Tcp.Listen(_options.Listen);
            Addresses = [.. (_options.Advertise.Count > 0 ? _options.Advertise : bound).Select(address => address with { Peer = Id })];
            LoadAddresses();
            _book.Publish(Addresses);
            _background = Task.WhenAll(Task.Run(() => AcceptAsync(_listener)), Task.Run(SaveAddressesAsync), Task.Run(RaiseEventsAsync));
            UpdateDialers();
            foreach (var address in _options.BootstrapNodes.Distinct())
            {
                _ = Task.Run(() => DialBootstrapAsync(address));
            }
        }
    }

    /// <summary>Replaces the set of admitted keys, and disconnects those that are removed. This host's own key is ignored.</summary>
    public void Admit(IEnumerable<PeerId> keys)
    {
        HashSet<PeerId> admitted = [.. keys.Where(key => key != Id)];
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(admitted.Count, AddressBook.MaxRecords, nameof(keys));
        lock (_gate)
        {
            if (admitted.SetEquals(_admitted))
            {
                return;
            }

            var removed = _admitted.Except(admitted).ToArray();
            _admitted = admitted;
            foreach (var peer in removed)
            {
                Drop(_connections.GetValueOrDefault(peer), "The key is no longer admitted.");
                _book.Remove(peer);
                _errors.TryRemove(peer, out _);
            }

            UpdateDialers();
            foreach (var connection in _connections.Values)
            {
                Report(connection);
                connection.ExchangeDue.Set();
            }
        }
    }

    /// <summary>Adds an address that is dialed while its <see cref="Multiaddress.Peer"/> is admitted and not connected.</summary>
    public void AddAddress(Multiaddress addressWithPeer)
    {
        var peer = addressWithPeer.Peer ?? throw new ArgumentException("The address must end with /p2p/PEER_ID.", nameof(addressWithPeer));
        _book.AddHint(addressWithPeer);
        WakeDialer(peer);
    }

    /// <summary>The peer's entry in <see cref="Connections"/>.</summary>
    public PeerConnection? Find(PeerId peer) => AnyConnection(peer) is { IsReported: true } connection ? connection : null;

    public IReadOnlyList<Multiaddress> AddressesOf(PeerId peer) => _book.AddressesOf(peer);

    /// <summary>Why an admitted peer is not connected. Null if it is connected, or if nothing has failed yet.</summary>
    public string? LastError(PeerId peer) => Find(peer) is null ? _errors.GetValueOrDefault(peer) : null;

    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _ = _stopped.CancelAsync();
            _listener?.Dispose();
            UpdateDialers();
            foreach (var connection in _connections.Values.ToArray())
            {
                Drop(connection, "The host stopped.");
            }

            _events.Writer.TryComplete();
        }

        await _background.ConfigureAwait(false);
    }

    /// <summary>Also returns a connection on which one side does not admit the other.</summary>
    internal PeerConnection? AnyConnection(PeerId peer)
    {
        lock (_gate)
        {
            return _connections.GetValueOrDefault(peer);
        }
    }

    private bool IsAdmitted(PeerId peer) => _admitted.Contains(peer);

    private PeerConnection[] Select(Func<PeerConnection, bool> filter)
    {
        lock (_gate)
        {
            return [.. _connections.Values.Where(filter)];
        }
    }

    /// <summary>Keeps the new connection or the existing one. Both sides make the same choice.</summary>
    /// <param name="began">When the new connection's handshake began.</param>
    private void Register(PeerConnection connection, long began)
    {
        lock (_gate)
        {
            // A host dials only without a connection, so one that predates the handshake is dead. Of simultaneous dials, the lower key's wins.
            var existing = _connections.GetValueOrDefault(connection.Peer);
            var replaces = existing is null || existing.Closed.IsCancellationRequested || existing.EstablishedAt < began
                || existing.IsDialer == connection.IsDialer || connection.IsDialer == (Id.CompareTo(connection.Peer) < 0);
            if (!replaces || _stopped.IsCancellationRequested)
            {
                connection.Close("The connection is not needed.");
                return;
            }

            Drop(existing, "A new connection replaced it.");
            _connections[connection.Peer] = connection;
            if (Select(IsUnadmitted) is { Length: > MaxUnadmittedConnections } unadmitted)
            {
                Drop(unadmitted.MinBy(each => each.EstablishedAt), "There are too many connections of unadmitted keys.");
            }
        }

        _ = Task.Run(() => RunAsync(connection));
    }

    private bool IsUnadmitted(PeerConnection connection) => !IsAdmitted(connection.Peer) && !IsBootstrap(connection.Peer);

    private async Task RunAsync(PeerConnection connection)
    {
        _ = connection.KeepAliveAsync(_options.PingInterval, _options.PingTimeout);
        _ = DiscoverAsync(connection);
        _ = connection.Session.RunAsync(() => IsAdmitted(connection.Peer) ? MaxInboundStreams : MaxUnadmittedStreams, raw => ServeAsync(new(connection, raw)));
        do
        {
            await Task.Delay(_options.UnadmittedTimeout, connection.Closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!connection.Closed.IsCancellationRequested && !IsUnadmitted(connection));

        Drop(connection, "The key is not admitted.");
    }

    private async Task ServeAsync(PeerStream stream)
    {
        try
        {
            using var deadline = new CancellationTokenSource(_options.HandshakeTimeout);
            var protocol = await Multistream.AcceptAsync(stream.Raw.ReadAsync, stream.Raw.WriteAsync, each => IsOffered(each, stream.Peer), deadline.Token);
            await _handlers[protocol](stream);
        }
        catch (Exception error)
        {
            stream.Reset();
            if (error is not (IOException or OperationCanceledException))
            {
                Fail(stream.Peer, $"A protocol handler failed: {error.Message}");
            }
        }
        finally
        {
            stream.Dispose();
        }
    }

    private bool IsOffered(string protocol, PeerId peer) =>
        protocol is PeerConnection.PingProtocol or Identify.Protocol || (IsAdmitted(peer) && _handlers.ContainsKey(protocol));

    private Task AnswerIdentifyAsync(PeerStream stream)
    {
        var remote = (IPEndPoint)stream.Connection.RemoteEndPoint;
        var protocols = _handlers.Keys.Where(each => IsOffered(each, stream.Peer));
        stream.TrySend(Identify.Encode(Id, Addresses, protocols, Multiaddress.From(remote.Address, remote.Port)));
        return Task.CompletedTask;
    }

    private void Report(PeerConnection connection)
    {
        lock (_gate)
        {
            if (connection is { AdmitsUs: true, IsReported: false } && IsAdmitted(connection.Peer) && AnyConnection(connection.Peer) == connection)
            {
                connection.IsReported = true;
                _errors.TryRemove(connection.Peer, out _);
                Log($"Connected to {connection.Peer} at {connection.RemoteEndPoint}.");
                _events.Writer.TryWrite(() => Connected?.Invoke(connection));
            }
        }
    }

    private void Drop(PeerConnection? connection, string reason)
    {
        lock (_gate)
        {
            connection?.Close(reason);
            if (connection is not null && AnyConnection(connection.Peer) == connection && _connections.Remove(connection.Peer) && connection.IsReported)
            {
                Fail(connection.Peer, $"Disconnected. {connection.Session.CloseReason}");
                _events.Writer.TryWrite(() => Disconnected?.Invoke(connection));
            }
        }
    }

    /// <summary>Records an error of a peer, a bootstrap address or the address file, and logs it if it has changed.</summary>
    private void Fail(object subject, string error)
    {
        if (_errors.GetValueOrDefault(subject) != error)
        {
            _errors[subject] = error;
            Log($"{subject}: {error}");
        }
    }

    private void Log(string line) => _events.Writer.TryWrite(() => _options.Log?.Invoke(line));

    private async Task RaiseEventsAsync()
    {
        await foreach (var raise in _events.Reader.ReadAllAsync())
        {
            try
            {
                raise();
            }
            catch (Exception error)
            {
                Fail("An event handler failed", error.Message);
            }
        }
    }
}
