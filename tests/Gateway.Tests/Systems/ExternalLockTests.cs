using Medallion.Threading.Redis;
using StackExchange.Redis;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Lock patterns, the locks of the real DistributedLock.Redis, and Patroni's keys in a real etcd.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class ExternalLockTests(GuardedFixture gateways)
{
    [RedisFact]
    public async Task Patterns_WithWildcards_SelectWholeKeys_AndPrefixesStayLiteral()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("MSET app:1:lock a app:1:lock:count 2 app:1:data b job-7 c job-77 d x[1]:a e x1:a f");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?locks=app:*:lock,job-%3F,x[1]&allow=release-lock");

        Assert.Equal(["app:1:lock", "job-7", "x[1]:a"], (await system.RowsAsync<SystemLock>()).Select(row => row.Name));
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.ReleaseLock, "app:1:data");
        await system.ActAsync(SystemActions.ReleaseLock, "app:1:lock");
        Assert.Equal("6", await redis.SayAsync("DBSIZE"));
    }

    [RedisFact]
    public Task DistributedLock_OnRedis_ShowsReadersAndSemaphores_AndReleasesThem() => DistributedLockAsync(RedisServer.Program);

    [ValkeyFact]
    public Task DistributedLock_OnValkey_ShowsReadersAndSemaphores_AndReleasesThem() => DistributedLockAsync(RedisServer.Valkey);

    [EtcdFact]
    public async Task Patroni_ShowsItsLeaderUnderLeaders_AndAProblemWithoutIt()
    {
        await using var etcd = await LocalEtcd.StartAsync();
        var (lease, leaderLease) = (await LeaseAsync(), await LeaseAsync());
        foreach (var scope in (string[])["/service/shop", "/db/billing"])
        {
            await etcd.SayAsync($"put {scope}/initialize 7312345678901234567");
            await etcd.SayAsync($$"""put --lease={{lease}} {{scope}}/members/pg1 {"conn_url":"postgres://pg1/postgres","state":"running","timeline":4}""");
            await etcd.SayAsync($$"""put --lease={{lease}} {{scope}}/members/pg2 {"conn_url":"postgres://pg2/postgres","state":"running","timeline":4}""");
            await etcd.SayAsync($"put --lease={leaderLease} {scope}/leader pg1");
        }

        await etcd.LockAsync("/service/cron/nightly");
        await etcd.SayAsync($"put --lease={lease} /service/cron/initialize 1");
        await using var system = await Fronted.AddAsync(gateways, $"etcd://{etcd.Hosts}?locks=/service/");
        await using var other = await Fronted.AddAsync(gateways, $"etcd://{etcd.Hosts}?patroni=/db/&locks=/service/*/nightly");

        await system.RowsAsync<SystemLeader>(rows =>
            rows is [{ Name: "/service/shop", Type: "patroni", State: SystemStates.Ok, Leader: "pg1", InSync: ["pg1", "pg2"], Epoch: 4 }, { Name: "log" }]);
        Assert.Equal(["/service/cron/initialize", "/service/cron/nightly"], (await system.RowsAsync<SystemLock>()).Select(row => row.Name));
        await other.RowAsync<SystemLeader>("/db/billing", row => row.Leader == "pg1");
        Assert.Equal(["/service/cron/nightly"], (await other.RowsAsync<SystemLock>()).Select(row => row.Name));

        await etcd.SayAsync($"lease revoke {leaderLease}");
        await system.RowAsync<SystemLeader>("/service/shop", row => row is { State: SystemStates.Leaderless, Severity: RowSeverities.Critical });
        var problem = await system.FindingAsync(ProblemKinds.SystemDegraded, "/service/shop", value: 1);
        Assert.Equal((ProblemSeverities.Critical, SystemCauses.NoLeader), (problem.Severity, problem.Cause));
        Assert.Contains("patronictl", problem.Advice);

        // The cluster stays listed when all members are down, and disappears when its keys are removed.
        await etcd.SayAsync($"lease revoke {lease}");
        await system.RowAsync<SystemLeader>("/service/shop", row => row is { State: SystemStates.Leaderless, Copies: 0 });
        await etcd.SayAsync("del --prefix /service/shop/");
        await system.RowsAsync<SystemLeader>(rows => rows is [{ Name: "log" }]);

        async Task<string> LeaseAsync() => (await etcd.SayAsync("lease grant 600")).Split(' ')[1];
    }

    [EtcdFact]
    public async Task Patroni_NeedsOnlyTheDocumentedPermission_AndADeniedNamespaceIsReported()
    {
        await using var etcd = await LocalEtcd.StartAsync();
        await etcd.SayAsync("put /service/shop/initialize 7312345678901234567");
        await etcd.EnableAuthAsync(DocumentedPermissions.Systems, "Monitor Patroni");
        var url = $"etcd://{LocalEtcd.Credentials}{etcd.Hosts}?locks=/service/";
        await using var system = await Fronted.AddAsync(gateways, url);

        await system.RowAsync<SystemLeader>("/service/shop", row => row.State == SystemStates.Leaderless);
        Assert.Contains((await gateways.Admin.TestSystemAsync($"{url}&patroni=/db/")).Gaps, gap => gap is { Request: SystemFacets.Leaders, IsDenied: true });
    }

    private async Task DistributedLockAsync(string program)
    {
        await using var redis = await RedisServer.LaunchAsync(program);
        await using var connection = await ConnectionMultiplexer.ConnectAsync(redis.Address + ",asyncTimeout=60000");
        var locks = new RedisDistributedSynchronizationProvider(connection.GetDatabase(), options => options.Expiry(TimeSpan.FromMinutes(10)));
        var (report, pool) = (locks.CreateReaderWriterLock("lock:report"), locks.CreateSemaphore("lock:pool", 2));
        await using var first = await report.AcquireReadLockAsync();
        await using var second = await report.AcquireReadLockAsync();
        await using var one = await pool.AcquireAsync();
        await using var two = await pool.AcquireAsync();
        await redis.SayAsync("ZADD lock:scores 5 alice", "SADD lock:tags.readers alice", "SADD lock:tags alice");
        var user = await redis.GrantAsync(DocumentedPermissions.Systems, "Monitor", "release-lock");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{user}?allow=release-lock");

        await system.RowAsync<SystemLock>("lock:pool", row => row is { Type: "semaphore", Holders.Count: 2 } && row.ExpiresAt > DateTimeOffset.UtcNow);
        var writing = report.AcquireWriteLockAsync().AsTask();
        await system.RowAsync<SystemLock>("lock:report.readers", row => row is { Type: "readers", Holders.Count: 2, Waiters: 1 });
        await system.RowsAsync<SystemLock>(rows => rows is [{ Name: "lock:pool" }, { Name: "lock:report.readers" }, { Name: "lock:tags.readers" }]);
        foreach (var key in (string[])["lock:scores", "lock:tags", "lock:tags.readers", "lock:report.writer"])
        {
            await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.ReleaseLock, key);
        }

        Assert.Null(await pool.TryAcquireAsync());
        await system.ActAsync(SystemActions.ReleaseLock, "lock:pool");
        await using var three = await pool.AcquireAsync(Eventually.Deadline);
        await system.ActAsync(SystemActions.ReleaseLock, "lock:report.readers");
        await using var writer = await writing.WaitAsync(Eventually.Deadline);
        await system.RowAsync<SystemLock>("lock:report.writer", row => row.Holders.Count == 1);
    }
}
