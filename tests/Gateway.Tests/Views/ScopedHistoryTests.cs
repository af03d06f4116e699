using System.Net;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Views;

/// <summary>Alerts, incidents and the past overview, within a saved view or the prefix of an account.</summary>
[Trait("Category", "Slow")]
public sealed class ScopedHistoryTests
{
    [Fact]
    public async Task Lists_OmitAWarningOutsideTheView()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Archive:Enabled=true", "--Archive:IntervalMs=100");
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http, cluster.Token);
        await client.PutSavedViewAsync("orders", new(Prefixes: ["orders/"]));
        await client.PutSavedViewAsync("billing", new(Prefixes: ["billing/"]));
        await client.PutAlertRuleAsync(ProblemKinds.QueueUnattended, new(ProblemSeverities.Warning, "Start a consumer.", 0));
        await client.PutQueueAsync("billing/run", new QueueConfiguration());
        (await cluster.Api.PostAsync($"{Routes.Queue("billing/run")}/messages", """{"messages":[{"body":1}]}""")).Ok();

        await ExpectOnlyInItsViewAsync(Routes.Incidents);
        await ExpectOnlyInItsViewAsync(Routes.Alerts);
        (await cluster.Api.DeleteAsync(Routes.Queue("billing/run"))).Ok();
        await ExpectOnlyInItsViewAsync(Routes.AlertHistory);

        async Task ExpectOnlyInItsViewAsync(string path)
        {
            await Eventually.HoldsAsync(async () => (await cluster.Api.GetAsync($"{path}?view=billing")).Text.Contains("billing/run"));
            Assert.DoesNotContain("billing/run", (await cluster.Api.GetAsync($"{path}?view=orders")).Ok().Text);
            (await cluster.Api.GetAsync($"{path}?view=none")).Problem(HttpStatusCode.NotFound, ErrorCodes.ViewNotFound);
        }
    }

    [Fact]
    public async Task PastOverview_OfALimitedAccount_CountsItsOwnQueues()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Archive:Enabled=true", "--Archive:IntervalMs=100");
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var admin = new QuorateClient(http, cluster.Token);
        await admin.PutAccountAsync("dev", ["developer:mine/"]);
        var developer = new QuorateClient(http, (await admin.IssueTokenAsync("dev")).Token);
        await admin.PutQueueAsync("mine/mail", new QueueConfiguration());
        await admin.PutQueueAsync("foreign/mail", new QueueConfiguration());

        DateTimeOffset then = default;
        await Eventually.HoldsAsync(async () =>
        {
            try
            {
                var past = await admin.GetOverviewAsync(at: (await admin.GetOverviewAsync()).At);
                then = past.At;
                return past.Queues is { Queues: 2, Unknown: [] };
            }
            catch (QuorateException error) when (error.Code == ErrorCodes.NotArchived)
            {
                return false;
            }
        });

        var queues = (await developer.GetOverviewAsync(at: then)).Queues;
        Assert.True(queues is { Queues: 1, IsRestricted: true, Trend: null });
        Assert.Equal("mine/mail", Assert.Single(queues.Rows).Name);
    }
}
