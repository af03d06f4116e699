using Quorate.Core.StateMachine.Nodes;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node.Access;

/// <summary>The client keeps to the members, whoever adds, moves or removes them: what it was given at the start is only where it begins.</summary>
public sealed partial class ClusterClient
{
    private static readonly TimeSpan MembersInterval = TimeSpan.FromMilliseconds(500);

    private readonly Func<NodeId, EndPoint, INodeLink>? _connect;
    private long _membersLookedAt;

    /// <summary>Called now and then, on one thread at a time, without the gate: links call back.</summary>
    private void FollowMembers(long now)
    {
        if (_connect is null || now - _membersLookedAt < (MembersInterval - SweepInterval).TotalMilliseconds)
        {
            return;
        }

        _membersLookedAt = now;
        var membership = Leader?.Link.Status?.Membership;
        foreach (var node in Peek(state => state.Nodes.All().ToArray()))
        {
            var id = new NodeId(node.Id);
            var link = _links.FirstOrDefault(link => link.Id == id);
            if (node.Retired)
            {
                if (link is not null && membership is not null && !membership.Contains(id))
                {
                    _ = RemoveLinkAsync(id);
                }
            }
            else if (Addresses.TryParse(node.Address, lowestPort: 1, out var address))
            {
                Reach(id, link, node.Address, address);
            }
        }
    }

    /// <summary>
    /// The members are another cluster now: restored from a backup, or founded anew. Once it has a leader, and more of those that answer belong to it than to
    /// ours, what this client knows is history. A single restored node at a member's address changes nothing. Only with the gate held.
    /// </summary>
    private bool TryMoveOn(NodeStatus status)
    {
        if (status.Role != RaftRole.Leader || Math.Max(1, MembersOf(status.Cluster)) <= MembersOf(_mirror.Nodes.Cluster))
        {
            return false;
        }

        DiscardMirror();
        return true;
    }

    private int MembersOf(ClusterId cluster) => _links.Count(link => link.Status?.Cluster == cluster);

    private void Reach(NodeId id, INodeLink? link, string shown, EndPoint address)
    {
        if (link is null)
        {
            AddLink(_connect!(id, address));
        }
        else if (link is TcpNodeLink { Status: null } lost && lost.Address != shown)
        {
            lost.TryAlso(address);
        }
    }
}
