using Quorate.Core.Clocks;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Kv;
using Quorate.Node.Access;

namespace Quorate.Node.Tests.Access;

public sealed class KvChangeLogTests
{
    [Fact]
    public void Log_that_wraps_around_returns_the_newest_changes_unaltered()
    {
        var (log, state) = (new KvChangeLog(), new ClusterState());
        var changes = Enumerable.Range(1, KvChangeLog.Capacity + 100).Select(Change).ToList();
        log.Note(new MirrorChange(state, [], Restored: true));

        log.Note(new MirrorChange(state, changes, Restored: false));

        Assert.Equal(100, log.Since);
        Assert.Equal(changes.Skip(100).Select(Comparable), Enumerable.Range(0, log.Count).Select(position => Comparable(log[position])));
    }

    [Fact]
    public void Change_that_was_read_stays_unaltered_when_its_memory_is_reused()
    {
        var (log, state) = (new KvChangeLog(), new ClusterState());
        var changes = Enumerable.Range(1, 3 * KvChangeLog.Capacity).Select(Change).ToList();
        log.Note(new MirrorChange(state, [], Restored: true));
        log.Note(new MirrorChange(state, changes[..100], Restored: false));
        var read = Enumerable.Range(0, 100).Select(position => log[position]).ToList();

        log.Note(new MirrorChange(state, changes[100..], Restored: false));

        Assert.Equal(changes.Take(100).Select(Comparable), read.Select(Comparable));
        Assert.Equal(changes.TakeLast(KvChangeLog.Capacity).Select(Comparable), Enumerable.Range(0, log.Count).Select(position => Comparable(log[position])));
    }

    private static StateEvent.KvChanged Change(int number)
    {
        var (key, value) = ($"key-{number}", Enumerable.Repeat((byte)number, number % 600).ToArray());
        var item = new KvItem(key, value, number, number - 2, 3, new HlcTimestamp(number), number % 2 == 0 ? new LeaseTime(9) : null) { Session = 5 };
        return number % 7 == 0 ? new(key, number, KvChange.Expired, null, null, number - 1) : new(key, number, KvChange.Put, item, "why", number - 1);
    }

    private static (StateEvent.KvChanged Change, string Value) Comparable(StateEvent.KvChanged change) =>
        change.Item is { } item ? (change with { Item = item with { Value = default } }, Convert.ToHexString(item.Value.Span)) : (change, "");
}
