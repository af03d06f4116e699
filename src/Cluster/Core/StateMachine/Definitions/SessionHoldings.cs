namespace Quorate.Core.StateMachine.Definitions;

/// <summary>What ends when a session is closed.</summary>
/// <param name="Revision">A digest of those objects. It is part of the log format, and must never change.</param>
public sealed record SessionHoldings(int Locks, int Keys, int Candidacies, long Revision)
{
    /// <summary>Null if the session does not exist.</summary>
    public static SessionHoldings? Of(ClusterState state, long session)
    {
        if (state.Sessions.Get(session) is null)
        {
            return null;
        }

        var locks = state.Locks.HeldIn(session).ToList();
        var keys = state.Kv.KeysOf(session).ToList();
        var elections = state.Elections.JoinedIn(session).ToList();
        var writer = new ByteWriter().VarInt(session);
        foreach (var names in new[] { locks, keys, elections })
        {
            writer.List(names, (to, name) => to.String(name));
        }

        return new SessionHoldings(locks.Count, keys.Count, elections.Count, DefinitionRevision.Digest(writer));
    }
}
