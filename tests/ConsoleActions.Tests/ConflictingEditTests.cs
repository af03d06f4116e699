namespace Quorate.ConsoleActions.Tests;

/// <summary>Another user changes an object while its dialog is open, or after its page was read.</summary>
[Trait("Category", "Slow")]
public sealed class ConflictingEditTests(OneNode gateway) : SystemTest(gateway), IClassFixture<OneNode>
{
    [Fact]
    public async Task Account_WhoseRoleWasRevokedBeforeTheDialog_DoesNotGetItBack()
    {
        await Api.PutAccountAsync(Name, ["operator"]);
        await OpenAsync($"/access?account={Name}");
        SeeEnabled("account-roles");
        await Api.PutAccountAsync(Name, ["viewer"]);

        Click("account-roles");
        Check("account-role", "developer");
        Submit();

        See("confirm-conflict", "viewer");
        Assert.Equal(["viewer"], (await Api.GetAccountAsync(Name)).Roles);
    }

    [Fact]
    public async Task Queue_KeepsTheInput_AndOverwritesOnlyTheChangeThatItHasShown()
    {
        await Api.PutQueueAsync(Name, new(MaxLength: 5000));
        await OpenAsync($"/queues/detail?queue={Name}&view=configuration");
        Click("queue-change");
        Type("queue-form-MaxDeliveries", "7");

        // The page is live, and shows each change behind the dialog.
        foreach (var length in new[] { 901, 902 })
        {
            await Api.PutQueueAsync(Name, new(MaxLength: length));
            See("queue-configuration", $"{length}");
            Submit();
            See("confirm-conflict", $"{length}");
            Assert.Equal(length, (await Api.GetQueueAsync(Name)).Configuration.MaxLength);
        }

        Confirm();
        Assert.Equal(7, (await Api.GetQueueAsync(Name)).Configuration.MaxDeliveries);
    }

    [Fact]
    public async Task Role_ThatWasDeleted_IsCreatedOnlyAtTheSecondConfirmation()
    {
        await Api.PutRoleAsync(Name, [new(AccessAreas.Keys, AccessLevels.Read)]);
        await OpenAsync("/roles");
        Click("role-edit", Name);
        See("confirm-dialog");
        await Api.DeleteRoleAsync(Name);

        Submit(("grant-prefix", "orders/"));

        See("confirm-error", "has been deleted");
        Assert.DoesNotContain((await Api.ListRolesAsync()).Items, role => role.Name == Name);
        Confirm();
        See("role-row", "orders/", Name);
    }

    [Fact]
    public async Task BuiltInRule_ThatWasDisabled_IsNotEnabledAgain()
    {
        await OpenAsync("/alerts?view=rules");
        Click("rule-edit", ProblemKinds.NoQuorum);
        await Api.UpdateAlertRuleAsync(ProblemKinds.NoQuorum, new() { Enabled = false });

        Submit(("rule-seconds", "42"));

        See("confirm-conflict", "enabled");
        Assert.False(
            (await Api.ListAlertRulesAsync()).Items.Single(rule => rule.Name == ProblemKinds.NoQuorum).Enabled);
    }

    [Fact]
    public async Task View_ThatWasChanged_IsNotDeleted()
    {
        await Api.PutSavedViewAsync(Name, new(Prefixes: ["a/"]));
        await OpenAsync("/views");
        Click("view-delete", Name);
        await Api.PutSavedViewAsync(Name, new(Prefixes: ["b/"]));

        Submit();

        See("confirm-conflict", "b/");
        Assert.Equal(["b/"], (await Api.GetSavedViewAsync(Name)).Prefixes);
    }

    [Fact]
    public async Task LedgerAccount_IsComparedByItsSettings()
    {
        await Api.PutLedgerAccountAsync(Name);
        await OpenAsync($"/ledger/detail?account={Name}");
        Click("ledger-account-edit");
        await Api.PutLedgerAccountAsync(Name, lowBalance: 77);

        Submit(("ledger-account-threshold", "50"));

        See("confirm-conflict", "77");
        Assert.Equal(77, (await Api.GetLedgerAccountAsync(Name)).LowBalance);
    }

    [RedisFact]
    public async Task System_ShowsTheOtherChange_AndCanBeEditedTwice()
    {
        var redis = await StartRedisAsync();
        var url = $"redis://{redis.Address}";
        await AttachAsync(url, SystemActions.DeleteKey);
        await OpenAsync($"/systems/{Name}");
        Click("system-edit");
        See("system-tested");
        await Api.PutSystemAsync(Name, $"{url}?queues=mail");

        Submit();
        See("confirm-conflict", "queues=mail");
        Confirm();

        Click("system-edit");
        See("system-tested");
        Check("system-allow", SystemActions.ReleaseLock);
        Confirm();
        See("system-allowed", "lock");
    }
}
