namespace Quorate.Core.StateMachine.Kv;

/// <summary>What a Byzantine cluster needs to know about keys.</summary>
public sealed partial class KvTable
{
    internal override string Area => "keys";

    internal override ByteWriter? WriteVersion(StateItem item, ByteWriter writer) => writer.OptionalInt64(Get(item.Name)?.Revision);

    internal override long? Measure(StateItem item) => Get(item.Name) is { } found ? SizeOf(item.Name, found.Value) : null;
}
