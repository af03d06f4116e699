using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Quorate.Server.Platform.Live;

/// <summary>A cluster's id, and the number by which positions name that cluster.</summary>
/// <param name="Number">See <see cref="LiveMessage.Cluster"/>. Null while the cluster has no id.</param>
internal sealed record ClusterTag(string Id, long? Number)
{
    public static ClusterTag Of(ClusterState state)
    {
        var id = state.Nodes.Cluster;

        // JavaScript represents 52 bits exactly.
        var number = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(id.Value))) >> 12;
        return new ClusterTag(id.Value, id.IsNone ? null : (long)number);
    }
}
