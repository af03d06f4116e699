using Etcdserverpb;
using Quorate.Engines.Connections;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Tests.Systems;

[Collection(GuardedFixture.Servers)]
[Trait("Category", "Slow")]
public sealed class EtcdSystemTests(GuardedFixture gateways)
{
    [EtcdFact]
    public async Task Etcd_ShowsLocksByLease_AMemberThatIsAway_AndOneThatIsCorrupt()
    {
        // An election after a short stall would fail a write of the setup.
        await using var etcd = await LocalEtcd.StartAsync(3, "--election-timeout=3000");
        var holder = await etcd.LockAsync("/jobs/nightly");
        var waiter = await etcd.LockAsync("/jobs/nightly");
        await etcd.SayAsync("put /jobs/no-lock 1");
        await using var system = await Fronted.AddAsync(gateways, $"etcd://{etcd.Hosts}?locks=/jobs/");

        var held = (await system.RowsAsync<SystemLock>(rows => rows is [{ Waiters: 1 }]))[0];
        Assert.Equal(("/jobs/nightly", $"lease {holder}", true), (held.Name, held.Holders.Single(), held.ExpiresAt > DateTimeOffset.UtcNow.AddMinutes(8)));
        Assert.Equal($"lease {waiter}", held.FirstWaiter);
        await system.RowsAsync<SystemLag>(rows => rows is [{ Behind: 0 }, { Behind: 0 }]);
        await system.RowsAsync<SystemMember>(rows => rows.All(row => row.FaultTolerance == 1
            && row.IfStopped?.Effect == (row.Type == "leader" ? StopEffects.Election : StopEffects.WritesContinue)));

        using var timeouts = gateways.UseProductionTimeouts();
        etcd.Members[0].Pause();
        await system.RowsAsync<SystemMember>(rows => rows is [{ Name: "e1", State: SystemStates.NotReachable }, { State: SystemStates.Ok }, { State: SystemStates.Ok }]);
        etcd.Members[0].Kill();
        await system.RowsAsync<SystemLeader>(rows => rows is [{ State: SystemStates.UnderReplicated, InSync: ["e2", "e3"] }]);
        await system.RowsAsync<SystemMember>(rows =>
            rows is [{ IfStopped: null }, { IfStopped.Effect: StopEffects.WritesStop, FaultTolerance: 0 }, _]);
        var lag = await system.RowAsync<SystemLag>(
            "e1", row => row is { State: SystemStates.NotReachable, IsAtLeast: true, Parts: [] });
        Assert.Equal(StateWords.Of((await system.RowsAsync<SystemMember>())[0]), StateWords.Of(lag));

        using var connection = new EtcdConnection(ConnectionString.Parse($"etcd://{etcd.Hosts}"));
        var alarm = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Corrupt, MemberID = (await connection.MembersAsync(default))[2].Member.ID };
        await connection.AskAsync((channel, call) => new Maintenance.MaintenanceClient(channel).AlarmAsync(alarm, call), default);
        await system.RowsAsync<SystemConflict>(rows => rows is [{ Name: "e3", Type: "corrupt_member" }]);
        await system.RowsAsync<SystemMember>(rows => rows is [_, _, { Name: "e3", State: SystemStates.Conflict, Severity: RowSeverities.Warning }]);

        etcd.Members[1].Kill();
        var writes = await system.FindingAsync(ProblemKinds.SystemDegraded, "writes", value: 1);
        Assert.Equal(ProblemSeverities.Critical, writes.Severity);
    }
}
