using System.Globalization;

namespace Quorate.Core.StateMachine.Kv;

/// <summary>Keys that end with a session: whoever registers under one is gone from the list once its session is over.</summary>
public sealed partial class KvTable
{
    // Derived from the items. Looked up, never enumerated; the keys of one session are in order.
    private readonly Dictionary<long, SortedSet<string>> _ofSessions = [];

    internal override void EndSession(long session, in ApplyContext context)
    {
        if (!_ofSessions.TryGetValue(session, out var keys))
        {
            return;
        }

        var ended = string.Create(CultureInfo.InvariantCulture, $"session {session} ended");
        var because = context with { Reason = context.Reason is { } reason ? $"{ended}: {reason}" : ended };
        foreach (var key in keys.ToList())
        {
            End(_items.Find(key), KvChange.Deleted, because);
        }
    }

    /// <summary>The keys that end with a session, in order.</summary>
    internal IEnumerable<string> KeysOf(long session) => _ofSessions.GetValueOrDefault(session) ?? [];

    private void Join(long? owner, string key)
    {
        if (owner is { } session)
        {
            if (!_ofSessions.TryGetValue(session, out var keys))
            {
                _ofSessions[session] = keys = new SortedSet<string>(StringComparer.Ordinal);
            }

            keys.Add(key);
        }
    }

    private void Leave(long? owner, string key)
    {
        if (owner is { } session && _ofSessions.TryGetValue(session, out var keys) && keys.Remove(key) && keys.Count == 0)
        {
            _ofSessions.Remove(session);
        }
    }
}
