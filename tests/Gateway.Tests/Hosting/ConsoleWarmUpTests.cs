using System.Text.RegularExpressions;
using Microsoft.Extensions.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

[Trait("Category", "Slow")]
public sealed class ConsoleWarmUpTests
{
    [Fact]
    public async Task AGateway_RendersTheOverview_WithoutAVisitor()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Gateway:WarmUpConsole=true");

        await Assert.Single(WarmUpsOf(cluster)).ExecuteTask!.WaitAsync(Eventually.Deadline);

        await Eventually.HoldsAsync(async () => Regex.IsMatch(
            (await cluster.Api.GetAsync("/metrics")).Text, "http_response_status_code=\"200\",http_route=\"/\""));
    }

    [Fact]
    public async Task TheSetting_TurnsItOff()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Gateway:WarmUpConsole=false");

        Assert.Empty(WarmUpsOf(cluster));
    }

    private static IEnumerable<ConsoleWarmUp> WarmUpsOf(ClusterFixture cluster) =>
        cluster.Service<IEnumerable<IHostedService>>().OfType<ConsoleWarmUp>();
}
