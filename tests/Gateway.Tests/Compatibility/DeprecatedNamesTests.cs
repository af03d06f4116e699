using System.Text.Json;
using Quorate.Gateway.Tests.Metrics;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>JSON members and metrics of 12eb07b6 that have newer names.</summary>
[Collection(ClusterCollection.Name)]
public sealed class DeprecatedNamesTests(ClusterFixture cluster)
{
    [Fact]
    public async Task Cluster_HasLaboratoryEnabled() => Assert.True((await cluster.Api.GetAsync(Routes.Cluster)).Ok()["laboratoryEnabled"].GetBoolean());

    [Fact]
    public void Missed_HasChanges()
    {
        var json = JsonSerializer.SerializeToElement(new Missed(7, "slow"), ContractJson.Options);

        Assert.Equal((7, 7), (json.GetProperty("count").GetInt32(), json.GetProperty("changes").GetInt32()));
        Assert.Equal(new Missed(7, "slow"), json.Deserialize<Missed>(ContractJson.Options));
    }

    [Theory]
    [InlineData("text/plain")]
    [InlineData("application/openmetrics-text; version=1.0.0")]
    public async Task Metrics_HaveTheOldNamesBesideTheNew(string format)
    {
        var scrape = (await cluster.Api.SendAsync(HttpMethod.Get, Routes.Metrics, null, ("Accept", format))).Ok();

        var families = Exposition.Read(scrape.Text, isOpenMetrics: format != "text/plain");
        var samples = families.Values.SelectMany(family => family.Samples).ToLookup(each => each.Name);
        Assert.Equal(2, samples["quorate_cache_evicted"].Count());
        Assert.Equal(samples["quorate_cache_evicted_total"].Select(each => each.Labels), samples["quorate_cache_evicted"].Select(each => each.Labels));
        Assert.Equal(0, Assert.Single(samples["quorate_metrics_dropped_total"]).Value);

        var compressed = await cluster.Api.SendAsync(HttpMethod.Get, Routes.Metrics, null, ("Accept", format), ("Accept-Encoding", "gzip"));
        Assert.Equal(["gzip"], compressed.ContentHeaders.ContentEncoding);
    }
}
