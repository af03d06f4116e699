using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;

namespace Quorate.ConsoleActions.Tests;

[Trait("Category", "Slow")]
public sealed class RegionTests(TwoRegions gateway) : ConsoleTest(gateway), IClassFixture<TwoRegions>
{
    private const string Regions = "/replication?view=regions";

    private QuorateClient Us => Api.In("us");

    /// <summary>Each test has a collection in both regions.</summary>
    public override async Task InitializeAsync()
    {
        await Us.CreateCollectionAsync(Name, ConflictStrategies.Manual);
        await UntilDocumentsAsync(Api, 0);
    }

    [Fact]
    public async Task Link_IsCut_AndHealed()
    {
        await OpenAsync(Regions);

        Act("link-cut-eu-us");
        SeeEnabled("link-heal-eu-us");
        Assert.Contains((await Api.GetRegionsAsync()).Links, link => link.Cut);

        Act("link-heal-eu-us");
        SeeEnabled("link-cut-eu-us");
        Assert.DoesNotContain((await Api.GetRegionsAsync()).Links, link => link.Cut);
    }

    [Fact]
    public async Task Queue_IsCreatedInTheChosenRegion_AndFilledThere()
    {
        await OpenAsync("/queues");
        Click("queue-create");
        Choose("form-region", "us");
        Confirm(("queue-form-name", Name));

        Act("queue-publish");

        SeeExactly("queue-ready", "1");
        Assert.Equal(1, (await Us.GetQueueAsync(Name)).Ready);
        await AssertGoneAsync(Api.GetQueueAsync(Name));
    }

    [Fact]
    public async Task Conflict_IsResolved_AndTheResolutionIsUndone()
    {
        var id = await CreateConflictAsync();
        await OpenAsync($"/conflicts/detail?conflict={Uri.EscapeDataString(id)}");

        Act("conflict-take-us");
        See("conflict-done");
        See("conflict-status", "resolved");
        Assert.Equal("us", (await Api.GetDocumentAsync(Name, "both")).Value?.GetString());

        Act("conflict-undo");
        See("conflict-done", "Undone");
        See("conflict-status", "open");
        Assert.Equal(ConflictStatuses.Open, (await Api.GetConflictAsync(id)).Status);
    }

    [Fact]
    public async Task LaterEdit_IsShownBeforeItIsReplaced_AndTheUndoShowsIt()
    {
        var id = await CreateConflictAsync();
        await Api.ResolveConflictAsync(id, new(Region: "eu"));
        await Api.PutDocumentAsync(Name, "both", Json("\"edited\""));
        await OpenAsync($"/conflicts/detail?conflict={Uri.EscapeDataString(id)}");
        See("conflict-current-value", "edited");
        Click("conflict-take-us");
        See("resolve-replaces");
        See("resolve-current", "edited");

        await Api.PutDocumentAsync(Name, "both", Json("\"again\""));
        See("resolve-changed", "again");
        SeeDisabled("confirm-submit");
        Click("resolve-refresh");
        Confirm();
        Assert.Equal("us", (await Api.GetDocumentAsync(Name, "both")).Value?.GetString());

        Click("conflict-undo");
        See("resolve-preview", "again");
        Confirm();
        Assert.Equal("again", (await Api.GetDocumentAsync(Name, "both")).Value?.GetString());
    }

    [Fact]
    public async Task BulkResolution_SkipsAConflictThatChangedAfterTheDryRun()
    {
        var id = await CreateConflictAsync();
        await OpenAsync($"/conflicts?view=bulk&collection={Name}");
        Click("bulk-try");
        Click("bulk-resolve");
        await Api.ResolveConflictAsync(id, new(Region: "eu"));
        await Api.UndoConflictAsync(id);

        Confirm();

        See("bulk-done", "Resolved 0 of 1");
        Assert.Equal(ConflictStatuses.Open, (await Api.GetConflictAsync(id)).Status);
    }

    [Fact]
    public async Task PanelOfANewKey_IsLive_WithAllRegions()
    {
        await OpenAsync("/kv?create=true");
        Type("kv-new-key", Name);
        Click("kv-new-next");
        Type("kv-editor", "1");
        Click("kv-save");
        See("kv-saved");

        var written = await Api.PutKeyAsync(Name, Json("2"));

        SeeExactly("kv-revision", $"{written.Revision}");
    }

