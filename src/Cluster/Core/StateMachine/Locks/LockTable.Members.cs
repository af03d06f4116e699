namespace Quorate.Core.StateMachine.Locks;

/// <summary>What a Byzantine cluster needs to know about locks. An owner's name belongs to one member while it holds the lock or waits for it.</summary>
public sealed partial class LockTable
{
    /// <summary>No member is charged for past deadlocks, so a longer cycle is only returned to its request.</summary>
    private const int MaxRecordedSteps = 64;

    internal override string Area => "locks";

    /// <summary>A command about one holder names its token, so a holder needs no version.</summary>
    internal override ByteWriter? WriteVersion(StateItem item, ByteWriter writer) =>
        item.Kind == ItemKind.Whole ? writer.OptionalInt64(Get(item.Name) is { Holds.Count: > 0 } held ? held.NewestToken : null) : null;

    /// <summary>Whether a cycle of owner names is a deadlock, given the locks that its first owner asks for. Only a Byzantine cluster sets it.</summary>
    internal Func<IReadOnlyList<CycleStep>, IReadOnlyList<LockPart>, bool>? IsDeadlock { get; set; }

    internal override long? Measure(StateItem item) =>
        Get(item.Name) is { } found && (found.HoldOf(item.Part) is not null || found.WaitOf(item.Part) is not null)
            ? StateSize.Of(item.Name) + StateSize.Of(item.Part)
            : null;

    private IReadOnlyList<CycleStep>? FindDeadlock(string owner, IReadOnlyList<LockPart> wanted) =>
        _graph.FindCycle(owner) is { } cycle && IsDeadlock?.Invoke(cycle, wanted) != false ? cycle : null;
}
