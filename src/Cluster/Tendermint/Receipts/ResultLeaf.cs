using Quorate.Core.StateMachine;
using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Receipts;

/// <summary>A leaf of a block's tree of results. Every member must compute the same bytes, so a change of this format needs a new log format.</summary>
/// <param name="Index">The log index of the entry that caused it.</param>
public abstract record ResultLeaf(long Index)
{
    private const byte CommandTag = 1;
    private const byte WaitEndTag = 2;
    private const byte StateTag = 3;

    /// <summary>Encodes a <see cref="CommandLeaf"/>.</summary>
    /// <param name="entryData">The encoded command with its envelope.</param>
    public static byte[] OfCommand(long index, long unixMs, string member, ReadOnlySpan<byte> entryData, CommandResult result) =>
        new ByteWriter(128).Byte(CommandTag).VarInt(index).VarInt(unixMs).String(member).Hash(Hash.Of(entryData)).Item(result, LeafOutcome.Write).ToArray();

    /// <summary>Encodes a <see cref="WaitEndLeaf"/>.</summary>
    public static byte[] OfWaitEnd(long index, long unixMs, long ticket, CommandResult result) =>
        new ByteWriter(128).Byte(WaitEndTag).VarInt(index).VarInt(unixMs).VarInt(ticket).Item(WithoutHolders(result), LeafOutcome.Write).ToArray();

    /// <summary>Encodes a <see cref="StateLeaf"/>.</summary>
    public static byte[] OfState(long index, long height, long length, ReadOnlySpan<byte> sha256) =>
        new ByteWriter(64).Byte(StateTag).VarInt(index).VarInt(height).VarInt(length).Hash(new Hash(sha256)).ToArray();

    /// <summary>Identifies a leaf without decoding its result. Returns null for a <see cref="StateLeaf"/>.</summary>
    public static (long Index, long? Ticket)? IdOf(ReadOnlySpan<byte> leaf)
    {
        const int MaxIdBytes = 31;
        var reader = new ByteReader(leaf[..Math.Min(leaf.Length, MaxIdBytes)].ToArray());
        var (tag, index, _) = (reader.Byte(), reader.VarInt(), reader.VarInt());
        return tag == StateTag ? null : (index, tag == WaitEndTag ? reader.VarInt() : null);
    }

    /// <exception cref="FormatException">The bytes are not a leaf of this version.</exception>
    public static ResultLeaf Decode(ReadOnlyMemory<byte> leaf) => ChainCodec.Decode<ResultLeaf>(leaf, (ref reader) => reader.Byte() switch
    {
        CommandTag => new CommandLeaf(reader.VarInt(), reader.VarInt(), reader.String(), reader.Hash(), LeafOutcome.Read(ref reader)),
        WaitEndTag => new WaitEndLeaf(reader.VarInt(), reader.VarInt(), reader.VarInt(), LeafOutcome.Read(ref reader)),
        StateTag => new StateLeaf(reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.Hash()),
        var tag => throw new FormatException($"leaf tag {tag} is not of this version"),
    });

    /// <summary>One entry can end thousands of waits, and each refusal would list thousands of holders.</summary>
    private static CommandResult WithoutHolders(CommandResult result) => result switch
    {
        CommandResult.LockHeld => new CommandResult.LockHeld([]),
        CommandResult.LocksHeld => new CommandResult.LocksHeld([]),
        _ => result,
    };
}

/// <summary>A member's command and its outcome.</summary>
/// <param name="UnixMs">The cluster's wall time at the entry.</param>
/// <param name="Member">The member that signed the command; empty for the entries that found the cluster.</param>
/// <param name="CommandHash">The SHA-256 digest of the entry's data.</param>
public sealed record CommandLeaf(long Index, long UnixMs, string Member, Hash CommandHash, LeafOutcome Outcome) : ResultLeaf(Index);

/// <summary>The final outcome of a command that waited. The refusal of a lock omits the holders.</summary>
/// <param name="Ticket">The log index of that command.</param>
public sealed record WaitEndLeaf(long Index, long UnixMs, long Ticket, LeafOutcome Outcome) : ResultLeaf(Index);

/// <summary>The length and hash of the state after a block, as members with over two thirds of the weight reported them.</summary>
public sealed record StateLeaf(long Index, long Height, long Length, Hash StateHash) : ResultLeaf(Index);
