namespace Orders;

public sealed record Order(string Id, int Amount);

/// <summary>The key <c>orders/Limits/MaxAmount</c> changes it in all instances, without a restart.</summary>
internal sealed class Limits
{
    public int MaxAmount { get; set; } = 1000;
}

internal static class Fulfillment
{
    public const string Queue = "orders/placed";
    public const string Workflow = "orders/fulfill";

    public static readonly WorkflowDefinition Basic = new(
    [
        new("reserve", Compensation: Workflow),
        new("charge", After: ["reserve"], Compensation: Workflow),
        new("ship", After: ["charge"]),
    ]);

    public static readonly WorkflowDefinition WithReceipt = new([.. Basic.Steps, new("receipt", After: ["ship"])]);
}
