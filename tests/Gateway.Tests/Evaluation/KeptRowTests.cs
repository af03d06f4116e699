using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Operations.Evaluation;

namespace Quorate.Gateway.Tests.Evaluation;

/// <summary>The rows of the cluster's own objects are built again only when they change.</summary>
public sealed class KeptRowTests
{
    private const long LongMs = 600_000;

    [Fact]
    public async Task Rows_FollowTheirObjects_AndTheOthersAreKept()
    {
        await using var gateway = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);
        foreach (var name in (string[])["b", "d", "f"])
        {
            await client.AcquireLockAsync(name, new("w", TtlMs: LongMs));
        }

        await Eventually.HoldsAsync(async () => await LocksAsync() is [{ State: SystemStates.Ok }, _, _]);
        foreach (var name in (string[])["g", "a", "c"])
        {
            await client.AcquireLockAsync(name, new("w", TtlMs: LongMs));
        }

        await client.ForceReleaseLockAsync("d");
        await Eventually.HoldsAsync(async () => (await LocksAsync()).Select(row => row.Name).SequenceEqual(["a", "b", "c", "f", "g"]));

        // A new calendar of the leases builds all rows again, so one attempt can fail.
        var attempts = 0;
        await Eventually.HoldsAsync(async () =>
        {
            var before = await LocksAsync();
            await client.AcquireLockAsync($"z{attempts++}", new("w", TtlMs: LongMs));
            await Eventually.HoldsAsync(async () => (await LocksAsync()).Count > before.Count);
            return ReferenceEquals(before[0], (await LocksAsync())[0]);
        });

        async Task<IReadOnlyList<SystemRow>> LocksAsync() =>
            (await gateway.Service<RegionEvaluator>().ReadAsync(SystemFacets.Locks, isWatched: false)).Rows;
    }

    [Fact]
    public async Task QueueRow_HasThePresentAge_AndItsRateEnds_WithoutAnotherWrite()
    {
        await using var gateway = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);
        await client.PutQueueAsync("q", new());
        await Eventually.HoldsAsync(async () => (await client.GetQueueAsync("q")).RecentDepths is [_, ..]);
        await client.EnqueueAsync("q", [new(JsonElement.Parse("1"))]);

        await Eventually.HoldsAsync(async () => await RowAsync() is { Queue.Rates.Enqueued: > 0, Trend: not null });
        await Eventually.HoldsAsync(async () => await RowAsync() is { Queue: { Rates.Enqueued: 0, OldestAgeMs: > 3000 } });

        async Task<SystemQueue?> RowAsync() => (await client.ListSystemRowsAsync<SystemQueue>()).Items.SingleOrDefault();
    }
}
