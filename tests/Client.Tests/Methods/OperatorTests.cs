using System.Collections.Concurrent;

namespace Quorate.Client.Tests.Methods;

public sealed class OperatorTests(MethodGateway shared) : MethodTestBase(shared)
{
    [Fact]
    public async Task Leadership_ThatIsTransferred_ShowsInTheTermsAndInEveryNodesStatus()
    {
        var target = Gateway.Followers.First().Id.Value;

        var moved = await Client.TransferLeadershipAsync(target);

        Assert.Equal(target, moved.Leader);
        await Eventually.HoldsAsync(async () =>
            (await Client.GetLeadersAsync()).Items.Any(term => term.Leader == target && term.Term == moved.Term));
        await Eventually.HoldsAsync(async () => (await Client.GetBeliefsAsync()).Count(node => node.Term >= moved.Term) >= 3);
    }

    [Fact]
    public async Task Previews_CountMessages_AndChangeNothing()
    {
        await Client.PutQueueAsync(Name, new());
        await Client.EnqueueAsync(Name, [new(System.Text.Json.JsonElement.Parse("1"), DelayMs: 600_000)]);

        Assert.Equal(1, (await Client.PreviewPurgeAsync(Name, new(MessageStates.Delayed))).Purged);
        Assert.Equal(1, (await Client.PreviewRequeueAsync(Name, new(MessageStates.Delayed))).Moved);
        Assert.Equal(0, (await Client.PreviewRedriveAsync(Name, new())).Moved);
        Assert.Equal(1, (await Client.PreviewPurgeAsync(Name, new(MessageStates.Delayed))).Purged);
    }

    [Fact]
    public async Task Session_IsReadByItsId()
    {
        var opened = await Client.OpenSessionAsync(new(600_000));

        Assert.Equal(opened.TtlMs, (await Client.GetSessionAsync(opened.Id)).TtlMs);
    }

    [Fact]
    public async Task Member_IsListedFromItsAdditionToItsRemoval()
    {
        await Client.AddMemberAsync(new("n4"));
        await Eventually.HoldsAsync(async () => await StateAsync() == "voter");

        await Client.RemoveMemberAsync("n4");

        await Eventually.HoldsAsync(async () => await StateAsync() is null && Gateway.Nodes.Count == 3);

        async Task<string?> StateAsync() =>
            (await Client.ListMembersAsync()).Items.SingleOrDefault(member => member.Id == "n4")?.State;
    }

    [Fact]
    public async Task Gateway_IsListedWithItsVersion_AndCannotBeRemovedWhileItRuns()
    {
        var own = Assert.Single((await Client.ListGatewaysAsync()).Items);

        var refusal = await Assert.ThrowsAsync<QuorateException>(() => Client.RemoveGatewayAsync(own.Id));

        Assert.Equal((await Client.GetSettingsAsync()).Version, own.Version);
        Assert.Equal(ErrorCodes.GatewayRunning, refusal.Problem.Code);
        Assert.False((await Client.RemoveGatewayAsync("other")).Existed);
    }

    [Fact]
    public async Task Settings_ShowTheValueAndItsSource()
    {
        var mode = (await Client.GetSettingsAsync()).Items.Single(setting => setting.Key == "Auth:Mode");

        Assert.Equal(("Tokens", "command_line"), (mode.Value, mode.Source));
    }

    [Fact]
    public async Task Role_IsListedUntilItIsDeleted()
    {
        var grant = new AccessGrant(AccessAreas.Keys, AccessLevels.Read, "shop/");
        await Client.PutRoleAsync(Name, [grant]);
        Assert.Equal([grant], (await Client.ListRolesAsync()).Items.Single(role => role.Name == Name).Grants);

        await Client.DeleteRoleAsync(Name);

        Assert.DoesNotContain((await Client.ListRolesAsync()).Items, role => role.Name == Name);
    }

    [Fact]
    public async Task Restore_ThatIsAllowed_IsAudited()
    {
        await Client.AskToRestoreAsync(Name, new("/srv/restored"));

        await Eventually.HoldsAsync(async () => (await Client.ListAuditAsync(operation: "restore", search: Name)).Items.Count == 1);
    }

