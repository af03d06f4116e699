namespace Quorate.Gateway.Backends.Adapters;

/// <summary>
/// A log of Redis streams. A topic has one partition, and the first record creates it. Its offsets are <see cref="EntryIds"/>, so their differences are not
/// counts. The system itself tracks the deliveries to a group.
/// </summary>
internal interface IEntryLog : IRecordLog
{
    /// <summary>The pause between two reads that wait for records.</summary>
    static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    static TopicLayout Layout { get; } = new([0], []);

    Task<long> LengthAsync(string topic);

    /// <param name="at">The record's place in the request, for errors.</param>
    /// <exception cref="InvalidArgumentException">An entry cannot hold the record.</exception>
    void RequireStorable(RawRecord record, string at);

    /// <summary>Does not wait for records.</summary>
    Task<ConsumedRecords> ConsumeAsync(
        string topic, EntryConsumer consumer, int maxRecords, int maxBytes, TimeSpan visibility, string encoding);

    /// <returns>Null if the receipt is stale.</returns>
    Task<AckRecordsResponse?> AckAsync(string topic, string? receipt);
}

/// <param name="Nonce">Hexadecimal digits that begin the receipt, and are part of the lease.</param>
/// <param name="OnGroupCreated">Called if the request creates the group.</param>
internal sealed record EntryConsumer(string Group, string Nonce, Action OnGroupCreated);

/// <summary>Converts between the id of a stream entry, <c>milliseconds-sequence</c>, and an offset with the same order.</summary>
internal static class EntryIds
{
    private const int SequenceBits = 20;
    private const ulong MaxSequence = (1 << SequenceBits) - 1;

    /// <summary>In the year 2248. The offset after every valid id fits into 63 bits.</summary>
    private const ulong MaxMilliseconds = (long.MaxValue >> SequenceBits) - 1;

    /// <returns>Null if the text is not an id.</returns>
    public static (ulong Milliseconds, ulong Sequence)? Parse(string? id) => id?.Split('-') is [var left, var right]
        && ulong.TryParse(left, NumberStyles.None, null, out var milliseconds) && ulong.TryParse(right, NumberStyles.None, null, out var sequence)
        ? (milliseconds, sequence) : null;

    /// <returns>Null if the text is not an id, or the id is too large.</returns>
    public static long? OffsetOf(string id) =>
        Parse(id) is ( <= MaxMilliseconds and var milliseconds, <= MaxSequence and var sequence) ? (long)((milliseconds << SequenceBits) | sequence) : null;

    public static string IdOf(long offset) => $"{offset >> SequenceBits}-{(ulong)offset & MaxSequence}";

    /// <summary>The smallest id after a valid id.</summary>
    public static string After(string id) =>
        Parse(id)!.Value is var (milliseconds, sequence) && sequence < ulong.MaxValue ? $"{milliseconds}-{sequence + 1}" : $"{(UInt128)milliseconds + 1}-0";
}
