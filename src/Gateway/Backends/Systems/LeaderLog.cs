using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Systems;

/// <summary>Adds their timeline and last change to the leader rows of one attached system.</summary>
internal sealed class LeaderLog
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _entries = [];
    private List<SystemMember> _members = [];
    private DateTimeOffset _readAt;
    private long _polls;

    /// <param name="wasInterrupted">Whether the time since the last reading is unobserved.</param>
    public void AddTo(Reading reading, bool wasInterrupted)
    {
        // After an edit, a poll of the former connection can still be running.
        lock (_gate)
        {
            _polls++;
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

            _members = members;
            _readAt = reading.At;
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
                var isDown = members.Exists(each => each.Name == former && each.State == SystemStates.Unreachable);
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
        var group = _members.Find(member => member.Name == row.Leader)?.Group;
        return group is not null && _entries.TryGetValue(group, out var former) ? former with { Read = null } : new();
    }

    private sealed record Entry
    {
        public long Poll { get; set; }

        public SystemLeader? Read { get; set; }

        public SystemLeader? Completed { get; set; }

        public string? Leader { get; set; }

        public LeaderChange? Change { get; set; }

        public LeaderPeriod[] Periods { get; private set; } = [];

        public void Begin(DateTimeOffset at, string state, string? leader)
        {
            if (Periods is not [.., var last] || last.State != state || last.Leader != leader)
            {
                Periods = [.. Periods.TakeLast(LeaderPeriod.MaxKept - 1), new(at, state, leader)];
            }
        }
    }
}
