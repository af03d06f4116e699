using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Confluent.Kafka;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A stub of a broker's OAUTHBEARER listener, in front of a <see cref="StubKafka"/>. It forwards only authenticated requests.</summary>
internal sealed class StubSaslListener : IDisposable
{
    private const short SaslHandshake = 17;
    private const short ApiVersions = 18;
    private const short SaslAuthenticate = 36;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly IPEndPoint _broker;
    private readonly Predicate<string> _accepts;

    public StubSaslListener(StubKafka broker, Predicate<string> accepts)
    {
        (_broker, _accepts) = (IPEndPoint.Parse(broker.Address), accepts);
        _listener.Start();
        _ = Task.Run(async () =>
        {
            while (await _listener.AcceptTcpClientAsync() is var client)
            {
                _ = ServeAsync(client);
            }
        });
    }

    public string Address => $"{_listener.LocalEndpoint}";

    /// <summary>The clients' initial responses, as defined in RFC 7628.</summary>
    public ConcurrentQueue<string> Logins { get; } = new();

    public void Dispose() => _listener.Dispose();

    private static async Task<byte[]> ReadAsync(NetworkStream stream)
    {
        var size = new byte[4];
        await stream.ReadExactlyAsync(size);
        var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
        await stream.ReadExactlyAsync(frame);
        return frame;
    }

    private static ValueTask WriteAsync(NetworkStream stream, byte[] frame) => stream.WriteAsync((byte[])[.. KafkaWire.BytesOf(frame.Length), .. frame]);

    private static byte[] HostAndPort(int port) => [.. KafkaWire.BytesOf("127.0.0.1"), .. KafkaWire.BytesOf(port)];

    private async Task ServeAsync(TcpClient client)
    {
        using TcpClient owned = client, broker = new() { NoDelay = true };
        await broker.ConnectAsync(_broker);
        for (var isAuthenticated = false; ;)
        {
            var request = await ReadAsync(client.GetStream());
            var wire = new KafkaWire(request);
            var (api, _, correlation, _) = (wire.Int16(), wire.Int16(), wire.Int32(), wire.Text());
            if (api == SaslHandshake)
            {
                wire.Put(correlation, wire.Text() == "OAUTHBEARER" ? ErrorCode.NoError : ErrorCode.UnsupportedSaslMechanism, 1, "OAUTHBEARER");
            }
            else if (api == SaslAuthenticate)
            {
                var login = Encoding.UTF8.GetString(wire.Take(wire.Int32()));
                Logins.Enqueue(login);
                isAuthenticated = login.Split('\u0001') is [_, var auth, ..] && _accepts(auth["auth=Bearer ".Length..]);
                wire.Put(correlation, isAuthenticated ? ErrorCode.NoError : ErrorCode.SaslAuthenticationFailed, isAuthenticated ? "" : "invalid_token", 0);
            }
            else if (api == ApiVersions || isAuthenticated)
            {
                await WriteAsync(broker.GetStream(), request);
                wire.Put(Adapt(api, await ReadAsync(broker.GetStream())));
            }
            else
            {
                return;
            }

            await WriteAsync(client.GetStream(), wire.Response);
        }
    }

    /// <summary>Announces the SASL requests, and this listener as the broker's address.</summary>
    private byte[] Adapt(short api, byte[] response)
    {
        if (api == ApiVersions)
        {
            return [.. response[..6], (byte)(response[6] + 2), .. response[7..^5], .. Api(SaslHandshake, 1), .. Api(SaslAuthenticate, 0), .. response[^5..]];
        }

        if (response.AsSpan().IndexOf(HostAndPort(_broker.Port)) is >= 0 and var at)
        {
            HostAndPort(((IPEndPoint)_listener.LocalEndpoint).Port).CopyTo(response, at);
        }

        return response;

        static byte[] Api(short key, byte maxVersion) => [.. KafkaWire.BytesOf(key), 0, 0, 0, maxVersion, 0];
    }
}
