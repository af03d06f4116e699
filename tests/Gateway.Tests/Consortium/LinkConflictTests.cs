using System.Text.Json;

namespace Quorate.Gateway.Tests.Consortium;

public sealed class LinkConflictTests(TwoClusters clusters) : IClassFixture<TwoClusters>
{
    [LinuxFact(Needs.Tls13)]
    public async Task Conflict_ThatTheClientReports_FreezesTheLink()
    {
        await clusters.OpenAsync("fork");
        var (real, forked) = await clusters.Port.ForkAsync();

        var conflict = await clusters.Trade.Client.ReportClusterLinkConflictAsync(
            "fork", new(clusters.Port.Genesis, JsonElement.Parse(real), JsonElement.Parse(forked)));

        var link = await clusters.Trade.Client.GetClusterLinkAsync("fork");
        Assert.NotEqual(conflict.First, conflict.Second);
        Assert.Equal(("frozen", conflict), (link.State, link.Conflict));
    }
}
