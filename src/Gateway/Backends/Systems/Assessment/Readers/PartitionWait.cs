namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>Why the records of a partition are unread.</summary>
internal enum WaitKind
{
    /// <summary>The partition has advanced within twice its usual interval.</summary>
    Usual,

    /// <summary>
    /// It has stood still for longer, while its consumer works off a backlog in another partition, or a batch.
    /// </summary>
    ForItsTurn,

    /// <summary>It has stood still for longer, and nothing explains that.</summary>
    Overdue,
}

/// <summary>A partition in which a reader is behind.</summary>
/// <param name="Patience">The time without progress after which it is overdue.</param>
internal sealed record PartitionWait(PartitionProgress Part, TimeSpan Patience, WaitKind Kind)
{
    /// <summary>
    /// An interval is measured between polls. Two pauses between polls must reach twice that interval, although no two
    /// polls take equally long.
    /// </summary>
    private static readonly TimeSpan Jitter = TimeSpan.FromSeconds(2);

    /// <inheritdoc cref="ConsumerWork.BatchTime"/>
    public TimeSpan BatchTime { get; private init; }

    public static PartitionWait Of(
        PartitionProgress part, ReaderMemory reader, int? members, ConsumerWork consumer, ReaderContext context)
    {
        var now = context.Now;
        if (consumer.LastInBacklog is { } other && other.MovedAt > part.StillSince && !part.WasSkipped)
        {
            part = part.WaitingBehind(other);
        }

        var patience = part.PatienceOf(reader.IsCommitting);

        // Acknowledging leaves a consumer idle. One that was never seen to read may be working on a batch.
        var mayBeWorking = part.IsUnchanged && members == 0;
        var isLate = now - part.StillSince >= patience - Jitter || (part.WasOnlyAcknowledged && !mayBeWorking);
        if (context.Stall is { } stall && stall.Holds(part.Last))
        {
            var since = new[] { part.StillSince, DateTimeOffset.FromUnixTimeMilliseconds(stall.Since) }.Min();
            part = part with { StillSince = since, WasSkipped = part.WasSkipped || stall.Skipped };
            isLate = true;
        }

        var batchTime = consumer.BatchTime(reader.Group);
        var wait = isLate ? Explain(part, patience, consumer, batchTime, now) : new(part, patience, WaitKind.Usual);
        return wait with { BatchTime = batchTime };
    }

    /// <summary>Looks for a reason why a partition has stood still for longer than its patience.</summary>
    private static PartitionWait Explain(
        PartitionProgress part, TimeSpan patience, ConsumerWork consumer, TimeSpan batchTime, DateTimeOffset now)
    {
        if (part.WasSkipped)
        {
            return new(part, patience, WaitKind.Overdue);
        }

        // A consumer finishes the fetched records of one partition before it turns to the next.
        var recent = consumer.Parts.FindAll(each => now - each.MovedAt < patience);
        if (recent.Exists(each => each.AgeAtMove >= patience || each.AgeAt(now) >= patience))
        {
            return new(part with { HasWaitedItsTurn = true, IsStuck = false }, patience, WaitKind.ForItsTurn);
        }

        // Such a partition stays overdue during a later backlog, unlike those of a consumer that had stopped altogether.
        if (recent.Exists(each => each.MovedAt - part.StillSince >= patience - Jitter))
        {
            return new(part with { WasSkipped = true }, patience, WaitKind.Overdue);
        }

        // A burst makes the batches larger than those from which the interval was learned.
        var batchBeganAt = new[] { consumer.LastMovedAt, part.StillSince, part.AssignedAt }.Max();
        if (!part.IsStuck && batchTime > patience && now - batchBeganAt < batchTime)
        {
            return new(part with { HasWaitedItsTurn = true }, patience, WaitKind.ForItsTurn);
        }

        return new(part, patience, WaitKind.Overdue);
    }
}
