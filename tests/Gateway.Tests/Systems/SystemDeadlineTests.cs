using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Api.Problems;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Deadlines hold against a fake client library that blocks its thread and ignores cancellation.</summary>
[Trait("Category", "Slow")]
public sealed class SystemDeadlineTests : IDisposable
{
    private readonly HangingSystem _system = new();

    public void Dispose() => _system.Responds.Set();

    [Fact]
    public async Task Request_ThatBlocks_TimesOut()
    {
        var budget = new Budget(TimeProvider.System, default);

        var asked = budget.AskAsync("INFO", _ => _system.CallAsync(), timeout: TimeSpan.FromMilliseconds(100));

        var failure = await Assert.ThrowsAsync<SystemFailure>(() => asked.WaitAsync(Eventually.Deadline));
        Assert.Equal(new("INFO", Budget.TimedOut) { Kind = FailureKinds.TimedOut }, failure.Gap);
    }

    [Fact]
    public async Task Poll_ThatIsOverdue_IsDown_AndShutdownWaitsNeitherForItNorForARequest()
    {
        var watch = new SystemWatch("s", "redis", "", [], isKept: false, budget => new(_system, budget), TimeProvider.System)
        {
            Grace = TimeSpan.FromMilliseconds(50),
        };
        _system.Responds.Set();
        watch.Start(() => { });
        await Eventually.HoldsAsync(() => watch.View.Freshness == SystemFreshness.Live);

        _system.Responds.Reset();
        watch.Refresh();
        await Eventually.HoldsAsync(() => watch.View is { Freshness: SystemFreshness.Down, Gaps: [{ Why: "The poll is overdue." }] });
        var request = watch.UseAsync(system => system.Get<Budget>().AskAsync("GET", _ => _system.CallAsync(), timeout: TimeSpan.FromHours(1)), CancellationToken.None);

        await watch.DisposeAsync().AsTask().WaitAsync(Eventually.Deadline);
        await Assert.ThrowsAsync<RefusedRequestException>(() => request.WaitAsync(Eventually.Deadline));
    }

    private sealed class HangingSystem : ISystemMonitor, IDisposable
    {
        public ManualResetEventSlim Responds { get; } = new();

        public Task<bool> CallAsync() => Task.FromResult(Responds.Wait(Eventually.Deadline * 2));

        public Task ReadAsync(Reading reading) => CallAsync();

        public void Dispose() => CallAsync();
    }
}
