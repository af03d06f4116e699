namespace Quorate.Common.Upgrades;

/// <summary>Releases before 0.10.0 also gave a node a <c>health</c>. Before 0.9.0, it had no condition.</summary>
internal static class OldNodes
{
    public const string Stopped = "stopped";

    public static string ConditionOf(string? health) => health switch
    {
        "healthy" => NodeConditions.Healthy,
        "lagging" => NodeConditions.CatchingUp,
        "isolated" => NodeConditions.Partitioned,
        _ => NodeConditions.Down,
    };
}
