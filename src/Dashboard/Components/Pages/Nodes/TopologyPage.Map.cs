namespace Quorate.Dashboard.Components.Pages.Nodes;

/// <summary>The map combines the evaluated rows with the pushed topology of each region, which is newer.</summary>
public partial class TopologyPage
{
    private List<NetworkGroup> Groups() =>
        Sources().ConvertAll(new NetworkDrawing(Text.AsOf(Client.PointInTime), AddressOf).Of);

    private List<NetworkSource> Sources()
    {
        var rows = _rows.OrderBy(row => row.Name.Length).ThenBy(row => row.Name, StringComparer.Ordinal)
            .ToLookup(row => (row.System, row.Region));
        var unknown = (Summary?.Unknown ?? []).Where(scope => scope.Reason != UnknownReasons.Partial).ToList();
        List<NetworkSource> boxes = [];
        foreach (var cluster in Clusters.Where(cluster => ShowsOwn && cluster.Nodes.Count > 0))
        {
            var region = cluster.Nodes[0].Region;
            var isSelected = Navigation.SavedView() is null || _rows.Any(row => row.Node?.Region == region);
            var scope = unknown.Find(each => each.System == SystemView.Own && (each.Region ?? region) == region);
            if (isSelected && scope?.Reason != UnknownReasons.Unreachable)
            {
                var isNamed = ShowsAll || rows.Contains((SystemView.Own, region));
                var nodes = cluster.Nodes.OrderBy(node => node.Id, StringComparer.Ordinal).Select(CardOf).ToList();
                boxes.Add(new(SystemView.Own, isNamed ? region : null, SystemView.Own, nodes, cluster, scope));
            }
        }

        // A system that has never been read has no rows.
        var sources = rows.Select(each => each.Key).Union(unknown.Select(scope => (scope.System, scope.Region)));
        foreach (var (name, region) in sources.OrderBy(each => (each.System != SystemView.Own, each)))
        {
            if (!boxes.Exists(
                box => box.System == name && (box.Region is null || region is null || box.Region == region)))
            {
                var kind = Summary?.Systems.FirstOrDefault(system => system.Name == name)?.Kind ?? "";
                var scope = unknown.Find(each => each.System == name && each.Region == region);
                boxes.Add(new(name, region, kind, [.. rows[(name, region)]], null, scope));
            }
        }

        return boxes;
    }

    private SystemMember CardOf(NodeView node)
    {
        if (RowOf(node) is { } row)
        {
            return row with { Type = node.Role, Node = node };
        }

        // Only the evaluation can show that a node is healthy.
        var unevaluated = NetworkDrawing.RowOf(node);
        return node.Condition == NodeConditions.Healthy ? unevaluated with { State = SystemStates.Unknown } : unevaluated;
    }

    private string AddressOf(SystemMember row)
    {
        if (row.Node is not { } node)
        {
            return Navigation.With((SystemPlaces.OpenField, row.Id), ("node", null));
        }

        var address = Navigation.With(("node", node.Id), (SystemPlaces.OpenField, null));
        return ShowsAll ? shown.Locate(address, node.Region) : address;
    }
}
