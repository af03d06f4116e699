using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>An answer that is given again to a retry: what it grants may have ended since.</summary>
public sealed class RepeatedAnswerTests
{
    private static readonly LockAcquire Acquire = new("lock", "me", LockMode.Exclusive, 1000, 0, null);

    private readonly Replica _replica = new();

    [Fact]
    public void Acquire_of_a_lock_that_somebody_else_has_got_says_that_it_is_not_held()
    {
        Keyed(Acquire);
        _replica.Advance(1001);
        var other = Assert.IsType<CommandResult.LockGranted>(_replica.Apply(Acquire with { Owner = "other" })).Hold;

        Assert.Equal(new CommandResult.LockStale(other.Token), Keyed(Acquire));
        Assert.Equal("other", Assert.Single(_replica.State.Locks.Get("lock")!.Holds).Owner);
    }

    [Fact]
    public void Acquire_of_a_lock_that_is_still_held_answers_the_hold_as_it_is()
    {
        var first = Assert.IsType<CommandResult.LockGranted>(Keyed(Acquire)).Hold;
        var renewed = Assert.IsType<CommandResult.LockRenewed>(_replica.Apply(new LockRenew("lock", "me", first.Token, 50_000))).Hold;

        Assert.Equal(new CommandResult.LockGranted(renewed), Keyed(Acquire));
    }

    [Fact]
    public void Acquire_of_several_locks_of_which_one_is_lost_says_so()
    {
        var both = new LockAcquireAll([new LockPart("a", LockMode.Exclusive), new LockPart("b", LockMode.Exclusive)], "me", 1000, 0, null);
        Keyed(both);
        _replica.Apply(new LockForceRelease("b"));

        Assert.Equal(new CommandResult.LockStale(null), Keyed(both));
    }

    [Fact]
    public void Renewal_of_a_lock_that_was_lost_says_so()
    {
        var renew = new LockRenew("lock", "me", Assert.IsType<CommandResult.LockGranted>(_replica.Apply(Acquire)).Hold.Token, null);
        Assert.IsType<CommandResult.LockRenewed>(Keyed(renew));
        _replica.Apply(new LockForceRelease("lock"));

        Assert.Equal(new CommandResult.LockStale(null), Keyed(renew));
    }

    [Fact]
    public void Transaction_that_renewed_what_was_lost_stays_done_and_says_so()
    {
        var token = Assert.IsType<CommandResult.LockGranted>(_replica.Apply(Acquire)).Hold.Token;
        var leads = Assert.IsType<CommandResult.ElectionStanding>(_replica.Apply(new ElectionCampaign("election", "me", default, 1000, null))).Token!.Value;
        var both = new Transaction([], [new LockRenew("lock", "me", token, null), new ElectionProclaim("election", "me", leads, "1"u8.ToArray())], []);
        var first = Assert.IsType<CommandResult.TransactionDone>(Keyed(both));
        Assert.IsType<CommandResult.LockRenewed>(Assert.IsType<CommandResult.TransactionDone>(Keyed(both)).Results[0]);
        _replica.Advance(1001);

        var again = Assert.IsType<CommandResult.TransactionDone>(Keyed(both));

        Assert.Equal((first.Index, true), (again.Index, again.Succeeded));
        Assert.Equal([new CommandResult.LockStale(null), new CommandResult.ElectionLost(null)], again.Results);
    }

    [Fact]
    public void Dequeue_of_messages_that_are_out_no_longer_names_their_receipts()
    {
        var dequeue = new QueueDequeue("queue", "me", 2, 1000, 0);
        _replica.Apply(new QueueConfigure("queue", QueueSettings.Default));
        _replica.Apply(new QueueEnqueue("queue", [Message(), Message()]));
        var messages = Assert.IsType<QueueResult.Delivered>(Keyed(dequeue)).Messages;

        _replica.Apply(new QueueAck("queue", [messages[0].Receipt]));
        Assert.Equal(messages[1], Assert.Single(Assert.IsType<QueueResult.Delivered>(Keyed(dequeue)).Messages));

        _replica.Advance(1001);
        Assert.Equal(messages.Select(message => message.Receipt), Assert.IsType<QueueResult.Settled>(Keyed(dequeue)).Stale);
    }

    [Fact]
    public void Extension_of_messages_that_are_out_no_longer_names_their_receipts()
    {
        _replica.Apply(new QueueConfigure("queue", QueueSettings.Default));
        _replica.Apply(new QueueEnqueue("queue", [Message()]));
        var extend = new QueueExtend("queue", [Assert.IsType<QueueResult.Delivered>(_replica.Apply(new QueueDequeue("queue", "me", 1, 1000, 0))).Messages[0].Receipt], 1000);
        Assert.IsType<QueueResult.Extended>(Keyed(extend));
        _replica.Advance(1001);

        Assert.Equal(extend.Receipts, Assert.IsType<QueueResult.Settled>(Keyed(extend)).Stale);
    }

    [Fact]
    public void Campaign_answers_where_the_candidate_stands_now_or_that_it_does_not()
    {
        var campaign = new ElectionCampaign("election", "me", default, 1000, null);
        _replica.Apply(campaign with { Candidate = "other", TtlMs = 500 });
        Assert.Equal(1, Assert.IsType<CommandResult.ElectionStanding>(Keyed(campaign)).Position);

        _replica.Advance(501);
        Assert.NotNull(Assert.IsType<CommandResult.ElectionStanding>(Keyed(campaign)).Token);

        _replica.Advance(2000);
        Assert.Equal(new CommandResult.ElectionLost(null), Keyed(campaign));
    }

    [Fact]
    public void Opening_of_a_session_that_has_expired_says_so()
    {
        var id = Assert.IsType<CommandResult.SessionOpened>(Keyed(new SessionOpen(1000, null))).Session.Id;
        _replica.Advance(1001);

        Assert.Equal(new CommandResult.SessionUnknown(id), Keyed(new SessionOpen(1000, null)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Outcome_that_a_session_keeps_is_what_a_retry_would_be_answered(bool restored)
    {
        _replica.Apply(new FormatRaise(2));
        var session = Assert.IsType<CommandResult.SessionOpened>(_replica.Apply(new SessionOpen(60_000, null))).Session.Id;
        Command[] requests = [Acquire, new ElectionCampaign("election", "me", default, 1000, null), new Batch([Acquire with { Name = "another" }])];
        foreach (var (i, request) in requests.Index())
        {
            var number = new SessionSequence(session, i + 1);
            Assert.Equal(Replica.Bytes(_replica.Apply(request, number)), Replica.Bytes(_replica.State.OutcomeOf(number)!.Result));
        }

        var replica = restored ? _replica.Restarted() : _replica;
        replica.Advance(1001);
        replica.Clock();

        Assert.Equal(new CommandResult.LockStale(null), replica.State.OutcomeOf(new SessionSequence(session, 1))!.Result);
        Assert.Equal(new CommandResult.ElectionLost(null), replica.State.OutcomeOf(new SessionSequence(session, 2))!.Result);
        Assert.Equal([new CommandResult.LockStale(null)], Assert.IsType<CommandResult.Batched>(replica.State.OutcomeOf(new SessionSequence(session, 3))!.Result).Results);
    }

    private static NewMessage Message() => new("1"u8.ToArray(), 4, 0, null, []);

    private CommandResult Keyed(Command command) => _replica.Apply(command, key: "key");
}
