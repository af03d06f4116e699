using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using Quorate.Peers.Keys;
using Quorate.Peers.Wire;

namespace Quorate.Peers;

/// <summary>An authenticated, encrypted connection that carries streams.</summary>
public sealed class PeerConnection
{
    internal const string PingProtocol = "/ipfs/ping/1.0.0";

    private const int PingBytes = 32;

    internal PeerConnection(PeerId peer, EndPoint remote, Stream transport, bool isDialer) =>
        (Peer, RemoteEndPoint, IsDialer, Session) = (peer, remote, isDialer, new(transport, isDialer));

    public PeerId Peer { get; }

    public EndPoint RemoteEndPoint { get; }

    /// <summary>The duration of the last ping.</summary>
    public TimeSpan? RoundTrip { get; private set; }

    public CancellationToken Closed => Session.Closed;

    internal YamuxSession Session { get; }

    internal bool IsDialer { get; }

    internal long EstablishedAt { get; } = Stopwatch.GetTimestamp();

    /// <summary>Whether the peer has shown that it admits this host.</summary>
    internal bool AdmitsUs { get; set; }

    /// <summary>Whether the host has raised <see cref="PeerHost.Connected"/>.</summary>
    internal bool IsReported { get; set; }

    internal Wakeup ExchangeDue { get; } = new();

    /// <summary>Closes all streams. The host dials an admitted peer again.</summary>
    public void Close(string reason) => Session.Close(reason);

    /// <exception cref="IOException">The connection is closed, or the peer rejects the protocol.</exception>
    public async Task<PeerStream> OpenAsync(string protocol, CancellationToken ct)
    {
        var stream = Session.Open(ignoresLimit: protocol == PingProtocol);
        try
        {
            await Multistream.ProposeAsync(stream.ReadAsync, stream.WriteAsync, protocol, ct);
            return new(this, stream);
        }
        catch
        {
            stream.Reset();
            throw;
        }
    }

    public async Task<PeerDescription> IdentifyAsync(CancellationToken ct)
    {
        using var stream = await OpenAsync(Identify.Protocol, ct);
        var message = await stream.ReadMessageAsync(Identify.MaxBytes, ct) ?? throw new EndOfStreamException("The peer sent no identify message.");
        return await Identify.DecodeAsync(message, Peer);
    }

    internal static async Task AnswerPingsAsync(PeerStream stream)
    {
        var ping = new byte[PingBytes];
        while (await Framing.FillAsync(stream.Raw.ReadAsync, ping, CancellationToken.None))
        {
            await stream.Raw.WriteAsync(ping, CancellationToken.None);
        }
    }

    /// <summary>Uses a new stream each time, because js-libp2p resets a ping stream after 10 seconds.</summary>
    internal async Task PingAsync(CancellationToken ct)
    {
        using var stream = await OpenAsync(PingProtocol, ct);
        var (ping, echo, began) = (RandomNumberGenerator.GetBytes(PingBytes), new byte[PingBytes], Stopwatch.GetTimestamp());
        await stream.Raw.WriteAsync(ping, ct);
        RoundTrip = await Framing.FillAsync(stream.Raw.ReadAsync, echo, ct) && echo.AsSpan().SequenceEqual(ping)
            ? Stopwatch.GetElapsedTime(began)
            : throw new IOException("The peer did not echo the ping.");
    }

    /// <summary>Pings until the connection closes, and closes it when a ping gets no response.</summary>
    internal async Task KeepAliveAsync(TimeSpan interval, TimeSpan timeout)
    {
        while (!Closed.IsCancellationRequested)
        {
            using var deadline = new CancellationTokenSource(timeout);
            try
            {
                await PingAsync(deadline.Token);
            }
            catch (OperationCanceledException)
            {
                Close($"The peer did not respond to a ping within {timeout.TotalSeconds} s.");
            }
            catch (IOException)
            {
                // A peer that rejects the stream, for example at its stream limit, is alive.
            }

            await Task.Delay(interval, Closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
