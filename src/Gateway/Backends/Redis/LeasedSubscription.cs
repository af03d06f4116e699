using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// A subscription that Redis itself ends when the gateway stalls, so that messages do not pile up in its memory.
/// A term of the lease is three commands: subscribe, block on a key that does not exist, and unsubscribe. The gateway
/// keeps several terms pipelined, and sends one more whenever it reads the end of one. Redis begins a waiting term in
/// the step that ends the last, so no message falls between them. Only RESP3 lets a subscriber block.
/// Redis's count of commands, read on both sides of that step, reveals a term that arrived too late.
/// </summary>
/// <param name="subscribe">The command SUBSCRIBE or PSUBSCRIBE.</param>
/// <param name="absentKey">A key that the user may read, in a hash slot of the server.</param>
internal sealed class LeasedSubscription(ConnectionString address, string[] subscribe, string absentKey)
{
    public const int ShortTermMs = 200;

    private const int Terms = 3;

    /// <summary>An idle Redis checks timeouts ten times a second.</summary>
    private const int TimerSlackMs = 120;

    /// <summary>The INFO and the UNSUBSCRIBE of one term, and the SUBSCRIBE of the next.</summary>
    private const int CommandsBetweenTerms = 3;

    private const int MaxLine = 4096;
    private const int MaxValue = 512 << 20;

    private readonly byte[] _byte = new byte[1];
    private long? _commandsAtEnd;

    public int TermMs { get; init; } = ShortTermMs;

    /// <summary>Called when the subscription has begun, and again after it can have lapsed.</summary>
    public required Action Subscribed { get; init; }

    /// <summary>Receives the channel and the message.</summary>
    public required Action<string, byte[]> Received { get; init; }

    /// <summary>Called after each term.</summary>
    public required Func<bool> IsWanted { get; init; }

    /// <summary>Returns when the subscription is no longer wanted.</summary>
    /// <exception cref="IOException">Redis has rejected a command, or the connection is lost.</exception>
    /// <exception cref="OperationCanceledException">Redis does not respond, or the caller has stopped.</exception>
    public async Task RunAsync(string server, Deadlines deadlines, CancellationToken stop)
    {
        var patience = deadlines.Of(Budget.Patience) + TimeSpan.FromMilliseconds(TermMs);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(patience);
        await using var stream = await RedisProbe.ConnectAsync(address, server, limit.Token);
        await using var input = new BufferedStream(stream, 64 << 10);
        string[][] greetings = [RedisProbe.AuthOf(address, server), ["HELLO", "3", "SETNAME", "quorate"]];
        foreach (var greeting in greetings.Where(words => words is not []))
        {
            await stream.WriteAsync(RedisProbe.Encode([greeting]), limit.Token);
            await ReadAsync(input, limit.Token);
        }

        string[] block = ["XREAD", "BLOCK", $"{TermMs}", "STREAMS", absentKey, "$"];
        string[] count = ["INFO", "stats"];
        var term = RedisProbe.Encode([subscribe, count, block, count, [subscribe[0].Replace("SUB", "UNSUB")]]);
        var sentAt = new Queue<long>();
        var isContinuous = false;
        while (IsWanted())
        {
            limit.CancelAfter(patience);
            while (sentAt.Count < Terms)
            {
                sentAt.Enqueue(RealTime.Clock.GetTimestamp());
                await stream.WriteAsync(term, limit.Token);
            }

            var renewedAt = RealTime.Clock.GetTimestamp();
            await ReadTermAsync(input, isContinuous, limit.Token);

            // The lease can run out during one long stall, or because the gateway falls behind gradually.
            // The count of commands misses such a gap if its messages came from another server of a cluster.
            var stallMs = RealTime.Clock.GetElapsedTime(renewedAt).TotalMilliseconds;
            var ageMs = RealTime.Clock.GetElapsedTime(sentAt.Dequeue()).TotalMilliseconds;
            isContinuous = stallMs < (Terms - 0.5) * TermMs && ageMs < Terms * (TermMs + TimerSlackMs);
        }
    }

    private static long? CommandsOf(string info)
    {
        var text = RedisServers.Pairs(info, "\r\n", ':').GetValueOrDefault("total_commands_processed");
        return long.TryParse(text, out var commands) ? commands : null;
    }

    private async Task ReadTermAsync(Stream input, bool isContinuous, CancellationToken cancel)
    {
        var hasSubscribed = false;

        // The null reply to XREAD ends the term.
        var reply = await ReadAsync(input, cancel);
        while (reply is [var first, ..])
        {
            var kind = Encoding.UTF8.GetString(first);
            if (kind is "message" or "pmessage" && reply is [.., var channel, var message])
            {
                Received(Encoding.UTF8.GetString(channel), message);
            }
            else if (reply is not [_])
            {
                hasSubscribed = kind is "subscribe" or "psubscribe";
            }
            else if (!hasSubscribed)
            {
                _commandsAtEnd = CommandsOf(kind);
            }
            else if (!isContinuous || CommandsOf(kind) - _commandsAtEnd > CommandsBetweenTerms)
            {
                Subscribed();
            }

            reply = await ReadAsync(input, cancel);
        }
    }

    /// <summary>Returns the bulk strings of one reply, at any depth.</summary>
    private async Task<List<byte[]>> ReadAsync(Stream input, CancellationToken cancel)
    {
        var strings = new List<byte[]>();
        for (var left = 1L; left > 0; left--)
        {
            var line = await ReadLineAsync(input, cancel);
            _ = int.TryParse(line.AsSpan(1), out var length);
            switch (line[0])
            {
                // A server without a password rejects AUTH, and serves the client all the same.
                case '-' when !line.Contains("without any password", StringComparison.Ordinal):
                    throw new IOException(line[1..].TrimEnd());
                case '*' or '>' or '~' or '%':
                    left += line[0] == '%' ? 2L * length : length;
                    break;
                case '$' or '=' when length is >= 0 and <= MaxValue:
                    strings.Add(new byte[length]);
                    await input.ReadExactlyAsync(strings[^1], cancel);
                    await ReadLineAsync(input, cancel);
                    break;
            }
        }

        return strings;
    }

    private async ValueTask<string> ReadLineAsync(Stream input, CancellationToken cancel)
    {
        var line = new StringBuilder();
        while (line is not [.., '\n'])
        {
            var read = await input.ReadAsync(_byte, cancel);
            if (read == 0 || line.Length > MaxLine)
            {
                throw new ServerUnreachableException("The connection was lost.");
            }

            line.Append((char)_byte[0]);
        }

        return line.ToString();
    }
}
