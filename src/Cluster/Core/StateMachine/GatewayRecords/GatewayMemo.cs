namespace Quorate.Core.StateMachine.GatewayRecords;

/// <summary>
/// Returns its value and changes nothing. Under an idempotency key it returns the first value that was sent with that key. Gateways use this to
/// deduplicate writes to attached systems.
/// </summary>
/// <param name="Request">A digest of the request. It is the whole fingerprint of the command.</param>
public sealed record GatewayMemo(ReadOnlyMemory<byte> Request, ReadOnlyMemory<byte> Value) : Command
{
    internal const int FirstFormat = 8;

    internal override bool HasLongAnswer => true;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => new GatewayMemoized(Value);

    internal override void Declare(Footprint footprint) => footprint.Alone();
}

public sealed record GatewayMemoized(ReadOnlyMemory<byte> Value) : CommandResult;
