using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The load that a gateway puts on a system follows the injected clock. The deadline of a request does not.</summary>
public sealed class BudgetTests
{
    private readonly ManualClock _clock = new();

    [Fact]
    public void Requests_BeyondABurstOf60_PassInOrder_At20ASecond()
    {
        var rate = new RequestRate(_clock);
        _clock.Advance(TimeSpan.FromHours(1));

        var requests = Enumerable.Range(0, 100).Select(_ => rate.WaitAsync(default)).ToList();

        AssertPassed(60, afterMs: 249);
        AssertPassed(65, afterMs: 1);
        AssertPassed(85, afterMs: 1000);
        AssertPassed(100, afterMs: 750);
        Assert.False(rate.WaitAsync(default).IsCompleted);

        void AssertPassed(int count, int afterMs)
        {
            _clock.Advance(TimeSpan.FromMilliseconds(afterMs));
            Assert.Equal(requests.Select((_, index) => index < count), requests.Select(request => request.IsCompleted));
        }
    }

    [Fact]
    public async Task Request_WaitsForTheBudget_AndAJumpDoesNotExpireIt()
    {
        var budget = new Budget(_clock, default);
        var sent = new TaskCompletionSource<CancellationToken>();
        var reply = new TaskCompletionSource<string>();
        for (var i = 0; i < 60; i++)
        {
            await budget.AskAsync("PING", _ => Task.FromResult(true), timeout: Eventually.Deadline);
        }

        var request = budget.AskAsync("GET", SendAsync, timeout: Eventually.Deadline);
        Assert.Equal(60, budget.Commands);
        _clock.Advance(TimeSpan.FromMilliseconds(250));
        var limit = await sent.Task.WaitAsync(Eventually.Deadline);
        _clock.Advance(TimeSpan.FromHours(1));
        Assert.False(limit.IsCancellationRequested);
        reply.SetResult("value");

        Assert.Equal("value", await request);

        Task<string> SendAsync(CancellationToken cancel)
        {
            sent.SetResult(cancel);
            return reply.Task;
        }
    }

    [Fact]
    public async Task System_IsPolledEvery30Seconds_AndEvery5WhileItIsWatched()
    {
        var monitor = new CountingMonitor();
        await using var watch = new SystemWatch("s", "redis", "", [], isKept: false, _ => new(monitor), _clock);
        watch.Start(() => { });

        await AwaitPauseAsync(seconds: 30, polls: 1);
        _clock.Advance(TimeSpan.FromSeconds(31));
        await AwaitPauseAsync(seconds: 30, polls: 2);
        await watch.LookAsync();
        await AwaitPauseAsync(seconds: 5, polls: 2);
        _clock.Advance(TimeSpan.FromSeconds(6));
        await AwaitPauseAsync(seconds: 5, polls: 3);

        async Task AwaitPauseAsync(int seconds, int polls)
        {
            await Eventually.HoldsAsync(() => _clock.IsAwaited(left => (int)left.TotalSeconds == seconds));
            Assert.Equal(polls, monitor.Polls);
        }
    }

    private sealed class CountingMonitor : ISystemMonitor
    {
        public int Polls { get; private set; }

        public Task ReadAsync(Reading reading)
        {
            Polls++;
            return Task.CompletedTask;
        }
    }
}
