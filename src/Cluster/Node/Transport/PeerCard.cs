using Quorate.Core.Codec;
using Quorate.Core.StateMachine.Nodes;

namespace Quorate.Node.Transport;

/// <summary>Where a node listens, as one that is connected with it says.</summary>
/// <param name="Address">As <c>host:port</c>.</param>
public readonly record struct PeerAddress(NodeId Name, string Address);

/// <summary>What a node says of itself when it connects to another.</summary>
/// <param name="Id">With the incarnation of its data directory.</param>
/// <param name="Cluster">The cluster that the directory belongs to.</param>
/// <param name="Address">Where it listens, as <c>host:port</c>; empty when it does not say.</param>
/// <param name="IsNew">Its log is empty: it has promised nothing yet.</param>
/// <param name="Starts">How often the directory was started.</param>
/// <param name="Marks">A mark for each of the last starts, the newest first.</param>
public sealed record PeerCard(NodeId Id, ClusterId Cluster, string Address, string Region, bool IsNew, long Starts, IReadOnlyList<uint> Marks)
{
    public DirectoryRun Run => new(Starts, Marks.Count > 0 ? Marks[0] : 0);

    public static PeerCard Of(NodeId node) => new(node, ClusterId.None, "", "", IsNew: false, 0, []);

    /// <summary>
    /// Whether this directory has been through the start that others know of. A copy that was taken before, or whose original ran on, has not.
    /// What lies further back than the marks reach cannot be told, and is believed.
    /// </summary>
    public bool Follows(DirectoryRun known)
    {
        var back = Starts - known.Count;
        return known.Count == 0 || back >= Marks.Count || (back >= 0 && Marks[(int)back] == known.Mark);
    }

    internal void Write(ByteWriter writer)
    {
        writer.String(Cluster.Value ?? "");
        writer.String(Address);
        writer.String(Region);
        writer.Bool(IsNew);
        writer.VarInt(Starts);
        writer.VarInt(Marks.Count);
        foreach (var mark in Marks)
        {
            writer.UInt32(mark);
        }
    }

    internal static PeerCard Read(NodeId id, ref ByteReader reader)
    {
        var card = new PeerCard(id, new ClusterId(reader.String()), reader.String(), reader.String(), reader.Bool(), reader.VarInt(), []);
        var marks = new uint[reader.Count()];
        if (card.Starts < 0 || marks.Length > card.Starts)
        {
            throw new FormatException($"{marks.Length} start markers for {card.Starts} starts");
        }

        for (var i = 0; i < marks.Length; i++)
        {
            marks[i] = reader.UInt32();
        }

        return card with { Marks = marks };
    }
}
