namespace Quorate.Core.StateMachine.Locks;

/// <summary>What a Byzantine cluster needs to know about locks. An owner's name belongs to one member while it holds the lock or waits for it.</summary>
public sealed partial class LockTable
{
    internal override string Area => "locks";

    internal override long? Measure(StateItem item) =>
        Get(item.Name) is { } found && (found.HoldOf(item.Part) is not null || found.WaitOf(item.Part) is not null)
            ? StateSize.Of(item.Name) + StateSize.Of(item.Part)
            : null;
}
