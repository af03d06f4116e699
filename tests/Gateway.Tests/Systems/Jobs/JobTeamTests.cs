using Quorate.Client;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Api.Problems;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A team has the queue <c>bull:q0</c>, whose jobs are in flows with the jobs of <c>bull:q1</c>.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class JobTeamTests(GuardedFixture gateways)
{
    private const string Own = "bull:q0";
    private const string Other = "bull:q1";
    private const int Queues = 6;

    private QuorateClient Admin => gateways.Admin;

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Flows_DoNotNameAnotherTeamsQueue()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var queue = await AttachAsync(redis, "&payloads=open");
        var system = queue.System.Name;
        var team = await TeamAsync(system, "a", new AccessGrant(AccessAreas.Systems, AccessLevels.Manage, $"{system}/{Own}"));
        var request = new SystemActionRequest { Jobs = ["2", "3"] };
        await redis.SayAsync($"HSET {Other}:2 parentKey {Own}:3");
        await ForbiddenAsync(
            team.PreviewSystemActionAsync(system, SystemActions.DeleteJobs, Own, request), "The job 3 has a child");
        await redis.SayAsync($"SET {Other}:2:lock worker");
        var preview = await team.PreviewSystemActionAsync(system, SystemActions.DeleteJobs, Own, request);
        using var export = new MemoryStream();
        await team.ExportJobsAsync(system, Own, request with { Preview = preview.Id }, export);

        Assert.Equal(
            "A worker is running a child of the job. Pause its queue, and wait for it.", Assert.Single(preview.Skipped!).Why);
        Assert.NotEqual(0, export.Length);
        Assert.DoesNotContain(Other, System.Text.Encoding.UTF8.GetString(export.ToArray()));
        JobView[] jobs =
        [
            await team.GetJobAsync(system, Own, "1"),
            .. (await team.ListJobsAsync(system, Own, JobStates.Failed)).Items,
            .. (await team.ListFailedJobsAsync(system)).Items,
        ];
        Assert.Equal(7, jobs.Length);
        Assert.All(jobs, job => Assert.False(job.Details.ContainsKey("parent")));
        Assert.Empty((await team.ListJobsAsync(system, Own, JobStates.Failed, Other)).Items);
        Assert.Equal($"{Other}:1", (await queue.GetAsync("1")).Details!["parent"]);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task ChangingAParent_NeedsAGrantOnItsQueue_AndIsAudited()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var queue = await AttachAsync(redis);
        var system = queue.System.Name;
        var team = await TeamAsync(system, "a", new AccessGrant(AccessAreas.Systems, AccessLevels.Manage, $"{system}/{Own}"));
        var child = new SystemActionRequest { Jobs = ["1"] };
        var all = new SystemActionRequest { All = true, State = JobStates.Failed };
        await ForbiddenAsync(team.PreviewSystemActionAsync(system, SystemActions.DeleteJobs, Own, child));
        await ForbiddenAsync(team.PreviewSystemActionAsync(system, SystemActions.DeleteJobs, Own, all));

        // The second gateway does not have the findings of the preview.
        await using var second = await ClusterFixture.JoinAsync(gateways.Plain, gateways.Time.Register, "--Auth:Mode=Tokens");
        await gateways.Time.UntilAsync(() => CatalogOf(second.Service<SystemSet>().Find(system))?.Find(Own) is not null);
        var elsewhere = gateways.At(second, await gateways.TokenAsync($"{system}-b", $"{system}-a"));
        var previewed = all with { Preview = (await queue.PreviewAsync(SystemActions.DeleteJobs, all)).Id };
        await ForbiddenAsync(team.ActOnSystemAsync(system, SystemActions.DeleteJobs, Own, previewed, "a test"));
        var refusal = await Record.ExceptionAsync(
            () => elsewhere.ActOnSystemAsync(system, SystemActions.DeleteJobs, Own, previewed, "a test"));
        var operations = CatalogOf(second.Service<SystemSet>().Find(system))!;
        await Eventually.HoldsAsync(() => operations.Operations is [{ State: JobOperation.Failed, Changed: 0 }]);
        Assert.DoesNotContain(Other, refusal?.Message ?? "");
        Assert.Equal(1, (long)await redis.ExecuteAsync("SCARD", $"{Other}:1:dependencies"));

        await queue.ChangeOneAsync(SystemActions.DeleteJobs, "1");
        await AuditedAsync($"systems/{system}/actions/delete-jobs", $"systems/{system}/jobs/bull%3Aq1");
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task PrefixGrantOnPayloads_AppliesAcrossQueues_IfItCoversAllReadableQueues()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var queue = await AttachAsync(redis, "&payloads=granted");
        var system = queue.System.Name;
        var own = new AccessGrant(AccessAreas.Systems, AccessLevels.Read, $"{system}/{Own}");
        var payloads = own with { Area = AccessAreas.Payloads };
        var team = await TeamAsync(system, "a", own, payloads);
        var wider = await TeamAsync(system, "b", own, own with { Prefix = $"{system}/{Other}" }, payloads);
        var whole = await TeamAsync(system, "c", own with { Prefix = system }, payloads);

        Assert.Equal(["boom", "boom", "boom"], (await team.ListFailedJobsAsync(system)).Items.Select(job => job.Error));
        Assert.Null((await team.GetJobFailuresByPatternAsync(system)).PayloadsHidden);
        Assert.Equal(PayloadPolicies.Granted, (await wider.ListFailedJobsAsync(system)).PayloadsHidden);
        Assert.Equal(PayloadPolicies.Granted, (await whole.GetJobFailuresByPatternAsync(system)).PayloadsHidden);
        await AuditedAsync($"systems/{system}/failed-jobs", $"systems/{system}/jobs/bull%3Aq0");
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task OneAccount_RunsFourBulkActions_AndLeavesRoomForAnother()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var queue = await AttachAsync(redis);
        var catalog = CatalogOf(queue.System.Watch)!;
        var finish = new TaskCompletionSource();

        var runs = Enumerable.Range(0, 4).Select(number => Start("first", number)).ToList();
        Assert.Throws<RefusedRequestException>(() => Start("first", 4));
        runs.Add(Start("second", 4));
        finish.SetResult();
        await Task.WhenAll(runs.Select(run => run.Ended));
        await Start("first", 5).Ended;

        JobRun Start(string account, int number) => catalog.StartBulk(
            catalog.Find($"bull:q{number}")!, SystemActions.RetryJobs, null, 0, new Rights(account, [], []), _ => finish.Task);
    }

    [RedisFact]
    public async Task Approval_KeepsTheOptionPayloads_OfADeletedSystem()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var strict = await ClusterFixture.JoinAsync(
            gateways.Plain, gateways.Time.Register, "--Auth:Mode=Tokens", "--Approvals:Operations=actOnSystem");
        var requester = gateways.At(strict, await gateways.TokenAsync("requester", AccessRoles.Admin));
        var request = new SystemActionRequest { Value = "marked", Preview = "any" };
        foreach (var policy in new[] { PayloadPolicies.None, PayloadPolicies.Open })
        {
            await Admin.PutSystemAsync(policy, $"redis://{redis.Address}?allow=publish&payloads={policy}");
            await gateways.Time.UntilAsync(() => strict.Service<SystemSet>().Find(policy) is not null);
            await GuardedFixture.RefusedAsync(
                QuorateException.ApprovalNeeded,
                requester.ActOnSystemAsync(policy, SystemActions.Publish, "s", request, "a test"));
            await Admin.DeleteSystemAsync(policy);
            await Eventually.HoldsAsync(() => gateways.Plain.Service<SystemSet>().Find(policy) is null);
        }

        var approvals = (await Admin.ListApprovalsAsync()).Items;

        Assert.Equal(2, approvals.Count);
        Assert.DoesNotContain("marked", Assert.Single(approvals, each => each.PayloadsHidden == PayloadPolicies.None).Body);
        Assert.Contains("marked", Assert.Single(approvals, each => each.PayloadsHidden is null).Body);
    }

    private static JobCatalog? CatalogOf(SystemWatch? watch) => (JobCatalog?)watch?.Attached.Find<IJobCatalog>();

    private static async Task ForbiddenAsync(Task request, string relation = "The job 1 has a parent")
    {
        var error = await Assert.ThrowsAsync<QuorateException>(() => request);
        Assert.Equal(ErrorCodes.Forbidden, error.Code);
        Assert.DoesNotContain(Other, error.Message);
        Assert.Contains($"{relation} in a queue outside your grants.", error.Message);
    }

    /// <summary>The other team's parent waits for job 1, but not for job 2. Job 3 waits for that team's child.</summary>
    private async Task<AttachedQueue> AttachAsync(RedisServer redis, string options = "")
    {
        for (var number = 0; number < Queues; number++)
        {
            await redis.SayAsync($"HSET bull:q{number}:meta version bullmq:6.0.0");
            for (var id = 1; id <= 3; id++)
            {
                await redis.SayAsync($"HSET bull:q{number}:{id} name send failedReason boom");
                await redis.SayAsync($"ZADD bull:q{number}:failed {id} {id}");
            }
        }

        await redis.SayAsync(
            $"HSET {Own}:1 parentKey {Other}:1", $"HSET {Own}:2 parentKey {Other}:1",
            $"SADD {Other}:1:dependencies {Own}:1", $"SADD {Own}:3:dependencies {Other}:2");
        var queue = await AttachedQueue.AddAsync(gateways, Own, [redis], options);
        await queue.System.RowsAsync<SystemQueue>(rows => rows.Count(row => row.Jobs?.Failed == 3) == Queues);
        return queue;
    }

    private async Task<QuorateClient> TeamAsync(string system, string team, params AccessGrant[] grants)
    {
        var name = $"{system}-{team}";
        await Admin.PutRoleAsync(name, [.. grants]);
        return gateways.At(gateways.Plain, await gateways.TokenAsync(name, name));
    }

    private Task AuditedAsync(string resource, string part) => Eventually.HoldsAsync(async () =>
    {
        var page = await Admin.ListAuditAsync(resource: resource);
        return page.Items.Any(entry => entry.Result == "done" && entry.Parts?.Contains(part) == true);
    });
}
