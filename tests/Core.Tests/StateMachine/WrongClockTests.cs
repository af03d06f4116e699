using Quorate.Core.Clocks;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Cache;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>The clocks of all nodes are a year ahead for a while. Every entry is applied after a restart.</summary>
public sealed class WrongClockTests
{
    private const long DayMs = 86_400_000;
    private const long YearMs = 365 * DayMs;

    private ClusterState _state = new();
    private long _nowMs = 10 * YearMs;
    private long _aheadMs;

    public WrongClockTests() => Apply(new FormatRaise(11));

    [Fact]
    public void RetentionClock_WhateverTheWallClockDoes_DeletesNeitherEarlyNorMuchLate()
    {
        const long Kept = 50;
        var random = new Random(1);
        var clock = RetentionClock.At(0);
        var offset = 0L;
        List<long> stamps = [0];
        for (var now = 1; now < 5000; now++)
        {
            if (now < 4800 && random.Next(40) == 0)
            {
                offset = random.Next(-1000, 1000);
            }

            stamps.Add(now + offset);
            clock = clock.Advance(stamps[^1], elapsedMs: 1, Kept);
            Assert.All(stamps.TakeLast((int)Kept), stamp => Assert.True(stamp > clock.NowMs - Kept));
        }

        Assert.Equal(stamps[^1], clock.NowMs);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(YearMs)]
    public void Tombstones_OutlastTheWrongClock_AndExpireAtTheirTrueAge(long remainingErrorMs)
    {
        Apply(new RegionConfigure(new RegionSettings("eu", ["eu", "us"], "eu")));
        Apply(new CollectionCreate("c", ConflictStrategy.LastWriterWins));
        Put("k");
        Apply(new DocumentDelete("c", "k", null, "eu"));
        var horizon = _state.Documents.Changes.HorizonOf("c");

        _aheadMs = YearMs;
        Pass(30_000);
        _aheadMs = remainingErrorMs;
        Pass(9 * DayMs);

        Assert.Equal(1, _state.Regions.Deletions);
        Assert.Equal(horizon, _state.Documents.Changes.HorizonOf("c"));
        Pass(DayMs);
        Assert.Equal(0, _state.Regions.Deletions);
        Assert.NotEqual(horizon, _state.Documents.Changes.HorizonOf("c"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Documents_ReturnToTheTrueTime_UnlessOneWasWrittenAhead(bool wasWritten)
    {
        Apply(new CollectionCreate("c", ConflictStrategy.LastWriterWins));
        _aheadMs = YearMs;
        Pass(30_000);
        var wrong = wasWritten ? Put("k") : HlcTimestamp.Zero;

        _aheadMs = 0;
        Pass(1000);

        Assert.True(Put("k") > wrong);
        Assert.Equal(wasWritten, Put("k").UnixMs > _nowMs);
        Apply(new CollectionDrop("c"));
        Assert.Null(_state.Documents.Get("c"));
    }

    [Fact]
    public void CacheStamps_KeepGrowing_WhenTheTimeGoesBack()
    {
        _aheadMs = YearMs;
        var wrong = (CommandResult.CacheWritten)Apply(new CachePut("k", null, "1"u8.ToArray()));

        _aheadMs = 0;
        var written = (CommandResult.CacheWritten)Apply(new CachePut("k", null, "2"u8.ToArray()));
        var deleted = (CommandResult.CacheDeleted)Apply(new CacheDelete("k"));

        Assert.Equal(_nowMs, _state.Time.UnixMs);
        Assert.True(wrong.Stamp < written.Stamp && written.Stamp < deleted.Stamp);
    }

    [Fact]
    public void Message_ThatWasEnqueuedAhead_IsDatedAtTheCorrection()
    {
        NewMessage[] message = [new("1"u8.ToArray(), 0, 0, null, [])];
        Apply(new QueueConfigure("old", QueueSettings.Default));
        Apply(new QueueConfigure("new", QueueSettings.Default));
        Apply(new QueueEnqueue("old", message));
        var enqueuedAt = _state.Time;
        _aheadMs = YearMs;
        Apply(new QueueEnqueue("new", message));

        _aheadMs = 0;
        Pass(30_000);

        Assert.Equal(_state.Time, _state.Queues.Get("new")!.OldestEnqueuedAt);
        Assert.Equal(enqueuedAt, _state.Queues.Get("old")!.OldestEnqueuedAt);
    }

    private HlcTimestamp Put(string key)
    {
        Apply(new DocumentPut("c", key, null, "eu", "1"u8.ToArray()));
        return _state.Documents.Get("c")!.Get(key)!.ModifiedAt;
    }

    private void Pass(long ms)
    {
        _nowMs += ms;
        Append(EntryKind.Clock, default);
    }

    private CommandResult Apply(Command command) =>
        Append(EntryKind.Command, CommandCodec.Encode(new CommandEnvelope(default, command)));

    private CommandResult Append(EntryKind kind, ReadOnlyMemory<byte> data)
    {
        _nowMs++;
        _state = StateSnapshot.Read(_state.Freeze().Records());
        var time = HlcTimestamp.FromUnixMs(_nowMs + _aheadMs);
        var entry =
            new Entry(new(1), _state.AppliedIndex.Next, time, kind, data) { OwnLease = LeaseTime.FromMs(_nowMs) };
        return _state.Apply(entry, [], out _);
    }
}
