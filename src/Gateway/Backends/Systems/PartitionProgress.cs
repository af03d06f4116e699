using System.Text.Json.Serialization;

namespace Quorate.Gateway.Systems;

/// <summary>How long a reader usually pauses, and when such a pause last ended.</summary>
internal readonly record struct Schedule(TimeSpan Length, DateTimeOffset At)
{
    /// <summary>The <see cref="ServerIdentity"/> of the reader's system; null if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Server { get; init; }
}

/// <summary>Follows one reader in one partition: when it moves, how often it usually does, and when the records arrived.</summary>
internal sealed class PartitionProgress(SystemPosition first, DateTimeOffset firstAt)
{
    private const int MaxSamples = 64;

    /// <summary>Acknowledgements before this many polls in a row come from a consumer, and not from a repair.</summary>
    private const int SteadyMoves = 3;

    /// <summary>Half of the 5 minutes that Kafka allows a consumer between two polls.</summary>
    private static readonly TimeSpan AssumedCommitInterval = TimeSpan.FromSeconds(150);

    /// <summary>From the last end that the reader has reached on.</summary>
    private readonly List<(DateTimeOffset At, long End)> _ends = [];

    private readonly Pace _commits = new(AssumedCommitInterval);
    private readonly Pace _reads = new(TimeSpan.Zero);
    private SystemPosition _last = first;
    private DateTimeOffset _lastAt = firstAt;
    private int _movesInARow;
    private bool _hasMovedWhileStuck;
    private bool _isBackdated;
    private DateTimeOffset _resumedAt;

    /// <summary>
    /// The arrival of a next record that predates the observations, from the last timestamp that was read.
    /// </summary>
    private DateTimeOffset? _arrival;

    public DateTimeOffset FirstAt { get; } = firstAt;

    /// <summary>Since when it has been behind without progress.</summary>
    public DateTimeOffset StillSince { get; private set; } = firstAt;

    /// <summary>Whether it has been behind without progress for as long as this gateway has seen it.</summary>
    public bool IsUnchanged => StillSince <= FirstAt;

    /// <summary>Whether this gateway saw it working before it stood still. One move after a stall is not enough.</summary>
    public bool WasWorking => !IsUnchanged && StillSince > _resumedAt;

    public ReaderStall Stall => new(_last.Partition, ReaderStall.CursorOf(_last), StillSince.ToUnixTimeMilliseconds());

    public bool HasMovedTwice => _commits.Moves >= 2;

    /// <summary>Whether a verdict has counted it as stopped or stalled since its last progress.</summary>
    public bool IsStuck { get; set; }

    /// <summary>Whether entries of a stuck stream group were acknowledged, but none was read since.</summary>
    public bool WasOnlyAcknowledged { get; private set; }

    /// <summary>Its longest recent interval, and when that ended.</summary>
    public Schedule Longest => _commits.Interval.Length > _reads.Interval.Length ? _commits.Interval : _reads.Interval;

    /// <summary>Takes over an interval that another gateway, or an earlier run of this one, has observed.</summary>
    public void Adopt(Schedule schedule)
    {
        if (schedule.Length <= ScheduleStore.Short && schedule.At < FirstAt)
        {
            // A short interval is stored rarely. With its stored time, the next burst of work would replace it.
            schedule = schedule with { At = FirstAt };
        }

        // The reader may have counted as stuck only because its schedule was not known.
        IsStuck &= schedule.Length <= Longest.Length;
        _commits.Adopt(schedule);
        _reads.Adopt(schedule);
    }

    /// <summary>Takes over the start of a stall that another gateway, or an earlier run of this one, has observed.</summary>
    public void Adopt(ReaderStall stall)
    {
        var since = DateTimeOffset.FromUnixTimeMilliseconds(stall.Since);
        if (since < StillSince)
        {
            StillSince = since;
        }
    }

    /// <param name="isCommitting">Whether the position advances only with a periodic commit.</param>
    public TimeSpan PatienceOf(bool isCommitting) => isCommitting ? _commits.Patience : _reads.Patience;

