using Quorate.Server.Cluster.Gateways;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Replication.ReadReplicas;
using Quorate.Server.Security.Access;

namespace Quorate.Gateway.Tests.Cluster;

[Collection(ClusterCollection.Name)]
public sealed class GoneNameTests(ClusterFixture cluster)
{
    [Fact]
    public void Gateways_BeyondTheLimit_AreThoseMissingLongest()
    {
        var up = new GatewayRegistration("0.7.0", DateTimeOffset.UnixEpoch, "client", "cluster");
        var missing = up with { MissingSince = DateTimeOffset.UnixEpoch };
        var records = Enumerable.Range(2, 101)
            .ToDictionary(revision => $"g{revision}", revision => new Shared<GatewayRegistration>(missing, revision));
        records["g1"] = new(up, 1);

        Assert.Equal("g2", Assert.Single(GatewayRegistry.SurplusOf(records)));
    }

    [Fact]
    public async Task TheContact_OfAnUnregisteredReadReplica_IsEvicted()
    {
        var monitor = cluster.Service<SyncMonitor>();
        monitor.Asks("gone", missingChunks: 7).Dispose();
        monitor.Status();

        (await cluster.Api.PutAsync(Routes.Follower("gone"), """{"sequence":0}""")).Ok();
        var status = monitor.Status();
        (await cluster.Api.DeleteAsync(Routes.Follower("gone"))).Ok();

        Assert.Null(status.Followers.Single(each => each.Id == "gone").MissingChunks);
    }

    [Fact]
    public async Task FailedSignIns_OfADeletedAccount_AreEvicted()
    {
        await cluster.Cluster.ReadAsync(state => state.AppliedIndex, CancellationToken.None);
        using var directory = new AccessDirectory(cluster.Cluster, TimeProvider.System);
        using var users = new UserStore(cluster.Cluster, directory, TimeProvider.System);
        var gone = new User("gone", null);
        await users.IncrementAccessFailedCountAsync(gone, default);
        users.LockOut(gone.Name, DateTimeOffset.MaxValue);

        await users.IncrementAccessFailedCountAsync(new User("other", null), default);

        Assert.Equal(0, await users.GetAccessFailedCountAsync(gone, default));
        Assert.Equal(DateTimeOffset.MinValue, await users.GetLockoutEndDateAsync(gone, default));
    }
}
