using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>Requests whose callers have gone: what they waited for or got is taken back, by the id of the request alone.</summary>
public sealed class WithdrawalTests
{
    private const long Client = 7;

    private static readonly LockAcquire Acquire = new("lock", "me", LockMode.Exclusive, 100_000, 50_000, null);
    private static readonly LockAcquire Others = Acquire with { Owner = "other" };
    private static readonly QueueDequeue Dequeue = new("queue", "me", 10, null, 50_000);
    private static readonly ElectionCampaign Campaign = new("election", "me", default, 100_000, null);

    private Replica _replica = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Waiting_for_a_lock_ends(bool restored)
    {
        _replica.Apply(Others);
        Assert.IsType<CommandResult.LockQueued>(Request(1, Acquire));
        Restart(restored);

        Withdraw(1);

        Assert.Empty(Lock().Waits);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_lock_granted_after_waiting_is_free_again(bool restored)
    {
        var held = Assert.IsType<CommandResult.LockGranted>(_replica.Apply(Others)).Hold;
        Request(1, Acquire);
        _replica.Apply(new LockRelease("lock", "other", held.Token));
        Assert.Equal("me", Assert.Single(Lock().Holds).Owner);
        Restart(restored);

        Withdraw(1);

        Assert.Null(_replica.State.Locks.Get("lock")?.HoldOf("me"));
    }

    [Fact]
    public void A_lock_given_back_goes_to_the_next_who_waits()
    {
        Request(1, Acquire);
        _replica.Apply(Others);

        Withdraw(1);

        Assert.Equal("other", Assert.Single(Lock().Holds).Owner);
    }

    [Fact]
    public void Several_locks_are_given_back_together()
    {
        var both = new LockAcquireAll([new LockPart("a", LockMode.Exclusive), new LockPart("pool", LockMode.Semaphore, 3, 2)], "me", 100_000, 0, null);
        Assert.IsType<CommandResult.LocksGranted>(Request(1, both));

        Withdraw(1);

        Assert.Empty(_replica.State.Locks.Range(""));
    }

    [Fact]
    public void A_withdrawal_that_comes_first_keeps_the_request_from_being_carried_out_once()
    {
        Withdraw(1);
        Restart(true);

        Assert.IsType<CommandResult.Done>(Request(1, Acquire, key: "key"));
        Assert.Null(_replica.State.Locks.Get("lock"));
        Assert.Equal(0, _replica.State.Grants.Count);

        Assert.IsType<CommandResult.LockGranted>(Request(2, Acquire, key: "key"));
    }

    [Fact]
    public void A_withdrawal_that_comes_again_changes_nothing()
    {
        Request(1, Acquire);
        Withdraw(1);
        Request(2, Acquire);

        Withdraw(1);

        Assert.Equal(1, Lock().HoldOf("me")!.Count);
    }

    [Fact]
    public void Another_request_of_the_owner_keeps_the_place_until_it_is_withdrawn_too()
    {
        _replica.Apply(Others);
        Request(1, Acquire);
        Request(2, Acquire);

        Withdraw(1);
        Assert.Equal("me", Assert.Single(Lock().Waits).Owner);

        Withdraw(2);
        Assert.Empty(Lock().Waits);
    }

    [Fact]
    public void Another_request_of_the_owner_keeps_the_grant_that_both_waited_for()
    {
        var held = Assert.IsType<CommandResult.LockGranted>(_replica.Apply(Others)).Hold;
        Request(1, Acquire);
        Request(2, Acquire);
        _replica.Apply(new LockRelease("lock", "other", held.Token));

        Withdraw(2);
        Assert.Equal(1, Lock().HoldOf("me")!.Count);

        Withdraw(1);
        Assert.Null(_replica.State.Locks.Get("lock")?.HoldOf("me"));
    }

    [Fact]
    public void A_retry_that_was_given_the_first_answer_keeps_the_grant()
    {
        var first = Assert.IsType<CommandResult.LockGranted>(Request(1, Acquire, key: "key"));
        Assert.Equal(first, Request(2, Acquire, key: "key"));

        Withdraw(1);

        Assert.Equal(first.Hold, Lock().HoldOf("me"));
        Assert.Equal(first, Request(3, Acquire, key: "key"));
    }

    [Fact]
    public void A_second_acquisition_is_given_back_alone()
    {
        var first = Assert.IsType<CommandResult.LockGranted>(Request(1, Acquire)).Hold;
        Request(2, Acquire);

        Withdraw(2);

        Assert.Equal((first.Token, 1), (Lock().HoldOf("me")!.Token, Lock().HoldOf("me")!.Count));
    }

    [Fact]
    public void A_lock_held_twice_is_given_back_after_one_release()
    {
        var hold = Assert.IsType<CommandResult.LockGranted>(Request(1, Acquire)).Hold;
        Request(2, Acquire);
        _replica.Apply(new LockRelease("lock", "me", hold.Token));

        Withdraw(1);

        Assert.Null(_replica.State.Locks.Get("lock")?.HoldOf("me"));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    public void A_request_whose_lock_was_released_is_forgotten_once_all_members_do_so(int version, int remembered)
    {
        _replica.Apply(new FormatRaise(version));
        var hold = Assert.IsType<CommandResult.LockGranted>(Request(1, Acquire)).Hold;
        _replica.Apply(new LockRelease("lock", "me", hold.Token));
        Assert.Equal(remembered, _replica.State.Grants.Count);
        Request(2, Acquire);

        Withdraw(1);

        Assert.Equal(1, Lock().HoldOf("me")!.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void More_than_was_held_is_given_back_and_the_token_that_the_owner_knows_is_valid_again(bool restored)
    {
        var shared = Assert.IsType<CommandResult.LockGranted>(Request(1, Acquire with { Mode = LockMode.Shared })).Hold;
        Assert.NotEqual(shared.Token, Assert.IsType<CommandResult.LockGranted>(Request(2, Acquire)).Hold.Token);
        _replica.Apply(Others with { Mode = LockMode.Shared });
        Restart(restored);

        Withdraw(2);

        Assert.Equal(shared, Lock().HoldOf("me"));
        Assert.NotNull(Lock().HoldOf("other"));
        Assert.Equal(new CommandResult.LockReleased(0), _replica.Apply(new LockRelease("lock", "me", shared.Token)));
    }

    [Fact]
    public void More_than_was_held_is_given_back_after_the_time_of_what_was_held()
    {
        Request(1, Acquire with { Mode = LockMode.Shared, TtlMs = 10 });
        Request(2, Acquire);
        _replica.Advance(20);

        Withdraw(2);

        Assert.Null(_replica.State.Locks.Get("lock")?.HoldOf("me"));
    }

    [Fact]
    public void What_was_given_back_is_forgotten_under_its_key_and_its_number()
    {
        var session = Assert.IsType<CommandResult.SessionOpened>(_replica.Apply(new Core.StateMachine.Sessions.SessionOpen(100_000, null))).Session.Id;
        var first = Assert.IsType<CommandResult.LockGranted>(Request(1, Acquire, "key", new SessionSequence(session, 1))).Hold;
        Withdraw(1);

        var again = Assert.IsType<CommandResult.LockGranted>(Request(2, Acquire, "key", new SessionSequence(session, 1))).Hold;

        Assert.True(again.Token > first.Token);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Messages_go_back_to_their_places_and_the_delivery_does_not_count(bool waits)
    {
        _replica.Apply(new QueueConfigure("queue", QueueSettings.Default with { MaxDeliveries = 1 }));
        if (!waits)
        {
            Enqueue("1", "2");
        }

        Request(1, Dequeue, key: "key");
        if (waits)
        {
            Enqueue("1", "2");
        }

        Assert.Equal(2, Queue().InFlight);

        Withdraw(1);

        Assert.Equal((2, 0, 0), (Queue().Ready, Queue().InFlight, Queue().Dead));
        var delivered = Assert.IsType<QueueResult.Delivered>(Request(2, Dequeue, key: "key")).Messages;
        Assert.Equal(["1", "2"], delivered.Select(message => System.Text.Encoding.UTF8.GetString(message.Body.Span)));
        Assert.All(delivered, message => Assert.Equal(1, message.Deliveries));
        StateInvariants.Check(_replica.State);
    }

    [Fact]
    public void Waiting_for_a_message_ends()
    {
        _replica.Apply(new QueueConfigure("queue", QueueSettings.Default));
        Request(1, Dequeue);

        Withdraw(1);
        Enqueue("1");

        Assert.Equal((1, 0), (Queue().Ready, Queue().InFlight));
    }

    [Fact]
    public void A_batch_gives_its_messages_back_and_is_not_carried_out_again()
    {
        _replica.Apply(new QueueConfigure("queue", QueueSettings.Default));
        Enqueue("1");
        var batch = new Batch([new KvPut("key", null, null, new byte[] { 1 }), Dequeue]);
        Request(1, batch, key: "key");

        Withdraw(1);
        var repeated = Assert.IsType<CommandResult.Batched>(Request(2, batch, key: "key")).Results;

        Assert.Equal(1, Queue().Ready);
        Assert.Equal(1, _replica.State.Kv.Get("key")!.Version);
        Assert.IsType<CommandResult.KvWritten>(repeated[0]);
        Assert.Single(Assert.IsType<QueueResult.Settled>(repeated[1]).Stale);
    }

    [Fact]
    public void A_candidate_stands_no_longer_unless_it_stood_before()
    {
        _replica.Apply(Campaign with { Candidate = "leader" });
        Request(1, Campaign);
        Withdraw(1);
        Assert.Null(_replica.State.Elections.Standing("election", "me"));

        Request(2, Campaign);
        Request(3, Campaign);
        Withdraw(3);
        Assert.NotNull(_replica.State.Elections.Standing("election", "me"));

        _replica.Apply(new ElectionResign("election", "me", null));
        Request(4, Campaign);
        Withdraw(2);
        Assert.NotNull(_replica.State.Elections.Standing("election", "me"));
        Withdraw(4);
        Assert.Null(_replica.State.Elections.Standing("election", "me"));
    }

    [Fact]
    public void What_is_remembered_of_requests_is_bounded_and_those_that_wait_are_never_forgotten()
    {
        _replica.Apply(Others);
        Request(1, Acquire);
        for (var number = 2; number < GrantTable.Kept + 100; number++)
        {
            Request(number, Acquire with { Name = $"lock{number % 100}" });
        }

        Assert.InRange(_replica.State.Grants.Count, 1, GrantTable.Kept);
        Withdraw(1);
        Assert.Empty(Lock().Waits);
    }

    [Fact]
    public void Requests_of_the_first_version_are_not_noted()
    {
        _replica.Append(EntryKind.Command, CommandCodec.Encode(new CommandEnvelope(new RequestId(Client, 1), Acquire)));

        Assert.Equal(0, _replica.State.Grants.Count);
        Withdraw(1);
        Assert.NotNull(Lock().HoldOf("me"));
    }

    private CommandResult Request(long number, Command command, string? key = null, SessionSequence? session = null)
    {
        var result = _replica.Append(
            EntryKind.Command, CommandCodec.Encode(new CommandEnvelope(new RequestId(Client, number), command, session, key, Withdrawable: true)));
        return result;
    }

    private void Withdraw(long number) => _replica.Apply(new RequestWithdraw([new RequestId(Client, number)]));

    private void Restart(bool restored) => _replica = restored ? _replica.Restarted() : _replica;

    private void Enqueue(params string[] bodies) => _replica.Apply(new QueueEnqueue(
        "queue", [.. bodies.Select(body => new NewMessage(System.Text.Encoding.UTF8.GetBytes(body), 4, 0, null, []))]));

    private LockState Lock() => _replica.State.Locks.Get("lock")!;

    private MessageQueue Queue() => _replica.State.Queues.Get("queue")!;
}
