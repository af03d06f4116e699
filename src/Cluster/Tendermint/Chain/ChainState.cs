using Quorate.Tendermint.Founding;

namespace Quorate.Tendermint.Chain;

/// <summary>Everything that the executed blocks determine about the next one.</summary>
/// <param name="Height">The height of the next block.</param>
/// <param name="Results">The Merkle root of the last block's results.</param>
public sealed record ChainState(Hash Cluster, long Height, Hash Previous, Hash Results, ValidatorSet Validators, ValidatorSet NextValidators)
{
    public static ChainState Genesis(Hash cluster, ValidatorSet members) => new(cluster, 1, default, default, members, members);

    /// <summary>The state after block h was executed.</summary>
    /// <param name="members">The members in the replicated state after block h. Header h+1 announces them, and they vote from h+2.</param>
    public ChainState After(Header executed, Hash results, ValidatorSet members) => After(executed.ComputeHash(), results, members);

    /// <summary>Names the first field in which a header does not continue this state. Returns null if it does.</summary>
    public string? Mismatch(Header next) =>
        next.Cluster != Cluster ? nameof(next.Cluster)
        : next.Height != Height ? nameof(next.Height)
        : next.Previous != Previous ? nameof(next.Previous)
        : next.Results != Results ? nameof(next.Results)
        : next.Validators != Validators.Hash ? nameof(next.Validators)
        : next.NextValidators != NextValidators.Hash ? nameof(next.NextValidators)
        : null;

    public byte[] Encode() => new ByteWriter().Item(this, Write).ToArray();

    /// <exception cref="FormatException">The bytes are corrupt.</exception>
    public static ChainState Decode(ReadOnlyMemory<byte> data) => ChainCodec.Decode(data, Read);

    public static void Write(ByteWriter writer, ChainState it) => writer
        .Hash(it.Cluster).VarInt(it.Height).Hash(it.Previous).Hash(it.Results).Item(it.Validators, ValidatorSet.Write)
        .Item(it.NextValidators, ValidatorSet.Write);

    public static ChainState Read(ref ByteReader reader) =>
        new(reader.Hash(), reader.Height(), reader.Hash(), reader.Hash(), ValidatorSet.Read(ref reader), ValidatorSet.Read(ref reader));

    // An unchanged set keeps its instance, and with it the computed rotation.
    internal ChainState After(Hash executed, Hash results, ValidatorSet members) =>
        new(Cluster, Height + 1, executed, results, NextValidators, members.Hash == NextValidators.Hash ? NextValidators : members);
}
