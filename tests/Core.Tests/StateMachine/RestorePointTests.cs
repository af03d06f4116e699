using Quorate.Core.Codec;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Events;

namespace Quorate.Core.Tests.StateMachine;

public sealed class RestorePointTests
{
    [Fact]
    public void PassOver_Twice_KeepsTheIdsOfEventsAndReusesNone()
    {
        var replica = new Replica();
        List<long> ids = [Publish(replica), Publish(replica)];
        for (var restore = 0; restore < 2; restore++)
        {
            replica.State.PassOver(100);
            replica = replica.Restarted();
            Assert.Equal(replica.State.AppliedIndex.Value, replica.State.LastRestore!.Index);
            ids.AddRange([Publish(replica), Publish(replica)]);
        }

        var events = replica.State.Events;
        Assert.Equal([1, 2, 1003, 1004, 2005, 2006], ids);
        Assert.Equal(1, events.FirstSequence);
        foreach (var after in (long[])[0, 1, 2, 3, 1002, 1003, 1004, 1500, 2004, 2005, 2006])
        {
            Assert.Equal(ids.Where(id => id > after), events.After(after).Select(item => item.Sequence));
            Assert.Equal(ids.Append(2007).First(id => id > after), events.NextAfter(after));
        }
    }

    [Fact]
    public void PassOver_WithoutEvents_LeavesOutIdsToo()
    {
        var replica = new Replica();
        replica.State.PassOver(100);

        Assert.Equal(1001, Publish(replica.Restarted()));
    }

    /// <summary>Earlier releases find the oldest event by subtracting the count from the newest number.</summary>
    [Fact]
    public void Snapshot_AfterPassOver_NumbersEventsWithoutGaps()
    {
        var replica = new Replica();
        Publish(replica);
        replica.State.PassOver(100);
        Publish(replica);

        var stored = replica.State.Freeze().Records().Where(record => record.Span[0] == EventFormat.EventTag)
            .Select(record => new ByteReader(record[1..]).VarInt());

        Assert.Equal([1001, 1002], stored);
    }

    [Fact]
    public void Publish_MoreThanIsKept_EvictsTheEventsFromBeforeTheRestore()
    {
        var replica = new Replica();
        Publish(replica);
        replica.State.PassOver(100);
        for (var i = 0; i < EventTable.KeptEvents; i++)
        {
            Publish(replica);
        }

        Assert.Equal((1002, EventTable.KeptEvents), (replica.State.Events.FirstSequence, replica.State.Events.After(0).Count()));
    }

    private static long Publish(Replica replica) =>
        Assert.IsType<CommandResult.EventPublished>(replica.Apply(new EventPublish("topic", "1"u8.ToArray()))).Sequence!.Value;
}
