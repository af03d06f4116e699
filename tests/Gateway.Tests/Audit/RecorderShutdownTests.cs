using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Security.Audit;

namespace Quorate.Gateway.Tests.Audit;

[Trait("Category", "Slow")]
public sealed class RecorderShutdownTests
{
    [Fact]
    public async Task Stop_AfterTheShutdownTimeout_WaitsForTheWriteInProgress()
    {
        var clock = new StallingClock();
        await using var gateway = await ClusterFixture.StartAsync(UseClock, "--Auth:Mode=Tokens");
        await clock.StallNextCallAsync().WaitAsync(Eventually.Deadline);

        var stopping = gateway.Service<AuditRecorder>().StopAsync(new CancellationToken(canceled: true));
        var hasWrittenConcurrently = stopping.IsCompleted;
        clock.Resume();
        await stopping;

        Assert.False(hasWrittenConcurrently);

        void UseClock(IServiceCollection services) =>
            services.AddSingleton(provider => ActivatorUtilities.CreateInstance<AuditRecorder>(provider, clock));
    }

    /// <summary>After its start, the recorder reads the clock only while it writes.</summary>
    private sealed class StallingClock : TimeProvider
    {
        private readonly TaskCompletionSource _resumed = new();
        private TaskCompletionSource? _stalled;

        public Task StallNextCallAsync()
        {
            var stalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _stalled = stalled;
            return stalled.Task;
        }

        public void Resume() => _resumed.SetResult();

        public override DateTimeOffset GetUtcNow()
        {
            var stalled = Interlocked.Exchange(ref _stalled, null);
            if (stalled is not null)
            {
                stalled.SetResult();
                _resumed.Task.Wait();
            }

            return base.GetUtcNow();
        }
    }
}
