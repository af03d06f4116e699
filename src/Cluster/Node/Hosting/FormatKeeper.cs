using Quorate.Core.StateMachine.Formats;

namespace Quorate.Node.Hosting;

/// <summary>
/// Raises the log format as soon as every member accepts a newer one. <see cref="FormatLimits"/> decides what a member
/// accepts.
/// </summary>
public static class FormatKeeper
{
    /// <summary>The version to raise the format to; null when there is nothing to do, and on a node that does not lead.</summary>
    /// <param name="accepted">The newest format that this node accepts.</param>
    /// <param name="isFounding">Whether the cluster is new. It then needs only a quorum to take its first write.</param>
    public static int? Wanted(RaftNode node, StateFill state, int accepted, bool isFounding = false)
    {
        // A state from before the leader's own term may be part of a replay.
        if (node.Role != RaftRole.Leader || accepted <= state.Format || state.Term != node.Term)
        {
            return null;
        }

        foreach (var member in node.Members)
        {
            // A learner applies the log like a voter.
            if (member.RecentlyActive && member.Report.WallMs != 0)
            {
                accepted = Math.Min(accepted, member.Report.Format);
            }
            else if (!isFounding)
            {
                // An absent member may be the one that was not upgraded.
                return null;
            }
        }

        // A lower format would still reject writes, and the limit of a client that old is only an upper bound.
        if (accepted <= state.Format || accepted < FormatTable.Floor)
        {
            return null;
        }

        return accepted;
    }
}
