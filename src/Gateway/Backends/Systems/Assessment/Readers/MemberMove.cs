using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>
/// The partitions in which one member of a Kafka group has advanced since the last poll. A consumer finishes the fetched
/// records of one partition before it turns to the next, also across topics.
/// </summary>
/// <param name="OldestLeft">The longest wait of a record that it has left unread in them.</param>
/// <param name="NewestStart">The latest arrival of a record with which it began in one of them.</param>
internal sealed record MemberMove(TimeSpan OldestLeft, DateTimeOffset NewestStart)
{
    /// <returns>By the member's id.</returns>
    public static Dictionary<string, MemberMove> Of(IEnumerable<PartitionProgress> parts, DateTimeOffset now) =>
        parts.Where(part => part.MovedAt == now && part.Last.Consumer is not null).GroupBy(part => part.Last.Consumer!)
            .ToDictionary(
                moved => moved.Key,
                moved => new MemberMove(moved.Max(part => part.AgeAt(now)), moved.Max(part => part.MovedFrom)));

    /// <summary>
    /// Whether the member works off a real backlog. A periodic commit also covers old records, but it leaves only new
    /// ones, and it soon passes records that arrived after the partition began to wait.
    /// </summary>
    public bool IsInBacklog(PartitionProgress waiting, ReaderContext context)
    {
        // Half of the patience shows a backlog before any partition is due.
        var old = new[] { context.Patience, ObjectSettings.DefaultPatience }.Min() / 2;
        old = old > Arrivals.Tolerance ? old : Arrivals.Tolerance;
        return OldestLeft >= old || (NewestStart <= waiting.StillSince && context.Now - NewestStart >= old);
    }
}
