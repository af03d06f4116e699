using System.Text.Json.Serialization.Metadata;
using Quorate.Common.Upgrades;

namespace Quorate.Server.Platform.Upgrades;

/// <summary>
/// Reads the members that topologies and rows had before release 0.10.0, and sets the present ones from them.
/// </summary>
internal static class OldViews
{
    public static void Convert(JsonTypeInfo type)
    {
        if (type.Type == typeof(NodeView))
        {
            Accept<NodeView, string>(type, "health", (node, health) =>
            {
                Set(type, node, "condition", node.Condition ?? OldNodes.ConditionOf(health));
                Set(type, node, "isStopped", health == OldNodes.Stopped);
            });
        }
        else if (type.Type == typeof(Topology))
        {
            Accept<Topology, LinkEnds[]>(type, "unmeasuredLinks", (topology, ends) =>
            {
                var links = ends.Select(link => new LinkView(link.From, link.To, LinkStates.Unmeasured, null));
                Set(type, topology, "links", topology.Links.Concat(links).ToList());
            });
        }
        else if (type.Type == typeof(SystemQueue))
        {
            // The depth of the cluster's queues included the delayed messages.
            type.OnDeserialized += row => Set(type, row, "depth", ((SystemQueue)row).Queue?.Ready ?? ((SystemQueue)row).Depth);
        }
        else if (type.Type.IsSubclassOf(typeof(SystemRow)))
        {
            Accept<SystemRow, string>(type, "condition", (row, condition) => Set(type, row, "state", StateOf(row.State, condition)));
        }
    }

    /// <summary>A row had a general state beside the condition of its node.</summary>
    public static string StateOf(string state, string condition) =>
        state == SystemStates.Unknown || condition == NodeConditions.Healthy ? state : condition;

    /// <summary>Adds a member that is read, but never written.</summary>
    private static void Accept<T, TValue>(JsonTypeInfo type, string name, Action<T, TValue> apply)
    {
        var member = type.CreateJsonPropertyInfo(typeof(TValue), name);
        member.Set = (owner, value) =>
        {
            if (value is TValue given)
            {
                apply((T)owner, given);
            }
        };
        type.Properties.Add(member);
    }

    private static void Set(JsonTypeInfo type, object owner, string name, object? value) =>
        type.Properties.First(member => member.Name == name).Set!(owner, value);
}
