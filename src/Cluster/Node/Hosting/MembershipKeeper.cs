using Quorate.Core.StateMachine.Nodes;
using Quorate.Node.Transport;

namespace Quorate.Node.Hosting;

/// <summary>
/// Brings Raft's membership to what the replicated state wants, one change at a time, on whichever node leads. Because what is wanted
/// is in the log, a change survives the leader that began it.
/// </summary>
public static class MembershipKeeper
{
    /// <summary>Entries a learner may still lack when it becomes a voter: little enough to catch up within a round trip.</summary>
    public const long CaughtUpEntries = 256;

    /// <summary>To be called now and then; does nothing on a node that does not lead, or while a change is under way.</summary>
    /// <param name="stateBytes">What the replicated state counts for: a learner that can hardly hold it does not become a voter.</param>
    /// <param name="format">The version of the log's format that the cluster writes: nor does one that does not understand it.</param>
    public static void Reconcile(RaftNode node, IReadOnlyList<RegisteredNode> wanted, long stateBytes = 0, int format = 1)
    {
        if (node.Role != RaftRole.Leader || wanted.Count == 0 || node.Membership.IsJoint || IsSettled(node.Membership, wanted))
        {
            return;
        }

        var current = node.Membership;
        var retired = wanted.Where(member => member.Retired).Select(member => new NodeId(member.Id)).ToHashSet();
        if (retired.Contains(node.Id.Name))
        {
            // Whoever takes over removes this node, without the cluster having to notice that its leader is gone.
            if (node.TransferTarget.IsNone)
            {
                node.TransferLeadership(NodeId.None);
            }

            return;
        }

        var voters = current.Voters.Where(id => !retired.Contains(id.Name)).ToList();
        var present = node.Members.Where(member => member.RecentlyActive && member.Match > LogIndex.Zero).Select(member => member.Id).Append(node.Id).ToHashSet();
        if (!Membership.Of(voters).HasQuorum(present.Contains))
        {
            // Those that are left could decide nothing, ever. They stay until others have come back, or have taken the place of those that lost their disks.
            voters = [.. current.Voters];
        }

        var learners = current.Learners.Where(id => !retired.Contains(id.Name)).ToList();
        foreach (var member in wanted.Where(member => !member.Retired && member.Address.Length > 0))
        {
            var id = member.Member;
            learners.RemoveAll(former => former.Name == id.Name && former != id);
            if (!current.Contains(id))
            {
                learners.Add(id);
            }
            else if ((member.Voter || voters.Exists(former => former.Name == id.Name)) && learners.Contains(id) && HasCaughtUp(node, id, stateBytes, format))
            {
                // The data directory that it replaces leaves in the same change: one name never has two votes.
                learners.Remove(id);
                voters.RemoveAll(former => former.Name == id.Name);
                voters.Add(id);
            }
        }

        // Nobody may vote the last voter out.
        var changes = !voters.Order().SequenceEqual(current.Voters) || !learners.Order().SequenceEqual(current.Learners);
        if (changes && voters.Count > 0)
        {
            node.ChangeMembership(voters, learners);
        }
    }

    /// <summary>
    /// What the replicated state does not know yet of a node that is connected: that it listens elsewhere, was started again, or has come back with
    /// another data directory. Null when there is nothing.
    /// </summary>
    public static NodeArrive? Unrecorded(RaftNode node, IReadOnlyList<RegisteredNode> wanted, IReadOnlyList<PeerCard> connected)
    {
        foreach (var card in connected)
        {
            var (name, incarnation) = (card.Id.Name, card.Id.Incarnation);
            var known = wanted.FirstOrDefault(member => member.Id == name.Value);
            if (known is not null && (known.Incarnation, known.Address, known.Region, known.Run) == (incarnation, card.Address, card.Region, card.Run))
            {
                continue;
            }

            var isWanted = known is { Retired: false } || (known is null && node.Membership.All().Any(member => member.Name == name));

            // Who does not say where it listens is where it was registered. Of two that say the same the one that has it keeps it: they would take it from each other for ever.
            var isTaken = wanted.Any(other => other.Id != name.Value && other.Address == card.Address && connected.Any(each => each.Id.Name.Value == other.Id && each.Address == card.Address));
            var address = card.Address.Length == 0 || isTaken ? known?.Address ?? "" : card.Address;
            var isRecorded = known is not null && known.Incarnation == incarnation && known.Address == address && known.Region == card.Region && known.Run == card.Run;

            // A directory that was replaced, and let in while nobody could tell, must not take its place back.
            var isKnown = card.IsNew || known?.Member == card.Id || node.Membership.Contains(card.Id);
            var isLate = known?.Member == card.Id && card.Starts < known.Run.Count;
            if (isWanted && isKnown && !isRecorded && !isLate && (address.Length > 0 || isTaken))
            {
                // A cluster that is older than such ids gets one from the mark that was drawn for this start.
                var cluster = card.Cluster.IsNone ? Founding.Of([new Founder(name.Value, card.Run.ToString())]).Cluster : card.Cluster;
                return new NodeArrive(name.Value, incarnation, address, card.Region, card.Run, cluster);
            }
        }

        return null;
    }

    /// <summary>The usual case, which a leader checks at every tick.</summary>
    private static bool IsSettled(Membership current, IReadOnlyList<RegisteredNode> wanted) =>
        current.Learners.Count == 0 && wanted.All(member => !member.Retired && current.Contains(member.Member));

    private static bool HasCaughtUp(RaftNode node, NodeId id, long stateBytes, int format)
    {
        foreach (var member in node.Members)
        {
            if (member.Id == id)
            {
                return member.RecentlyActive && member.Match.Value > 0 && node.LastIndex - member.Match <= CaughtUpEntries
                    && QuotaKeeper.LeavesRoom(member.Report.QuotaBytes, stateBytes) && member.Report.Format >= format;
            }
        }

        return false;
    }
}
