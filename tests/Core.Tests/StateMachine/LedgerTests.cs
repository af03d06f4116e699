using System.Numerics;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.Tests.StateMachine;

public sealed class LedgerTests
{
    private const long MinuteMs = 60_000;

    private readonly Replica _replica = new();

    public LedgerTests()
    {
        _replica.Apply(new FormatRaise(FormatTable.Newest));
        _replica.Apply(new LedgerAccountPut("bank", IsIssuer: true, null));
        _replica.Apply(new LedgerAccountPut("a", IsIssuer: false, null));
        _replica.Apply(new LedgerAccountPut("b", IsIssuer: false, null));
        _replica.Apply(Move("fund", "bank", "a", 100));
    }

    private LedgerTable Ledger => _replica.State.Ledger;

    [Fact]
    public void Ledger_AnyWorkload_MovesWhatItReportsAndNothingElse()
    {
        var seen = new SortedSet<string>(StringComparer.Ordinal);
        void Check() => Properties.Hold(Scripts.Ledger, script =>
        {
            var replica = new Replica();
            var model = new Dictionary<string, BigInteger>();
            foreach (var step in script)
            {
                replica.Advance(step.PassMs);
                var (command, meter) = (step.Resolve(replica.State) ?? new KvRead(""), replica.State.Ledger.GetMeter(LedgerSteps.Metered));
                var result = replica.Apply(command);
                seen.Add(result is CommandResult.TransactionRefused refused ? $"refused {refused.Refusal.GetType().Name}" : result.GetType().Name);
                foreach (var part in PartsOf(result))
                {
                    var (from, to, amount) = part switch
                    {
                        LedgerResult.Transferred { Replayed: false, Transfer: var done } => (done.From, done.To, (BigInteger)done.PostedAmount),
                        CommandResult.KvWritten when meter is not null => (meter.Account, meter.To, (BigInteger)meter.PricePerByte * 10),
                        _ => ("", "", BigInteger.Zero),
                    };
                    model[from] = model.GetValueOrDefault(from) - amount;
                    model[to] = model.GetValueOrDefault(to) + amount;
                }

                Assert.All(model, each => Assert.Equal(each.Value, replica.State.Ledger.Get(each.Key)?.Balance ?? 0));
                Assert.All(
                    (result as CommandResult.TransactionDone)?.Results ?? [],
                    part => Assert.True(part is CommandResult.KvWritten or LedgerResult.Transferred, $"a transaction was applied with {part}"));
            }
        }, times: 100);

        Properties.Reach(
            seen,
            new HashSet<string>
            {
                "Transferred", "Linked", "TransactionDone", "InsufficientFunds", "Overflow", "IdReused", "NotPending", "ChargeFailed", "AccountInUse",
                "refused InsufficientFunds", "refused AlreadyApplied", "refused ChargeFailed",
            },
            Check);

        static IReadOnlyList<CommandResult> PartsOf(CommandResult result) => result switch
        {
            CommandResult.TransactionDone done => done.Results,
            LedgerResult.Linked linked => linked.Results,
            _ => [result],
        };
    }

    [Fact]
    public void Transfer_Repeated_HappensOnce_AlsoAfterARestart()
    {
        var restarted = _replica.Restarted();

        Assert.True(Assert.IsType<LedgerResult.Transferred>(restarted.Apply(Move("fund", "bank", "a", 100))).Replayed);
        Assert.All(
            [Move("fund", "bank", "a", 99), Move("fund", "bank", "b", 100), Move("fund", "b", "a", 100), Move("fund", "bank", "a", 100, ttlMs: 500)],
            other => Assert.Equal(new LedgerResult.IdReused("fund"), restarted.Apply(other)));
        Assert.Equal(100, restarted.State.Ledger.Get("a")!.Balance);
    }

    [Fact]
    public void Transfer_WithoutFunds_LeavesItsIdFree()
    {
        Assert.Equal(new LedgerResult.InsufficientFunds("t", "a", 101, 100), _replica.Apply(Move("t", "a", "b", 101)));

        _replica.Apply(Move("more", "bank", "a", 1));

        Assert.Equal(0, Assert.IsType<LedgerResult.Transferred>(_replica.Apply(Move("t", "a", "b", 101))).Available);
    }

