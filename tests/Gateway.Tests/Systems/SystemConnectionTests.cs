using System.Net;
using System.Net.Sockets;
using Quorate.Gateway.Backends.Systems;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Systems;

[Collection(GuardedFixture.Name)]
public sealed class SystemConnectionTests(GuardedFixture gateways)
{
    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Edit_KeepsTheStoredPassword_AndNeverSendsItToAnotherServer()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("XADD orders * a b", "ACL SETUSER quorate on >s3cret ~* &* +@all", "ACL SETUSER default off");
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        await using var system = await Fronted.AddAsync(gateways, $"redis://quorate:s3cret@{redis.Address}?locks=job:");
        var admin = gateways.Admin;

        var stored = await admin.GetSystemConnectionAsync(system.Name);
        Assert.Equal($"redis://quorate:***@{redis.Address}?locks=job:", stored.ConnectionString);
        var moved = stored.ConnectionString.Replace(redis.Address, $"{other.LocalEndpoint}");
        await RefusedAsync(ErrorCodes.InvalidArgument, admin.TestSystemConnectionAsync(system.Name, moved));
        await RefusedAsync(ErrorCodes.InvalidArgument, admin.SaveSystemAsync(system.Name, moved, stored.Revision));
        await RefusedAsync(ErrorCodes.InvalidArgument, admin.SaveSystemAsync("copy", stored.ConnectionString, 0));
        Assert.False(other.Pending());

        // Without a precondition, the mask is an ordinary password.
        await RefusedAsync(ErrorCodes.SystemUnavailable, admin.PutSystemAsync(system.Name, stored.ConnectionString));
        var edited = stored.ConnectionString + "&allow=publish";
        var found = await admin.TestSystemConnectionAsync(system.Name, edited);
        Assert.Equal(new Dictionary<string, int> { ["primary"] = 1, ["stream"] = 1 }, found.Types);
        Assert.NotNull(found.Version);
        await admin.SaveSystemAsync(system.Name, edited, stored.Revision);

        await system.UntilAsync(view => view is { Freshness: SystemFreshness.Live, Actions: [SystemActions.Publish] });
        Assert.Equal(edited, (await admin.GetSystemConnectionAsync(system.Name)).ConnectionString);
        await Eventually.HoldsAsync(async () =>
            (await admin.ListAuditAsync(operation: "testSystemConnection", resource: $"systems/{system.Name}")).Items.Count > 0);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task SystemThatIsDown_CanBeEdited_ButNotMovedOrAdded()
    {
        await using var redis = await RedisServer.StartAsync();
        var address = $"redis://{redis.Address}";
        await using var system = await Fronted.AddAsync(gateways, $"{address}?allow=publish");
        var admin = gateways.Admin;
        redis.Kill();

        await admin.PutSystemAsync(system.Name, address);
        await system.UntilAsync(view => view is { Freshness: SystemFreshness.Down, Actions: [] });
        await admin.PutSystemAsync(system.Name, $"{address}?locks=job:");

        await RefusedAsync(
            ErrorCodes.SystemUnavailable, admin.PutSystemAsync(system.Name, $"redis://127.0.0.1:{FreePort.Next()}"));
        await RefusedAsync(ErrorCodes.SystemUnavailable, admin.PutSystemAsync($"{system.Name}-2", address));
        Assert.Equal($"{address}?locks=job:", (await admin.GetSystemConnectionAsync(system.Name)).ConnectionString);
    }

    [Fact]
    public async Task Precondition_ProtectsAnExistingSystem_AndALaterEdit()
    {
        using var kafka = new StubKafka();
        await using var system = new Fronted(gateways);
        var admin = gateways.Admin;
        var address = $"kafka://{kafka.Address}";

        await RefusedAsync(ErrorCodes.SystemNotFound, admin.GetSystemConnectionAsync(system.Name));
        await RefusedAsync(ErrorCodes.RevisionMismatch, admin.SaveSystemAsync(system.Name, address, 1));
        await admin.SaveSystemAsync(system.Name, address, 0);
        var first = await admin.GetSystemConnectionAsync(system.Name);
        await RefusedAsync(ErrorCodes.RevisionMismatch, admin.SaveSystemAsync(system.Name, address + "?allow=tail", 0));
        await admin.PutSystemAsync(system.Name, address + "?allow=publish");
        await RefusedAsync(ErrorCodes.RevisionMismatch, admin.SaveSystemAsync(system.Name, address, first.Revision));

        Assert.Equal(address + "?allow=publish", (await admin.GetSystemConnectionAsync(system.Name)).ConnectionString);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task ConfiguredSystem_NamesItsSetting()
    {
        using var kafka = new StubKafka();
        await using var gateway = await ClusterFixture.JoinAsync(
            gateways.Plain, "--Auth:Mode=Tokens", $"--Systems:configured=kafka://{kafka.Address}?groups=a");
        var admin = gateways.At(gateway, gateways.Plain.Token!);

        Assert.Equal(
            new SystemConnection("configured", $"kafka://{kafka.Address}?groups=a", 0) { Setting = "Systems:configured" },
            await admin.GetSystemConnectionAsync("configured"));
        await RefusedAsync(ErrorCodes.InvalidArgument, admin.TestSystemConnectionAsync("configured", $"kafka://u:***@{kafka.Address}"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task View_CanNameASystem_ThatAnotherGatewayHasJustAttached()
    {
        using var kafka = new StubKafka();
        await using var other = await ClusterFixture.JoinAsync(gateways.Plain, "--Auth:Mode=Tokens");
        await other.Service<SystemSet>().StopAsync(default);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Address}");
        await Eventually.HoldsAsync(() => SystemSet.Kept.Read(other.Cluster).ContainsKey(system.Name));
        var admin = gateways.At(other, gateways.Plain.Token!);

        var view = await admin.PutSavedViewAsync(system.Name, new([], [system.Name], []));
        await admin.DeleteSavedViewAsync(system.Name);

        Assert.Equal([system.Name], view.Systems);
    }

    [Theory]
    [InlineData("redis", "repair-jobs:4 change-jobs:4 watch-celery:1 revoke-tasks:1 quiet-workers:1 remove-schedules:1 "
        + "stop-retries:1 remove-queues:1 repair-streams:5 read-data:3 change-keys:5 release-locks:1 fail-over:1 serve-data:7")]
    [InlineData("kafka", "repair-groups:2 delete-groups:2 change-topics:3 configure-topics:1 delete-topics:2 tail-records:1 serve-records:3")]
    [InlineData("etcd", "browse-keys:1")]
    public void OperationGroups_OfferEachValueOfAllow_Once(string kind, string groups)
    {
        Assert.Equal(groups, string.Join(' ', OperationGroups.Of(kind).Select(group => $"{group.Id}:{group.Operations.Count}")));
        Assert.Distinct(OperationGroups.Allowable(kind));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task WithoutSignIn_EveryGatewayWithTheSecret_UsesAStoredSystem()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET greeting hello");
        await using var first = await ClusterFixture.StartAsync("--Auth:Mode=None", "--Cluster:Embedded:Nodes=1");
        await using var second = await ClusterFixture.JoinAsync(first, "--Auth:Mode=None");

        (await first.Api.PutAsync(Routes.OfSystem("s"), $$"""{"connectionString":"redis://{{redis.Address}}?allow=get"}""")).Ok();

        await Eventually.HoldsAsync(
            async () => (await second.Api.GetAsync(Routes.OfSystem("s", "values", "greeting"))).Text.Contains("hello"));
    }
}
