using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Tests.Systems;

public sealed class LagJudgeTests
{
    /// <summary>A reader that is watched for ten minutes; paces are records a second.</summary>
    [Theory]
    [InlineData(0, 0, 0, 0, SystemStates.Ok, 0, null)]
    [InlineData(20, 10, 10, 1, SystemStates.Ok, 2, null)]
    [InlineData(20, 10, 10, 0, SystemStates.Ok, 2, null)]
    [InlineData(0, 10, 0, 0, SystemStates.Stopped, 600, null)]
    [InlineData(0, 10, 0, 2, SystemStates.Stalled, 600, null)]
    [InlineData(0, 10, 4, 2, SystemStates.Slow, 360, null)]
    [InlineData(9000, 10, 20, 2, SystemStates.CatchingUp, 300, 300.0)]
    public void Judge_ByPaces_SaysVerdictAndSeconds(long backlog, long written, long read, int members, string state, double seconds, double? caughtUp)
    {
        var last = Watch(members, second => [new(0, read * second, backlog + (written * second))]);

        Assert.Equal((state, seconds, caughtUp, false), (last.State, Math.Round(last.BehindSeconds), last.CaughtUpInSeconds, last.IsAtLeast));
    }

    [Fact]
    public void Judge_OnePartitionStuckSinceBefore_IsStalled_ForAtLeastAsLongAsItWasSeen() =>
        Assert.True(Watch(1, second => [new(0, second, second), new(1, 5, 9)]) is { State: SystemStates.Stalled, IsAtLeast: true, BehindSeconds: 600 });

    [Fact]
    public void Judge_AnOffsetThatMayBeAMarker_IsNoStall_AndHidesNone()
    {
        var marker = new SystemPosition(0, 1, 2) { Caveat = SystemCaveats.MayBeMarker };

        Assert.Equal(SystemStates.Unknown, Watch(1, _ => [marker]).State);
        Assert.Equal(SystemStates.Ok, Watch(1, second => [marker with { Position = second, End = second + 1 }]).State);
        Assert.Equal(SystemStates.Ok, Watch(0, second => [marker with { Position = second, End = second + 1 }]).State);
        Assert.Equal(SystemStates.Stalled, Watch(1, _ => [marker, new(1, 5, 9)]).State);
    }

    [Fact]
    public void Judge_TheFirstRecordOfAQuietTopic_IsNoAlarm() => Assert.Equal(SystemStates.Ok, Watch(1, second => [new(0, 0, second / 595)]).State);

    [Fact]
    public void Judge_AReaderPushedAlongByTrimming_HasStopped() => Assert.Equal(SystemStates.Stopped, Watch(0, second => [new(0, second, second + 100, Cursor: "0")]).State);

    [Fact]
    public void Judge_ARowThatWaitsForItsTurn_KeepsItsVerdict()
    {
        var (judge, row) = (new LagJudge(), new SystemLag("g", "group", SystemStates.Ok, "t", "records", 1, [new(0, 1, 2)]));

        Assert.Equal(judge.Judge([row], DateTimeOffset.UnixEpoch), judge.Judge([row], DateTimeOffset.UnixEpoch.AddMinutes(5)));
    }

    [Fact]
    public void Judge_ARowThatCouldNotBeReadAgain_IsUnknownInsteadOfStalled()
    {
        var (judge, row) = (new LagJudge(), new SystemLag("g", "group", SystemStates.Ok, "t", "records", 1, [new(0, 1, 2)]));
        var before = judge.Judge([row], DateTimeOffset.UnixEpoch)[0];

        var after = judge.Judge([row with { State = SystemStates.Unknown }], DateTimeOffset.UnixEpoch.AddMinutes(5))[0];

        Assert.Equal((SystemStates.Unknown, before.State), (after.State, after.LastState));
    }

    [Theory]
    [InlineData(true, 0.1, 0, 5)]
    [InlineData(false, 0.1, 0, 30)]
    [InlineData(true, 10, 0, 40)]
    [InlineData(true, 0, 3, 4)]
    [InlineData(true, 0, 5000, 30)]
    public void Pause_GrowsWhenNobodyLooks_WhenItHurts_AndWithFailures(bool isWatched, double busy, int failures, double seconds) =>
        Assert.Equal(seconds, SystemWatch.Pause(isWatched, TimeSpan.FromSeconds(busy), failures).TotalSeconds);

    private static SystemLag Watch(int members, Func<int, SystemPosition[]> at)
    {
        var judge = new LagJudge();
        return Enumerable.Sequence(0, 600, 5).Select(second => judge.Judge([new("g", "group", SystemStates.Ok, "t", "records", members, at(second))], DateTimeOffset.UnixEpoch.AddSeconds(second))).ToList()[^1][0];
    }
}
