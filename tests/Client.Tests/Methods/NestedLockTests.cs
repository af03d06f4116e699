namespace Quorate.Client.Tests.Methods;

public sealed class NestedLockTests(MethodGateway shared) : MethodTestBase(shared)
{
    private static readonly LockOptions Patient = new() { Ttl = TimeSpan.FromHours(1), Wait = TimeSpan.FromMinutes(5) };

    [Fact]
    public async Task LocksNestedInOppositeOrder_AreADeadlock()
    {
        await using var x = await Client.Locks.AcquireAsync($"{Name}/x", Patient);
        var y = await Client.Locks.AcquireAllAsync([$"{Name}/y"], Patient);
        var waiting = x.Locks.AcquireAsync($"{Name}/y", Patient);
        await Eventually.HoldsAsync(async () => (await Client.GetLockAsync($"{Name}/y")).Waiters.Count == 1);

        await RejectedAsync(ErrorCodes.Deadlock, y.Locks.AcquireAsync($"{Name}/x", Patient));

        await y.DisposeAsync();
        await using var inner = await waiting;
        Assert.Equal(x.Owner, inner.Owner);
    }

    [Fact]
    public async Task NestedLock_ReentersWithinTheFirstTtl_AndLeavesTheOuterLockHeld()
    {
        await using var outer = await Client.Locks.AcquireAsync(Name, Patient);
        await using (var middle = await outer.Locks.AcquireAsync($"{Name}/middle"))
        await using (var inner = await middle.Locks.AcquireAsync(Name, new() { Ttl = TimeSpan.FromHours(9) }))
        {
            Assert.Equal(outer.Fence, inner.Fence);
            Assert.InRange(inner.Remaining, TimeSpan.Zero, Patient.Ttl);
        }

        Assert.Null(await Client.Locks.TryAcquireAsync(Name));
    }

    [Fact]
    public async Task TasksThatWaitWithOneOwner_EachHaveAHold()
    {
        var blocker = await Client.Locks.AcquireAsync(Name, Patient);
        await using var outer = await Client.Locks.AcquireAsync($"{Name}/outer", Patient);
        var first = outer.Locks.AcquireAsync(Name, Patient);
        var second = outer.Locks.AcquireAsync(Name, Patient);
        await Eventually.HoldsAsync(async () => (await Client.GetLockAsync(Name)).Waiters.Count == 1);
        Assert.Null(await outer.Locks.TryAcquireAsync(Name, Patient with { Wait = TimeSpan.FromMilliseconds(50) }));

        await blocker.DisposeAsync();
        await using var kept = await second;
        await (await first).DisposeAsync();

        Assert.Null(await Client.Locks.TryAcquireAsync(Name));
    }

    [Fact]
    public async Task SiblingLocks_ShareTheFirstTtlAndMode_WhileTheFirstIsHeld()
    {
        await using var outer = await Client.Locks.AcquireAsync($"{Name}/outer", Patient);
        var shared = Patient with { Mode = LockModes.Shared };
        await using (await outer.Locks.AcquireAsync(Name, shared))
        {
            await using var second = await outer.Locks.AcquireAsync(Name, shared with { Ttl = TimeSpan.FromHours(9) });
            Assert.InRange(second.Remaining, TimeSpan.Zero, Patient.Ttl);
            await Assert.ThrowsAsync<ArgumentException>(() => outer.Locks.AcquireAsync(Name));
        }

        await using var exclusive = await outer.Locks.AcquireAsync(Name, Patient);
        Assert.True(exclusive.IsHeld);
    }

    [Fact]
    public async Task LostLock_EndsTheLocksAndWaitsBeneathIt_ButAReleasedOneDoesNot()
    {
        await using var blocker = await Client.Locks.AcquireAsync($"{Name}/busy", Patient);
        await using var outer = await Client.WithErrorHandler(_ => { }).Locks.AcquireAsync(Name, Patient);
        var middle = await outer.Locks.AcquireAsync($"{Name}/middle", Patient);
        await using var inner = await middle.Locks.AcquireAllAsync([$"{Name}/inner"], Patient);
        await middle.DisposeAsync();
        Assert.True(inner.IsHeld);
        var waiting = inner.Locks.AcquireAsync(blocker.Name, Patient);
        await Eventually.HoldsAsync(async () => (await Client.GetLockAsync(blocker.Name)).Waiters.Count == 1);

        await Client.ReleaseLockAsync(Name, new(outer.Owner, outer.Fence.Token));
        await Assert.ThrowsAsync<LockLostException>(() => outer.ExtendAsync(Patient.Ttl));

        await Eventually.HoldsAsync(() => inner.LostToken.IsCancellationRequested);
        Assert.Equal(outer.Fence, Assert.Throws<LockLostException>(inner.ThrowIfLost).Fence);
        await Assert.ThrowsAsync<LockLostException>(() => waiting);
        await Assert.ThrowsAsync<LockLostException>(() => outer.Locks.AcquireAsync($"{Name}/later"));
    }

    [Fact]
    public async Task NestedLock_RejectsAnUpgrade_AndAnotherOwner()
    {
        await using var outer = await Client.Locks.AcquireAsync(Name, Patient with { Mode = LockModes.Shared });

        await Assert.ThrowsAsync<ArgumentException>(() => outer.Locks.AcquireAsync(Name));
        await Assert.ThrowsAsync<ArgumentException>(() => outer.Locks.AcquireAsync("other", new() { Owner = "other" }));
    }
}
