using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>A fence that names an election is valid only during the term with its token.</summary>
public sealed class TermFenceTests
{
    private const string Name = "scheduler";
    private const long TtlMs = 1000;

    private static readonly LockAcquire Acquire = new(Name, "ada", LockMode.Exclusive, TtlMs, 0, null);

    private readonly Replica _replica = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Write_IsAppliedDuringTheTerm_AndRejectedAfterIt(bool resigns)
    {
        _replica.Apply(new FormatRaise(9));
        _replica.Apply(Campaign("ada"));
        var first = TermToken;
        Assert.IsType<CommandResult.KvWritten>(Put(first));

        if (resigns)
        {
            _replica.Apply(new ElectionResign(Name, "ada", null));
        }
        else
        {
            _replica.Advance(10 * TtlMs);
        }

        Assert.Equal(new CommandResult.FenceStale(Name, first, null), Put(first));
        _replica.Apply(Campaign("bo"));
        Assert.Equal(new CommandResult.FenceStale(Name, first, TermToken), Put(first));
        Assert.IsType<CommandResult.KvWritten>(Put(TermToken));
    }

    [Fact]
    public void Write_BeforeFormat9_IsRejectedAsEarlierVersionsDo()
    {
        _replica.Apply(new FormatRaise(8));
        _replica.Apply(Campaign("ada"));

        Assert.Equal(new CommandResult.FenceStale(Name, TermToken, null), Put(TermToken));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LockAndElection_GrantedInOneEntry_DoNotValidateEachOthersFence(bool isLockFirst)
    {
        _replica.Apply(new FormatRaise(9));
        Command[] commands = [Acquire, Campaign("ada")];
        _replica.Apply(new Batch(isLockFirst ? commands : [commands[1], commands[0]]));
        var term = TermToken;

        _replica.Apply(new ElectionResign(Name, "ada", null));

        Assert.IsType<CommandResult.FenceStale>(Put(term));
        Assert.IsType<CommandResult.KvWritten>(Put(_replica.State.Locks.Get(Name)!.NewestToken));
    }

    private long TermToken => _replica.State.Elections.Get(Name)!.Leader!.Token;

    private static ElectionCampaign Campaign(string candidate) => new(Name, candidate, default, TtlMs, null);

    private CommandResult Put(long token) =>
        _replica.Apply(new KvPut("key", null, null, "1"u8.ToArray()), fence: new Fence(Name, token));
}