    [Fact]
    public void Transfer_BeyondSixtyFourBits_IsRejected_AndReservationsCount()
    {
        Assert.IsType<LedgerResult.Transferred>(_replica.Apply(Move("most", "bank", "a", long.MaxValue - 100, ttlMs: 500)));

        Assert.Equal(new LedgerResult.Overflow("t", "a"), _replica.Apply(Move("t", "bank", "a", 1)));
        Assert.Equal(new LedgerResult.Overflow("t", "bank"), _replica.Apply(Move("t", "bank", "b", 2)));
        Assert.IsType<LedgerResult.Transferred>(_replica.Apply(new LedgerPost("most", "bank", null)));
        Assert.Equal((long.MaxValue, -long.MaxValue), (Ledger.Get("a")!.Balance, Ledger.Get("bank")!.Balance));
    }

    [Fact]
    public void Pending_Reserves_UntilItIsPostedInPart()
    {
        _replica.Apply(Move("p", "a", "b", 80, ttlMs: 500));
        Assert.Equal((100, 20, 80), (Ledger.Get("a")!.Balance, Ledger.Get("a")!.Available, Ledger.Get("b")!.PendingCredits));
        Assert.IsType<LedgerResult.InsufficientFunds>(_replica.Apply(Move("t", "a", "b", 21)));
        Assert.Equal(new LedgerResult.ExceedsReservation("p", 80), _replica.Apply(new LedgerPost("p", "a", 81)));
        Assert.Equal(new LedgerResult.TransferNotFound("p"), _replica.Apply(new LedgerPost("p", "b", 30)));

        _replica.Apply(new LedgerPost("p", "a", 30));

        Assert.True(Assert.IsType<LedgerResult.Transferred>(_replica.Apply(new LedgerPost("p", "a", 30))).Replayed);
        Assert.Equal(new LedgerResult.NotPending("p", TransferStatus.Posted), _replica.Apply(new LedgerPost("p", "a", 31)));
        Assert.Equal(new LedgerResult.NotPending("p", TransferStatus.Posted), _replica.Apply(new LedgerVoid("p", "a")));
        Assert.Equal((70, 30, 0), (Ledger.Get("a")!.Available, Ledger.Get("b")!.Balance, Ledger.Get("b")!.PendingCredits));
    }

    [Fact]
    public void Pending_ExpiresOnLeaseTime_AndARetryReportsIt()
    {
        _replica.Apply(Move("p", "a", "b", 80, ttlMs: 500), key: "retry");
        Assert.Equal(Ledger.GetTransfer("p")!.Until, _replica.State.NextDue);

        _replica.Advance(501);

        Assert.Equal(new LedgerResult.NotPending("p", TransferStatus.Expired), _replica.Apply(new LedgerPost("p", "a", null)));
        var retried = Assert.IsType<LedgerResult.Transferred>(_replica.Apply(Move("p", "a", "b", 80, ttlMs: 500), key: "retry"));
        Assert.Equal((TransferStatus.Expired, 100), (retried.Transfer.Status, Ledger.Get("a")!.Available));
    }

    [Fact]
    public void Link_AppliesAllOrNone_InOrder()
    {
        LedgerTransfer[] chain = [Move("1", "a", "b", 60), Move("2", "b", "bank", 60)];

        Assert.Equal(new LedgerResult.InsufficientFunds("3", "a", 41, 40), _replica.Apply(new LedgerLink([.. chain, Move("3", "a", "b", 41)])));
        Assert.Null(Ledger.GetTransfer("1"));
        Assert.IsType<LedgerResult.Linked>(_replica.Apply(new LedgerLink(chain)));
        Assert.All(Assert.IsType<LedgerResult.Linked>(_replica.Apply(new LedgerLink(chain))).Results, result => Assert.True(result.Replayed));
        Assert.Equal(new LedgerResult.AlreadyApplied("2"), _replica.Apply(new LedgerLink([Move("4", "a", "b", 1), chain[1]])));
        Assert.Equal(40, Ledger.Get("a")!.Balance);
    }

    [Fact]
    public void Transaction_ThatRepeatsATransfer_HasNoOtherEffect()
    {
        static Transaction Buy(string key) => new([], [new KvPut(key, null, null, new byte[1]), Move("order", "a", "b", 10)], []);

        Assert.IsType<CommandResult.TransactionDone>(_replica.Apply(Buy("first")));

        Assert.Equal(new CommandResult.TransactionRefused(true, 1, new LedgerResult.AlreadyApplied("order")), _replica.Apply(Buy("second")));
        Assert.Null(_replica.State.Kv.Get("second"));
    }

    [Fact]
    public void Id_IsRememberedForSevenDays()
    {
        _replica.Advance(LedgerJournal.KeptMs - 1);
        _replica.Clock();
        Assert.NotNull(Ledger.GetTransfer("fund"));

        _replica.Advance(2);
        _replica.Clock();

        Assert.Equal((null, false), (Ledger.GetTransfer("fund"), Ledger.Journal.IsShortened));
        Assert.Empty(Ledger.Journal.Statement(Ledger.Get("a")!));
    }

