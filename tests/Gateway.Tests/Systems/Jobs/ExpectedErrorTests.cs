using Quorate.Client;
using Quorate.Gateway.Operations.Health;
using static Quorate.Contracts.AlertOverrideMatches;
using static Quorate.Contracts.ProblemKinds;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Expected errors at a real gateway, with real BullMQ.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class ExpectedErrorTests(GuardedFixture gateways)
{
    private static readonly PutAlertOverrideRequest Expecting = new() { ExpectedErrors = ["Invalid address <*>"] };

    [JobLibraryFact(ScriptedJobDriver.BullMq6)]
    public async Task ExpectedError_EndsTheAlertOfItsPreview_AndHidesNoOtherError()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var app = new ScriptedJobDriver(ScriptedJobDriver.BullMq6, redis.Port);
        app.IsBroken = true;
        await app.AddAsync("a", "Invalid address ann@example.org");
        await app.AddAsync("b", "Invalid address 17");
        await app.StartWorkerAsync();
        await using var mail = await AttachedQueue.AddAsync(gateways, "bull:mail", [redis]);
        var subject = $"{mail.System.Name}/bull:mail";
        await mail.System.FindingAsync(JobsFailed, "bull:mail", 2);

        var other = await gateways.Admin.PutAlertOverrideAsync(
            JobsFailed, OneObject, subject, new() { ExpectedErrors = ["Invalid address 1"] }, dryRun: true);
        var saved = await gateways.Admin.PutAlertOverrideAsync(JobsFailed, OneObject, subject, Expecting);

        Assert.Equal((0, 1, 1, 0), (other.EndCount, other.RemainCount, saved.EndCount, saved.RemainCount));
        await gateways.Time.UntilAsync(() => gateways.Plain.Service<HealthMonitor>().Verdicts.All(each => each.Problem.Subject != subject));
        await mail.RowAsync(jobs => jobs.Failed == 2);
        await app.AddAsync("c", "SMTP is down");
        await mail.System.FindingAsync(JobsFailed, "bull:mail", 1);

        var kept = await gateways.Admin.PutAlertOverrideAsync(JobsFailed, OneObject, subject, new(ForMs: 0));
        Assert.Equal(Expecting.ExpectedErrors, kept.Override.ExpectedErrors);
        await gateways.Admin.PutAlertOverrideAsync(JobsFailed, OneObject, subject, new() { ExpectedErrors = [] });
        await mail.System.FindingAsync(JobsFailed, "bull:mail", 3);
        await gateways.Admin.DeleteAlertOverrideAsync(JobsFailed, OneObject, subject);
    }

    [RedisFact]
    public async Task ExpectedErrors_ArePayloads()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?payloads=granted");
        var prefix = $"{system.Name}/bull:";
        await gateways.Admin.PutAlertOverrideAsync(JobsFailed, Prefix, prefix, Expecting);
        await gateways.Admin.PutRoleAsync(
            system.Name, [new(AccessAreas.Cluster, AccessLevels.Manage), new(AccessAreas.Systems, AccessLevels.Read)]);
        var manager = gateways.At(gateways.Plain, await gateways.TokenAsync(system.Name, system.Name));

        var listed = (await manager.ListAlertRulesAsync()).Items.SelectMany(rule => rule.Overrides ?? []).Single(each => each.Subject == prefix);
        var refusal = await Assert.ThrowsAsync<QuorateException>(
            () => manager.PutAlertOverrideAsync(JobsFailed, Prefix, prefix, Expecting, dryRun: true));

        Assert.Equal((null, PayloadPolicies.Granted), (listed.ExpectedErrors, listed.PayloadsHidden));
        Assert.StartsWith("'expectedErrors' would reveal payloads", refusal.Message);

        var delayed = await manager.PutAlertOverrideAsync(JobsFailed, Prefix, prefix, new(ForMs: 60_000));
        var stored = (await gateways.Admin.ListAlertRulesAsync()).Items.SelectMany(rule => rule.Overrides ?? []);
        Assert.Null(delayed.Override.ExpectedErrors);
        Assert.Equal(Expecting.ExpectedErrors, stored.Single(each => each.Subject == prefix).ExpectedErrors);
        await gateways.Admin.DeleteAlertOverrideAsync(JobsFailed, Prefix, prefix);
    }
}
