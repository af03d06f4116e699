using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>
/// Lets a test advance a gateway's polls, alert rounds and notification delays instead of waiting for them. Request budgets never
/// delay a request. The cluster, the delays of rules and all deadlines keep real time, so a jump fails no request in flight.
/// </summary>
/// <remarks>
/// The delay that groups notifications passes too. A test that asserts a group must first wait until all its alerts exist.
/// </remarks>
internal sealed class GatewayTime
{
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RealRound = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan BudgetRefill = TimeSpan.FromMilliseconds(250);

    private readonly FastClock _rounds = new();

    /// <summary>The clock of the attached systems.</summary>
    public FastClock Systems { get; } = WithoutBudgetWaits();

    /// <summary>Creates a clock that skips the wait for the next refill of a request budget.</summary>
    public static FastClock WithoutBudgetWaits() => new() { LongestSkippedPause = BudgetRefill };

    /// <summary>Creates the budget of a system that no gateway attaches. It has a fixture's long deadlines.</summary>
    public static Budget CreateBudget(CancellationToken stop = default) =>
        new(WithoutBudgetWaits(), stop) { Deadlines = new() { MinimumMs = TestTiming.MinDeadlineMs } };

    /// <summary>
    /// Pass this to <see cref="ClusterFixture"/>. It applies to the first region, and to the alert round of all regions.
    /// </summary>
    public void Register(IServiceCollection services)
    {
        Use<SystemSet>(Systems);
        Use<MonitoringFaults>(_rounds);
        Use<JobErrorRecorder>(new AheadClock(_rounds, timers: _rounds));
        Use<AlertSender>(new AheadClock(_rounds, timers: TimeProvider.System));

        void Use<TService>(TimeProvider time)
            where TService : class =>
                services.AddSingleton(provider => ActivatorUtilities.CreateInstance<TService>(provider, time));
    }

    /// <summary>Starts the next alert round without waiting for it.</summary>
    public void AdvanceRound() => _rounds.Advance(Round);

    /// <summary>Advances polls and rounds until the condition holds.</summary>
    public Task UntilAsync(Func<bool> condition) => UntilAsync(Eventually.HoldsAsync(condition));

    /// <inheritdoc cref="UntilAsync(Func{bool})"/>
    public Task UntilAsync(Func<Task<bool>> condition) => UntilAsync(Eventually.HoldsAsync(condition));

    /// <summary>Advances polls and rounds until a wait has ended. The wait must have its own deadline.</summary>
    public async Task UntilAsync(Task wait)
    {
        while (!wait.IsCompleted)
        {
            Systems.Advance(Round);
            AdvanceRound();
            await Task.WhenAny(wait, Task.Delay(RealRound));
        }

        await wait;
    }

    /// <summary>Runs a step that relies on the pace of requests and scans.</summary>
    public async Task<T> WithRealPausesAsync<T>(Func<Task<T>> step)
    {
        Systems.LongestSkippedPause = TimeSpan.Zero;
        try
        {
            return await step();
        }
        finally
        {
            Systems.LongestSkippedPause = BudgetRefill;
        }
    }

    /// <summary>Its time of day includes the jumps of another clock.</summary>
    private sealed class AheadClock(FastClock jumps, TimeProvider timers) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + jumps.Skipped;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            timers.CreateTimer(callback, state, dueTime, period);
    }
}
