namespace Quorate.Core.StateMachine.Locks;

/// <summary>What can happen to a lock. Part of the snapshot's format: never reuse a number.</summary>
public enum LockTransitionKind : byte
{
    Granted = 1,
    Waiting = 2,
    Renewed = 3,
    Released = 4,
    Expired = 5,
    Forced = 6,

    /// <summary>Not granted, and the request did not want to wait, or the queue was full.</summary>
    Refused = 7,

    /// <summary>Refused because waiting would have closed a cycle.</summary>
    Deadlocked = 8,

    /// <summary>A renewal, a release or a fenced write came with a token that no longer counts.</summary>
    StaleToken = 9,

    /// <summary>A waiting request reached its wait limit.</summary>
    GaveUp = 10,

    /// <summary>A waiting request was withdrawn by its caller.</summary>
    Withdrawn = 11,

    /// <summary>A hold or a waiting request ended with its session.</summary>
    SessionEnded = 12,
}

/// <summary>One line of a lock's flight recorder.</summary>
/// <param name="Owner">Who did it or to whom it happened; empty for a fenced write.</param>
/// <param name="Token">The token concerned; 0 when there is none.</param>
public sealed record LockTransition(long Index, HlcTimestamp Time, LockTransitionKind Kind, string Owner, LockMode Mode, long Token);

/// <summary>The last transitions of a lock, oldest first. Immutable to its readers.</summary>
/// <remarks>
/// Only <see cref="LockRecorder"/> changes a history, and readers get a <see cref="Copy"/>. A copy shares the array, because transitions are added only
/// after its end. They are stored as values, so that the garbage collector does not copy an object for each.
/// </remarks>
public sealed class LockHistory
{
    /// <summary>Transitions kept for one lock.</summary>
    public const int Kept = 100;

    private const int Room = 2 * Kept;
    private const int FirstRoom = 2;

    private Line[] _lines = new Line[FirstRoom];
    private int _start;
    private int _end;

    internal LockHistory(string name) => Name = name;

    public string Name { get; }

    public int Count => _end - _start;

    /// <summary>The last time that a token was refused; kept when the transition itself has fallen out.</summary>
    public LockTransition? LastStale { get; internal set; }

    /// <summary>Log index of the newest transition.</summary>
    public long LastIndex => Count == 0 ? 0 : _lines[_end - 1].Index;

    /// <summary>Each call creates the objects.</summary>
    public ReadOnlySpan<LockTransition> Transitions => Array.ConvertAll(_lines[_start.._end], line => line.ToTransition());

    /// <summary>A frozen view shares the histories of earlier epochs.</summary>
    internal int Epoch { get; private set; }

    internal LockHistory Copy(int epoch)
    {
        var copy = (LockHistory)MemberwiseClone();
        copy.Epoch = epoch;
        return copy;
    }

    internal void Add(long index, HlcTimestamp time, LockTransitionKind kind, string owner, LockMode mode, long token)
    {
        // A history keeps one copy of an owner that repeats.
        owner = Count > 0 && _lines[_end - 1].Owner is var previous && previous == owner ? previous : owner;
        if (_end == _lines.Length)
        {
            var kept = _lines.AsSpan(Math.Max(_start, _end - Kept + 1));
            _lines = new Line[Math.Min(Room, _lines.Length * 2)];
            kept.CopyTo(_lines);
            (_start, _end) = (0, kept.Length);
        }

        _lines[_end++] = new Line(index, time, kind, owner, mode, token);
        _start = Math.Max(_start, _end - Kept);
        if (kind == LockTransitionKind.StaleToken)
        {
            LastStale = _lines[_end - 1].ToTransition();
        }
    }

    private readonly record struct Line(long Index, HlcTimestamp Time, LockTransitionKind Kind, string Owner, LockMode Mode, long Token)
    {
        public LockTransition ToTransition() => new(Index, Time, Kind, Owner, Mode, Token);
    }
}
