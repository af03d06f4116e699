namespace Quorate.Tendermint.Chain;

/// <summary>What the members sign when they vote for a block.</summary>
/// <param name="Previous">The hash of the previous header; zero at height 1.</param>
/// <param name="Records">The Merkle root of this block's records.</param>
/// <param name="Results">The Merkle root of the previous block's results; zero at height 1.</param>
/// <param name="Validators">The hash of the members that vote on this block.</param>
/// <param name="NextValidators">The hash of the members that vote on the next block.</param>
public sealed record Header(Hash Cluster, long Height, Hash Previous, Hash Records, Hash Results, Hash Validators, Hash NextValidators)
{
    public Hash ComputeHash() => Hash.Of(new ByteWriter().Bytes("quorate/header/1"u8).Item(this, Write).WrittenSpan);

    public static void Write(ByteWriter writer, Header it) =>
        writer.Hash(it.Cluster).VarInt(it.Height).Hash(it.Previous).Hash(it.Records).Hash(it.Results).Hash(it.Validators).Hash(it.NextValidators);

    public static Header Read(ref ByteReader reader) =>
        new(reader.Hash(), reader.Height(), reader.Hash(), reader.Hash(), reader.Hash(), reader.Hash(), reader.Hash());
}
