namespace Quorate.Gateway.Systems;

/// <summary>How long a reader usually pauses, and when such a pause last ended.</summary>
internal readonly record struct Schedule(TimeSpan Length, DateTimeOffset At);

/// <summary>Follows one reader in one partition: when it moves, how often it usually does, and when the records arrived.</summary>
internal sealed class PartitionProgress(SystemPosition first, DateTimeOffset firstAt)
{
    private const int MaxSamples = 64;

    /// <summary>Half of the 5 minutes that Kafka allows a consumer between two polls.</summary>
    private static readonly TimeSpan AssumedCommitInterval = TimeSpan.FromSeconds(150);

    /// <summary>From the last end that the reader has reached on.</summary>
    private readonly List<(DateTimeOffset At, long End)> _ends = [];

    private readonly Pace _commits = new(AssumedCommitInterval);
    private readonly Pace _reads = new(TimeSpan.Zero);
    private readonly DateTimeOffset _firstAt = firstAt;
    private SystemPosition _last = first;
    private bool _hasMovedWhileStuck;
    private bool _isBackdated;

    /// <summary>Since when it has been behind without progress.</summary>
    public DateTimeOffset StillSince { get; private set; } = firstAt;

    /// <summary>Whether it has been behind without progress for as long as this gateway has seen it.</summary>
    public bool IsUnchanged => StillSince == _firstAt;

    /// <summary>Whether a verdict has counted it as stopped or stalled since its last progress.</summary>
    public bool IsStuck { get; set; }

    /// <summary>Its longest recent interval, and when that ended.</summary>
    public Schedule Longest => _reads.Interval;

    /// <summary>Takes over an interval that another gateway, or an earlier run of this one, has observed.</summary>
    public void Adopt(Schedule schedule)
    {
        _commits.Adopt(schedule);
        _reads.Adopt(schedule);
    }

    /// <param name="isCommitting">Whether the position advances only with a periodic commit.</param>
    public TimeSpan PatienceOf(bool isCommitting) => isCommitting ? _commits.Patience : _reads.Patience;

    /// <param name="isReset">Whether an operator has set this position.</param>
    /// <returns>Whether the reader has made progress.</returns>
    public bool Note(SystemLag reader, SystemPosition position, DateTimeOffset now, Func<SystemPosition, bool> isReset)
    {
        var hasMoved = position.Cursor is null ? position.Position != _last.Position : position.Cursor != _last.Cursor;
        var isOwnMove = hasMoved && (!IsStuck || (!isReset(position) && Resumes(reader, position)));
        var isForward = isOwnMove && position.Position >= _last.Position;
        var wasCurrent = _last.End <= _last.Position;
        if (isForward)
        {
            var waited = wasCurrent ? TimeSpan.Zero : now - StillSince;
            _commits.Note(now, waited);
            _reads.Note(now, waited);
        }

        StillSince = isOwnMove || wasCurrent ? now : StillSince;
        IsStuck &= !isOwnMove && position.End > position.Position;
        _hasMovedWhileStuck = IsStuck && (_hasMovedWhileStuck || hasMoved);
        _last = position;
        Sample(position, now);
        return isForward;
    }

    /// <summary>
    /// When the next record was appended. A producer can give a record any timestamp, so observations take precedence.
    /// </summary>
    /// <returns>The time, and whether the record predates this gateway's observations.</returns>
    public (DateTimeOffset At, bool IsOlder, bool IsAtLeast) ArrivalOf(SystemPosition position)
    {
        if (_ends is not [var before, var after, ..] || before.End > position.Position)
        {
            var stamp = _isBackdated || position.NextAt > _ends[0].At ? null : position.NextAt;
            return (stamp ?? _ends[0].At, IsOlder: true, IsAtLeast: stamp is null);
        }

        _isBackdated = position.NextAt is null ? _isBackdated : position.NextAt < before.At - LagJudge.Patience;
        if (position.NextAt >= before.At && position.NextAt <= after.At)
        {
            return (position.NextAt.Value, false, false);
        }

        var share = (double)(position.Position + 1 - before.End) / (after.End - before.End);
        return (before.At + ((after.At - before.At) * share), false, false);
    }

    /// <summary>The cursor of a Redis group is its last delivered id, a comma, and its pending entries.</summary>
    public static string? DeliveredOf(SystemPosition position) => position.Cursor?.Split(',')[0];

    /// <summary>Any tool can acknowledge entries or move an offset, so one move does not prove that a consumer is back.</summary>
    private bool Resumes(SystemLag reader, SystemPosition position)
    {
        if (reader.Pending is not null)
        {
            return reader.Members != 0 && DeliveredOf(position) != DeliveredOf(_last);
        }

        return reader.Members != 0
            || (position.Position > _last.Position && (_hasMovedWhileStuck || position.Position >= _last.End));
    }

    private void Sample(SystemPosition position, DateTimeOffset now)
    {
        _ends.RemoveAll(sample => sample.End > position.End);
        _ends.Add((now, position.End));
        _ends.RemoveRange(0, Math.Max(_ends.FindLastIndex(sample => sample.End <= position.Position), 0));
        if (_ends.Count > MaxSamples)
        {
            // Where samples lie closest. The first two say how old the next record is.
            _ends.RemoveAt(Enumerable.Range(2, _ends.Count - 3).MinBy(i => _ends[i + 1].At - _ends[i - 1].At));
        }
    }

    /// <summary>Learns the longest recent interval between two moves.</summary>
    /// <param name="assumed">Applies until two intervals are known. A quiet topic teaches no longer interval than this.</param>
    private sealed class Pace(TimeSpan assumed)
    {
        private const int EnoughMoves = 3;

        private int _moves;
        private DateTimeOffset _movedAt;
        private DateTimeOffset _overdueUntil;

        public Schedule Interval { get; private set; }

        public TimeSpan Patience => Max(LagJudge.Patience, 2 * Max(Interval.Length, _moves < EnoughMoves ? assumed : default));

        public void Adopt(Schedule schedule) => Interval = schedule.Length > Interval.Length ? schedule : Interval;

        /// <param name="waited">How long the reader was behind before this move.</param>
        public void Note(DateTimeOffset now, TimeSpan waited)
        {
            var between = _moves == 0 ? TimeSpan.Zero : now - _movedAt;
            var length = Max(waited, between < assumed ? between : assumed);

            // An outage is no interval. Two pauses with little work between them are a schedule.
            var isOverdue = waited > Patience;
            var isOutage = isOverdue && now - waited - _overdueUntil > waited / 4;
            _overdueUntil = isOverdue ? now : _overdueUntil;
            _movedAt = now;
            _moves = Math.Min(_moves + 1, EnoughMoves);
            if (!isOutage && (length >= Interval.Length || now - Interval.At > 2 * Interval.Length))
            {
                Interval = new(length, now);
            }
        }

        private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
    }
}
