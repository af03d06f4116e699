using System.Diagnostics;
using Quorate.Core.StateMachine.Kv;

namespace Quorate.Core.StateMachine.Counters;

/// <param name="Revision">Log index of the last change.</param>
public sealed record Counter(string Name, long Value, long Revision, HlcTimestamp ModifiedAt);

/// <summary>64-bit numbers by name, ordered by name (ordinal). Only a deletion ends one: a counter that came down to 0 keeps its revision.</summary>
public sealed class CounterTable : StateTable
{
    private readonly CowTree<string, Counter> _counters = new(StringComparer.Ordinal, counter => StateSize.Of(counter.Name));

    public int Count => _counters.Count;

    internal override long Size => _counters.Bytes;

    public Counter? Get(string name) => _counters.TryGet(name, out var counter) ? counter : null;

    /// <summary>Counters with a prefix, in order, from <paramref name="from"/> (excluded) on. The table must not change meanwhile.</summary>
    public IEnumerable<Counter> Range(string prefix, string? from = null) => _counters
        .From(from is not null && string.CompareOrdinal(from, prefix) > 0 ? from : prefix)
        .TakeWhile(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal))
        .Where(pair => pair.Key != from)
        .Select(pair => pair.Value);

    internal override StateFormat? Format => CounterFormat.Declare;

    internal override IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.Of(CounterFormat.CounterTag, _counters.Freeze(), CounterFormat.Write);

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag != CounterFormat.CounterTag)
        {
            return false;
        }

        var counter = CounterFormat.ReadCounter(ref reader);
        _counters.Set(counter.Name, counter);
        return true;
    }

    internal CommandResult Apply(CounterCommand command, in ApplyContext context)
    {
        if (Refusal(command) is { } refusal)
        {
            return refusal;
        }

        var current = Get(command.Name);
        var value = current?.Value ?? 0;
        switch (command)
        {
            case CounterAdd { Delta: 0 }:
                return new CounterResult.Counted(value, current?.Revision ?? 0);
            case CounterAdd add:
                return Store(add.Name, add.AddTo(value)!.Value, context);
            case CounterSet set:
                return Store(set.Name, set.Value, context);
            case CounterDelete delete:
                return new CounterResult.Deleted(value, _counters.Remove(delete.Name) ? context.Index : 0);
            default:
                throw new UnreachableException(command.GetType().Name);
        }
    }

    /// <summary>What a command is refused with; null when it can be carried out.</summary>
    internal CounterResult? Refusal(CounterCommand command)
    {
        var current = Get(command.Name);
        var (value, revision) = (current?.Value ?? 0, current?.Revision ?? 0);
        return !KvTable.AsExpected(revision, command.IfRevision) || (command.IfValue ?? value) != value ? new CounterResult.Mismatch(value, revision)
            : command is CounterAdd add && add.AddTo(value) is null ? new CounterResult.OutOfBounds(value, revision)
            : null;
    }

    /// <summary>By how much a command would let the table grow; nothing where it is refused anyway.</summary>
    internal long Growth(CounterCommand command) => (command, Get(command.Name)) switch
    {
        (CounterDelete, { }) when Refusal(command) is null => -StateSize.Of(command.Name),
        (CounterSet or CounterAdd { Delta: not 0 }, null) when Refusal(command) is null => StateSize.Of(command.Name),
        _ => 0,
    };

    internal override string Area => "counters";

    internal override ByteWriter? WriteVersion(StateItem item, ByteWriter writer) => writer.OptionalInt64(Get(item.Name)?.Revision);

    internal override long? Measure(StateItem item) => Get(item.Name) is null ? null : StateSize.Of(item.Name);

    private CounterResult.Counted Store(string name, long value, in ApplyContext context)
    {
        _counters.Set(name, new Counter(name, value, context.Index, context.Time));
        return new CounterResult.Counted(value, context.Index);
    }
}
