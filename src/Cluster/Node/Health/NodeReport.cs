using Quorate.Node.Access;
using Quorate.Node.Hosting;

namespace Quorate.Node.Health;

/// <summary>The last status that a node sent to a gateway.</summary>
/// <param name="Status">Null while the gateway has no connection to the node.</param>
/// <param name="Age">The time since the status arrived.</param>
/// <param name="IsRemote">Whether a network lies between the gateway and the node.</param>
internal readonly record struct NodeReport(NodeId Id, NodeStatus? Status, TimeSpan Age = default, bool IsRemote = true)
{
    public static NodeReport Of(INodeLink link)
    {
        if (link is TcpNodeLink remote)
        {
            return new(link.Id, link.Status, remote.StatusAge);
        }

        return new(link.Id, link.Status, IsRemote: false);
    }
}
