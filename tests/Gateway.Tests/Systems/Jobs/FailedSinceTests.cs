namespace Quorate.Gateway.Tests.Systems;

/// <summary>A wave of 300 failures behind 20,000 old ones. The keys are written directly.</summary>
[Collection(GuardedFixture.Jobs)]
public sealed class FailedSinceTests(GuardedFixture gateways)
{
    private const string Mail = "bull:mail";

    private static readonly DateTimeOffset Since = DateTimeOffset.FromUnixTimeSeconds(1_780_000_000);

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
