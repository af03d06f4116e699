namespace Quorate.ConsoleActions.Tests;

[Trait("Category", "Slow")]
public sealed class DataTests(OneNode gateway) : ConsoleTest(gateway), IClassFixture<OneNode>
{
    [Fact]
    public async Task Key_IsCreated_Edited_Deleted_AndRestored()
    {
        await OpenAsync("/kv");
        Click("kv-create");
        Type("kv-new-key", Name);
        Click("kv-new-next");
        Type("kv-editor", "\"first\"");
        Click("kv-save");
        See("kv-saved");
        See("kv-row", "first", Name);

        Type("kv-editor", "\"second\"");
        Click("kv-save");
        See("kv-row", "second", Name);

        Act("kv-delete");
        SeeNo("kv-panel");
        SeeNo("kv-row", Name);
        await AssertGoneAsync(Api.GetKeyAsync(Name));

        ClickNotice("Undo");
        See("kv-row", "second", Name);
        Assert.Equal("second", (await Api.GetKeyAsync(Name)).Value?.GetString());
    }

    [Fact]
    public async Task Keys_AreImported_AndDeletedTogether()
    {
        await OpenAsync($"/kv?prefix={Name}");
        Click("kv-import");
        Upload("keys.json", $$"""[{"key":"{{Name}}-a","value":1},{"key":"{{Name}}-b","value":2}]""");
        SeeRow("kv-import-row", $"{Name}-b");
        Confirm();
        SeeText("2 keys");
        Assert.Equal(2, (await Api.ListKeysAsync(Name)).Items.Count);

        Check("pick", $"{Name}-a");
        Check("pick", $"{Name}-b");
        Act("keys-delete");
        SeeNo("kv-row");
        SeeNo("picked");
        Assert.Empty((await Api.ListKeysAsync(Name)).Items);
    }

    [Fact]
    public async Task CollectionAndDocument_AreCreated_AndDeleted()
    {
        await OpenAsync("/documents");
        Act("collection-create", ("collection-name", Name));
        See("collection-title", Name);

        Click("document-create");
        Type("document-new-key", "alice");
        Click("document-new-next");
        Type("document-editor", """{"city":"Oslo"}""");
        Click("document-save");
        See("document-saved");
        See("document-row", "Oslo", "alice");
        Assert.Equal("Oslo", (await Api.GetDocumentAsync(Name, "alice")).Value?.GetProperty("city").GetString());

        Act("document-delete");
        SeeNo("document-panel");
        SeeNo("document-row");
        await AssertGoneAsync(Api.GetDocumentAsync(Name, "alice"));

        Act("collection-drop");
        SeeAddress("/documents");
        SeeResult(Name);
        await AssertGoneAsync(Api.GetCollectionAsync(Name));
    }

    [Fact]
    public async Task CachedValue_IsWritten_Replaced_AndDeleted()
    {
        await OpenAsync("/cache");
        Act("cache-put-open", ("cache-put-key", Name), ("cache-put-value", "\"first\""), ("cache-put-ttl", "3600"));
        See("cache-value", "first");

        Act("cache-put-open", ("cache-put-value", "\"second\""));
        See("cache-value", "second");
        Assert.Equal("second", (await Api.GetCachedAsync(Name)).Value.GetString());

        Act("cache-delete");
        SeeNo("cache-value");
        await AssertGoneAsync(Api.GetCachedAsync(Name));
    }

    [Fact]
    public async Task Blob_IsUploaded_AndDeleted()
    {
        await OpenAsync("/blobs");
        Click("blob-upload-open");
        Upload(Name, "report");
        Confirm();
        SeeRow("blob-row", Name);
        Assert.Equal(6, Assert.Single((await Api.ListBlobsAsync(Name)).Items).Size);

        ActOn(Name, "blob-delete");
        SeeNo("blob-row", Name);
        Assert.Empty((await Api.ListBlobsAsync(Name)).Items);
    }

    [Fact]
    public async Task PausedUpload_IsAborted()
    {
        using var part = new MemoryStream(new byte[QuorateClient.BlobPartBytes]);
        await Assert.ThrowsAsync<EndOfStreamException>(() => Api.UploadBlobAsync(Name, part, part.Length + 1));
        await OpenAsync("/blobs");

        ActOn(Name, "blob-abort");

        SeeNo("blob-transfer", Name);
        await AssertGoneAsync(Api.GetBlobUploadAsync(Name));
    }

    [Fact]
    public async Task Procedure_IsTested_Saved_Called_AndDeleted()
    {
        await OpenAsync("/procedures");
        Click("procedure-create");
        Type("procedure-name", Name);
        Type("procedure-source", $"function run(tx) {{ tx.put('{Name}', 7); return 'stored'; }}");
        Click("procedure-dry-run");
        SeeRow("procedure-write", Name);
        await AssertGoneAsync(Api.GetKeyAsync(Name));

        Act("procedure-save");
        SeeRow("procedure-row", Name);

        Act("procedure-call");
        See("procedure-result", "stored");
        Assert.Equal(7, (await Api.GetKeyAsync(Name)).Value?.GetInt32());

        Act("procedure-delete");
        SeeNo("procedure-panel");
        SeeNo("procedure-row", Name);
        await AssertGoneAsync(Api.GetProcedureAsync(Name));
    }

    [Fact]
    public async Task Event_IsPublished_AndAppears()
    {
        await OpenAsync($"/events?pattern={Name}");
        See("event-state", "live");

        Act("event-publish-open", ("event-topic-input", Name), ("event-payload-input", "\"shipped\""));

        See("bus-event", "shipped");
        Assert.Single((await Api.ListEventsAsync(Name)).Items);
    }

    [Fact]
    public async Task EventRouting_IsSaved_AndAnEventThatItDropsIsReported()
    {
        await OpenAsync("/events?view=routing");
        Click("event-rule-add");
        Type("event-rule-pattern", "order.#");
        Choose("event-rule-action", EventRuleActions.Drop);

        Act("event-routing-save");

        var routing = await Api.GetEventRoutingAsync();
        See("event-routing", $"version {routing.Version}");
        Assert.Equal(EventRuleActions.Drop, Assert.Single(routing.Rules).Action);

        Act("event-publish-open", ("event-topic-input", "order.paid"));
        SeeResult("dropped");
    }

    [Fact]
    public async Task View_IsCreated_Edited_AndDeleted()
    {
        await OpenAsync("/views");
        Act("view-create", ("view-name", Name), ("view-prefixes", "orders/"));
        See("view-row", "orders/", Name);

        ActOn(Name, "view-edit", ("view-prefixes", "billing/"));
        See("view-row", "billing/", Name);
        Assert.Equal(["billing/"], (await Api.GetSavedViewAsync(Name)).Prefixes);

        ActOn(Name, "view-delete");
        SeeNo("view-row", Name);
        await AssertGoneAsync(Api.GetSavedViewAsync(Name));
    }
}
