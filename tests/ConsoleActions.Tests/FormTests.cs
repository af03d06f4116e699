namespace Quorate.ConsoleActions.Tests;

/// <summary>A form sends what its user has entered, and keeps what the user has not touched.</summary>
[Trait("Category", "Slow")]
public sealed class FormTests(OneNode gateway) : ConsoleTest(gateway), IClassFixture<OneNode>
{
    [Theory]
    [InlineData("/alerts?view=rules", "rule-add", "rule-name", "rule-seconds", "5 parsecs", "5m")]
    [InlineData("/alerts?view=rules", "rule-add", "rule-name", "rule-seconds", "", "0.5")]
    [InlineData("/alerts?view=rules", "rule-add", "rule-name", "rule-seconds", "1,5", "0")]
    [InlineData("/queues/detail?queue={0}", "queue-publish", "publish-dedup", "publish-priority", "2.5", "2")]
    [InlineData("/queues/detail?queue={0}", "queue-publish", "publish-dedup", "publish-priority", "10", "")]
    [InlineData("/queues/detail?queue={0}", "queue-publish", "publish-dedup", "publish-delay", "1e", "1")]
    [InlineData("/queues/detail?queue={0}", "queue-publish", "publish-dedup", "publish-body", "{", "{}")]
    [InlineData("/queues/detail?queue={0}", "queue-publish", "publish-dedup", "publish-body", "", "1")]
    [InlineData("/cache", "cache-put-open", "cache-put-key", "cache-put-ttl", "1h30", "1h30m")]
    [InlineData("/cache", "cache-put-open", "cache-put-key", "cache-put-ttl", "9223372036854775807", "")]
    public async Task InvalidField_DisablesItsDialog(
        string page, string button, string name, string field, string invalid, string valid)
    {
        await Api.PutQueueAsync(Name, new());
        await OpenAsync(page.Replace("{0}", Name, StringComparison.Ordinal));
        Click(button);
        Type(name, Name);
        SeeEnabled("confirm-submit");

        Type(field, invalid);
        SeeDisabled("confirm-submit");

        Type(field, valid);
        SeeEnabled("confirm-submit");
    }

    [Fact]
    public async Task RuleEdit_KeepsWhatWasNotTouched()
    {
        var rule = (await Api.ListAlertRulesAsync()).Items.First(each => each.Name == ProblemKinds.BackupOld);
        await Api.PutAlertRuleAsync(
            rule.Name, new(rule.Severity, rule.Advice, 1001, rule.Expression));
        await OpenAsync("/alerts?view=rules");

        ActOn(rule.Name, "rule-edit", ("rule-advice", Name));

        var saved = (await Api.ListAlertRulesAsync()).Items.First(each => each.Name == rule.Name);
        Assert.Equal((Name, 1001), (saved.Advice, saved.ForMs));
    }

    [Fact]
    public async Task Publish_ReportsItsMessage_AndForgetsTheDeduplicationId()
    {
        await Api.PutQueueAsync(Name, new());
        await OpenAsync($"/queues/detail?queue={Name}");

        Act("queue-publish", ("publish-dedup", "order-7"));
        SeeResult("Published message");
        Act("queue-publish");

        Assert.Equal(2, (await Api.GetQueueAsync(Name)).Ready);
    }

    [Fact]
    public async Task BlobId_FollowsTheFile()
    {
        await Api.PutBlobAsync(Name, new MemoryStream("kept"u8.ToArray()));
        await OpenAsync("/blobs");
        Click("blob-upload-open");
        Upload(Name, "first");
        See("blob-replaces", Name);

        Upload($"{Name}-empty", "");
        SeeNo("blob-replaces");
        Confirm();

        Assert.Equal([4, 0], (await Api.ListBlobsAsync(Name)).Items.Select(blob => blob.Size));
    }

    [Fact]
    public async Task Blob_IsReplacedOnlyInTheVersionThatWasShown()
    {
        await OpenAsync("/blobs");
        Click("blob-upload-open");
        Upload(Name, "mine");
        SeeEnabled("confirm-submit");
        await Api.PutBlobAsync(Name, new MemoryStream("theirs"u8.ToArray()));

        Submit();
        See("blob-replaces", "with 6 B");
        SeeDisabled("confirm-submit");
        Check("blob-replace");
        await Api.PutBlobAsync(Name, new MemoryStream("their second"u8.ToArray()));
        Submit();
        See("blob-replaces", "with 12 B");
        SeeDisabled("confirm-submit");

        Check("blob-replace");
        Submit();
        SeeNo("confirm-dialog");
        Assert.Equal(4, Assert.Single((await Api.ListBlobsAsync(Name)).Items).Size);
    }

    [Fact]
    public async Task DocumentPanel_ShowsADocumentThatIsCreatedElsewhere()
    {
        await Api.CreateCollectionAsync(Name, ConflictStrategies.Manual);
        await OpenAsync($"/documents?collection={Name}&key=late");
        See("document-panel", "not found");

        var created = await Api.PutDocumentAsync(Name, "late", Json("1"));

        See("document-rev", created.Rev);
    }
}
