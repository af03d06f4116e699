namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Gateways = Cluster + "/gateways";

    public static string Gateway(string id) => $"{Gateways}/{Segment(id)}";
}

/// <summary>A gateway that is running, or that has vanished without an orderly stop.</summary>
/// <param name="Id">It lasts as long as the gateway's data directory.</param>
/// <param name="State">One of <see cref="GatewayStates"/>.</param>
/// <param name="MissingSince">When a missing gateway vanished; null for others, and until that is recorded.</param>
public sealed record GatewayView(
    string Id, string Version, DateTimeOffset StartedAt, string State, DateTimeOffset? MissingSince);

public static class GatewayStates
{
    public const string Up = "up";

    /// <summary>It is connected to no node, or does not respond.</summary>
    public const string Missing = "missing";

    /// <summary>The responding gateway cannot observe the others.</summary>
    public const string Unknown = "unknown";
}
