using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.Tests.StateMachine;

public sealed class LedgerMeteringTests
{
    private readonly Replica _replica = new();

    public LedgerMeteringTests()
    {
        _replica.Apply(new FormatRaise(FormatTable.Newest));
        _replica.Apply(new LedgerAccountPut("bank", IsIssuer: true, null));
        _replica.Apply(new LedgerAccountPut("a", IsIssuer: false, null));
        _replica.Apply(new LedgerTransfer("fund", "bank", "a", 100, null, null));
        _replica.Apply(new LedgerMeterPut("m/", "a", "bank", PricePerByte: 2, MeteredAreas.Keys));
    }

    private LedgerTable Ledger => _replica.State.Ledger;

    private long Balance => Ledger.Get("a")!.Balance;

    [Fact]
    public void Write_IsChargedForKeyAndValue_OnlyIfItSucceeds()
    {
        _replica.Apply(Put("m/é", 6), key: "retry");
        _replica.Apply(Put("m/é", 6), key: "retry");
        _replica.Apply(Put("m/é", 6) with { Expected = 0 });
        _replica.Apply(Put("other", 6));

        Assert.Equal(80, Balance);
        Assert.Equal((10, 20), (Ledger.GetMeter("m/")!.Bytes, Ledger.GetMeter("m/")!.Charged));
        Assert.Equal(new LedgerResult.ChargeFailed("m/", "a", 41), _replica.Apply(Put("m/k", 38)));
        Assert.Null(_replica.State.Kv.Get("m/k"));
    }

    [Fact]
    public void Transaction_PaysForAllItsWrites_AndABatchForEach()
    {
        Command[] writes = [Put("m/1", 27), Put("m/2", 27)];

        var refused = _replica.Apply(new Transaction([], writes, []));
        Assert.Equal(new CommandResult.TransactionRefused(true, 1, new LedgerResult.ChargeFailed("m/", "a", 30)), refused);
        Assert.Equal((100, 0), (Balance, _replica.State.Kv.Count));

        _replica.Apply(new Batch(writes));
        Assert.Equal((40, 1), (Balance, _replica.State.Kv.Count));

        var funded = _replica.Apply(new Transaction([], [new LedgerTransfer("more", "bank", "a", 80, null, null), .. writes], []));
        Assert.IsType<CommandResult.TransactionDone>(funded);
        Assert.Equal(0, Balance);
    }

    [Fact]
    public void LongestPrefix_ThatCoversTheArea_Applies()
    {
        _replica.Apply(new LedgerMeterPut("m/cheap/", "a", "bank", PricePerByte: 1, MeteredAreas.Keys));
        _replica.Apply(new LedgerMeterPut("m/cheap/q", "a", "bank", PricePerByte: 9, MeteredAreas.Queues));
        var restarted = _replica.Restarted();

        restarted.Apply(Put("m/cheap/q", 1));
        restarted.Apply(new LedgerMeterDelete("m/cheap/"));
        restarted.Apply(Put("m/cheap/q", 1));

        Assert.Equal(100 - 10 - 20, restarted.State.Ledger.Get("a")!.Balance);
    }

    [Fact]
    public void Statement_ShowsChargesBetweenTransfers_FromAnyPosition()
    {
        _replica.Apply(Put("m/1", 2));
        _replica.Apply(Put("m/2", 2));
        _replica.Apply(new LedgerTransfer("more", "bank", "a", 7, null, null));
        _replica.Apply(Put("m/3", 1));

        var lines = Ledger.Journal.Statement(Ledger.Get("a")!).ToList();

        Assert.Equal(
            [(null, -8, 79), ("more", 7, 87), (null, -20, 80), ("fund", 100, 100)], lines.Select(line => (line.Transfer?.Id, line.Change, line.Balance)));
        Assert.All(lines, (line, i) => Assert.Equal(lines.Skip(i + 1), Ledger.Journal.Statement(Ledger.Get("a")!, line.Position)));
    }

    private static KvPut Put(string key, int bytes) => new(key, null, null, new byte[bytes]);
}
