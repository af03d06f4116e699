namespace Quorate.Client.Tests;

/// <summary>One leader at a time, over each backend.</summary>
[Collection(BackendCollection.Name)]
public sealed class LeaderElectorTests(BackendServers servers)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static readonly LeaderElectorOptions Options = new() { Ttl = TimeSpan.FromMinutes(9), RetryInterval = TimeSpan.FromMilliseconds(20) };

    private readonly ManualClock _clock = new();
    private readonly string _lock = $"leader-{Guid.NewGuid():N}";

    public static TheoryData<string> Backends => BackendServers.All;

    [Theory, MemberData(nameof(Backends))]
    public async Task Electors_Two_OneLeadsAndTheOtherFollowsWhenItResigns(string name)
    {
        await using var backend = servers.Open(name);
        await using var otherBackend = servers.Open(name);
        var signals = new List<bool>();
        var first = new LeaderElector(backend, _lock, Options, _clock);
        first.Changed += signals.Add;
        first.Start();
        var leadership = await LeadsAsync(first);
        await using var second = new LeaderElector(otherBackend, _lock, Options);
        second.Start();
        var waiting = second.WaitAsync();

        // It is renewed again and again, and the other does not get it.
        for (var renewal = 0; renewal < 4; renewal++)
        {
            await AdvanceToRenewalAsync();
            await TickUntilAsync(() => leadership.Remaining > Options.Ttl * 0.7);
        }

        Assert.True(first.IsLeader);
        Assert.False(waiting.IsCompleted);
        Assert.False(second.IsLeader);
        await first.DisposeAsync();

        var next = await waiting.WaitAsync(Limit);
        Assert.True(next.Fence.Token > leadership.Fence.Token);
        Assert.False(first.IsLeader);
        Assert.False(leadership.IsHeld);
        Assert.Equal([true, false], signals);
    }

    [Theory, MemberData(nameof(Backends))]
    public async Task Elector_LockTakenAway_IsToldAndStandsAgain(string name)
    {
        await using var backend = servers.Open(name);
        await using var elector = new LeaderElector(backend, _lock, Options with { Primitive = LeaderPrimitive.Lock }, _clock);
        elector.Start();
        var first = await LeadsAsync(elector);

        Assert.True(await backend.ReleaseLockAsync(new SyncLock(_lock, first.Owner, first.Fence.Token)));

        await AdvanceToRenewalAsync();
        await TickUntilAsync(() => first.LostToken.IsCancellationRequested);
        Assert.False(first.IsHeld);
        var again = await LeadsAsync(elector);
        Assert.True(again.Fence.Token > first.Fence.Token);
    }

    private async Task<Leadership> LeadsAsync(LeaderElector elector)
    {
        await TickUntilAsync(() => elector.IsLeader);
        return elector.Current!;
    }

    /// <summary>Waits for the renewal's timer. A jump between computing the pause and starting that timer would postpone the renewal by the jump.</summary>
    private async Task AdvanceToRenewalAsync()
    {
        await Eventually.HoldsAsync(() => _clock.IsAwaited(left => left > Options.Ttl / 6 && left <= Options.Ttl / 3));
        _clock.Advance(Options.Ttl / 3);
    }

    /// <summary>Moves the clock in steps that cannot add up to a lease before the deadline.</summary>
    private Task TickUntilAsync(Func<bool> condition) => Eventually.HoldsAsync(() =>
    {
        _clock.Advance(Options.RetryInterval!.Value);
        return condition();
    });
}
