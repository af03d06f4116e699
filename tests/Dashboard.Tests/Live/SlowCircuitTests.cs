using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Dashboard.Hosting;
using Quorate.Dashboard.Live;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Live;

/// <summary>A circuit that renders more slowly than updates arrive must not collect a backlog of them.</summary>
public sealed class SlowCircuitTests
{
    private readonly TaskCompletionSource _busy = new();
    private readonly BrowserTab _tab = new();
    private int _drains;

    public SlowCircuitTests() => _tab.DrainAsync = () =>
    {
        Interlocked.Increment(ref _drains);
        return _busy.Task;
    };

    [Fact]
    public async Task Ticker_SkipsBeats_UntilTheCircuitHasCaughtUp()
    {
        var time = new FakeTimers();
        using var ticker = new Ticker(time, _tab);
        var beats = 0;
        ticker.Ticked += () => beats++;
        ticker.Start();

        time.Fire(null);
        time.Fire(null);
        Assert.Equal(1, beats);

        _busy.SetResult();
        await Eventually.HoldsAsync(() =>
        {
            time.Fire(null);
            return beats == 2;
        });
    }

    [Fact]
    public async Task Feed_JoinsItsMessages_UntilTheCircuitHasCaughtUp()
    {
        var time = new SettableClock();
        var feed = new FakeLiveFeed(time);
        await using var live = new LiveState(new TabFeed(feed, _tab, time), time, NullLogger<LiveState>.Instance);
        live.Start();
        feed.Snapshot(Topics.Locks, new LocksPayload([], [], 1));
        await Eventually.HoldsAsync(() => _drains == 1);
        var shown = live.Freshness(Topics.Locks).Version;

        feed.Snapshot(Topics.Locks, new LocksPayload([], [], 2));
        await Eventually.HoldsAsync(() => feed.IsDrained);
        Assert.False(live.IsIdle);

        _busy.SetResult();
        await Eventually.HoldsAsync(() => live.Freshness(Topics.Locks).Version > shown);
    }

    [Fact]
    public void FreshRead_OfAnOldPoll_IsStale_UntilItsPartIsGone()
    {
        var time = new SettableClock();
        var page = new ReadAges(time);
        var part = page.Add();
        part.PolledAt = time.Now.AddSeconds(-5);
        Assert.Null(page.StaleAge);

        time.Now += TimeSpan.FromSeconds(40);
        part.Succeed(part.BeginRead());
        Assert.Equal(TimeSpan.FromSeconds(45), page.StaleAge);

        part.Dispose();
        Assert.Null(page.StaleAge);
    }

    private sealed class FakeTimers : TimeProvider
    {
        public TimerCallback Fire { get; private set; } = null!;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Fire = callback;
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }
}