    [Fact]
    public void Journal_NearTheQuota_EvictsTheOldest_AndPendingTransfersCanStillFinish()
    {
        _replica.Apply(Move("p", "a", "b", 5, ttlMs: MinuteMs));
        _replica.Apply(new QuotaSet(50_000));
        for (var i = 0; i < 600; i++)
        {
            Assert.IsType<LedgerResult.Transferred>(_replica.Apply(Move($"t{i}", "bank", "b", 1)));
        }

        Assert.Equal((null, true), (Ledger.GetTransfer("t0"), _replica.Restarted().State.Ledger.Journal.IsShortened));
        _replica.Apply(new QuotaSet(1000));
        Assert.IsType<CommandResult.QuotaExceeded>(_replica.Apply(Move("new", "bank", "b", 1)));
        Assert.IsType<LedgerResult.Transferred>(_replica.Apply(new LedgerPost("p", "a", null)));
    }

    [Fact]
    public void FrozenState_IsUnchanged_WhileTheJournalGrowsAndEvictsPages()
    {
        _replica.Apply(new QuotaSet(100_000));
        var frozen = new List<(FrozenState State, string Hash)>();
        for (var i = 0; i < 2000; i++)
        {
            _replica.Apply(Move($"t{i}", "bank", i % 2 == 0 ? "a" : "b", 1));
            if (i % 150 == 0)
            {
                frozen.Add((_replica.State.Freeze(), _replica.Restarted().State.Freeze().Hash()));
            }
        }

        Assert.All(frozen, each => Assert.Equal(each.Hash, each.State.Hash()));
        var kept = Ledger.Journal.Count;
        Assert.InRange(kept, 100, 1000);
        Assert.All(Enumerable.Range(0, 2000), i => Assert.Equal(i >= 2000 - kept ? $"t{i}" : null, Ledger.GetTransfer($"t{i}")?.Id));
    }

    [Fact]
    public void Spend_IsKeptByMinuteHourAndDay_InBoundedSpace()
    {
        const int Steps = 6000;
        var spent = new List<long>();
        for (var i = 0; i < Steps; i++)
        {
            _replica.Advance(i < Steps - 200 ? 11 * MinuteMs : MinuteMs / 2);
            _replica.Apply(Move($"t{i}", "bank", "b", 1));
            spent.Add(_replica.State.Time.UnixMs / MinuteMs);
        }

        var history = Ledger.Get("bank")!.Spend;
        Assert.InRange(history.Earlier.Count, 1, SpendHistory.KeptMinutes + SpendHistory.KeptHours + SpendHistory.KeptDays);
        foreach (var (minutes, count) in ((int, int)[])[(1, 60), (60, 48), (1440, 30)])
        {
            Assert.All(
                history.Buckets(_replica.State.Time.UnixMs, minutes, count),
                bucket => Assert.Equal(spent.Count(minute => minute >= bucket.Minute && minute < bucket.Minute + minutes), bucket.Amount));
        }
    }

    [Fact]
    public void Account_IsLow_AtATenthOfItsPeak_OrBelowItsOwnThreshold()
    {
        _replica.Apply(Move("1", "a", "bank", 89));
        Assert.Empty(Ledger.Low);
        _replica.Apply(Move("2", "a", "bank", 1));
        Assert.Equal(["a"], Ledger.Low.Select(account => account.Name));

        _replica.Apply(new LedgerAccountPut("a", null, LowBalance: 0));
        _replica.Apply(new LedgerAccountPut("b", null, LowBalance: 1));

        Assert.Equal(["b"], _replica.Restarted().State.Ledger.Low.Select(account => account.Name));
    }

    [Fact]
    public void UnusedLedger_AddsNothingToASnapshot_AndItsCommandsNeedFormatSeven()
    {
        var replica = new Replica();
        replica.Apply(new FormatRaise(6));

        Assert.Equal(new CommandResult.FormatTooNew(7, 6), replica.Apply(new LedgerAccountPut("a", null, null)));
        Assert.Equal(new CommandResult.FormatTooNew(7, 6), replica.Apply(new Transaction([], [Move("t", "a", "b", 1)], [])));
        Assert.Empty(replica.State.Ledger.Freeze());
        Assert.Equal(0, replica.State.Ledger.Size);
    }

    private static LedgerTransfer Move(string id, string from, string to, long amount, long? ttlMs = null) => new(id, from, to, amount, ttlMs, Memo: null);
}