    /// <param name="isReset">Whether an operator has set this position.</param>
    /// <returns>Whether the reader has made progress.</returns>
    public bool Note(SystemLag reader, SystemPosition position, DateTimeOffset now, Func<SystemPosition, bool> isReset)
    {
        var hasMoved = position.Cursor is null ? position.Position != _last.Position : position.Cursor != _last.Cursor;
        var hasRead = reader.Pending is null || DeliveredOf(position) != DeliveredOf(_last);
        _movesInARow = hasMoved ? Math.Min(_movesInARow + 1, SteadyMoves) : 0;
        var isWorking = hasRead || _movesInARow == SteadyMoves;
        var isOwnMove = hasMoved && (!IsStuck || (isWorking && !isReset(position) && Resumes(reader, position)));
        var isForward = isOwnMove && position.Position >= _last.Position;
        var wasCurrent = _last.End <= _last.Position;
        if (isForward)
        {
            var waited = wasCurrent ? TimeSpan.Zero : now - StillSince;

            // A pause that began before the first observation is a lower bound. The next record's age limits it.
            var atMost = IsUnchanged && !wasCurrent ? now - _arrival ?? TimeSpan.MaxValue : waited;
            _commits.Note(now, waited, atMost);
            _reads.Note(now, waited, atMost);
        }

        _resumedAt = IsStuck && isOwnMove ? now : _resumedAt;
        StillSince = isOwnMove || wasCurrent ? now : StillSince;
        IsStuck &= !isOwnMove && position.End > position.Position;
        _hasMovedWhileStuck = IsStuck && (_hasMovedWhileStuck || hasMoved);
        WasOnlyAcknowledged = IsStuck && (hasMoved ? !hasRead : WasOnlyAcknowledged);
        if (position.Position != _last.Position)
        {
            // Until the next timestamp is read, a reader that advances is assumed to keep its distance.
            _arrival = position.Position > _last.Position ? _arrival + (now - _lastAt) : null;
        }

        _last = position;
        _lastAt = now;
        Sample(position, now);
        return isForward;
    }

    /// <summary>
    /// When the next record was appended. A producer can give a record any timestamp, so observations take precedence.
    /// </summary>
    /// <returns>The time, and whether the record predates this gateway's observations.</returns>
    public (DateTimeOffset At, bool IsOlder, bool IsAtLeast) ArrivalOf(SystemPosition position)
    {
        if (position.IsCountCapped)
        {
            // The observed ends cannot date a position that is not known.
            _arrival = position.NextAt;
            return (_arrival ?? _ends[0].At, IsOlder: true, IsAtLeast: _arrival is null);
        }

        if (_ends is not [var before, var after, ..] || before.End > position.Position)
        {
            var stamp = position.NextAt ?? _arrival;

            // A poll is dated by its start, so a record can arrive while a slow one is running.
            _arrival = _isBackdated || stamp > _ends[0].At + LagJudge.Patience ? null : stamp;
            return (_arrival ?? _ends[0].At, IsOlder: true, IsAtLeast: _arrival is null);
        }

        _arrival = null;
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

    /// <summary>When a consumer of a stream last contacted the server; null for other readers.</summary>
    public static DateTimeOffset? LastContactOf(SystemLag reader) =>
        reader.Consumers?.Select(consumer => consumer.LastSeenAt).Append(reader.LastReadAt).Max();

    /// <summary>Any tool can acknowledge entries or move an offset, so one move does not prove that a consumer is back.</summary>
    private bool Resumes(SystemLag reader, SystemPosition position)
    {
        return reader.Members != 0 || LastContactOf(reader) > _lastAt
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

        /// <summary>A pause of this share of the interval confirms it.</summary>
        private const double Similar = 0.75;

        /// <summary>Moves within a shorter time can be one burst of work between two pauses.</summary>
        private static readonly TimeSpan EnoughTime = TimeSpan.FromMinutes(1);

        private DateTimeOffset _firstMovedAt;
        private DateTimeOffset _movedAt;
        private DateTimeOffset _overdueUntil;

        public Schedule Interval { get; private set; }

        /// <summary>Counts up to <see cref="EnoughMoves"/>.</summary>
        public int Moves { get; private set; }

        public TimeSpan Patience => Max(LagJudge.Patience, 2 * Max(Interval.Length, IsKnown ? default : assumed));

        private bool IsKnown => Moves >= EnoughMoves && _movedAt - _firstMovedAt >= EnoughTime;

        public void Adopt(Schedule schedule)
        {
            if (schedule.Length > Interval.Length || (schedule.Length == Interval.Length && schedule.At > Interval.At))
            {
                Interval = schedule;
            }
        }

        /// <param name="waited">How long the reader was seen to be behind before this move.</param>
        /// <param name="atMost">How long it can have been behind.</param>
        public void Note(DateTimeOffset now, TimeSpan waited, TimeSpan atMost)
        {
            var between = Moves == 0 ? TimeSpan.Zero : now - _movedAt;
            var length = Max(waited, between < assumed ? between : assumed);

            // An outage is no interval. Two pauses with little work between them are a schedule.
            var isOverdue = waited > Patience;
            var isOutage = isOverdue && now - waited - _overdueUntil > waited / 4;
            _overdueUntil = isOverdue ? now : _overdueUntil;
            _firstMovedAt = Moves == 0 ? now : _firstMovedAt;
            _movedAt = now;
            Moves = Math.Min(Moves + 1, EnoughMoves);
            if (isOutage)
            {
                return;
            }

            if (Max(length, atMost) >= Similar * Interval.Length)
            {
                Interval = new(Max(length, Interval.Length), now);
            }
            else if (now - Interval.At > 2 * Interval.Length)
            {
                Interval = new(length, now);
            }
        }

        private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
    }
}
