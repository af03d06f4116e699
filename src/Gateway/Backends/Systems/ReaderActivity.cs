namespace Quorate.Gateway.Systems;

/// <summary>Follows the use of one consumer group. Records that arrive for the group are no use of it.</summary>
internal sealed class ReaderActivity
{
    private DateTimeOffset? _firstSeenAt;
    private DateTimeOffset? _observedAt;
    private Dictionary<int, string?> _cursors = [];

    /// <summary>
    /// Kafka does not report when a group last committed. A group that has left a record unread is taken to have been
    /// unused since that record. The earliest such time is kept, because retention deletes the record later.
    /// </summary>
    private DateTimeOffset? _unreadSince;

    /// <param name="isUnread">Whether the group has no consumer for this source.</param>
    /// <param name="pause">Its longest known time between two runs.</param>
    /// <returns>Null while the reader is in use, and for a replica.</returns>
    public ObjectActivity? Note(SystemLag reader, bool isUnread, TimeSpan pause, DateTimeOffset now)
    {
        _firstSeenAt ??= now;
        var hasMoved = reader.Parts.Any(part => _cursors.GetValueOrDefault(part.Partition, part.Cursor) != part.Cursor);
        if (hasMoved || _cursors.Count != reader.Parts.Count)
        {
            _cursors = reader.Parts.DistinctBy(part => part.Partition).ToDictionary(part => part.Partition, part => part.Cursor);
        }

        if (hasMoved || !isUnread)
        {
            _observedAt = now;
            _unreadSince = null;
        }

        if (!isUnread || reader.Type != "group")
        {
            return null;
        }

        var unread = reader.Parts.Where(part => part.End > part.Position).Select(part => part.NextAt ?? part.LaterAt);
        _unreadSince = unread.Append(_unreadSince).Min();
        var beforePolls = _unreadSince < _firstSeenAt ? _unreadSince : null;
        return new(_firstSeenAt.Value, MarkOf(reader))
        {
            RecordedAt = PartitionProgress.LastContactOf(reader) ?? beforePolls,
            ObservedAt = _observedAt,
            WaitingSince = _unreadSince,
            IsScheduled = pause > ScheduleStore.Short,
        };
    }

    /// <summary>Unlike <see cref="string.GetHashCode()"/>, the result is the same after a restart.</summary>
    private static long MarkOf(SystemLag reader) => reader.Parts.SelectMany(part => part.Cursor ?? "")
        .Aggregate(0, (hash, letter) => unchecked((hash * 31) + letter));
}
