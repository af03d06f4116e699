namespace Quorate.ConsoleActions.Tests;

[Trait("Category", "Slow")]
public sealed class ExpectedErrorTests(OneNode gateway) : SystemTest(gateway), IClassFixture<OneNode>
{
    [RedisFact]
    public async Task ErrorOfAnIncident_IsMarkedAsExpected_AndRemovedOnTheQueuesPage()
    {
        var queue = $"{Name}/bull:mail";
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var redis = await StartRedisAsync();
        await redis.SayAsync(
            "HSET bull:mail:meta version bullmq:6.0.0", "SET bull:mail:id 1",
            $"HSET bull:mail:1 name send data 1 opts {{}} failedReason Bounced finishedOn {now}",
            $"ZADD bull:mail:failed {now} 1");
        await Api.UpdateAlertRuleAsync(ProblemKinds.JobsFailed, new(ForMs: 0));
        await AttachAsync($"redis://{redis.Address}");
        await Eventually.HoldsAsync(async () => (await AlertAsync(queue))?.IncidentId is not null);
        await OpenAsync(Routes.IncidentPage((await AlertAsync(queue))!.IncidentId!));

        Click("error-expect");
        See("override-ends", key: queue);
        Confirm();

        Assert.Equal(["Bounced"], (await OverrideAsync()).ExpectedErrors);
        await Eventually.HoldsAsync(async () => await AlertAsync(queue) is null);

        await OpenAsync(Dashboard.Model.Addresses.JobQueue(queue, JobStates.Failed));
        See("job-error-expected");
        See("override-expected-error", "Bounced");
        Act("override-edit", ("override-expected", ""));
        SeeNo("job-error-expected");
        Assert.Null((await OverrideAsync()).ExpectedErrors);
    }

    private async Task<AlertOverrideView> OverrideAsync() => Assert.Single(
        (await Api.ListAlertRulesAsync()).Items.Single(rule => rule.Name == ProblemKinds.JobsFailed).Overrides!);

    private async Task<AlertView?> AlertAsync(string queue) => (await Api.ListAlertsAsync()).Items.FirstOrDefault(
        alert => alert is { State: AlertStates.Firing, Rule: ProblemKinds.JobsFailed } && alert.Problem.Subject == queue);
}
