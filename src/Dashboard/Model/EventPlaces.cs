namespace Quorate.Dashboard.Model;

/// <summary>Where in the console is what an event is about.</summary>
public static class EventPlaces
{
    /// <returns>Null when the console has no page for it.</returns>
    public static string? AddressOf(EventView item) => (item.Topic.Split('.').ElementAtOrDefault(1), item.Subject) switch
    {
        ("lock", { } name) => Addresses.Lock(name),
        ("key", { } key) => Addresses.Key(key),
        ("alert", _) => Addresses.Alerts,
        ("queue", { } name) => Addresses.Queue(name),
        ("election", { } name) => Addresses.Election(name),
        ("node" or "disk", { } node) => Addresses.Node(node),
        ("region", { } region) when item.Topic is "system.region.connected" or "system.region.disconnected" => Addresses.Regions(region),
        ("clock", { } region) => Addresses.Regions(region),
        ("region" or "brake", _) => Addresses.Regions(),
        ("leader", _) => Addresses.Leaders,
        ("membership", _) => Addresses.TopologyView(TopologyViews.Members),
        ("quota", _) => Addresses.Topology,
        ("conflict", _) => Addresses.Conflicts,
        ("redis", _) => Addresses.Cache,
        _ => null,
    };
}
