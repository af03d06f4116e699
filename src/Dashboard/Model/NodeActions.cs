namespace Quorate.Dashboard.Model;

/// <summary>Which faults make sense on a node now.</summary>
public static class NodeActions
{
    public static readonly IReadOnlyList<string> All =
        [FaultActions.Stop, FaultActions.Start, FaultActions.Isolate, FaultActions.Heal];

    public static bool Applies(NodeView node, string action)
    {
        var stopped = node.IsStopped;
        return action switch
        {
            FaultActions.Stop => !stopped,
            FaultActions.Start => stopped,
            FaultActions.Isolate => !stopped && !node.IsIsolated,
            FaultActions.Heal => !stopped && node.IsIsolated,
            _ => false,
        };
    }

    public static bool IsDangerous(string action) => action is FaultActions.Stop or FaultActions.Isolate;
}
