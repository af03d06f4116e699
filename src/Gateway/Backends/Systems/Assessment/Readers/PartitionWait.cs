namespace Quorate.Gateway.Systems;

/// <summary>Why the records of a partition are unread.</summary>
internal enum WaitKind
{
    /// <summary>The partition has advanced within twice its usual interval.</summary>
    Usual,

    /// <summary>It has stood still for longer, while its consumer works off a backlog in another partition.</summary>
    ForItsTurn,

    /// <summary>It has stood still for longer, and nothing explains that.</summary>
    Overdue,
}

/// <summary>A partition that a consumer of a group has recently moved forward, in any of the group's topics.</summary>
/// <param name="MayDrain">Whether the backlog of its topic was draining at the previous poll.</param>
internal sealed record ConsumerWork(PartitionProgress Part, bool MayDrain);

/// <summary>A partition in which a reader is behind.</summary>
/// <param name="Patience">The time without progress after which it is overdue.</param>
internal sealed record PartitionWait(PartitionProgress Part, TimeSpan Patience, WaitKind Kind)
{
    /// <summary>
    /// An interval is measured between polls. Two pauses between polls must reach twice that interval, although no two
    /// polls take equally long.
    /// </summary>
    private static readonly TimeSpan Jitter = TimeSpan.FromSeconds(2);

    /// <summary>Whether it waits for its turn behind a backlog that is draining.</summary>
    public bool GetsItsTurnSoon { get; private init; }

    /// <param name="work">The other partitions of the same consumer.</param>
    public static PartitionWait Of(
        PartitionProgress part, ReaderMemory reader, int? members, IEnumerable<ConsumerWork> work, ReaderContext context)
    {
        var now = context.Now;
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

        if (!isLate)
        {
            return new(part, patience, WaitKind.Usual);
        }

        // A consumer finishes the fetched records of one partition before it turns to the next.
        var recent = work.Where(each => now - each.Part.MovedAt < patience).ToList();
        var backlogs = recent.FindAll(each => each.Part.AgeAtMove >= patience || each.Part.AgeAt(now) >= patience);
        if (backlogs.Count > 0 && !part.WasSkipped)
        {
            return new(part with { HasWaitedItsTurn = true }, patience, WaitKind.ForItsTurn)
            {
                GetsItsTurnSoon = backlogs.Exists(each => each.MayDrain),
            };
        }

        // Such a partition stays overdue during a later backlog, unlike those of a consumer that had stopped altogether.
        var isSkipped = recent.Exists(each => each.Part.MovedAt - part.StillSince >= patience);
        return new(part with { WasSkipped = part.WasSkipped || isSkipped }, patience, WaitKind.Overdue);
    }
}
