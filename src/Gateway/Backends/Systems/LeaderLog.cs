using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>Adds their timeline and last change to the leader rows of one attached system.</summary>
internal sealed class LeaderLog
{
    /// <summary>Bounds what a gateway writes each minute. The rows with the latest changes are saved.</summary>
    private const int MaxSaved = 2000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _entries = [];
    private Dictionary<string, string?> _groups = [];
    private DateTimeOffset _readAt;
    private DateTimeOffset _restoredAt;
    private DateTimeOffset? _firstReadAt;
    private long _polls;

    /// <param name="wasInterrupted">Whether the time since the last reading is unobserved.</param>
    public void AddTo(Reading reading, bool wasInterrupted)
    {
        // After an edit, a poll of the former connection can still be running.
        lock (_gate)
        {
            _polls++;
            wasInterrupted |= _readAt == _restoredAt;
            var members = reading.Rows.OfType<SystemMember>().ToList();
            for (var i = 0; i < reading.Rows.Count; i++)
            {
                if (reading.Rows[i] is SystemLeader row)
                {
                    reading.Rows[i] = Observe(row, reading.At, members, wasInterrupted);
                }
            }

            foreach (var gone in _entries.Where(each => each.Value.Poll != _polls))
            {
                _entries.Remove(gone.Key);
            }

            _groups = members.DistinctBy(each => each.Name).ToDictionary(each => each.Name, each => each.Group);
            _readAt = reading.At;
            _firstReadAt ??= reading.At;
        }
    }

    public SavedLeaders Save()
    {
        lock (_gate)
        {
            var latest = _entries.OrderByDescending(each => each.Value.Change?.At).Take(MaxSaved);
            var rows = latest.Select(
                each => new SavedLeader(each.Key, each.Value.Leader, each.Value.Change, each.Value.Periods));
            return new(_readAt, [.. rows], _groups);
        }
    }

    /// <summary>
    /// Replaces the few polls since the start. The next one compares its leaders with the saved ones.
    /// </summary>
    public void Restore(SavedLeaders? saved)
    {
        lock (_gate)
        {
            if (saved is null || saved.ReadAt <= _restoredAt)
            {
                return;
            }

            _entries.Clear();
            foreach (var row in saved.Rows)
            {
                _entries[row.Name] = new() { Leader = row.Leader, Change = row.Change, Periods = row.Periods };
            }

            _groups = saved.Groups;
            _restoredAt = saved.ReadAt;

            // If this gateway was already polling when the other one saved, no time is unobserved.
            if (!(_firstReadAt <= saved.ReadAt))
            {
                _readAt = saved.ReadAt;
            }
        }
    }

    private SystemLeader Observe(SystemLeader row, DateTimeOffset at, List<SystemMember> members, bool wasInterrupted)
    {
        if (!_entries.TryGetValue(row.Name, out var entry))
        {
            entry = Inherit(row);
            _entries[row.Name] = entry;
        }

        entry.Poll = _polls;
        if (ReferenceEquals(entry.Read, row) && !wasInterrupted)
        {
            return entry.Completed!;
        }

        var isUnknown = row.State == SystemStates.Unknown;
        if ((wasInterrupted || isUnknown) && entry.Periods is not [])
        {
            entry.Begin(_readAt, SystemStates.Unknown, null);
        }

        if (!isUnknown)
        {
            if (entry.Periods is not [] && row.Leader != entry.Leader)
            {
                var former = entry.Leader ?? entry.Change?.Former;
                var isDown = members.Exists(each => each.Name == former && each.IsSilent);
                entry.Change = new(at, former, isDown ? SystemStates.Unreachable : null, 1);
            }

            entry.Leader = row.Leader;
            entry.Begin(at, row.Leader is null ? SystemStates.Leaderless : SystemStates.Ok, row.Leader);
        }

        entry.Read = row;
        entry.Completed = row with { Timeline = entry.Periods is [] ? null : entry.Periods, LastChange = entry.Change };
        return entry.Completed;
    }

    /// <summary>A Redis group is named after its primary or its slots, so a failover can rename it.</summary>
    private Entry Inherit(SystemLeader row)
    {
        var group = _groups.GetValueOrDefault(row.Leader ?? "");
        return group is not null && _entries.TryGetValue(group, out var former) ? former with { Read = null } : new();
    }

    private sealed record Entry
    {
        public long Poll { get; set; }

        public SystemLeader? Read { get; set; }

        public SystemLeader? Completed { get; set; }

        public string? Leader { get; set; }

        public LeaderChange? Change { get; set; }

        public LeaderPeriod[] Periods { get; set; } = [];

        public void Begin(DateTimeOffset at, string state, string? leader)
        {
            if (Periods is not [.., var last] || last.State != state || last.Leader != leader)
            {
                Periods = [.. Periods.TakeLast(LeaderPeriod.MaxKept - 1), new(at, state, leader)];
            }
        }
    }
}
