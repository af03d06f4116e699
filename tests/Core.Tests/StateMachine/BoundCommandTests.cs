using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>A command that carries the result of a preview affects only what the preview has seen.</summary>
public sealed class BoundCommandTests
{
    private readonly Replica _replica = new();

    public BoundCommandTests()
    {
        _replica.Apply(new FormatRaise(11));
        _replica.Apply(new QueueConfigure("q", QueueSettings.Default with { MaxDeliveries = 1 }));
    }

    private MessageQueue Queue => _replica.State.Queues.Get("q")!;

    [Theory]
    [InlineData(null, 3)]
    [InlineData(2, 2)]
    [InlineData(100, 3)]
    public void Purge_LeavesLaterMessages_AlsoThoseWithAHigherPriority(int? max, long purged)
    {
        Raise();
        Enqueue(3);
        var purge = Previewed(new QueuePurge("q", MessageState.Ready, null)) with { Max = max };
        Enqueue(5, priority: 9);

        Assert.Equal(new QueueResult.Purged(purged, 8 - purged), _replica.Apply(purge));
        Assert.Equal(5, Queue.ReadyByPriority[9]);
        Assert.Equal(Queue.Bytes, _replica.Restarted().State.Queues.Get("q")!.Bytes);
    }

    [Fact]
    public void Purge_DoesNotMakeUpForMessagesThatWereConsumed()
    {
        Raise();
        Enqueue(2);
        var purge = Previewed(new QueuePurge("q", MessageState.Ready, null));
        Take();
        Enqueue(4);

        Assert.Equal(new QueueResult.Purged(1, 4), _replica.Apply(purge));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void OlderMessage_ThatDiesAfterThePreview_IsLeftAlone(bool purges)
    {
        Raise();
        Enqueue(2);
        var older = Take();
        var newer = Take();
        _replica.Apply(new QueueNack("q", [newer], 0));
        var command = Previewed(
            purges ? new QueuePurge("q", MessageState.Dead, null) : new QueueRedrive("q", null, null));
        _replica.Apply(new QueueNack("q", [older], 0));

        _replica.Apply(command);

        Assert.Equal(older.Message, Assert.Single(Queue.Browse(MessageState.Dead)).Id);
    }

    [Fact]
    public void Purge_OfMessagesInFlight_KeepsTheCountOfTheirConsumer()
    {
        Raise();
        Enqueue(2);
        Take();
        var purge = Previewed(new QueuePurge("q", MessageState.InFlight, null));
        Take();

        Assert.Equal(new QueueResult.Purged(1, 1), _replica.Apply(purge));
        Assert.Equal(1, Assert.Single(Queue.Consumers()).InFlight);
    }

    [Fact]
    public void Deletion_WithTheContentRevision_FailsAfterAnEnqueue_ButNotAfterADelivery()
    {
        Raise();
        var empty = ContentRevision.Of(Queue);
        Enqueue(1);
        var filled = ContentRevision.Of(Queue);
        Take();

        Assert.IsType<RevisionDiffers>(_replica.Apply(new ConditionalChange(empty, new QueueDelete("q"))));
        Assert.IsType<QueueResult.Deleted>(
            _replica.Restarted().Apply(new ConditionalChange(filled, new QueueDelete("q"))));
    }

    /// <summary>A node of the earlier version would give each of these another result.</summary>
    [Fact]
    public void BeforeTheirFormat_TheNewConditionsChangeNothing()
    {
        Enqueue(1);

        Assert.IsType<CommandResult.FormatTooNew>(
            _replica.Apply(Previewed(new QueuePurge("q", MessageState.Ready, null))));
        Assert.IsType<CommandResult.FormatTooNew>(
            _replica.Apply(new ConditionalChange(0, new LockForceRelease("l"))));
        Assert.IsType<RevisionDiffers>(
            _replica.Apply(new ConditionalChange(ContentRevision.Of(Queue), new QueueDelete("q"))));
        Assert.Equal(1, Queue.Ready);
    }

    private void Raise() => _replica.Apply(new FormatRaise(12));

    private void Enqueue(int count, byte priority = 0) => _replica.Apply(
        new QueueEnqueue("q", [.. Enumerable.Repeat(new NewMessage(new byte[1], priority, 0, null, []), count)]));

    private Receipt Take() => Assert.IsType<QueueResult.Delivered>(
        _replica.Apply(new QueueDequeue("q", "worker", 1, null, 0))).Messages[0].Receipt;

    private QueueBulkCommand Previewed(QueueBulkCommand command) =>
        command with { AsOf = MessageBound.Of(Queue.Select(command)) };
}
