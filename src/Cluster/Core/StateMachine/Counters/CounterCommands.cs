using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.StateMachine.Counters;

/// <summary>A command about a counter. One that does not exist counts 0, with revision 0.</summary>
/// <param name="IfValue">Only when it counts this; null: whatever it counts.</param>
/// <param name="IfRevision">Only when it has this revision; 0: only when it does not exist; <see cref="Kv.KvTable.AnyRevision"/>: only when it exists; null: in any case.</param>
public abstract record CounterCommand(string Name, long? IfValue, long? IfRevision) : Command
{
    internal override IEnumerable<Claim> Claims => [new("counter", Name)];

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Counters.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => state.Counters.Growth(this);

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context) => state.Counters.Refusal(this);

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Counters, Name).Changes();
}

/// <summary>Adds to a counter, if what comes of it is a 64-bit number within the bounds. Adding 0 only reads.</summary>
/// <param name="Delta">May be negative.</param>
/// <param name="Min">What it must at least count afterwards; null: no bound.</param>
/// <param name="Max">What it may at most count afterwards; null: no bound.</param>
public sealed record CounterAdd(string Name, long Delta, long? Min, long? Max, long? IfValue, long? IfRevision) : CounterCommand(Name, IfValue, IfRevision)
{
    /// <returns>Null when the sum is out of bounds.</returns>
    internal long? AddTo(long value) =>
        (Int128)value + Delta is var sum && sum >= (Min ?? long.MinValue) && sum <= (Max ?? long.MaxValue) ? (long)sum : null;
}

public sealed record CounterSet(string Name, long Value, long? IfValue, long? IfRevision) : CounterCommand(Name, IfValue, IfRevision);

public sealed record CounterDelete(string Name, long? IfValue, long? IfRevision) : CounterCommand(Name, IfValue, IfRevision);

public enum CounterField : byte
{
    Value = 1,
    Revision = 2,
}

/// <summary>What a counter counts, or its revision, compares with <paramref name="Operand"/>.</summary>
public sealed record CounterCondition(string Name, CounterField Field, Relation Relation, long Operand) : Condition
{
    internal override bool Holds(ClusterState state) =>
        state.Counters.Get(Name) is var counter && Relation.Holds((Field == CounterField.Value ? counter?.Value : counter?.Revision) ?? 0, Operand);
}

/// <summary>What became of a command about a counter. A closed hierarchy; <see cref="CounterFormat"/> knows every case.</summary>
/// <param name="Value">What it counts now.</param>
/// <param name="Revision">Log index of the last change; 0: it does not exist.</param>
public abstract record CounterResult(long Value, long Revision) : CommandResult
{
    public sealed record Counted(long Value, long Revision) : CounterResult(Value, Revision);

    /// <param name="Value">What it counted last.</param>
    /// <param name="Revision">Log index of the deletion; 0: it did not exist.</param>
    public sealed record Deleted(long Value, long Revision) : CounterResult(Value, Revision);

    /// <summary>The sum would be out of bounds. Nothing was added.</summary>
    public sealed record OutOfBounds(long Value, long Revision) : CounterResult(Value, Revision);

    /// <summary>The counter is not as expected.</summary>
    public sealed record Mismatch(long Value, long Revision) : CounterResult(Value, Revision);
}
