using System.Net;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Views;

/// <summary>The lists of alerts and incidents within a saved view.</summary>
public sealed class ViewAlertTests
{
    [Fact]
    public async Task Lists_OmitAWarningOutsideTheView()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Archive:Enabled=true", "--Archive:IntervalMs=100");
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http, cluster.Token);
        await client.PutSavedViewAsync("orders", new(Prefixes: ["orders/"]));
        await client.PutSavedViewAsync("billing", new(Prefixes: ["billing/"]));
        await client.PutAlertRuleAsync(ProblemKinds.QueueUnattended, new(ProblemSeverities.Warning, "Start a consumer."));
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
}
