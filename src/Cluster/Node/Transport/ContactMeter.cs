namespace Quorate.Node.Transport;

/// <summary>What a node receives from one peer.</summary>
/// <param name="IsConnected">Whether the connection on which the peer sends is open.</param>
/// <param name="HasReceived">Whether anything has arrived from the peer since the node started.</param>
/// <param name="Silence">The time since the last byte arrived or, without one, since the node learned of the peer.</param>
/// <param name="PartialBytes">The bytes that have arrived of an incomplete frame.</param>
/// <param name="RoundTrip">The shortest of the last round trips of probes; null until they have been measured.</param>
/// <param name="SinceEcho">The time since the peer last confirmed a probe of this node; null if it has not.</param>
internal readonly record struct PeerContact(
    NodeId Peer, bool IsConnected, bool HasReceived, TimeSpan Silence, int PartialBytes,
    TimeSpan? RoundTrip, TimeSpan? SinceEcho);

/// <summary>
/// Measures the contact with one peer. It reads no clock, so that the simulation can run it. Thread-safe.
/// </summary>
internal sealed class ContactMeter(NodeId peer, TimeSpan createdAt)
{
    /// <summary>An idle connection is checked every 250 ms, so it sends two probes a second.</summary>
    public static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(450);

    /// <summary>A pause of either process lengthens one round trip, and a slow link lengthens all of them.</summary>
    private const int KeptRoundTrips = 3;

    /// <summary>So many probes of a new connection are answered immediately, to measure the link without delay.</summary>
    private const int AnsweredProbes = KeptRoundTrips + 1;

    private readonly Lock _gate = new();
    private readonly Queue<TimeSpan> _roundTrips = new();
    private readonly TimeSpan _createdAt = createdAt;
    private bool _isConnected;
    private TimeSpan? _receivedAt;
    private int _partialBytes;
    private long _probes;
    private (TimeSpan SentAt, TimeSpan ReceivedAt)? _lastProbe;
    private (TimeSpan Echo, TimeSpan ReceivedAt)? _lastEcho;
    private TimeSpan _nextProbeAt;

    /// <summary>The peer has connected. It may be a new process, so earlier probes no longer count.</summary>
    public void OnConnected(TimeSpan now)
    {
        lock (_gate)
        {
            _isConnected = true;
            _receivedAt = now;
            _partialBytes = 0;
            _probes = 0;
            _lastProbe = null;
            _roundTrips.Clear();
        }
    }

    public void OnDisconnected()
    {
        lock (_gate)
        {
            _isConnected = false;
        }
    }

    /// <summary>Bytes count, and not messages: on a slow link, one large message can take minutes.</summary>
    public void OnBytes(TimeSpan now, int partialBytes)
    {
        lock (_gate)
        {
            _receivedAt = now;
            _partialBytes = partialBytes;
        }
    }

    /// <returns>Whether a probe is now due in return.</returns>
    public bool OnProbe(PeerProbe probe, TimeSpan now)
    {
        lock (_gate)
        {
            _lastProbe = (probe.SentAt, now);
            var isNewEcho = probe.Echo > (_lastEcho?.Echo ?? _createdAt) && probe.Echo <= now;
            if (isNewEcho && probe.Held <= now - probe.Echo)
            {
                _lastEcho = (probe.Echo, now);
                AddRoundTrip(now - probe.Echo - probe.Held);
            }

            _probes++;
            if (_probes > AnsweredProbes)
            {
                return false;
            }

            _nextProbeAt = now;
            return true;
        }
    }

    /// <returns>Null unless a probe is due.</returns>
    public PeerProbe? TakeProbe(TimeSpan now)
    {
        lock (_gate)
        {
            if (now < _nextProbeAt)
            {
                return null;
            }

            _nextProbeAt = now + ProbeInterval;
            if (_lastProbe is not { } last)
            {
                return new PeerProbe(now, TimeSpan.Zero, TimeSpan.Zero);
            }

            return new PeerProbe(now, last.SentAt, Elapsed(last.ReceivedAt, now));
        }
    }

    public PeerContact Read(TimeSpan now)
    {
        lock (_gate)
        {
            return new PeerContact(
                peer,
                _isConnected,
                HasReceived: _receivedAt is not null,
                Silence: Elapsed(_receivedAt ?? _createdAt, now),
                _partialBytes,
                RoundTrip: _roundTrips.Count == KeptRoundTrips ? _roundTrips.Min() : null,
                SinceEcho: _lastEcho is { } echo ? Elapsed(echo.ReceivedAt, now) : null);
        }
    }

    /// <summary>A caller reads the clock before it takes the lock, so another thread can have stored a later time.</summary>
    private static TimeSpan Elapsed(TimeSpan since, TimeSpan now) => now > since ? now - since : TimeSpan.Zero;

    private void AddRoundTrip(TimeSpan roundTrip)
    {
        _roundTrips.Enqueue(roundTrip);
        if (_roundTrips.Count > KeptRoundTrips)
        {
            _roundTrips.Dequeue();
        }
    }
}