    [Fact]
    public async Task Follower_ThatIsRemoved_LeavesTheStatus()
    {
        (await Gateway.Api.PutAsync(Routes.Follower(Name), """{"sequence":0}""")).Ok();
        await Eventually.HoldsAsync(IsListedAsync);

        await Client.RemoveFollowerAsync(Name);

        await Eventually.HoldsAsync(async () => !await IsListedAsync());

        async Task<bool> IsListedAsync() => (await Client.GetSyncStatusAsync()).Followers.Any(follower => follower.Id == Name);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Lock_ThatWasHeldAndForced_IsInThePast_TheTimeline_AndTheChanges()
    {
        await Client.AcquireLockAsync(Name, new("worker", TtlMs: 600_000));
        await Eventually.HoldsAsync(async () =>
            await Client.GetPastAsync(DateTimeOffset.UtcNow).OrNullAsync() is { } past && past.Locks.Any(held => held.Name == Name));

        await Client.ForceReleaseLockAsync(Name);

        await Eventually.HoldsAsync(async () => (await Client.GetTimelineAsync()).Items.Any(IsTheRelease));
        await Eventually.HoldsAsync(async () => (await Client.ListChangesAsync()).Items.Any(IsTheRelease));
        var archive = await Client.GetArchiveAsync();
        Assert.Equal(("sqlite", null), (archive.Database, archive.Failure));

        bool IsTheRelease(EventView entry) => entry.Topic == "system.lock.forced" && entry.Subject == Name;
    }

    [Fact]
    public async Task Annotation_WithoutATime_IsListedAtThePresent()
    {
        var before = DateTimeOffset.UtcNow.AddMinutes(-1);

        await Client.AnnotateAsync(Name);

        await Eventually.HoldsAsync(async () =>
            (await Client.ListAnnotationsAsync(before, before.AddHours(1))).Items.Any(mark => mark.Message == Name));
        Assert.Empty((await Client.ListAnnotationsAsync(before.AddHours(-2), before.AddHours(-1))).Items);
    }

    [Fact]
    public async Task Channel_IsTestedBeforeAndAfterItIsSaved_AndListedUntilItIsDeleted()
    {
        var received = new ConcurrentQueue<string>();
        using var chat = new StubHttpServer((_, body) =>
        {
            received.Enqueue(body);
            return "{}";
        });
        var channel = new PutAlertChannelRequest("chat", $"{chat.Url}/room");

        Assert.Null((await Client.TestNewAlertChannelAsync(channel)).Failure);
        await Client.PutAlertChannelAsync(Name, channel);
        await Eventually.HoldsAsync(IsListedAsync);
        Assert.Null((await Client.TestAlertChannelAsync(Name)).Failure);
        await Client.DeleteAlertChannelAsync(Name);

        await Eventually.HoldsAsync(async () => !await IsListedAsync());
        Assert.Equal(2, received.Count(body => body.Contains("is testing this channel")));

        async Task<bool> IsListedAsync() => (await Client.ListAlertChannelsAsync()).Items.Any(listed => listed.Name == Name);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Rule_IsPreviewed_Fires_AndEntersTheHistoryWhenResolved()
    {
        var expression = $$"""quorate_queue_messages{queue="{{Name}}",state="ready"} > 0""";
        await Client.PutQueueAsync(Name, new());
        await Client.EnqueueAsync(Name, [new(One)]);
        await Eventually.HoldsAsync(async () => (await Client.GetAlertPreviewAsync(expression)).Matching == 1);
        Assert.Contains((await Client.ListAlertMetricsAsync()).Items, metric => metric.Name == "quorate_queue_messages");

        await Client.PutAlertRuleAsync(Name, new(ProblemSeverities.Warning, "Empty the queue.", Expression: expression));
        await Eventually.HoldsAsync(async () =>
            (await Client.ListAlertsAsync()).Items.Any(alert => alert.Rule == Name && alert.State == AlertStates.Firing));
        await Client.DeleteAlertRuleAsync(Name);

        await Eventually.HoldsAsync(async () => (await Client.ListAlertHistoryAsync()).Items.Any(alert => alert.Rule == Name));
    }
}
