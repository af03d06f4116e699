using System.Text.Json;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Client.Tests.Methods;

public sealed class TwoRegions : IAsyncLifetime
{
    public ClusterFixture Gateway { get; private set; } = null!;

    public HttpClient Http { get; } = new();

    public async Task InitializeAsync()
    {
        Gateway = await ClusterFixture.StartAsync("--Regions:Embedded=eu,us", "--Regions:DeletionGuardMinimum=1");
        Http.BaseAddress = Gateway.Address;
    }

    public Task DisposeAsync()
    {
        Http.Dispose();
        return Gateway.DisposeAsync();
    }
}

public sealed class RegionTests(TwoRegions regions) : IClassFixture<TwoRegions>
{
    /// <summary>The gateway moves 1,000 changes or deletions with one log entry.</summary>
    private const int MoreThanOneEntry = 1001;

    private static readonly JsonElement One = JsonElement.Parse("1");

    private readonly QuorateClient _eu = new(regions.Http);
    private readonly QuorateClient _us = new QuorateClient(regions.Http).In("us");
    private readonly string _collection = $"c{Guid.NewGuid():N}";

    [Theory]
    [InlineData(DeletionGuardActions.Release)]
    [InlineData(DeletionGuardActions.Refuse)]
    [Trait("Category", "Slow")]
    public async Task MassDeletion_IsHeld_UntilAnOperatorDecides(string action)
    {
        // The guard lets half of a collection pass.
        const int Documents = 2 * MoreThanOneEntry;
        await CreateAsync();
        await WriteAsync(Documents, key => new Operation.PutDocument(_collection, key, One));
        await UntilCountAsync(_eu, Documents);
        await WriteAsync(Documents, key => new Operation.DeleteDocument(_collection, key));
        await Eventually.HoldsAsync(async () =>
            (await _eu.ListDeletionGuardsAsync("eu")).Items.Any(guard => guard.Collection == _collection && guard.Held == MoreThanOneEntry));

        var decided = await _eu.DecideDeletionGuardAsync("eu", _collection, action);

        var kept = action == DeletionGuardActions.Refuse ? MoreThanOneEntry : 0;
        Assert.Equal(MoreThanOneEntry, decided.Affected);
        Assert.Empty((await _eu.ListDeletionGuardsAsync("eu")).Items);
        await UntilCountAsync(_eu, kept);
        await UntilCountAsync(_us, kept);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task ParkedChanges_ReachTheOtherRegion_AfterARetry()
    {
        await CreateAsync();
        await CutAsync();
        await WriteAsync(MoreThanOneEntry, key => new Operation.PutDocument(_collection, key, One));
        await Eventually.HoldsAsync(async () =>
        {
            await RejectOutboxAsync();
            return (await _eu.GetSyncQueueAsync("us")).Parked == MoreThanOneEntry;
        });
        await _eu.HealLinkAsync("eu", "us");

        var retried = await _eu.RetrySyncQueueAsync("us");

        Assert.Equal(MoreThanOneEntry, retried.Retried);
        await UntilCountAsync(_eu, MoreThanOneEntry);
    }

    [Fact]
    public async Task Conflict_IsListedWithoutAFilter_AndAmongTheConflictsOfAllSystems()
    {
        await CreateAsync();
        await CutAsync();
        await _eu.PutDocumentAsync(_collection, "both", One);
        await _us.PutDocumentAsync(_collection, "both", JsonElement.Parse("2"));

        await _eu.HealLinkAsync("eu", "us");

        await Eventually.HoldsAsync(async () =>
            (await _eu.ListConflictsAsync()).Items.Any(conflict => conflict.Collection == _collection && conflict.Key == "both"));
        var id = (await _eu.ListConflictsAsync(collection: _collection)).Items.Single().Id;
        await Eventually.HoldsAsync(
            async () => (await _eu.ListSystemRowsAsync<SystemConflict>()).Items.Any(row => row.ConflictId == id));
    }

    private async Task CreateAsync()
    {
        await _us.CreateCollectionAsync(_collection, ConflictStrategies.Manual);
        await UntilCountAsync(_eu, 0);
    }

    /// <summary>Waits for an empty outbox first, so that it has only the test's own changes afterwards.</summary>
    private async Task CutAsync()
    {
        await Eventually.HoldsAsync(async () => (await _eu.GetSyncQueueAsync("us")).Size == 0);
        await _eu.CutLinkAsync("eu", "us");
        await Eventually.HoldsAsync(async () => (await _eu.GetRegionsAsync()).Links.Any(link => link.Cut));
    }

    private async Task WriteAsync(int count, Func<string, Operation> write)
    {
        foreach (var batch in Enumerable.Range(0, count).Select(number => write($"{number}")).Chunk(500))
        {
            Assert.All((await _us.RunBatchAsync(new(batch))).Results, result => Assert.True(result.Ok, result.Detail));
        }
    }

    private Task UntilCountAsync(QuorateClient region, int documents) =>
        Eventually.HoldsAsync(async () => (await region.GetCollectionAsync(_collection).OrNullAsync())?.Documents == documents);

    /// <summary>Records one rejection of every unsent change in us. Real rejections take minutes to park a change.</summary>
    private async Task RejectOutboxAsync()
    {
        var us = regions.Gateway.Service<RegionSet>().Served.Single(region => region.Id == "us").Cluster;
        var session = us.Peek(state => state.Outbox.Session.Number);
        await us.ExecuteAsync(new OutboxTake(session, MoreThanOneEntry, int.MaxValue), WriteOptions.None, default);

        // The gateway's own sender can have changes in flight too. An acknowledgement would remove those that it does not reject.
        var settled = us.Peek(state => state.Outbox.Settled);
        var last = us.Peek(state => state.Outbox.LastNumber);
        var rejections = Enumerable.Range(1, (int)(last - settled))
            .Select(offset => new RefusedChange(new(settled + offset, "too_large", "A test."), DelayMs: 0));
        await us.ExecuteAsync(new OutboxAck(session, last, [.. rejections]), WriteOptions.None, default);
    }
}
