using Quorate.Core.Clocks;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Node.Access;

namespace Quorate.Node.Tests.Access;

/// <summary>Callers that go away: their requests are withdrawn by number, until a leader has carried it out.</summary>
public sealed class WithdrawalTests : IAsyncDisposable
{
    private static readonly LockAcquire Acquire = new("lock", "me", LockMode.Exclusive, 100_000, 50_000, null);

    private readonly ScriptedLink _first = new("n1");
    private readonly ScriptedLink _second = new("n2");
    private readonly ClusterClient _client;
    private long _index;

    public WithdrawalTests()
    {
        _client = new ClusterClient([_first, _second], ScriptedLink.Options with { Timeout = TimeSpan.FromSeconds(30) });
        Lead(_first, term: 1);
    }

    public async ValueTask DisposeAsync() => await _client.DisposeAsync();

    [Fact]
    public async Task Request_given_up_before_it_is_committed_is_withdrawn_at_once_by_its_number()
    {
        var number = await GiveUpAsync(Acquire);

        Assert.Equal([number], Withdrawn(_first));
        Commit(_first, term: 1);
        Assert.Null(_client.Peek(state => state.Locks.Get("lock")?.HoldOf("me")));
        Assert.Equal(0, _client.PendingWrites);
    }

    [Fact]
    public async Task Requests_given_up_meanwhile_are_withdrawn_together()
    {
        await GiveUpAsync(Acquire);
        long[] others = [await GiveUpAsync(Acquire with { Owner = "you" }), await GiveUpAsync(Acquire with { Owner = "they" })];
        Assert.Equal(4, _first.Proposals.Count);

        Commit(_first, term: 1);

        Assert.Equal(others, Withdrawn(_first));
    }

    [Fact]
    public async Task Withdrawal_lost_with_its_leader_goes_to_the_next()
    {
        var number = await GiveUpAsync(Acquire);

        Lead(_second, term: 2);

        Assert.Equal([number], Withdrawn(_second));
        Assert.Single(_second.Proposals);
    }

    [Fact]
    public async Task Withdrawal_lost_with_a_connection_is_sent_again()
    {
        var link = new ScriptedLink("n1");
        await using var client = new ClusterClient(
            [link], ScriptedLink.Options with { Timeout = TimeSpan.FromMilliseconds(100) });
        Lead(link, term: 1, index: 1);
        await Assert.ThrowsAsync<NoQuorumException>(() => client.ExecuteAsync(Acquire, WriteOptions.None, CancellationToken.None));

        Eventually.True(() => link.Proposals.Count >= 3, "the withdrawal is sent again");

        Assert.Equal([link.Proposals[0].Number], Withdrawn(link));
    }

    [Fact]
    public async Task Answered_request_is_withdrawn_when_its_caller_is_found_gone()
    {
        var request = _client.RequestAsync(Acquire, WriteOptions.None, CancellationToken.None);
        Commit(_first, term: 1);
        var (result, number) = await request;
        Assert.IsType<CommandResult.LockGranted>(result);

        _client.Withdraw(number);
        Commit(_first, term: 1);

        Assert.Null(_client.Peek(state => state.Locks.Get("lock")?.HoldOf("me")));
    }

    [Fact]
    public async Task Write_that_gets_nothing_to_hold_is_not_withdrawn()
    {
        await GiveUpAsync(new KvPut("key", null, null, "1"u8.ToArray()));

        Assert.Single(_first.Proposals);
    }

    /// <returns>The number that the request has.</returns>
    private async Task<long> GiveUpAsync(Command command)
    {
        using var leave = new CancellationTokenSource();
        var request = _client.ExecuteAsync(command, WriteOptions.None, leave.Token);
        var number = _first.Proposals[^1].Number;
        await leave.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => request);
        return number;
    }

    /// <summary>Whom the last proposal withdraws.</summary>
    private static IEnumerable<long> Withdrawn(ScriptedLink link) =>
        Assert.IsType<RequestWithdraw>(CommandCodec.Decode(link.Proposals[^1].Command, out _).Command).Requests.Select(request => request.Number);

    private void Lead(ScriptedLink link, long term, long? index = null)
    {
        link.Lead(term);
        var at = index ?? ++_index;
        link.Deliver(new Entry(
            new Term(term), new LogIndex(at), HlcTimestamp.FromUnixMs(at), EntryKind.TermStart,
            RaftDataCodec.Encode(new TermStart(link.Id, ElectionCause.Timeout, [], 0))));
    }

    /// <summary>Everything proposed so far and not committed yet.</summary>
    private void Commit(ScriptedLink link, long term)
    {
        var proposals = link.Proposals.Skip((int)_index - 1).ToList();
        link.Deliver([.. proposals.Select(proposal => new Entry(
            new Term(term), new LogIndex(++_index), HlcTimestamp.FromUnixMs(_index), EntryKind.Command, proposal.Command))]);
    }
}
