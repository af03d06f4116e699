namespace Quorate.Byzantine.Network;

/// <summary>What the <see cref="PayloadExchange"/> holds for one peer. Each peer has its own limits, so it can evict nothing of another.</summary>
/// <param name="send">Queues a frame on the consensus stream.</param>
/// <param name="deliver">Receives each rebuilt message of the peer.</param>
internal sealed class PayloadLink(Func<ReadOnlyMemory<byte>, bool> send, Action<ReadOnlyMemory<byte>> deliver)
{
    public const int MaxAwaited = 4096;

    private const int MaxIncomplete = 256;
    private const int MaxIncompleteBytes = 16 << 20;
    private const int LifetimeMs = 30_000;
    private const int RepeatMs = 1000;

    public Func<ReadOnlyMemory<byte>, bool> Send => send;

    public Action<ReadOnlyMemory<byte>> Deliver => deliver;

    /// <summary>Queues a payload on the payload stream. Until that is open, it is null, and messages are sent whole.</summary>
    public Func<ReadOnlyMemory<byte>, bool>? SendPayload { get; set; }

    /// <summary>The payloads of the outlines that were sent to the peer. It can request only these.</summary>
    public PayloadCache Offered { get; } = new(BlockRange.MaxBytes + MessageCodec.MaxBytes, LifetimeMs);

    public PayloadCache Received { get; } = new(Block.MaxBytes, LifetimeMs);

    /// <summary>The outlines of large messages that were sent whole, and are probably still in flight.</summary>
    public PayloadCache SentWhole { get; } = new(Block.MaxBytes, RepeatMs);

    /// <summary>The payloads that are in flight from the peer, and since when.</summary>
    public Dictionary<Hash, long> Awaited { get; } = [];

    /// <summary>Oldest first.</summary>
    public List<IncompleteMessage> Incomplete { get; } = [];

    /// <summary>The consensus core repairs the loss of a message that exceeds a limit.</summary>
    public bool HasRoomFor(Outline outline) =>
        Incomplete.Count < MaxIncomplete && Incomplete.Sum(each => each.Outline.Length) + outline.Length <= MaxIncompleteBytes;

    public void Expire(long nowMs)
    {
        Offered.Expire(nowMs);
        Received.Expire(nowMs);
        SentWhole.Expire(nowMs);
        Incomplete.RemoveAll(each => nowMs - each.SinceMs >= LifetimeMs);
        foreach (var (digest, _) in Awaited.Where(each => nowMs - each.Value >= LifetimeMs))
        {
            Awaited.Remove(digest);
        }
    }
}

/// <summary>An outline with the payloads that have arrived so far.</summary>
/// <param name="Id">The hash of the frame, which identifies a repeated one.</param>
internal sealed record IncompleteMessage(Hash Id, Outline Outline, long SinceMs)
{
    public ReadOnlyMemory<byte>[] Payloads { get; } = new ReadOnlyMemory<byte>[Outline.Gaps.Count];

    public IEnumerable<Hash> Missing => Outline.Gaps.Where((_, i) => Payloads[i].IsEmpty).Select(gap => gap.Digest);

    /// <returns>Whether the message is complete.</returns>
    public bool Take(Func<Hash, ReadOnlyMemory<byte>> find)
    {
        for (var i = 0; i < Payloads.Length; i++)
        {
            if (Payloads[i].IsEmpty && find(Outline.Gaps[i].Digest) is var found && found.Length == Outline.Gaps[i].Length)
            {
                Payloads[i] = found;
            }
        }

        return Array.TrueForAll(Payloads, payload => !payload.IsEmpty);
    }
}
