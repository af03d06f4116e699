using System.Collections.Concurrent;
using Quorate.Peers.Keys;

namespace Quorate.Byzantine.Network;

/// <summary>What a process reports about itself. It is unsigned, and is only displayed.</summary>
/// <param name="Height">With <paramref name="Entry"/>, where the process diverged.</param>
internal sealed record PhaseReport(MemberPhase Phase, long Height = 0, long Entry = 0);

/// <summary>The consensus stream to one peer.</summary>
internal sealed class PeerLink(PeerStream stream, PayloadLink payloads)
{
    public PeerStream Stream => stream;

    public PayloadLink Payloads => payloads;

    public TaskCompletionSource Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public PublicKey Key { get; } = stream.Peer.ToKey();

    public PhaseReport? Report { get; set; }

    /// <summary>The last report of this process that the stream accepted.</summary>
    public PhaseReport? SentReport { get; set; }
}

/// <summary>Keeps one consensus stream and one payload stream to each connected peer, and decodes what arrives on them.</summary>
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

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<PublicKey, PeerLink> _links = new();
    private readonly ConcurrentDictionary<PeerId, long> _acceptedAtMs = new();
    private readonly ConcurrentDictionary<PeerConnection, bool> _opened = new();
    private readonly PayloadExchange _exchange = new(() => Environment.TickCount64);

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
        host.Handle(PayloadExchange.Protocol, AcceptPayloadsAsync);
        host.Connected += _ => OpenMissing();
        host.Start();
        _ = RetryAsync();
    }

    public PeerLink? Find(PublicKey key) => _links.GetValueOrDefault(key);

    /// <returns>False if the message was dropped.</returns>
    public bool Send(PublicKey to, ReadOnlyMemory<byte> message) => !IsMuted && Find(to)?.Stream.TrySend(message) == true;

    /// <returns>False if the message was dropped.</returns>
    public bool Send(PublicKey to, OutgoingMessage message) => Find(to) is { } link && _exchange.Send(link.Payloads, message);

    public void Announce(PhaseReport report)
    {
        if (report != _report)
        {
            _report = report;
            SendReports();
        }
    }

    /// <summary>Sends the report to each peer that lacks it. The lock keeps an older report from following a newer one.</summary>
    private void SendReports()
    {
        lock (_gate)
        {
            var report = _report;
            foreach (var link in Links.Where(each => each.SentReport != report && !IsMuted))
            {
                var frame = new ByteWriter(32).Byte(ReportTag).Byte((byte)report.Phase).VarInt(report.Height).VarInt(report.Entry);
                if (link.Stream.TrySend(frame.WrittenMemory))
                {
                    link.SentReport = report;
                }
            }
        }
    }

    /// <summary>Two streams of one peer can open at once. The one that is replaced must close, so that its opener tries again.</summary>
    private void Register(PeerLink link)
    {
        lock (_gate)
        {
            Find(link.Key)?.Stream.Reset();
            _exchange.Add(link.Payloads);
            _links[link.Key] = link;
        }
    }

    private async Task RetryAsync()
    {
        while (!stop.IsCancellationRequested)
        {
            OpenMissing();
            SendReports();
            _exchange.Maintain();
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
            await ReceiveAsync(stream, opensPayloads: true);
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
        return ReceiveAsync(stream, opensPayloads: false);
    }

    private async Task ReceiveAsync(PeerStream stream, bool opensPayloads)
    {
        var key = stream.Peer.ToKey();
        var inbox = _inboxes.GetOrAdd(key, _ => new PeerInbox(post));
        var link = new PeerLink(stream, new PayloadLink(frame => !IsMuted && stream.TrySend(frame), Deliver));
        Register(link);
        try
        {
            if (_misbehavior != Misbehavior.Isolate)
            {
                inbox.Add(() => received(key, null));
                SendReports();
                await stream.ReceiveAsync(MessageCodec.MaxBytes, OnFrame, stop);
            }
        }
        catch (FormatException error)
        {
            Reject(error);
        }
        finally
        {
            _links.TryRemove(KeyValuePair.Create(key, link));
            _exchange.Remove(link.Payloads);
            link.Closed.SetResult();
            inbox.Add(() => received(key, null));
        }

        void OnFrame(byte[] frame)
        {
            if (frame is not [ReportTag, ..])
            {
                _exchange.OnFrame(link.Payloads, frame);
                return;
            }

            // The first report shows that the peer has registered the link.
            _ = opensPayloads && link.Report is null ? OpenPayloadsAsync(link) : null;
            link.Report = ChainCodec.Decode(frame.AsMemory(1), (ref reader) => new PhaseReport(reader.OneOf<MemberPhase>(), reader.VarInt(), reader.VarInt()));
        }

        // Another peer's payload can complete a message, so an error must not reach the caller.
        void Deliver(ReadOnlyMemory<byte> data)
        {
            try
            {
                if (!inbox.IsFull && MessageCodec.Decode(data) is var message)
                {
                    inbox.Add(() => received(key, message), data.Length);
                }
            }
            catch (FormatException error)
            {
                Reject(error);
            }
        }

        void Reject(FormatException error) => stream.Connection.Close($"The peer sent an invalid message: {error.Message}");
    }

    private async Task OpenPayloadsAsync(PeerLink link)
    {
        try
        {
            using var stream = await link.Stream.Connection.OpenAsync(PayloadExchange.Protocol, stop);
            await ReceivePayloadsAsync(link, stream);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // The link has closed.
        }
    }

    private Task AcceptPayloadsAsync(PeerStream stream) =>
        Find(stream.Peer.ToKey()) is { Payloads.SendPayload: null } link && link.Stream.Connection == stream.Connection
            ? ReceivePayloadsAsync(link, stream)
            : Task.CompletedTask;

    /// <summary>Both streams of a link end together.</summary>
    private async Task ReceivePayloadsAsync(PeerLink link, PeerStream stream)
    {
        link.Payloads.SendPayload = payload => !IsMuted && stream.TrySend(payload);
        var receiving = stream.ReceiveAsync(SignedRecord.MaxPayloadBytes, payload => _exchange.OnPayload(link.Payloads, payload), stop);
        await Task.WhenAny(receiving, link.Closed.Task);
        link.Stream.Reset();
        stream.Reset();
        await receiving;
    }
}
