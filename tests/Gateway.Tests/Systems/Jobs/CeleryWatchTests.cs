using System.Text.Json;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Incidents;
using static Quorate.Gateway.Tests.Systems.WatchedCelery;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Which chords the watch lists, which permissions it needs, and how its alerts end.</summary>
[Collection(GuardedFixture.Jobs)]
[Trait("Category", "Slow")]
public sealed class CeleryWatchTests(GuardedFixture gateways)
{
    [JobLibraryFact(ScriptedJobDriver.Celery)]
    public async Task AFailedChord_IsListed_UnlessItsMemberIs()
    {
        await using var redis = await RedisServer.StartAsync();
        var settings = new { result_backend = $"redis://{redis.Address}", result_extended = true };
        await using var app = new ScriptedJobDriver(
            ScriptedJobDriver.Celery, "celery_chords.py", [$"{redis.Port}", JsonSerializer.Serialize(settings)]);
        app.IsBroken = true;
        string[] arguments = ["--hostname=w@test", CeleryApp.Solo];
        await app.CallAsync(new { command = "start", name = "w", arguments });
        await SendAsync("expired", "send", new { expires = "2020-01-01T00:00:00+00:00" });
        await app.CallAsync(new { command = "revoke", id = "revoked" });
        await SendAsync("revoked", "send", new { });
        await SendAsync("bad-ignored", "ignored", new { });
        await SendAsync("bad", "send", new { });
        await using var celery = await AddAsync(gateways, redis);

        await celery.RowAsync(Mail, jobs => jobs.Failed == 4);

        var listed = (await celery[Mail].ListAsync(JobStates.Failed)).Items.Select(job => job.Id);
        Assert.Equal(["bad", "bad-ignored-body", "expired-body", "revoked-body"], listed.Order(StringComparer.Ordinal));
        Assert.Contains("TaskRevokedError('expired')", (await celery[Mail].GetAsync("expired-body")).Error);
        var refusal = await celery[Mail].RefusalAsync(SystemActions.RetryJobs, new() { Jobs = ["expired-body"] });
        Assert.Contains("whole chord", refusal);

        async Task SendAsync(string label, string task, object options)
        {
            await app.CallAsync(new { command = "chord", label, task, options });
            await Eventually.HoldsAsync(
                async () => (long)await redis.ExecuteAsync("EXISTS", $"celery-task-meta-{label}-body") == 1);
        }
    }

    [RedisFact]
    public async Task AlertOnFailedTasks_Ends_WhenTheGatewayMayNoLongerWatch()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SADD _kombu.binding.mail mail::mail");
        await StoreFailureAsync(redis, "bad", Extended());
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=watch-celery");
        var subject = $"{system.Name}/{Mail}";
        await gateways.Time.UntilAsync(system.RowAsync<SystemQueue>(Mail, row => row.Jobs!.Failed == 1));
        await gateways.Time.UntilAsync(async () => (await gateways.Admin.ListAlertsAsync()).Items.Any(IsOfQueue));
        var problem = (await gateways.Admin.ListAlertsAsync()).Items.First(IsOfQueue).Problem;

        await gateways.Admin.PutSystemAsync(system.Name, $"redis://{redis.Address}");

        await gateways.Time.UntilAsync(system.RowAsync<SystemQueue>(Mail, row => row.Jobs!.Failed is null));
        await gateways.Time.UntilAsync(async () => !(await gateways.Admin.ListAlertsAsync()).Items.Any(IsOfQueue));
        var region = gateways.Plain.Service<IReadOnlyList<MonitoredRegion>>()[0];
        Assert.Null(await FailureErrors.ReadAsync(region, problem, default));

        bool IsOfQueue(AlertView alert) => alert.Problem.Subject == subject && alert.State != AlertStates.Pending;
    }

    [RedisFact]
    public async Task AnOversizedIndex_Shrinks_WithOnlyThePermissionsForWatching()
    {
        const string Record = "quorate:celery:failure:";
        await using var redis = await RedisServer.StartAsync("maxmemory 30mb");
        await redis.SayAsync("SADD _kombu.binding.mail mail::mail", "ZADD quorate:celery:queues 1 mail");
        await redis.ExecuteAsync("EVAL", """
            for id = 1, 300 do
                redis.call('ZADD', 'quorate:celery:failed:mail', id, id)
                redis.call('HSET', ARGV[1] .. id, 'at', id, 'queue', 'mail', 'evidence', 1,
                    'error', 'KeyError', 'traceback', string.rep('x', 8000))
                redis.call('EXPIRE', ARGV[1] .. id, 3600)
            end
            """, 0, Record);
        await StoreFailureAsync(redis, "new", Extended());
        var address = await redis.GrantAsync(DocumentedPermissions.Systems, "Monitor", "watch-celery");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{address}?allow=watch-celery");

        await gateways.Time.UntilAsync(system.RowAsync<SystemQueue>(Mail, row => row.Jobs!.Failed == 301));

        var kept = await redis.ExecuteAsync("EVAL", """
            local kept = 0
            for id = 1, 300 do
                local hasError = redis.call('HGET', ARGV[1] .. id, 'error') == 'KeyError'
                if hasError and redis.call('TTL', ARGV[1] .. id) > 0 then kept = kept + 1 end
            end
            return kept
            """, 0, Record);
        Assert.Equal(300, (int)kept);

        // Redis logs each denied command with its context.
        Assert.DoesNotContain("lua", await redis.SayAsync("ACL LOG 128"));
    }
}
