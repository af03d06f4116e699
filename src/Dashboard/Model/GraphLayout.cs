namespace Quorate.Dashboard.Model;

public readonly record struct GraphPoint(double X, double Y);

/// <summary>Both directions between two nodes as one line; the worse state shows.</summary>
/// <param name="RoundTripMs">Of an append from the leader, or else of a probe.</param>
public sealed record GraphEdge(string A, string B, string State, double? RoundTripMs)
{
    internal bool IsSlow { get; init; }

    /// <summary>The direction that is down, if the other one is up.</summary>
    internal LinkEnds? OnlyDown { get; init; }

    internal string TestId => $"link-{A}-{B}";

    internal bool IsFaulty => IsSlow || State is LinkStates.Down or LinkStates.Cut;
}

/// <summary>Places nodes on a circle, and merges the two directions of their links.</summary>
public static class GraphLayout
{
    /// <summary>Places names in the order in which they come.</summary>
    public static IReadOnlyDictionary<string, GraphPoint> Place(IReadOnlyList<string> ids, double width, double height, double marginX, double marginY)
    {
        // Two nodes stand side by side; more begin at the top.
        var start = ids.Count == 2 ? Math.PI : -Math.PI / 2;
        var angles = ids.Select((_, index) => start + (2 * Math.PI * index / ids.Count)).ToList();
        var x = Spread(angles.Select(Math.Cos), marginX, width - marginX);
        var y = Spread(angles.Select(Math.Sin), marginY, height - marginY);
        return ids.Index().ToDictionary(node => node.Item, node => new GraphPoint(x[node.Index], y[node.Index]));
    }

    /// <summary>Stretches values so that the least and the greatest reach the ends; equal ones go to the middle.</summary>
    private static List<double> Spread(IEnumerable<double> values, double from, double to)
    {
        var list = values.ToList();
        var (least, most) = (list.DefaultIfEmpty().Min(), list.DefaultIfEmpty().Max());
        return [.. list.Select(value => most - least < 1e-9 ? (from + to) / 2 : from + ((value - least) / (most - least) * (to - from)))];
    }

    public static IReadOnlyList<GraphEdge> Edges(IReadOnlyList<LinkView> links) =>
        [.. links
            .GroupBy(link => string.CompareOrdinal(link.From, link.To) < 0 ? (link.From, link.To) : (link.To, link.From))
            .Select(pair => EdgeOf(pair.Key.Item1, pair.Key.Item2, [.. pair]))];

    /// <summary>Also has the unmeasured links. In Byzantine mode, it has only those of the gateway's own member.</summary>
    internal static IReadOnlyList<GraphEdge> Edges(Topology topology)
    {
        if (topology.Consortium is { } view)
        {
            return Edges([.. topology.Links.Where(link => link.From == view.Member || link.To == view.Member)]);
        }

        return Edges([.. topology.Links]);
    }

    private static GraphEdge EdgeOf(string a, string b, List<LinkView> ways)
    {
        var state = Worst(ways);
        var isSlow = state == LinkStates.Up && ways.Exists(link => link.IsSlow);
        var probe = ways.Max(link => link.ProbeRoundTripMs);
        var trip = isSlow ? probe : ways.Max(link => link.RoundTripMs) ?? probe;
        var down = ways.Exists(link => link.State == LinkStates.Up) ? ways.Find(link => link.State == LinkStates.Down) : null;
        return new(a, b, state, trip) { IsSlow = isSlow, OnlyDown = down is null ? null : new(down.From, down.To) };
    }

    private static string Worst(IEnumerable<LinkView> links)
    {
        var states = links.Select(link => link.State).ToHashSet();
        return states.Contains(LinkStates.Cut) ? LinkStates.Cut
            : states.Contains(LinkStates.Down) ? LinkStates.Down
            : states.Contains(LinkStates.Unmeasured) ? LinkStates.Unmeasured
            : LinkStates.Up;
    }
}
