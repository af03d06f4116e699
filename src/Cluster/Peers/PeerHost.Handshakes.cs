using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Quorate.Core.Clocks;
using Quorate.Node.Transport;
using Quorate.Peers.Keys;
using Quorate.Peers.Wire;

namespace Quorate.Peers;

// Accepts and dials connections. Each admitted key and each bootstrap address has one loop that dials one address at a time.
public sealed partial class PeerHost
{
    internal const int MaxInboundHandshakes = 64;

    private static readonly TimeSpan MinRedialDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxRedialDelay = TimeSpan.FromSeconds(2);

    private readonly List<(IPAddress Source, Socket Socket)> _handshakes = [];
    private readonly Dictionary<PeerId, (CancellationTokenSource Stop, Wakeup AddressKnown)> _dialers = [];
    private readonly Dictionary<Multiaddress, PeerId> _bootstrapPeers = [];

    /// <summary>Peers with which an outbound handshake is about to finish.</summary>
    private readonly HashSet<PeerId> _finishing = [];

    private async Task AcceptAsync(Socket listener)
    {
        while (!_stopped.IsCancellationRequested)
        {
            try
            {
                var socket = await listener.AcceptAsync(_stopped.Token);
                BeginInbound(socket, ((IPEndPoint)socket.RemoteEndPoint!).Address);
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException or OperationCanceledException)
            {
                // The process may be out of file descriptors.
                await Task.Delay(MinRedialDelay, _stopped.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>At the limit, the source with the most handshakes loses its oldest. Idle sockets therefore cannot lock out a member.</summary>
    private void BeginInbound(Socket socket, IPAddress source)
    {
        lock (_handshakes)
        {
            _handshakes.Add((source, socket));
            if (_handshakes.Count > MaxInboundHandshakes)
            {
                var oldest = _handshakes.GroupBy(each => each.Source).MaxBy(group => group.Count())!.First();
                _handshakes.Remove(oldest);
                oldest.Socket.Dispose();
            }
        }

        _ = Task.Run(async () =>
        {
            using var deadline = Deadline(_stopped.Token);
            await ((Task)UpgradeAsync(socket, dialed: null, deadline.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lock (_handshakes)
            {
                _handshakes.Remove((source, socket));
            }
        });
    }

    /// <summary>Turns a socket into a registered connection, or closes it.</summary>
    private async Task<PeerId> UpgradeAsync(Socket socket, Multiaddress? dialed, CancellationToken ct)
    {
        var began = Stopwatch.GetTimestamp();
        IDisposable? unregistered = socket;
        PeerId? claimed = null;
        try
        {
            socket.NoDelay = true;
            if (dialed is null)
            {
                SilentConnections.Watch(socket);
            }

            var remote = socket.RemoteEndPoint!;
            var (tls, peer) = await _tls!.RunAsync(new NetworkStream(socket, ownsSocket: true), dialed is not null, dialed?.Peer, ct);
            unregistered = tls;
            if (peer == Id || (dialed is not null && (claimed = Claim(peer, dialed)) is null))
            {
                return peer;
            }

            await (dialed is null
                ? Multistream.AcceptAsync(tls.ReadAsync, tls.WriteAsync, protocol => protocol == YamuxSession.Protocol, ct)
                : Multistream.ProposeAsync(tls.ReadAsync, tls.WriteAsync, YamuxSession.Protocol, ct));
            Register(new(peer, remote, tls, isDialer: dialed is not null), began);
            unregistered = null;
            return peer;
        }
        finally
        {
            unregistered?.Dispose();
            lock (_gate)
            {
                _finishing.RemoveWhere(peer => peer == claimed);
            }
        }
    }

    /// <summary>Returns null if the dial has become redundant. The listener has not registered the connection yet, so it keeps its existing one.</summary>
    private PeerId? Claim(PeerId peer, Multiaddress dialed)
    {
        lock (_gate)
        {
            if (_options.BootstrapNodes.Contains(dialed))
            {
                _bootstrapPeers[dialed] = peer;
                _errors.TryRemove(dialed, out _);
                AnyConnection(peer)?.ExchangeDue.Set();
            }

            return AnyConnection(peer) is not { Closed.IsCancellationRequested: false } && _finishing.Add(peer) ? peer : null;
        }
    }

    private bool IsBootstrap(PeerId peer)
    {
        lock (_gate)
        {
            return _bootstrapPeers.ContainsValue(peer);
        }
    }

    /// <summary>The caller holds the lock.</summary>
    private void UpdateDialers()
    {
        var wanted = _listener is null || _stopped.IsCancellationRequested ? [] : _admitted;
        foreach (var peer in _dialers.Keys.Except(wanted).ToArray())
        {
            _dialers.Remove(peer, out var dialer);
            _ = dialer.Stop.CancelAsync();
        }

        foreach (var peer in wanted.Except(_dialers.Keys).ToArray())
        {
            var (stop, addressKnown) = _dialers[peer] = (new(), new());
            _ = Task.Run(() => DialMemberAsync(peer, addressKnown, stop.Token));
        }
    }

    private void WakeDialer(PeerId peer)
    {
        lock (_gate)
        {
            _dialers.GetValueOrDefault(peer).AddressKnown?.Set();
        }
    }

    private async Task DialMemberAsync(PeerId peer, Wakeup addressKnown, CancellationToken ct)
    {
        var (delay, failures) = (MinRedialDelay, 0u);
        while (!ct.IsCancellationRequested)
        {
            if (AnyConnection(peer) is null)
            {
                if (_book.AddressesOf(peer) is not [_, ..] addresses)
                {
                    await addressKnown.WaitAsync(MaxRedialDelay, ct);
                    continue;
                }

                var began = Stopwatch.GetTimestamp();
                failures += await DialAsync(addresses[failures % addresses.Length], peer, ct) is null ? 1u : 0;
                delay = DelayAfterDial(began, delay);
            }

            delay = await WaitToRedialAsync(peer, delay, ct);
        }
    }

    private async Task DialBootstrapAsync(Multiaddress address)
    {
        var delay = MinRedialDelay;
        PeerId? peer = null;
        while (!_stopped.IsCancellationRequested && peer != Id)
        {
            if (peer is null || AnyConnection(peer) is null)
            {
                var began = Stopwatch.GetTimestamp();
                peer = await DialAsync(address, address, _stopped.Token) ?? peer;
                delay = DelayAfterDial(began, delay);
            }

            delay = await WaitToRedialAsync(peer, delay, _stopped.Token);
        }
    }

    /// <summary>A slow dial has been a pause already, and another would miss the end of a partition.</summary>
    private static TimeSpan DelayAfterDial(long began, TimeSpan delay) =>
        Stopwatch.GetElapsedTime(began) > MaxRedialDelay ? MinRedialDelay : delay;

    /// <summary>Returns the peer at the address, or null after recording an error for <paramref name="subject"/>.</summary>
    private async Task<PeerId?> DialAsync(Multiaddress address, object subject, CancellationToken ct)
    {
        using var deadline = Deadline(ct);
        try
        {
            return await UpgradeAsync(await Tcp.ConnectAsync(address, deadline.Token), address, deadline.Token);
        }
        catch (Exception) when (ct.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception error)
        {
            // With several addresses the error changes at each attempt, so only the first error of an outage is logged.
            var text = $"Cannot connect to {address with { Peer = null }}: {(error is OperationCanceledException ? "The attempt timed out." : error.Message)}";
            if (_errors.GetValueOrDefault(subject)?.StartsWith("Cannot connect", StringComparison.Ordinal) != true)
            {
                Log($"{subject}: {text}");
            }

            _errors[subject] = text;
            return null;
        }
    }

    /// <summary>Waits while the peer is connected, and then backs off. Returns the next delay. Only a connection that lasted resets it.</summary>
    private async Task<TimeSpan> WaitToRedialAsync(PeerId? peer, TimeSpan delay, CancellationToken ct)
    {
        if (peer is not null && AnyConnection(peer) is { } connection)
        {
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(connection.Closed, ct);
            await Task.Delay(Timeout.Infinite, ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            delay = Stopwatch.GetElapsedTime(connection.EstablishedAt) > MaxRedialDelay ? MinRedialDelay : delay;
        }

        await Task.Delay(Backoff.Jittered(delay, Random.Shared.NextDouble()), ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Backoff.Next(delay, MaxRedialDelay);
    }

    private CancellationTokenSource Deadline(CancellationToken ct)
    {
        var deadline = CancellationTokenSource.CreateLinkedTokenSource(ct);
        deadline.CancelAfter(_options.HandshakeTimeout);
        return deadline;
    }
}
