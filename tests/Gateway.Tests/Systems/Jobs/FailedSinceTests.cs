namespace Quorate.Gateway.Tests.Systems;

/// <summary>A wave of 300 failures behind 20,000 old ones. The keys are written directly.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class FailedSinceTests(GuardedFixture gateways)
{
    private const string Mail = "bull:mail";

    private static readonly DateTimeOffset Since = DateTimeOffset.FromUnixTimeSeconds(1_780_000_000);

    [RedisFact]
    public async Task DelayedJobs_OfARetryWave_AreSelectedWithoutScheduledOnes_WhichAPreviewCounts()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", $$"""
            redis.call('HSET', 'bull:mail:meta', 'version', 'bullmq:6.0.0')
            for i = 1, 65 do
                local job = 'bull:mail:j' .. i
                redis.call('HSET', job, 'name', 'send', 'data', '1', 'opts', '{"attempts":5}')
                if i <= 25 then
                    redis.call('HSET', job,
                        'atm', 1, 'failedReason', 'boom', 'processedOn', {{Since.ToUnixTimeMilliseconds()}} + i - 6)
                end
                redis.call('ZADD', 'bull:mail:delayed',
                    '{{DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds() * 4096}}', 'j' .. i)
            end
            """, 0);
        await using var queue = await AttachedQueue.AddAsync(gateways, Mail, [redis]);
        await queue.RowAsync(jobs => jobs.Delayed == 65);
        var all = new SystemActionRequest { All = true, State = JobStates.Delayed };
        var wave = all with { FailedSince = Since };

        foreach (var action in (string[])[SystemActions.RunJobs, SystemActions.DeleteJobs])
        {
            var ofAll = await queue.PreviewAsync(action, all);
            Assert.Equal((65, 40), (ofAll.Count!.Selected, ofAll.Count.NotYetDue));
            Assert.Contains("40 jobs that have never failed and are not yet due", ofAll.Consequences![0]);
            Assert.Equal(1, (await queue.PreviewAsync(action, new() { Jobs = ["j1", "j65"] })).Count!.NotYetDue);
            var ofWave = await queue.PreviewAsync(action, wave);
            Assert.Equal((20, 0), (ofWave.Count!.Selected, ofWave.Count.NotYetDue));
        }

        var listed = await gateways.Admin.ListFailingJobsAsync(queue.System.Name, Mail, JobStates.Delayed, Since);
        Assert.Equal(20, listed.Items.Count);
        Assert.Equal(
            20, (await queue.ExportAsync(wave, await queue.PreviewAsync(SystemActions.DeleteJobs, wave))).Count);
        Assert.Equal(20, (await queue.ActAsync(SystemActions.RunJobs, wave))!.Changed);
        await queue.RowAsync(jobs => jobs is { Delayed: 45, Ready: 20 });
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task AWave_IsListedGroupedAndRetried_WithoutReadingOlderJobs()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", $"""
            redis.call('HSET', 'bull:mail:meta', 'version', 'bullmq:6.0.0')
            for i = -20000, 299 do
                redis.call('HSET', 'bull:mail:j' .. i, 'name', 'send', 'data', '1', 'failedReason', 'boom')
                redis.call('ZADD', 'bull:mail:failed', {Since.ToUnixTimeMilliseconds()} + i, 'j' .. i)
            end
            """, 0);
        await using var queue = await AttachedQueue.AddAsync(gateways, Mail, [redis], "&payloads=none");
        var system = queue.System.Name;
        await queue.RowAsync(jobs => jobs.LastFailedAt == Since);

        var first = await gateways.Admin.ListJobsFailedSinceAsync(system, Mail, Since, limit: 200);
        var rest = await gateways.Admin.ListJobsFailedSinceAsync(system, Mail, Since, cursor: first.NextCursor);
        Assert.Equal((200, 100, 100, null), (first.Items.Count, rest.Items.Count, rest.Scanned, rest.NextCursor));
        var failures = await gateways.Admin.GetJobFailuresSinceAsync(system, Mail, Since.AddMilliseconds(900));
        Assert.Equal((300, 300), (Assert.Single(failures.Groups).Count, failures.Scanned));

        var wave = new SystemActionRequest { All = true, State = JobStates.Failed, FailedSince = Since };
        var preview = await queue.PreviewAsync(SystemActions.RetryJobs, wave);
        Assert.Equal((300, 300), (preview.Count!.Selected, preview.Count.Scanned));
        Assert.Contains("Jobs that failed before 2026-05-28T20:26:40Z are left unchanged.", preview.Consequences!);
        var withOlder = queue.ActAsync(SystemActions.RetryJobs, wave with { FailedSince = null }, preview);
        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, withOlder);

        var retry = (await queue.ActAsync(SystemActions.RetryJobs, wave, preview))!;
        Assert.Equal((300, 300), (retry.Changed, retry.Scanned));
        await queue.RowAsync(jobs => jobs is { Failed: 20_000, Ready: 300 } && jobs.LastFailedAt < Since);
        await Eventually.HoldsAsync(async () =>
        {
            var audit = await gateways.Admin.ListAuditAsync(resource: $"systems/{system}/actions/retry-jobs");
            return audit.Items.SelectMany(entry => entry.Parts ?? []).Select(Uri.UnescapeDataString)
                .Any(part => part.EndsWith("failedSince=2026-05-28T20:26:40Z", StringComparison.Ordinal));
        });
    }
}
