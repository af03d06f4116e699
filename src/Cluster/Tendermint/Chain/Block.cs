namespace Quorate.Tendermint.Chain;

/// <summary>A header with its records. The records of every instance match the header and are within the limits.</summary>
public sealed class Block
{
    public const int MaxRecords = 512;

    /// <summary>The limit for the sum of <see cref="SignedRecord.Size"/>.</summary>
    public const int MaxBytes = 4 << 20;

    private Block(Header header, IReadOnlyList<SignedRecord> records)
    {
        (Header, Records, Hash, Size) = (header, records, header.ComputeHash(), records.Sum(record => record.Size));
        if (records.Count > MaxRecords || Size > MaxBytes)
        {
            throw new FormatException($"a block holds at most {MaxRecords} records and {MaxBytes} bytes");
        }
    }

    public Header Header { get; }

    public IReadOnlyList<SignedRecord> Records { get; }

    /// <summary>The hash of the header.</summary>
    public Hash Hash { get; }

    public int Size { get; }

    public long Height => Header.Height;

    /// <summary>The block that continues <paramref name="chain"/> with these records.</summary>
    public static Block Create(ChainState chain, IReadOnlyList<SignedRecord> records) =>
        new(new Header(chain.Cluster, chain.Height, chain.Previous, RootOf(records), chain.Results, chain.Validators.Hash, chain.NextValidators.Hash), records);

    public static void Write(ByteWriter writer, Block it) => it.WriteWith(writer, SignedRecord.Write);

    public static Block Read(ref ByteReader reader)
    {
        var block = new Block(Header.Read(ref reader), reader.List(MaxRecords, SignedRecord.Read));
        return RootOf(block.Records) == block.Header.Records
            ? block
            : throw new FormatException($"the records of block {block.Height} do not match its header");
    }

    internal ByteWriter WriteWith(ByteWriter writer, Action<ByteWriter, SignedRecord> writeRecord) =>
        writer.Item(Header, Header.Write).List(Records, writeRecord);

    private static Hash RootOf(IReadOnlyList<SignedRecord> records) => Merkle.Root([.. records.Select(record => record.Id)]);
}
