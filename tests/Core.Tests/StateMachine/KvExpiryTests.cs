using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Cache;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;

namespace Quorate.Core.Tests.StateMachine;

public sealed class KvExpiryTests
{
    private static readonly KvPut Put = new("k", null, null, "1"u8.ToArray());

    private readonly Replica _replica = new();

    [Theory]
    [InlineData(0, 0)]
    [InlineData(-50, 0)]
    [InlineData(5000, 5000)]
    public void Put_WithTheExpiryThatWasRead_KeepsItExactly(long offsetMs, long movedMs)
    {
        var cached = new CachePut("k", null, Put.Value);
        _replica.Apply(new FormatRaise(8));
        _replica.Apply(new Batch([Put with { TtlMs = 60_000 }, cached with { TtlMs = 60_000 }]));
        var end = _replica.State.Kv.Get("k")!.ExpiresAt!.Value;
        var atMs = _replica.State.Calendar.At(end).UnixMs + offsetMs;
        _replica.Advance(20_000);

        _replica.Apply(new Batch([Put with { ExpiresAtMs = atMs }, cached with { ExpiresAtMs = atMs }]));

        Assert.Equal(2, _replica.State.Kv.Get("k")!.Version);
        Assert.Equal(end.Ms + movedMs, _replica.State.Kv.Get("k")!.ExpiresAt?.Ms);
        Assert.Equal(end.Ms + movedMs, _replica.State.Cache.Get("k")!.ExpiresAt?.Ms);
    }

    [Theory]
    [InlineData(long.MinValue, KvChange.Expired)]
    [InlineData(long.MaxValue, KvChange.Put)]
    public void Put_WithAnExtremeExpiry_DoesNotOverflow(long atMs, KvChange latest)
    {
        _replica.Apply(new FormatRaise(8));
        _replica.Apply(Put with { ExpiresAtMs = atMs });
        _replica.Advance(10_000);
        _replica.Clock();

        Assert.Equal(latest, _replica.State.Kv.History("k")[0].Change);
    }

    [Fact]
    public void History_RecordsWhatWasPermanent_FromFormat8_AlsoInSnapshots()
    {
        _replica.Apply(new FormatRaise(7));
        _replica.Apply(Put);
        _replica.Apply(Put);
        Assert.IsType<CommandResult.FormatTooNew>(_replica.Apply(Put with { ExpiresAtMs = 1 }));
        _replica.Apply(new FormatRaise(8));
        _replica.Apply(Put with { TtlMs = 60_000 });
        _replica.Apply(new KvDelete("k", null));

        var restarted = _replica.Restarted().State;

        Assert.Equal([null, false, true, null], restarted.Kv.History("k").Select(revision => revision.IsPermanent));
        Assert.Equal(_replica.State.Freeze().Hash(), restarted.Freeze().Hash());
    }
}
