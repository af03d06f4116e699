namespace Quorate.Server.Platform.Hosting;

/// <summary>Collects the names of the objects that have changed in the mirror, for one reader.</summary>
internal sealed class StateChanges
{
    /// <summary>Bounds the memory of a reader that is late. That reader then reads all objects.</summary>
    private const int MaxNames = 100_000;

    private const int MaxDriftMs = 2000;

    private readonly Lock _gate = new();
    private readonly Func<StateEvent, string?> _nameOf;
    private HashSet<string>? _names;
    private HlcTimestamp _time;
    private LeaseCalendar _calendar;

    /// <param name="nameOf">Returns null for an event about another kind of object.</param>
    public StateChanges(ClusterClient cluster, Func<StateEvent, string?> nameOf)
    {
        _nameOf = nameOf;
        cluster.Changed += Note;
    }

    /// <summary>Whether the reader converts the end of a lease into a time of day.</summary>
    public bool FollowsCalendar { get; set; }

    /// <summary>Notes a change that no event reports.</summary>
    public void Add(string name)
    {
        lock (_gate)
        {
            _names?.Add(name);
            if (_names?.Count > MaxNames)
            {
                _names = null;
            }
        }
    }

    /// <summary>Notes that any object can have changed.</summary>
    public void AddAll()
    {
        lock (_gate)
        {
            _names = null;
        }
    }

    /// <returns>The names since the last call; null if any object can have changed, as at the first call.</returns>
    public HashSet<string>? Take()
    {
        lock (_gate)
        {
            var names = _names;
            _names = [];
            return names;
        }
    }

    /// <summary>Takes the names, and reads their objects. The caller holds the mirror's lock.</summary>
    /// <returns>The removed names are null if all objects were read.</returns>
    public (List<TValue> Present, List<string>? Gone) Take<TItem, TValue>(
        ClusterState state, ObjectTable<TItem> table, Func<TItem, TValue> read)
        where TItem : class
    {
        if (Take() is not { } names)
        {
            return ([.. table.After(state, null).Select(read)], null);
        }

        List<TValue> present = [];
        List<string> gone = [];
        foreach (var name in names)
        {
            if (table.Find(state, name) is { } item)
            {
                present.Add(read(item));
            }
            else
            {
                gone.Add(name);
            }
        }

        return (present, gone);
    }

    /// <summary>
    /// The calendar drifts by about 100 ms a minute. Each object tolerates 1 ms more, so that many objects are seldom
    /// read and sent again.
    /// </summary>
    private bool HasDrifted(ClusterState state)
    {
        var toleratedMs = Math.Min(state.Locks.Count + state.Queues.Count, MaxDriftMs);
        return Math.Abs(state.Calendar.Ahead - _calendar.Ahead) > LeaseTime.FromMs(toleratedMs).Value;
    }

    private void Note(MirrorChange change)
    {
        // A corrected clock changes the times of messages, and a new calendar those of leases. Neither has an event.
        if (change.Restored || change.Time < _time || (FollowsCalendar && HasDrifted(change.State)))
        {
            _calendar = change.State.Calendar;
            AddAll();
        }

        _time = change.Time;
        for (var i = 0; i < change.Events.Count; i++)
        {
            if (_nameOf(change.Events[i]) is { } name)
            {
                Add(name);
            }
        }
    }
}
