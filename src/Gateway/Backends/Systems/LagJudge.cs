using Quorate.Gateway.Adapters;
using Quorate.Gateway.Records;

namespace Quorate.Gateway.Systems;

/// <summary>
/// Derives a lag in seconds and a state from the positions of readers over time. The lag is the time that the next record has
/// been in the log. A reader is stuck when it has been behind without progress for twice its usual interval. A reader that is not
/// behind and has lost nothing is healthy, however quiet its topic. <see cref="SystemTrends"/> then decides whether a
/// reader that is far behind is catching up or slow.
/// </summary>
internal sealed class LagJudge
{
    /// <summary>The shortest time without progress that counts as stuck.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>
    /// A reader's patience is twice its usual interval. A pause of up to a quarter more is still usual.
    /// </summary>
    private const double UsualShare = 1.25 / 2;

    /// <summary>How long a reader is remembered while incomplete readings lack it.</summary>
    private static readonly TimeSpan MaxAbsence = TimeSpan.FromMinutes(10);

    /// <summary>After an edit, the last poll of the former connection can overlap the first of the new one.</summary>
    private readonly Lock _gate = new();

    private Dictionary<string, Track> _tracks = [];
    private string? _server;
    private Dictionary<string, ReaderStall> _stalls = [];

    /// <summary>The longest recent pause of each reader, by its id.</summary>
    public Dictionary<string, Schedule> Observed { get; private set; } = [];

    /// <summary>Returns the stored schedule of a reader, by its id.</summary>
    public Func<string, Schedule?> Stored { get; set; } = _ => null;

    /// <summary>By the key of each reader.</summary>
    public SharedObservations<ReaderStall> Stalls { get; } = new();

    /// <summary>Readers that a complete reading lacks are forgotten, and so are those of another server.</summary>
    /// <param name="resets">The offsets that operators have set.</param>
    public List<SystemLag> Judge(Reading reading, OffsetHistory? resets = null)
    {
        lock (_gate)
        {
            var server = ServerIdentity.Of(reading.ServerIds) ?? _server;
            if (ServerIdentity.AreDifferent(server, _server))
            {
                _tracks = [];
            }

            _server = server;
            var recent = _tracks.Where(each => reading.Gaps.Count > 0 && reading.At - each.Value.SeenAt < MaxAbsence)
                .ToList();
            var stored = Stalls.Stored();
            _stalls = stored?.Items ?? [];
            var judged = Judge(reading.Rows.OfType<SystemLag>(), reading.At, resets);
            Stalls.Offer(stored, new(reading.At, StallsAfter(reading)));
            foreach (var (id, track) in recent)
            {
                _tracks.TryAdd(id, track);
            }

            return judged;
        }
    }

    /// <summary>Readers that are not among these are forgotten.</summary>
    /// <param name="resets">The offsets that operators have set.</param>
    public List<SystemLag> Judge(IEnumerable<SystemLag> readers, DateTimeOffset now, OffsetHistory? resets = null)
    {
        var before = _tracks;
        _tracks = [];
        List<SystemLag> judged = [];
        foreach (var reader in readers)
        {
            var track = before.GetValueOrDefault(reader.Id) ?? new(RecordRow.KeyOf(reader.Id));
            _tracks[reader.Id] = track;
            var stored = Stored(reader.Id);
            track.Stored = ServerIdentity.AreDifferent(stored?.Server, _server) ? null : stored;
            track.SeenAt = now;
            track.Stall = _stalls.GetValueOrDefault(track.Key);
            judged.Add(track.Judge(reader, now, IsReset));

            bool IsReset(SystemPosition part) => resets is not null
                && resets.Explains(reader.Name, reader.Reads, part.Partition, PartitionProgress.DeliveredOf(part));
        }

        Observed = _tracks.ToDictionary(each => each.Key, each => each.Value.Longest with { Server = _server });
        return judged;
    }

    /// <summary>An incomplete reading does not end the stalls of the readers that it lacks.</summary>
    private Dictionary<string, ReaderStall> StallsAfter(Reading reading)
    {
        var stalls = reading.Gaps.Count > 0 ? _stalls.ToDictionary() : [];
        foreach (var track in _tracks.Values)
        {
            stalls.Remove(track.Key);
            if (track.Stall is { } stall)
            {
                stalls[track.Key] = stall;
            }
        }

        return stalls.OrderByDescending(each => each.Value.Since).ThenBy(each => each.Key, StringComparer.Ordinal)
            .Take(ReaderStall.MaxShared).ToDictionary();
    }

