using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// Sends PING over a connection of its own. Redis answers PING with an error while it is loading, is busy or cannot save. The client library hides
/// that reply behind advice about its own options, and does not connect.
/// </summary>
internal static class RedisProbe
{
    private const int MaxReplyBytes = 4096;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>Redis sends the replies to pipelined commands together, so a second reply that is this late has been postponed.</summary>
    private static readonly TimeSpan SecondReply = TimeSpan.FromMilliseconds(300);

    /// <param name="second">A command to send after PING. It can be empty.</param>
    /// <returns>The error reply to PING, if any, and the first line of the second reply, which is null if Redis postponed the command.</returns>
    /// <exception cref="IOException">The server cannot be reached, or is not a Redis.</exception>
    /// <exception cref="OperationCanceledException">The server does not respond.</exception>
    public static async Task<(string? Error, string? Second)> PingAsync(ConnectionString address, string server, params string[] second)
    {
        var auth = AuthOf(address, server);
        var commands = new[] { auth, ["PING"], second }.Where(command => command.Length > 0).ToList();
        using var limit = new CancellationTokenSource(Patience + DeadlineExtension.Current);
        await using var stream = await ConnectAsync(address, server, limit.Token);
        await stream.WriteAsync(Encode(commands), limit.Token);

        var (buffer, length, ping, lines) = (new byte[MaxReplyBytes], 0, auth is [] ? 0 : 1, Array.Empty<string>());
        try
        {
            while (lines.Length < commands.Count && await stream.ReadAsync(buffer.AsMemory(length), limit.Token) is > 0 and var read)
            {
                lines = Encoding.UTF8.GetString(buffer, 0, length += read).Split("\r\n")[..^1];
                if (lines.Length > ping)
                {
                    limit.CancelAfter(SecondReply);
                }
            }
        }
        catch (OperationCanceledException) when (lines.Length > ping)
        {
            // The second command was postponed.
        }

        // A server that rejects the connection sends one error. An error for AUTH matters only if the server requires a password.
        return (lines.ElementAtOrDefault(ping) ?? lines.LastOrDefault()) switch
        {
            ['+', ..] => (null, lines.ElementAtOrDefault(ping + 1)),
            ['-', .. var error] => (lines[0].StartsWith("-WRONGPASS", StringComparison.Ordinal) ? lines[0][1..] : error, lines.ElementAtOrDefault(ping + 1)),
            _ => throw new IOException("The server did not respond as a Redis does. Check the port, and whether the server requires TLS."),
        };
    }

    /// <summary>If the sentinels have their own password, the configured hosts are the sentinels.</summary>
    public static (string? User, string? Password) CredentialsOf(ConnectionString address, string server) =>
        address.Hosts.Contains(server) && address["sentinelPassword"] is { } password ? (null, password) : (address.User, address.Password);

    /// <returns>Empty without credentials.</returns>
    public static string[] AuthOf(ConnectionString address, string server) => CredentialsOf(address, server) switch
    {
        ({ } user, var password) => ["AUTH", user, password ?? ""],
        (_, { } password) => ["AUTH", password],
        _ => [],
    };

    public static byte[] Encode(IEnumerable<string[]> commands)
    {
        var encoded = commands.Select(words => $"*{words.Length}\r\n" + string.Concat(words.Select(Bulk)));
        return Encoding.UTF8.GetBytes(string.Concat(encoded));

        static string Bulk(string word) => $"${Encoding.UTF8.GetByteCount(word)}\r\n{word}\r\n";
    }

    public static async Task<Stream> ConnectAsync(ConnectionString address, string server, CancellationToken cancel)
    {
        var host = server[..server.LastIndexOf(':')].Trim('[', ']');
        var port = int.TryParse(server[(server.LastIndexOf(':') + 1)..], out var number) && number is > 0 and <= IPEndPoint.MaxPort ? number
            : throw new ServerUnreachableException("Its port is not valid.");
        Socket? socket = null;
        string? rejection = null;
        try
        {
            socket = await Dialer.ConnectAsync(host, port, cancel);
            var stream = new NetworkStream(socket, ownsSocket: true);
            if (!address.UsesTls)
            {
                return stream;
            }

            var secure = new SslStream(stream);
            await secure.AuthenticateAsClientAsync(RedisCertificates.Options(address, server, why => rejection = why)(host), cancel);
            return secure;
        }
        catch (Exception error)
        {
            socket?.Dispose();
            if (error is SocketException)
            {
                // Windows ends its messages with a period, and Linux does not.
                throw new ServerUnreachableException($"{error.Message.TrimEnd('.')}.", error);
            }

            if (error is AuthenticationException)
            {
                throw new IOException(rejection ?? "The TLS handshake failed. Check whether the server uses TLS.", error);
            }

            throw;
        }
    }
}