    [Fact]
    public async Task Conflicts_AreResolvedTogether()
    {
        var id = await CreateConflictAsync();
        await OpenAsync($"/conflicts?view=bulk&collection={Name}");
        Click("bulk-try");
        See("bulk-row");

        Act("bulk-resolve");

        See("bulk-done", "1");
        SeeNo("bulk-row");
        Assert.Equal(ConflictStatuses.Resolved, (await Api.GetConflictAsync(id)).Status);
    }

    [Theory]
    [InlineData("brake-release", 0)]
    [InlineData("brake-refuse", 3)]
    public async Task HeldDeletions_AreDecided(string button, int kept)
    {
        string[] keys = ["a", "b", "c", "d"];
        await Us.RunBatchAsync(new([.. keys.Select(key => new Operation.PutDocument(Name, key, Json("1")))]));
        await UntilDocumentsAsync(Api, keys.Length);
        await Us.PutDocumentAsync(Name, "late", Json("1"));
        await UntilDocumentsAsync(Api, keys.Length + 1);
        await Us.RunBatchAsync(new([.. keys.Select(key => new Operation.DeleteDocument(Name, key))]));
        await OpenAsync(Regions);
        See("brake-row", "2 ", Name);
        Click(button, Name);
        SeeReady();

        await Us.DeleteDocumentAsync(Name, "late");
        See("confirm-conflict", "3");
        SeeDisabled("confirm-submit");
        Click("confirm-accept");
        Confirm();

        SeeResult(Name);
        SeeNo("brake-row", Name);
        await UntilDocumentsAsync(Api, kept);
        await UntilDocumentsAsync(Us, kept);
    }

    [Fact]
    public async Task Conflict_IsFoundByAnyPartOfItsName()
    {
        var id = await CreateConflictAsync();

        await OpenAsync($"/conflicts?filter={Name[3..]}/BO");
        SeeRow("conflict-row", id);

        await OpenAsync("/conflicts?filter=neither");
        SeeExactly("row-count", "0 rows");
        Click("clear-filter");
        SeeRow("conflict-row", id);
    }

    [Fact]
    public async Task ParkedChange_IsRetried()
    {
        await CutAsync();
        await Us.PutDocumentAsync(Name, "parked", Json("1"));
        await Eventually.HoldsAsync(async () =>
        {
            await RejectOutboxAsync();
            return (await Api.GetSyncQueueAsync("us")).Parked == 1;
        });
        await Api.HealLinkAsync("eu", "us");
        await OpenAsync($"{Regions}&region=us");

        Act("sync-retry-parked");

        See("sync-retried", "1");
        await UntilDocumentsAsync(Api, 1);
    }

    private async Task<string> CreateConflictAsync()
    {
        await CutAsync();
        await Api.PutDocumentAsync(Name, "both", Json("\"eu\""));
        await Us.PutDocumentAsync(Name, "both", Json("\"us\""));
        await Api.HealLinkAsync("eu", "us");
        await Eventually.HoldsAsync(async () => (await Api.ListConflictsAsync(collection: Name)).Items.Count > 0);
        return (await Api.ListConflictsAsync(collection: Name)).Items[0].Id;
    }

    /// <summary>Waits for an empty outbox first, so that it has only the test's own changes afterwards.</summary>
    private async Task CutAsync()
    {
        await Eventually.HoldsAsync(async () => (await Api.GetSyncQueueAsync("us")).Size == 0);
        await Api.CutLinkAsync("eu", "us");
        await Eventually.HoldsAsync(async () => (await Api.GetRegionsAsync()).Links.Any(link => link.Cut));
    }

    private Task UntilDocumentsAsync(QuorateClient region, int count) => Eventually.HoldsAsync(
        async () => (await region.ListCollectionsAsync(Name)).Items.Any(collection => collection.Documents == count));

    /// <summary>Records one rejection of the unsent change. Real rejections take minutes to park a change.</summary>
    private async Task RejectOutboxAsync()
    {
        var us = Gateway.Server.Service<RegionSet>().Served.Single(region => region.Id == "us").Cluster;
        var session = us.Peek(state => state.Outbox.Session.Number);
        await us.ExecuteAsync(new OutboxTake(session, 1, int.MaxValue), WriteOptions.None, default);
        var settled = us.Peek(state => state.Outbox.Settled);
        var last = us.Peek(state => state.Outbox.LastNumber);
        var rejections = Enumerable.Range(1, (int)(last - settled))
            .Select(offset => new RefusedChange(new(settled + offset, "too_large", "A test."), DelayMs: 0));
        await us.ExecuteAsync(new OutboxAck(session, last, [.. rejections]), WriteOptions.None, default);
    }
}
