using Etcdserverpb;
using Quorate.Client;
using Quorate.Engines.Connections;
using Quorate.Engines.Logs;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A real etcd with exactly the roles of the manual, and a stub for the errors of newer versions.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class EtcdCompatibilityTests(GuardedFixture gateways)
{
    [EtcdFact]
    public async Task Monitor_WithCredentialsBeforeAuthIsEnabled_KeepsWorking_AndLosesOnlyStatusWhenThatNeedsRoot()
    {
        await using var stub = await StubEtcd.StartAsync();
        await Task.WhenAll(stub.Etcd.LockAsync("/locks/a"), stub.Etcd.LockAsync("lock/b"));
        await using var system = await Fronted.AddAsync(gateways, $"etcd://{LocalEtcd.Credentials}{stub.Address}");
        Assert.Equal(SystemFreshness.Live, system.Watch.View.Freshness);

        await stub.Etcd.EnableAuthAsync(DocumentedPermissions.Systems, "Monitor the default lock prefixes");
        var enabled = DateTimeOffset.UtcNow;
        await system.UntilAsync(view => view.ReadAt > enabled && view.Freshness == SystemFreshness.Live);

        stub.Errors["Status"] = StubEtcd.PermissionDenied;
        await system.UntilAsync(view => view is { Freshness: SystemFreshness.Partial, Gaps: [{ Request: "Status", IsDenied: true }] });
        await system.RowsAsync<SystemLock>(rows => rows is [{ State: SystemStates.Ok }, { State: SystemStates.Ok }]);
        await system.RowsAsync<SystemMember>(rows => rows is [{ Name: "e1", Type: "unknown", State: SystemStates.Ok }]);
        await system.RowsAsync<SystemLeader>(rows => rows is [{ State: SystemStates.Unknown, Leader: null }]);
    }

    [EtcdFact]
    public async Task Monitor_WithANoSpaceAlarm_ShowsTheMemberAndTheLogAsFull()
    {
        await using var etcd = await LocalEtcd.StartAsync(1, "--quota-backend-bytes=100000");
        await using var system = await Fronted.AddAsync(gateways, $"etcd://{etcd.Hosts}");

        var rejection = await Assert.ThrowsAsync<InvalidOperationException>(() => etcd.SayAsync($"put large {new string('x', 100_000)}"));

        Assert.Contains("database space exceeded", rejection.Message);
        await system.RowsAsync<SystemMember>(rows => rows is [{ State: SystemStates.Full }]);
        await system.RowsAsync<SystemLeader>(rows => rows is [{ State: SystemStates.Full }]);
    }

    [EtcdFact]
    public async Task Connection_WithALearnerNamedFirst_MovesToTheNextMember()
    {
        await using var stub = await StubEtcd.StartAsync();
        stub.Errors["Range"] = stub.Errors["Authenticate"] = StubEtcd.Learner;

        foreach (var credentials in (string[])["", LocalEtcd.Credentials])
        {
            using var connection = new EtcdConnection(ConnectionString.Parse($"etcd://{credentials}{stub.Address},{stub.Etcd.Hosts}"));
            await connection.RangeAsync(new RangeRequest(EtcdConnection.Prefix("a")), default);
            Assert.Equal(stub.Etcd.Hosts, connection.Host);
        }
    }

    [EtcdFact]
    public async Task Connection_WhoseTokenEnds_AuthenticatesAgain_InEveryConcurrentCall_AndAfterAFailedMember()
    {
        await using var stub = await StubEtcd.StartAsync();
        await stub.Etcd.EnableAuthAsync(DocumentedPermissions.LogBackends, "Run on the default prefix");
        var address = ConnectionString.Parse($"etcd://{LocalEtcd.Credentials}{stub.Address},{stub.Etcd.Hosts}");
        using var connection = new EtcdConnection(address);
        await ReadAsync();

        // Deleting a user ends its tokens.
        foreach (var failsOver in (bool[])[false, true])
        {
            await stub.Etcd.SayAsync("--user=root:r user delete quorate");
            await stub.Etcd.SayAsync("--user=root:r user add quorate:p@ss");
            await stub.Etcd.SayAsync("--user=root:r user grant-role quorate quorate");
            if (failsOver)
            {
                stub.Errors["Range"] = StubEtcd.Learner;
            }

            await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => ReadAsync()));
        }

        Assert.Equal(stub.Etcd.Hosts, connection.Host);

        Task<RangeResponse> ReadAsync() => connection.RangeAsync(new(EtcdConnection.Prefix("quorate/")), default);
    }

    [EtcdFact]
    [Trait("Category", "Slow")]
    public async Task Log_WhenStatusAndCompactNeedRoot_RunsAndTrims_AndNamesBoth()
    {
        await using var stub = await StubEtcd.StartAsync();
        await stub.Etcd.EnableAuthAsync(DocumentedPermissions.LogBackends, "Run on the default prefix");
        stub.Errors["Status"] = stub.Errors["Compact"] = StubEtcd.PermissionDenied;
        var url = $"etcd://{LocalEtcd.Credentials}{stub.Address}";
        foreach (var (options, limitations) in new[] { ("", 1), ("?compact=true", 2) })
        {
            using var engine = new EtcdEngine(ConnectionString.Parse(url + options));
            await engine.Commands.TrimAsync(await engine.Commands.AppendAsync([1], default) + 1, default);
            var health = await engine.CheckAsync(default);

            Assert.Null(await engine.Commands.LastAsync(default));
            Assert.True(health.Copies is [{ Id: "e1", IsInSync: true }]);
            Assert.Equal(((string[])["Status", "Compact"])[..limitations], health.Limitations.Select(sentence => sentence.Split(' ')[3]));
        }

        // The command line may not contain a password.
        await stub.Etcd.SayAsync("--user=root:r auth disable");
        await using var cluster = await ClusterFixture.StartAsync($"--Cluster:Log=etcd://{stub.Address}");
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);
        await Eventually.HoldsAsync(async () => await client.GetClusterAsync() is { HasQuorum: true, Nodes: [{ Id: "e1" }], Engine.Limitations: [_] });
    }
}
