using System.Collections.Concurrent;

namespace Quorate.Byzantine;

/// <summary>What a process reports about itself. It is unsigned, and is only displayed.</summary>
/// <param name="Height">With <paramref name="Entry"/>, where the process diverged.</param>
internal sealed record PhaseReport(MemberPhase Phase, long Height = 0, long Entry = 0);

/// <summary>The consensus stream to one peer.</summary>
internal sealed class PeerLink(PeerStream stream)
{
    public PeerStream Stream => stream;

    public PublicKey Key { get; } = stream.Peer.ToKey();

    public PhaseReport? Report { get; set; }
}

/// <summary>Keeps one consensus stream to each connected peer, and decodes what arrives on it.</summary>
/// <param name="post">Queues work for the consensus thread.</param>
/// <param name="received">Receives each message on that thread. The message is null when the peer's link has opened or closed.</param>
internal sealed class MemberNetwork(PeerHost host, Action<Action> post, Action<PublicKey, IMessage?> received, CancellationToken stop)
{
    public const string Protocol = "/quorate/consensus/1.0.0";

    private const byte ReportTag = 0x80;

    /// <summary>A new stream resets the core's rate limits for its peer, so a peer may not replace its stream more often.</summary>
    private const int MinLinkAgeMs = 200;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<PublicKey, PeerLink> _links = new();
    private readonly ConcurrentDictionary<PeerId, long> _acceptedAtMs = new();
    private readonly ConcurrentDictionary<PeerConnection, bool> _opened = new();

    // An inbox outlasts its link, so that a peer cannot multiply its backlog by replacing its stream.
    private readonly ConcurrentDictionary<PublicKey, PeerInbox> _inboxes = new();
    private volatile PhaseReport _report = new(MemberPhase.Starting);
    private volatile Misbehavior _misbehavior;

    public PeerHost Host => host;

    public ICollection<PeerLink> Links => _links.Values;

    public Misbehavior Misbehavior
    {
        get => _misbehavior;
        set
        {
            var reconnects = value != _misbehavior && (value == Misbehavior.Isolate || _misbehavior == Misbehavior.Silent);
            _misbehavior = value;
            foreach (var link in reconnects ? Links : [])
            {
                link.Stream.Reset();
            }
        }
    }

    public bool IsMuted => _misbehavior is Misbehavior.Silent or Misbehavior.Isolate;

    /// <summary>Binds the port.</summary>
    public void Start()
    {
        host.Handle(Protocol, AcceptAsync);
        host.Connected += _ => OpenMissing();
        host.Start();
        _ = RetryAsync();
    }

    public PeerLink? Find(PublicKey key) => _links.GetValueOrDefault(key);

    /// <returns>False if the message was dropped.</returns>
    public bool Send(PublicKey to, ReadOnlyMemory<byte> message) => !IsMuted && Find(to)?.Stream.TrySend(message) == true;

    public void Announce(PhaseReport report)
    {
        if (report != _report)
        {
            _report = report;
            foreach (var key in _links.Keys)
            {
                SendReport(key);
            }
        }
    }

    private void SendReport(PublicKey to)
    {
        var report = _report;
        Send(to, new ByteWriter(32).Byte(ReportTag).Byte((byte)report.Phase).VarInt(report.Height).VarInt(report.Entry).WrittenMemory);
    }

    private async Task RetryAsync()
    {
        while (!stop.IsCancellationRequested)
        {
            OpenMissing();
            await Task.Delay(RetryInterval, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The lower key opens the stream. A bootstrap node that this process does not admit cannot open one.</summary>
    private void OpenMissing()
    {
        foreach (var connection in host.Connections.Where(each => host.Id.CompareTo(each.Peer) < 0).Concat(host.BootstrapConnections))
        {
            if (_misbehavior != Misbehavior.Isolate && Find(connection.Peer.ToKey())?.Stream.Connection != connection && _opened.TryAdd(connection, true))
            {
                _ = OpenAsync(connection);
            }
        }
    }

    private async Task OpenAsync(PeerConnection connection)
    {
        try
        {
            using var deadline = new CancellationTokenSource(OpenTimeout);
            using var stream = await connection.OpenAsync(Protocol, deadline.Token);
            await ReceiveAsync(stream);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // The next retry opens a new stream.
        }
        finally
        {
            _opened.TryRemove(connection, out _);
        }
    }

    private Task AcceptAsync(PeerStream stream)
    {
        var now = Environment.TickCount64;
        if (_acceptedAtMs.TryGetValue(stream.Peer, out var last) && now - last < MinLinkAgeMs)
        {
            return Task.CompletedTask;
        }

        _acceptedAtMs[stream.Peer] = now;
        return ReceiveAsync(stream);
    }

    private async Task ReceiveAsync(PeerStream stream)
    {
        var link = new PeerLink(stream);
        var inbox = _inboxes.GetOrAdd(link.Key, _ => new PeerInbox(post));
        Find(link.Key)?.Stream.Reset();
        _links[link.Key] = link;
        try
        {
            if (_misbehavior != Misbehavior.Isolate)
            {
                inbox.Add(() => received(link.Key, null));
                SendReport(link.Key);
                await stream.ReceiveAsync(MessageCodec.MaxBytes, data => Decode(link, inbox, data), stop);
            }
        }
        catch (FormatException error)
        {
            stream.Connection.Close($"The peer sent an invalid message: {error.Message}");
        }
        finally
        {
            _links.TryRemove(KeyValuePair.Create(link.Key, link));
            inbox.Add(() => received(link.Key, null));
        }
    }

    private void Decode(PeerLink link, PeerInbox inbox, byte[] data)
    {
        if (data is [ReportTag, ..])
        {
            link.Report = ChainCodec.Decode(data.AsMemory(1), (ref reader) => new PhaseReport(reader.OneOf<MemberPhase>(), reader.VarInt(), reader.VarInt()));
        }
        else if (!inbox.IsFull)
        {
            var message = MessageCodec.Decode(data);
            inbox.Add(() => received(link.Key, message), data.Length);
        }
    }
}
