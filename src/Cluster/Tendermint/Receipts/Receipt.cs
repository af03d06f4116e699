using Quorate.Tendermint.Chain;
using Quorate.Tendermint.Founding;

namespace Quorate.Tendermint.Receipts;

/// <summary>Proof of one result that needs only the genesis file to be checked.</summary>
/// <param name="Changes">Every change of members between the genesis and the result, in order.</param>
public sealed record Receipt(IReadOnlyList<ValidatorChange> Changes, ResultProof Result)
{
    public const int Version = 1;

    private const int MaxChanges = 100_000;

    /// <summary>The data of the command's entry. Without it, the receipt proves only the command's hash.</summary>
    public ReadOnlyMemory<byte>? Command { get; init; }

    /// <summary>For the end of a wait, the proof of the command that waited. Only that command names the member and the resource.</summary>
    public ResultProof? Request { get; init; }

    /// <summary>The id that the file states. No signature covers it, so <see cref="Verify"/> compares it with the proof.</summary>
    private string? StatedId { get; init; }

    /// <param name="allChanges">In order. Those that take effect after the result's header are omitted.</param>
    public static Receipt Create(IEnumerable<ValidatorChange> allChanges, ResultProof result, ReadOnlyMemory<byte>? command = null, ResultProof? request = null)
    {
        var changes = allChanges.TakeWhile(change => change.Announcement.Header.Height < result.Header.Header.Height);
        var hasCommandLeaf = request is not null || ResultLeaf.IdOf(result.Leaf.Span) is { Ticket: null };
        return new([.. changes], result) { Command = hasCommandLeaf && command is { IsEmpty: false } ? command : default, Request = request };
    }

    /// <exception cref="FormatException">The bytes are not the canonical encoding of a receipt.</exception>
    public static Receipt Decode(ReadOnlyMemory<byte> data)
    {
        var receipt = ChainCodec.Decode(data, (ref reader) => new Receipt(reader.List(MaxChanges, ValidatorChange.Read), ResultProof.Read(ref reader))
        {
            Command = reader.OptionalCopy(),
            Request = reader.Optional(ResultProof.Read),
        });
        return data.Span.SequenceEqual(receipt.Encode()) ? receipt : throw new FormatException("the encoding is not canonical");
    }

    /// <summary>Reads a receipt file. Fields other than the version, the proof and the id are ignored.</summary>
    /// <exception cref="FormatException">The message names the field.</exception>
    public static Receipt Parse(string json)
    {
        var file = JsonFields.Parse(json);
        var (proof, id) = (file.String("proof"), file.Has("id") ? file.String("id") : null);
        if (file.Integer("version") != Version)
        {
            throw file.Error("version", $"must be {Version}. A later version needs a newer release of Quorate");
        }

        var bytes = new byte[proof.Length];
        try
        {
            return Convert.TryFromBase64String(proof, bytes, out var length)
                ? Decode(bytes.AsMemory(0, length)) with { StatedId = id }
                : throw new FormatException("invalid Base64");
        }
        catch (FormatException error)
        {
            throw file.Error("proof", $"is corrupt: {error.Message.TrimEnd('.')}");
        }
    }

    public byte[] Encode() => new ByteWriter()
        .List(Changes, ValidatorChange.Write).Item(Result, ResultProof.Write).OptionalBytes(Command).Optional(Request, ResultProof.Write).ToArray();

    public string ToJson() => $$"""{"version":{{Version}},"proof":"{{Convert.ToBase64String(Encode())}}"}""";

    /// <summary>Checks every part. The conclusion holds if no set of members in <see cref="Changes"/> ever had a faulty third of its weight.</summary>
    /// <exception cref="InvalidReceiptException">A part is not proved.</exception>
    public VerifiedReceipt Verify(Genesis genesis, IVerifier verifier)
    {
        var proved = new ReceiptVerifier(genesis, verifier).Verify(this);
        var id = ResultLeaf.IdOf(Result.Leaf.Span)?.Ticket is { } ticket ? $"{proved.Leaf.Index}-{ticket}" : $"{proved.Leaf.Index}";
        return (StatedId ?? id) == id ? proved : throw new InvalidReceiptException($"Its 'id' is not {id}, which is the result that it proves.");
    }
}

/// <summary>What a receipt proves.</summary>
/// <param name="Header">The header that contains the root of the leaf's tree. The leaf belongs to the block before it.</param>
/// <param name="Validators">The members at that header.</param>
/// <param name="Signers">Those whose signatures the receipt contains.</param>
public sealed record VerifiedReceipt(ResultLeaf Leaf, Header Header, ValidatorSet Validators, IReadOnlyList<Validator> Signers)
{
    /// <summary>The leaf itself, or for the end of a wait the leaf of the command that waited. Null if the receipt proves neither.</summary>
    public CommandLeaf? Request { get; init; }

    /// <summary>The entry data whose hash is in <see cref="Request"/>; null if the receipt omits it.</summary>
    public ReadOnlyMemory<byte>? Command { get; init; }
}

public sealed class InvalidReceiptException(string message) : Exception(message);
