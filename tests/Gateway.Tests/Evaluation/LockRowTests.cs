using Quorate.Client;

namespace Quorate.Gateway.Tests.Evaluation;

/// <summary>What the rows and alerts of the cluster's locks report.</summary>
public sealed class LockRowTests
{
    private const long LongMs = 600_000;

    [Theory]
    [InlineData(2, null, "r1, r2")]
    [InlineData(12, 12, "r1, r2, r3, r4, r5, r6, r7, r8, r9, r10, +2")]
    public async Task LockWithSeveralHolders_NamesThem_InItsAlertAndOnTheOverview(
        int holders, int? permits, string names)
    {
        await using var gateway = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);
        await client.UpdateAlertRuleAsync(
            ProblemKinds.LockAwaited, new(ForMs: 0, Expression: "lock.times_the_usual_hold_or_wait >= 0"));
        foreach (var number in Enumerable.Range(1, holders))
        {
            var mode = permits is null ? LockModes.Shared : null;
            await client.AcquireLockAsync("report", new($"r{number}", mode, LongMs, Permits: permits));
        }

        var waiting = client.AcquireLockAsync("report", new("writer", TtlMs: LongMs, WaitMs: LongMs, Permits: permits));

        await Eventually.HoldsAsync(async () =>
            (await client.GetOverviewAsync()).Problems.Any(group => IsOurs(group.Items[0])));
        var problem = (await client.GetProblemsAsync()).Items.Single(IsOurs);
        Assert.Equal(($"Lock 'report' is stuck: 1 client is waiting, and it is held by {names}.", names),
            (problem.Message, problem.Detail));
        Assert.Equal(names, JoinedNames.Of((await client.GetOverviewAsync()).Locks.Rows.Single().Holders));
        await client.ForceReleaseLockAsync("report");
        await waiting;

        static bool IsOurs(HealthProblem problem) => problem.Kind == ProblemKinds.LockAwaited;
    }

    [Fact]
    public async Task Deadlock_MarksTheLocksOfItsCycle_AlsoOnceTheyAreFree()
    {
        await using var gateway = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);
        await client.AcquireLockAsync("other", new("c", TtlMs: LongMs));
        await client.AcquireLockAsync("x", new("a", TtlMs: LongMs));
        await client.AcquireLockAsync("y", new("b", TtlMs: LongMs));
        var waiting = client.AcquireLockAsync("y", new("a", TtlMs: LongMs, WaitMs: LongMs));
        await Eventually.HoldsAsync(() => gateway.Cluster.Peek(state => state.Locks.Waiters == 1));

        await GuardedFixture.RefusedAsync(ErrorCodes.Deadlock, client.AcquireLockAsync("x", new("b", WaitMs: LongMs)));
        await client.ForceReleaseLockAsync("y");
        await waiting;
        await client.ForceReleaseLockAsync("x");

        await Eventually.HoldsAsync(async () => await client.ListSystemRowsAsync<SystemLock>() is
            { Items: [_, { Name: "x", Holders: [] }, { Name: "y", Holders: ["a"] }] });
        var deadlock = gateway.Cluster.Peek(state => state.Locks.Deadlocks().Single().Index);
        var rows = (await client.ListSystemRowsAsync<SystemLock>()).Items;
        Assert.Equal([null, deadlock, deadlock], rows.Select(row => row.Deadlock?.Index));
        await Eventually.HoldsAsync(async () => (await client.GetOverviewAsync()).Locks is { Held: 2, Waiting: 0 });
    }
}
