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
        Confirm();
        Assert.Equal(["developer", "viewer"], (await Api.GetAccountAsync(Name)).Roles.Order());
    }

    [Fact]
    public async Task Queue_KeepsTheInput_AndMergesEachChangeThatItHasShown()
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
        Assert.Equal(902, (await Api.GetQueueAsync(Name)).Configuration.MaxLength);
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
        Confirm();
        Assert.False(
            (await Api.ListAlertRulesAsync()).Items.Single(rule => rule.Name == ProblemKinds.NoQuorum).Enabled);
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
        Confirm();
        Assert.Equal(50, (await Api.GetLedgerAccountAsync(Name)).LowBalance);
    }

    [Fact]
    public async Task Limit_KeepsTheOtherWindow()
    {
        await Api.PutLimitAsync(Name, new(10, 60_000));
        await OpenAsync($"/limits?limit={Name}");
        Click("limit-edit");
        await Api.PutLimitAsync(Name, new(10, 5000));

        Submit(("limit-permits", "20"));
        See("confirm-conflict");
        Confirm();

        Assert.True(await Api.GetLimitAsync(Name) is { Permits: 20, WindowMs: 5000 });
    }

    [Fact]
    public async Task Role_DoesNotRegainAGrant()
    {
        AccessGrant keys = new(AccessAreas.Keys, AccessLevels.Read);
        await Api.PutRoleAsync(Name, [keys, new(AccessAreas.Locks, AccessLevels.Read)]);
        await OpenAsync("/roles");
        Click("role-edit", Name);
        await Api.PutRoleAsync(Name, [keys]);

        Submit(("grant-prefix", "a/"));
        See("confirm-conflict");
        Confirm();

        var stored = (await Api.ListRolesAsync()).Items.Single(role => role.Name == Name);
        Assert.Equal([keys with { Prefix = "a/" }], stored.Grants);
    }

    [Fact]
    public async Task View_KeepsTheOtherSystems()
    {
        await Api.PutSavedViewAsync(Name, new(Prefixes: ["a/"]));
        await OpenAsync("/views");
        Click("view-edit", Name);
        await Api.PutSavedViewAsync(Name, new(Systems: [SystemView.Own], Prefixes: ["a/"]));

        Submit(("view-prefixes", "b/"));
        See("confirm-conflict");
        Confirm();

        Assert.True(await Api.GetSavedViewAsync(Name) is { Systems: [SystemView.Own], Prefixes: ["b/"] });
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
        Assert.Equal($"{url}?queues=mail", (await Api.GetSystemConnectionAsync(Name)).ConnectionString);

        Click("system-edit");
        See("system-tested");
        Check("system-allow", SystemActions.ReleaseLock);
        Confirm();
        See("system-allowed", "lock");
    }
}
