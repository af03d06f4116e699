namespace Quorate.ConsoleActions.Tests;

[Trait("Category", "Slow")]
public sealed class OverrideTests(OneNode gateway) : ConsoleTest(gateway), IClassFixture<OneNode>
{
    [Fact]
    public async Task Incident_ProposesAnOverride_ThatEndsItsAlert_AndTheQueuesPageRemovesIt()
    {
        await Api.UpdateAlertRuleAsync(ProblemKinds.QueueUnattended, new(ForMs: 0));
        await Api.PutQueueAsync(Name, new());
        await Api.EnqueueAsync(Name, [new(Json("1"))]);
        await Eventually.HoldsAsync(async () => (await AlertAsync())?.IncidentId is not null);
        await OpenAsync(Routes.IncidentPage((await AlertAsync())!.IncidentId!));

        See("incident-adjust", "Adjust for this queue");
        Click("incident-adjust");
        See("override-seen", "has lasted");
        See("override-ends", key: Name);
        Confirm();

        Assert.InRange(Assert.Single((await RuleAsync(ProblemKinds.QueueUnattended)).Overrides!).ForMs ?? 0, 30_000, 600_000);
        await Eventually.HoldsAsync(async () => await AlertAsync() is null);

        await OpenAsync($"/queues/detail?queue={Name}");
        See("override", ProblemKinds.QueueUnattended, Name);
        Act("override-remove");
        SeeNo("override");
        Assert.Null((await RuleAsync(ProblemKinds.QueueUnattended)).Overrides);
    }

    [Fact]
    public async Task Rule_ListsItsOverrides_WhichAreAdded_AndEditedAfterAnotherUser()
    {
        await OpenAsync("/alerts?view=rules");
        Click("rule-overrides", ProblemKinds.QueueFull);
        Click("override-add");
        Choose("override-match", AlertOverrideMatches.Prefix);
        Confirm(("override-subject", Name), ("override-threshold", "95"));
        See("override", "No object matches", Name);
        See("rule-overrides", "1 without a match", ProblemKinds.QueueFull);

        Click("override-edit");
        Type("override-seconds", "120");
        await Api.PutAlertOverrideAsync(ProblemKinds.QueueFull, AlertOverrideMatches.Prefix, Name, new(Threshold: 99));
        Submit();
        See("confirm-conflict");
        Click("confirm-submit");

        See("override", "threshold 99, delay 2 m", Name);
    }

    [Fact]
    public async Task HigherThresholdOfARule_KeepsItsGrace()
    {
        await OpenAsync("/alerts?view=rules");

        ActOn(ProblemKinds.QueueAbandoned, "rule-edit", ("rule-expression", "queue.unattended_messages >= 200000"));

    }

    private async Task<AlertRuleView> RuleAsync(string name) =>
        (await Api.ListAlertRulesAsync()).Items.Single(rule => rule.Name == name);

    private async Task<AlertView?> AlertAsync() => (await Api.ListAlertsAsync()).Items
        .FirstOrDefault(alert => alert.State == AlertStates.Firing && alert.Problem.Subject == Name);
}
