using System.Text;

namespace Quorate.Peers.Wire;

/// <summary>multistream-select 1.0, with which both sides agree on the protocol of a connection or stream.</summary>
internal static class Multistream
{
    public const int MaxProposals = 8;

    private const int MaxLineBytes = 1024;
    private const string Header = "/multistream/1.0.0";
    private const string NotAvailable = "na";

    public static async Task ProposeAsync(ReadBytes read, WriteBytes write, string protocol, CancellationToken ct)
    {
        await write((byte[])[.. Line(Header), .. Line(protocol)], ct);
        await ReadHeaderAsync(read, ct);
        if (await ReadLineAsync(read, ct) != protocol)
        {
            throw new IOException($"The peer does not offer {protocol} to this key.");
        }
    }

    public static async Task<string> AcceptAsync(ReadBytes read, WriteBytes write, Func<string, bool> isOffered, CancellationToken ct)
    {
        await write(Line(Header), ct);
        await ReadHeaderAsync(read, ct);
        for (var proposal = 0; proposal < MaxProposals; proposal++)
        {
            var protocol = await ReadLineAsync(read, ct);
            var accepted = isOffered(protocol);
            await write(Line(accepted ? protocol : NotAvailable), ct);
            if (accepted)
            {
                return protocol;
            }
        }

        throw new IOException($"The peer proposed {MaxProposals} unsupported protocols.");
    }

    private static byte[] Line(string text) => Framing.Prefixed(Encoding.UTF8.GetBytes(text + "\n"));

    private static async Task ReadHeaderAsync(ReadBytes read, CancellationToken ct)
    {
        if (await ReadLineAsync(read, ct) != Header)
        {
            throw NotLibp2p();
        }
    }

    private static async Task<string> ReadLineAsync(ReadBytes read, CancellationToken ct) => await Framing.ReadAsync(read, MaxLineBytes, ct) switch
    {
        null => throw new EndOfStreamException("The peer closed the stream during protocol negotiation."),
        [.. var text, (byte)'\n'] => Encoding.UTF8.GetString(text),
        _ => throw NotLibp2p(),
    };

    private static IOException NotLibp2p() => new("The peer does not use libp2p's multistream-select 1.0.");
}
