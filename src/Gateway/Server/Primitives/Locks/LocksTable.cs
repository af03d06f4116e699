using Quorate.Core.StateMachine.Locks;

namespace Quorate.Server.Primitives.Locks;

/// <summary>The list of locks. A time is that of whoever has held or waited longest.</summary>
internal sealed class LocksTable : ITable<LockState>
{
    public static IReadOnlyDictionary<string, Func<LockState, long?>> Figures { get; } = new Dictionary<string, Func<LockState, long?>>
    {
        ["waiters"] = state => state.Waits.Count,
        ["waitingSince"] = state => state.Waits.Min(wait => (long?)wait.Since.UnixMs),
        ["heldSince"] = state => state.Holds.Min(hold => (long?)hold.AcquiredAt.UnixMs),
        ["expiresAt"] = state => state.Holds.Min(hold => hold.ExpiresAt?.Ms),
        ["fencingToken"] = state => state.NewestToken,
    };

    public static string NameOf(LockState item) => item.Name;

    public static IEnumerable<string?> TextsOf(LockState item) => [item.Name, .. item.Holds.Select(hold => hold.Owner), .. item.Waits.Select(wait => wait.Owner)];
}
