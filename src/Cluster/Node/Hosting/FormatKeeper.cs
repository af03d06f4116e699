using Quorate.Core.StateMachine.Formats;

namespace Quorate.Node.Hosting;

/// <summary>
/// Lets a cluster write a newer format once every member understands it and the operator allows it. Until then the earlier version can read all that is written, and
/// every node can go back to it.
/// </summary>
public static class FormatKeeper
{
    /// <summary>
    /// How far the format may be raised. A cluster that is still in format 1 takes <paramref name="newest"/>. While a log is replayed every cluster looks so;
    /// only a state that has reached the leader's own term tells.
    /// </summary>
    /// <param name="newest">See <see cref="IEngineWorld.InitialFormat"/>.</param>
    public static int Allowed(RaftNode node, StateFill state, int newest, int byOperator) => state.Format > 1 || byOperator == newest ? byOperator : state.Term == node.Term ? newest : 1;

    /// <summary>The version to raise the format to; null when there is nothing to do, and on a node that does not lead.</summary>
    /// <param name="version">The version that the cluster writes; see <see cref="FormatTable.Version"/>.</param>
    /// <param name="newest">What this node understands, and may raise it to.</param>
    public static int? Wanted(RaftNode node, int version, int newest)
    {
        if (node.Role != RaftRole.Leader || newest <= version)
        {
            return null;
        }

        foreach (var member in node.Members)
        {
            // Whoever has said nothing since this node leads may be the one that was not upgraded. A learner applies the log like a voter.
            newest = Math.Min(newest, member.Report.WallMs == 0 ? version : member.Report.Format);
        }

        return newest > version ? newest : null;
    }
}
