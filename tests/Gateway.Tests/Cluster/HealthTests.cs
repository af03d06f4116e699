using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;

namespace Quorate.Gateway.Tests.Cluster;

public sealed class HealthTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Ready_FollowsTheQuorum_WhileLiveStaysUp()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        var ready = (await cluster.Api.GetAsync(Routes.Ready)).Ok();
        Assert.Equal("ready", ready["status"].GetString());
        Assert.Equal(cluster.Leader.Id.Value, ready["leader"].GetString());
        Assert.True(ready["appliedIndex"].GetInt64() > 0);

        // The leader goes on and still believes that it leads.
        cluster.UseProductionTimeout();
        var stopped = cluster.Followers.ToList();
        stopped.ForEach(node => node.Stop());

        var not = (await cluster.Api.GetAsync(Routes.Ready)).Ok(HttpStatusCode.ServiceUnavailable);
        Assert.Equal("not_ready", not["status"].GetString());
        Assert.False(string.IsNullOrEmpty(not["detail"].GetString()));
        await Eventually.HoldsAsync(async () => (await cluster.Api.GetAsync(Routes.Serving)).Status == HttpStatusCode.OK);
        Assert.Equal("live", (await cluster.Api.GetAsync(Routes.Live)).Ok()["status"].GetString());

        stopped[0].Start();
        await Eventually.HoldsAsync(async () => (await cluster.Api.GetAsync(Routes.Ready)).Status == HttpStatusCode.OK);
    }

    [Fact]
    public async Task Ready_MembersThatAreAllGone_NamesThemAndTheSetting()
    {
        var member = $"n1=127.0.0.1:{FreePort.Next()}";
        var builder = GatewayApplication.CreateBuilder(["--urls=http://127.0.0.1:0", $"--Cluster:Members={member}"]);
        builder.Logging.ClearProviders();
        await using var app = builder.BuildGateway();
        app.Services.GetRequiredService<RegionSet>().Start();
        await app.StartAsync();
        using var api = new ApiClient(new Uri(app.Urls.Single()));

        var ready = (await api.GetAsync(Routes.Ready)).Ok(HttpStatusCode.ServiceUnavailable);

        Assert.Contains(member, ready["detail"].GetString(), StringComparison.Ordinal);
        Assert.Contains("Cluster:Members", ready["detail"].GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(QuotaLevel.Near, Notice.Warning, "writes that add data are rejected")]
    [InlineData(QuotaLevel.Full, Notice.Warning, "until data is deleted")]
    [InlineData(QuotaLevel.Room, Notice.Info, "below the warning level again")]
    public void Quota_ThatFills_IsANotice(QuotaLevel level, string severity, string words)
    {
        var notice = ClusterNotices.Of(new StateEvent.QuotaMoved(level, 800, 1000))!;

        Assert.Equal(("system.quota", severity), (notice.Topic, notice.Severity));
        Assert.Contains("800 bytes of 1,000 bytes", notice.Message, StringComparison.Ordinal);
        Assert.Contains(words, notice.Message, StringComparison.Ordinal);
    }
}
