using System.Net;
using Quorate.Client;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Views;

/// <summary>Notification channels that are limited to a saved view.</summary>
[Trait("Category", "Slow")]
public sealed class ViewChannelTests : IDisposable
{
    private readonly Receiver _receiver = new();

    public void Dispose() => _receiver.Dispose();

    [Fact]
    public async Task Channel_ReceivesOnlyItsView_AndAMissingViewIsReported()
    {
        await using var cluster = await ClusterFixture.StartAsync(
            "--Auth:Mode=Tokens", $"--Alerts:Channels=late webhook {_receiver.Address}late critical view=late");
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http, cluster.Token);
        var chat = new PutAlertChannelRequest(AlertChannelKinds.Chat, $"{_receiver.Address}team");
        var rejected = await Assert.ThrowsAsync<QuorateException>(() => client.PutAlertChannelAsync("team", chat with { View = "team" }));
        Assert.Equal("view", rejected.Problem.Field);
        await client.PutSavedViewAsync("team", new(Prefixes: ["orders/"]));
        await client.PutAlertChannelAsync("team", chat with { View = "team" });
        Assert.Equal("team", (await client.PutAlertChannelAsync("team", chat)).View);
        await client.PutAlertRuleAsync(ProblemKinds.ChannelFailing, new(ProblemSeverities.Warning, "Create the view.", 0));
        await client.PutAlertRuleAsync(ProblemKinds.QueueUnattended, new(ProblemSeverities.Critical, "Start a consumer.", 0));

        // The other team's alerts use up the rule's limit first.
        await Task.WhenAll(Enumerable.Range(0, Visibility.ShownOfAKind + 1).Select(number => FillAsync($"billing/{number}")));
        await Eventually.HoldsAsync(async () => (await client.ListAlertsAsync()).Items.Count(
            alert => alert is { Rule: ProblemKinds.QueueUnattended, State: AlertStates.Firing }) >= Visibility.ShownOfAKind);
        await FillAsync("orders/mail");

        await Eventually.HoldsAsync(() => Received("/team").Contains("orders/mail") && Received("/late").Contains("does not exist"));
        Assert.DoesNotContain("billing", Received("/team"));
        Assert.DoesNotContain(ProblemKinds.QueueUnattended, Received("/late"));
        var overview = await client.GetSavedViewOverviewAsync("team");
        Assert.Equal("orders/mail", overview.Problems.SelectMany(group => group.Items).Single(each => each.Kind == ProblemKinds.QueueUnattended).Subject);
        Assert.Contains("billing/", (await cluster.Api.GetAsync($"{Routes.Overview}?view=team"))["outside"].GetRawText());
        Assert.Contains("billing/", (await cluster.Api.GetAsync($"{Routes.Alerts}?view=team")).Ok().Text);

        await Eventually.HoldsAsync(async () => await client.GetProblemsAsync() is { FurtherItems: { } further } problems
            && problems.Items.Concat(further).Any(each => each is { Subject: "orders/mail", IncidentId: not null }));

        await client.PutAccountAsync("olga", ["operator"]);
        using var olga = new ApiClient(cluster.Address, token: (await client.IssueTokenAsync("olga")).Token);
        (await olga.PutAsync(Routes.SavedView("team"), "{}")).Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden);
        (await cluster.Api.DeleteAsync(Routes.SavedView("team"))).Problem(HttpStatusCode.Conflict, ErrorCodes.ViewInUse);
        Assert.Contains("orders/", SharedFile.ReadAllText(Path.Combine(cluster.Service<ClusterOptions>().DataDirectory, "views.json")));

        await client.PutSavedViewAsync("late", new(Prefixes: ["orders/"]));

        await Eventually.HoldsAsync(() => Received("/late").Contains("orders/mail"));
        Assert.DoesNotContain("billing", Received("/late"));
        Assert.Null((await client.PutAlertChannelAsync("team", chat with { View = "" })).View);
        Assert.True((await client.DeleteSavedViewAsync("team")).Existed);

        async Task FillAsync(string queue)
        {
            await client.PutQueueAsync(queue, new QueueConfiguration());
            (await cluster.Api.PostAsync($"{Routes.Queue(queue)}/messages", """{"messages":[{"body":1}]}""")).Ok();
        }
    }

    [Fact]
    public async Task AlertOutsideAView_IsListedOnceItsRuleBecomesCritical()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1");
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);
        await client.PutSavedViewAsync("team", new(Prefixes: ["orders/"]));
        await client.PutAlertRuleAsync(ProblemKinds.QueueUnattended, new(ProblemSeverities.Warning, "Start a consumer.", 0));
        await client.PutQueueAsync("billing", new QueueConfiguration());
        (await cluster.Api.PostAsync($"{Routes.Queue("billing")}/messages", """{"messages":[{"body":1}]}""")).Ok();
        await Eventually.HoldsAsync(async () => (await client.ListAlertsAsync()).Items.Any(
            alert => alert is { Rule: ProblemKinds.QueueUnattended, State: AlertStates.Firing }));
        Assert.False(await IsListedAsync());

        await client.PutAlertRuleAsync(ProblemKinds.QueueUnattended, new(ProblemSeverities.Critical, "Start a consumer.", 0));

        await Eventually.HoldsAsync(IsListedAsync);

        async Task<bool> IsListedAsync() => (await cluster.Api.GetAsync($"{Routes.Alerts}?view=team")).Ok().Text.Contains("billing");
    }

    private string Received(string path) => string.Concat(_receiver.Bodies(path));
}
