using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>The use of one consumer group. Records that arrive for the group are no use of it.</summary>
/// <param name="UsedAt">When a poll last saw a consumer or a changed position; null if none has.</param>
/// <param name="UnreadSince">
/// Kafka does not report when a group last committed. A group that has left a record unread is taken to have been
/// unused since that record. The earliest such time is kept, because retention deletes the record later.
/// </param>
internal sealed record ReaderActivity(DateTimeOffset FirstSeenAt, DateTimeOffset? UsedAt, DateTimeOffset? UnreadSince)
{
    /// <param name="hasMoved">Whether any position has changed, for whatever reason.</param>
    public ReaderActivity After(ReaderObservation reader, bool hasMoved, DateTimeOffset now)
    {
        if (!reader.LacksConsumers)
        {
            return new(FirstSeenAt, now, null);
        }

        var next = hasMoved ? new(FirstSeenAt, now, null) : this;
        var unread = reader.Parts.Where(part => part.Behind > 0).Select(part => part.NextAt ?? part.LaterAt);
        return next with { UnreadSince = unread.Append(next.UnreadSince).Min() };
    }

    /// <returns>Null while the reader has a consumer, and for a replica.</returns>
    public ObjectActivity? Describe(ReaderObservation reader)
    {
        if (!reader.LacksConsumers || !reader.IsGroup)
        {
            return null;
        }

        var beforePolls = UnreadSince < FirstSeenAt ? UnreadSince : null;
        return new(FirstSeenAt, MarkOf(reader))
        {
            RecordedAt = reader.LastContactAt ?? beforePolls,
            ObservedAt = UsedAt,
            WaitingSince = UnreadSince,
        };
    }

    /// <summary>Unlike <see cref="string.GetHashCode()"/>, the result is the same after a restart.</summary>
    private static long MarkOf(ReaderObservation reader) => reader.Parts.SelectMany(part => part.Cursor ?? "")
        .Aggregate(0, (hash, letter) => unchecked((hash * 31) + letter));
}