    /// <summary>A partition in which the reader is behind.</summary>
    private sealed record Wait(
        PartitionProgress Part, DateTimeOffset Since, bool IsOlder, bool IsAtLeast, TimeSpan Patience, bool IsOverdue);

    private sealed class Track(string key)
    {
        private readonly Dictionary<int, PartitionProgress> _parts = [];
        private readonly ReaderActivity _activity = new();
        private DateTimeOffset? _movedAt;
        private bool _hadMembers;
        private (SystemLag Read, SystemLag Judged) _last;
        private Schedule? _adopted;

        public string Key => key;

        public Schedule? Stored { get; set; }

        /// <summary>The stored stall, which a new reading confirms, replaces or ends.</summary>
        public ReaderStall? Stall { get; set; }

        public DateTimeOffset SeenAt { get; set; }

        public Schedule Longest => _parts.Values.Select(part => part.Longest).DefaultIfEmpty().MaxBy(each => each.Length);

        /// <summary>A row that was not read again says nothing new.</summary>
        public SystemLag Judge(SystemLag reader, DateTimeOffset now, Func<SystemPosition, bool> isReset) =>
            (_last = ReferenceEquals(reader, _last.Read) ? _last : (reader, JudgeAnew(reader, now, isReset))).Judged;

        /// <summary>A poll sees the last move late. A stream has its time, and the wait begins with the next record.</summary>
        private static DateTimeOffset? StopOf(SystemLag reader, Wait? overdue)
        {
            if (overdue is { Part.IsUnchanged: true } && overdue.Part.FirstAt - reader.LastReadAt < MaxAbsence)
            {
                // It stopped shortly before this gateway started.
                return new[] { reader.LastReadAt, overdue.Since }.Max();
            }

            if (overdue is not { Part: { WasWorking: true } part })
            {
                return null;
            }

            var seenAt = part.StillSince;
            var wasCurrent = overdue.Since > seenAt - Patience;
            var lastMove = reader.LastReadAt ?? (wasCurrent ? overdue.Since : seenAt);
            var stop = new[] { lastMove, overdue.Since, seenAt - Patience }.Max();
            return stop < seenAt ? stop : seenAt;
        }

