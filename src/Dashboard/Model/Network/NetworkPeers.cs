namespace Quorate.Dashboard.Model.Network;

/// <summary>The groups of the drawing that are no systems: the gateways, and the regions with their links.</summary>
internal static class NetworkPeers
{
    public static NetworkGroup Gateways(IReadOnlyList<GatewayView> gateways, Text text)
    {
        var up = gateways.Count(gateway => gateway.State == GatewayStates.Up);
        return new(text["Gateways.Title"], "map-gateways", [.. gateways.Select(gateway => NodeOf(gateway, text))], [])
        {
            Caption = text["Map.GatewaysUp", up, gateways.Count],
        };
    }

    /// <returns>Null without regions.</returns>
    public static NetworkGroup? Regions(IReadOnlyList<RegionLinkView>? ways, Text text)
    {
        if (ways is null or [])
        {
            return null;
        }

        var names = ways.Select(way => way.From).Distinct().Order(StringComparer.Ordinal).ToList();
        var pairs = ways.GroupBy(
            way => names.IndexOf(way.From) < names.IndexOf(way.To) ? (way.From, way.To) : (way.To, way.From));
        var links = pairs.Select(pair => LinkOf(pair.Key.Item1, pair.Key.Item2, pair.MaxBy(RankOf)!, text)).ToList();
        var nodes = names.ConvertAll(name => NodeOf(name, links.FindAll(link => link.EndsAt(name)), text));
        return new(text["Regions.Title"], "map-region-links", nodes, links)
        {
            IsRing = true,
            Address = Addresses.Regions(),
        };
    }

    private static int RankOf(RegionLinkView way) => ConditionWords.StateOf(way) switch
    {
        RegionLinkStates.Up => 0,
        LinkStates.Unmeasured => 1,
        RegionLinkStates.Behind => 2,
        _ => 3,
    };

    private static NetworkLink LinkOf(string a, string b, RegionLinkView worse, Text text)
    {
        var state = ConditionWords.StateOf(worse);
        var word = text.Word("Link", state);
        var words = state == RegionLinkStates.Behind ? $"{word} · {text.Lag(worse.TimeLag)}" : word;
        return new(a, b, state, word, "map-region-link") { Words = words };
    }

    /// <summary>Between two regions, a broken link is the fault of neither.</summary>
    private static NetworkNode NodeOf(string region, List<NetworkLink> links, Text text)
    {
        var isAway = links.Count > 1 && links.TrueForAll(link => link.IsBroken);
        var note = isAway ? text.Word("Link", RegionLinkStates.Down) : null;
        var severity = isAway ? RowSeverities.Warning : RowSeverities.Healthy;
        return new(
            region, severity, note ?? text["Region.Word"], Addresses.Regions(region)) { Note = note, IsAway = isAway };
    }

    private static NetworkNode NodeOf(GatewayView gateway, Text text)
    {
        var word = text.Word("GatewayState", gateway.State);
        var severity = StateLooks.Of("GatewayState", gateway.State).Tone;
        return new(gateway.Id, severity, word, Addresses.TopologyView(TopologyViews.Members))
        {
            Note = gateway.State == GatewayStates.Up ? gateway.Version : word,
            IsAway = gateway.State == GatewayStates.Missing,
            Attributes = new Dictionary<string, object?>
            {
                ["data-testid"] = "map-gateway",
                ["data-key"] = gateway.Id,
                ["data-state"] = gateway.State,
            },
        };
    }
}
