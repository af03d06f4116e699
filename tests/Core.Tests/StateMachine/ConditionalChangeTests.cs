using Quorate.Core.Clocks;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Barriers;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Limits;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Replication;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Core.Tests.StateMachine;

public sealed class ConditionalChangeTests
{
    private static readonly QueueConfigure Queue = new("q", QueueSettings.Default);

    private readonly Replica _replica = new();

    [Fact]
    public void BeforeItsFormat_ChangesNothing()
    {
        _replica.Apply(new FormatRaise(9));

        Assert.IsType<CommandResult.FormatTooNew>(_replica.Apply(new ConditionalChange(0, Queue)));
        Assert.Null(_replica.State.Queues.Get("q"));
    }

    [Fact]
    public void Queue_ThatWasCreatedAgain_HasAnotherRevision_AlsoAfterARestart()
    {
        _replica.Apply(new FormatRaise(FormatTable.Newest));
        _replica.Apply(Queue);
        var first = DefinitionRevision.Of(_replica.State, Queue);
        _replica.Apply(new QueueDelete("q"));
        _replica.Advance(5);
        _replica.Apply(Queue);
        var second = DefinitionRevision.Of(_replica.State, Queue);

        var restarted = _replica.Restarted();

        Assert.Equal(new RevisionDiffers(second), restarted.Apply(new ConditionalChange(first, new QueueDelete("q"))));
        Assert.IsType<QueueResult.Deleted>(restarted.Apply(new ConditionalChange(second, new QueueDelete("q"))));
    }

    [Fact]
    public void OtherCommands_CannotBeConditional()
    {
        _replica.Apply(new FormatRaise(FormatTable.Newest));

        Assert.IsType<CommandResult.Malformed>(_replica.Apply(new ConditionalChange(0, new KvDelete("k", null))));
        Assert.IsType<CommandResult.Malformed>(
            _replica.Apply(new ConditionalChange(0, new ConditionalChange(0, Queue))));
    }

    /// <summary>A node that computed another digest would apply a log entry differently.</summary>
    [Fact]
    public void Digests_NeverChange()
    {
        Command[] commands =
        [
            new AccessPut(AccessKind.Account, "a", ["viewer"], null),
            new AccessPut(AccessKind.Role, "r", ["keys:read:"], null),
            Queue,
            new CollectionCreate("c", ConflictStrategy.Manual),
            new LimitPut("l", 5, 1000),
            new SyncRetain(10, 1 << 20),
        ];
        _replica.Apply(new FormatRaise(FormatTable.Newest));
        foreach (var command in commands)
        {
            _replica.Apply(command);
        }

        var revisions = commands.Select(command => DefinitionRevision.Of(_replica.State, command));

        Assert.Equal(
            [396024615981065, 769813811829997, 1738577644779245, 1782393256188530, 557136583300249, 7093822848024],
            revisions);
    }

    [Fact]
    public void DigestsOfObjectsAndContents_NeverChange()
    {
        var at = new HlcTimestamp(7);
        var workflow = (Workflow)Formats.Samples.Make(typeof(Workflow), "w");
        var account = new AccessEntry(AccessKind.Account, "a", ["r"], at, null);
        _replica.Apply(new FormatRaise(FormatTable.Newest));
        _replica.Apply(Queue);
        _replica.Apply(new CollectionCreate("c", ConflictStrategy.Manual));
        var session = Assert.IsType<CommandResult.SessionOpened>(_replica.Apply(new SessionOpen(1000, null))).Session;

        long?[] digests =
        [
            ObjectRevision.Of(new BarrierState("b", 2, [new("p", 3, null, at, null, null, null)])),
            ObjectRevision.Of(new Follower("f", 3, null, at, at)),
            ObjectRevision.Of(new LedgerMeter("p", "a", "b", 2, MeteredAreas.Keys, 0, 0)),
            ObjectRevision.Of(new DeletionGuard("c", default, 9, 0, at, 3)),
            ObjectRevision.Of(workflow),
            ObjectRevision.Of(_replica.State, new SessionClose(session.Id)),
            ContentRevision.Of(_replica.State, new QueueDelete("q")),
            ContentRevision.Of(_replica.State, new CollectionDrop("c")),
            ContentRevision.Of(account, [new(AccessKind.Password, "a", ["a", "hash"], at, null)]),
            ContentRevision.OfRole(
                account, ContentRevision.HoldersOfRoles(AccessTable.Of([account with { Values = ["a"] }]))),
            ContentRevision.Of(new Procedure("p", 1, 9, "", [], null, at)),
            ContentRevision.Of(new WorkflowRun(workflow, "r", 4, default, at, [new([], Attempts: 1)])),
        ];

        Assert.Equal(
            [
                1563548332660424, 1183364385269073, 4274538799926116, 1183364385269073, 807576955093174,
                4422120109137865, 673236731670779, 1849065714473817, 1766989105713629, 3814534908733480,
                761700688413502, 768994061591178,
            ],
            digests);
    }
}