        private SystemLag JudgeAnew(SystemLag reader, DateTimeOffset now, Func<SystemPosition, bool> isReset)
        {
            if (reader.State == SystemStates.Unknown)
            {
                // A position that could not be read again is no evidence of a stall.
                var last = _last.Judged;
                var known = last?.State == SystemStates.Unknown ? last.LastState : last?.State;
                return reader with { LastState = known, BehindSeconds = last?.BehindSeconds ?? 0, IsAtLeast = true };
            }

            reader = CappedCounts.WithBestBound(reader, _last.Judged);

            // A group shows its progress only when it commits, reads or acknowledges. Members that have left do none of
            // that. A consumer of a stream has no session, so one that is idle has not left.
            var members = reader.ConsumerCount ?? reader.Members;
            _hadMembers |= members > 0;
            var isCommitting = reader.Type == "group" && !(_hadMembers && members == 0);
            var waits = new List<Wait>();
            var isInDoubt = false;
            var hasUnknownAge = false;
            var stored = Stall;
            Stall = null;
            foreach (var position in reader.Parts)
            {
                var part = _parts[position.Partition] = _parts.GetValueOrDefault(position.Partition) ?? new(position, now);
                if (Stored is { } schedule && schedule != _adopted)
                {
                    part.Adopt(schedule);
                    _movedAt ??= schedule.At;
                }

                _movedAt = part.Note(reader, position, now, isReset) ? now : _movedAt;
                isInDoubt |= position.Caveat == SystemCaveats.MayBeTrimmed;
                if (position.Caveat is SystemCaveats.CommitBeyondEnd or SystemCaveats.MayBeMarker)
                {
                    // A single offset that may be a marker is no backlog.
                    hasUnknownAge |= position.End - position.Position != 1;

                    // Such a position proves neither a stall nor health. A reader that keeps moving is given the benefit of the doubt.
                    isInDoubt |= position.End <= position.Position || (reader.Members == 0 && !(now - _movedAt < Patience))
                        || now - part.StillSince >= Patience;
                }
                else if (position.End > position.Position)
                {
                    var (since, isOlder, isAtLeast) = part.ArrivalOf(position);
                    var patience = part.PatienceOf(isCommitting);

                    // Acknowledging leaves a consumer idle. One that was never seen to read may be working on a batch.
                    var mayBeWorking = part.IsUnchanged && reader.Members == 0;
                    var isLate = now - part.StillSince >= patience || (part.WasOnlyAcknowledged && !mayBeWorking);
                    if (stored?.Holds(position) == true)
                    {
                        part.Adopt(stored);
                        Stall = stored;
                        isLate = true;
                    }

                    waits.Add(new(part, since, isOlder, isAtLeast, patience, IsOverdue: isLate));
                }
            }

            _adopted = Stored;
            var isUnread = reader.Members == 0 || reader.Caveats?.Contains(SystemCaveats.NotAssigned) == true;
            if (_activity.Note(reader, isUnread, Longest.Length, now) is { } activity)
            {
                reader = reader with { Activity = activity };
            }

            isInDoubt |= hasUnknownAge;
            if (waits is [])
            {
                reader = hasUnknownAge ? reader with { IsAtLeast = true } : reader;
                return reader.Lost > 0 ? reader with { State = reader.Members == 0 ? SystemStates.Stopped : SystemStates.Stalled }
                    : isInDoubt ? reader with { State = SystemStates.Unknown }
                    : reader;
            }

            var oldest = waits.MinBy(wait => wait.Since)!;
            var isOverdue = waits.Exists(wait => wait.IsOverdue);

            // A short stored interval does not explain a backlog that has waited for longer than the group ever pauses.
            // No interval explains consumers that have been silent for that long.
            var silence = now - PartitionProgress.LastContactOf(reader);
            var hasWaited = Longest.Length <= ScheduleStore.Short && now - oldest.Since >= oldest.Patience;
            var hasMissedItsTurn = (hasWaited || silence >= oldest.Patience)
                && waits.TrueForAll(wait => wait.Part.IsUnchanged);
            var mayBePausing = (_movedAt is not null && !hasMissedItsTurn) || silence < oldest.Patience;
            var overdue = waits.Where(wait => wait.IsOverdue).MinBy(wait => wait.Part.StillSince);
            Stall ??= overdue?.Part.Stall;
            var isStopped = isUnread && (isOverdue ? !(now - _movedAt < Patience) : !mayBePausing);
            _movedAt = isStopped ? null : _movedAt;
            foreach (var wait in waits)
            {
                wait.Part.IsStuck |= isStopped || wait.IsOverdue;
            }

            var age = now - oldest.Since;
            var isBound = hasUnknownAge || waits.Exists(wait => wait.IsAtLeast);
            var state = isStopped || reader.Condition == NodeConditions.Down ? SystemStates.Stopped
                : isOverdue ? SystemStates.Stalled
                : reader.Lost > 0 ? SystemStates.Slow
                : now - oldest.Since < oldest.Patience && !waits.Exists(wait => wait.IsAtLeast) ? SystemStates.Ok
                : SystemStates.CatchingUp;
            return reader with
            {
                State = isInDoubt && state == SystemStates.Ok ? SystemStates.Unknown : state,
                BehindSeconds = Math.Max((now - oldest.Since).TotalSeconds, 0),
                IsAtLeast = isBound,
                UnreadSince = isBound ? null : oldest.Since,
                FirstSeenAt = oldest.Part.FirstAt,
                StoppedAt = StopOf(reader, overdue),
                HasPace = oldest.Part.HasMovedTwice && now - oldest.Part.FirstAt >= Patience,
                ExceedsInterval = oldest.Part.HasMovedTwice && age >= Patience && age >= 2 * Longest.Length,
                UsualPause = isStopped || isOverdue ? TimeSpan.Zero : oldest.Patience * UsualShare,
                StillFor = now - waits.Min(wait => wait.Part.StillSince),
                IsUndecided = !isOverdue && (isStopped || waits.Exists(wait => wait.Part.IsUnchanged)),
                IsAgeUnverified = oldest.IsOlder,
                IsDeserted = reader.Type == "group" && !isCommitting,
            };
        }
    }
}
