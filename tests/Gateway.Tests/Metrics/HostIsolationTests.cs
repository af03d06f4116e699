namespace Quorate.Gateway.Tests.Metrics;

[Collection(ClusterCollection.Name)]
public sealed class HostIsolationTests(ClusterFixture cluster)
{
    [Fact]
    public async Task Scrape_AfterAnotherHostInTheProcessHasStopped_HasItsOwnRequestsOnly()
    {
        await using (var other = await ClusterFixture.JoinAsync(cluster))
        {
            await other.Api.SendAsync(HttpMethod.Trace, Routes.Live);
        }

        (await cluster.Api.GetAsync(Routes.Live)).Ok();

        await Eventually.HoldsAsync(async () =>
        {
            var scrape = (await cluster.Api.GetAsync(Routes.Metrics)).Ok().Text;
            Assert.DoesNotContain("http_request_method=\"TRACE\"", scrape, StringComparison.Ordinal);
            return Exposition.Read(scrape, isOpenMetrics: false).ContainsKey("http_server_request_duration_seconds");
        });
    }
}
