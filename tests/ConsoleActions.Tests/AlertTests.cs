namespace Quorate.ConsoleActions.Tests;

[Trait("Category", "Slow")]
public sealed class AlertTests(OneNode gateway) : ConsoleTest(gateway), IClassFixture<OneNode>
{
    private string Condition => $$"""quorate_queue_messages{queue="{{Name}}",state="ready"} > 0""";

    [Fact]
    public async Task Rule_IsCreated_Edited_Silenced_AndDeleted()
    {
        await OpenAsync("/alerts?view=rules");
        Act("rule-add", ("rule-name", Name), ("rule-expression", Condition), ("rule-advice", "Start a consumer."));
        SeeRow("rule-row", Name);

        ActOn(Name, "rule-edit", ("rule-seconds", "420"));
        See("rule-row", "7 m", Name);
        Assert.Equal(420_000, (await Api.ListAlertRulesAsync()).Items.Single(rule => rule.Name == Name).ForMs);

        ActOn(Name, "alert-silence");
        SeeResult(Name);
        Click("view-silences");
        See("silence-row", Name);
        var silence = (await Api.ListSilencesAsync()).Items.Single(each => each.Rule == Name);
        ActOn(silence.Id, "silence-end");
        SeeNo("silence-row", silence.Id);
        Assert.DoesNotContain((await Api.ListSilencesAsync()).Items, each => each.Rule == Name);

        Click("view-rules");
        ActOn(Name, "rule-delete");
        SeeNo("rule-row", Name);
        Assert.DoesNotContain((await Api.ListAlertRulesAsync()).Items, rule => rule.Name == Name);
    }

    [Fact]
    public async Task RuleFromAQueuePage_IsConfirmed()
    {
        await Api.PutQueueAsync(Name, new());
        await OpenAsync($"/queues/detail?queue={Name}");

        Click("alert-on-this");
        See("rule-name");
        Confirm(("rule-name", Name));

        See("alert-on-this-saved");
        Assert.Contains((await Api.ListAlertRulesAsync()).Items, rule => rule.Name == Name);
    }

    [Fact]
    public async Task Channel_IsTried_Added_Tested_AndRemoved()
    {
        using var chat = new Receiver();
        await OpenAsync("/alerts?view=channels");
        Click("channel-add");
        Type("channel-address", chat.Address + "hook");
        Click("channel-try");
        See("channel-tested");
        Assert.Single(chat.Bodies("/hook"));

        Confirm(("channel-name", Name));
        ActOn(Name, "channel-test");
        See("channel-row", "Sent", Name);
        Assert.True(chat.Bodies("/hook").Count >= 2);

        ActOn(Name, "channel-delete");
        SeeNo("channel-row", Name);
        Assert.Empty((await Api.ListAlertChannelsAsync()).Items);
    }

    [Fact]
    public async Task Alert_IsAcknowledged_AndSilenced()
    {
        await FireAsync();

        ActOn(Name, "alert-acknowledge");
        See("alert-acknowledged", AccessRoles.Admin, Name);

        ActOn(Name, "alert-silence");
        SeeRow("alert-silenced", Name);
        Assert.True(await AlertAsync() is { AcknowledgedBy: AccessRoles.Admin, SilencedUntil: not null });
    }

    [Fact]
    public async Task Alert_OfAnUnfoldedIncident_IsAcknowledgedAlone()
    {
        await FireAsync();
        SeeRow("alert", Name);
        await Api.PutAlertRuleAsync($"{Name}-2", new(ProblemSeverities.Warning, "Start a consumer.", 0, Condition));

        // After a minute, the queue's own alert leads the incident, so only the id identifies its row.
        var incident = $"{(await AlertAsync()).IncidentId}";
        Click("alert-group-toggle", incident);
        ActOn($"{Name}-2", "alert-acknowledge");
        SeeRow("alert-acknowledged", $"{Name}-2");
        Assert.Null((await AlertAsync()).AcknowledgedBy);

        ActOn(incident, "alert-group-acknowledge");
        See("incident-acknowledged", AccessRoles.Admin, incident);
    }

    [Fact]
    public async Task Incident_IsAcknowledged_AndGetsANote()
    {
        await FireAsync();
        Click("alert-incident", Name);

        Act("incident-acknowledge");
        See("incident-acknowledged", AccessRoles.Admin);

        Type("incident-note-text", "Restarted the consumer");
        Click("incident-note-add");
        See("incident-entry", "Restarted the consumer");
        var details = await Api.GetIncidentAsync($"{(await AlertAsync()).IncidentId}");
        Assert.Equal(AccessRoles.Admin, details.Incident.AcknowledgedBy);
        Assert.Contains(details.Notes, note => note.Text == "Restarted the consumer");
    }

    private async Task FireAsync()
    {
        await Api.PutQueueAsync(Name, new());
        await Api.EnqueueAsync(Name, [new(Json("1"))]);
        await Api.PutAlertRuleAsync(Name, new(ProblemSeverities.Warning, "Start a consumer.", 0, Condition));
        await OpenAsync("/alerts");
    }

    private async Task<AlertView> AlertAsync() =>
        (await Api.ListAlertsAsync()).Items.Single(alert => alert.Rule == Name);
}
