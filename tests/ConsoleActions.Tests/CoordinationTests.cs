namespace Quorate.ConsoleActions.Tests;

[Trait("Category", "Slow")]
public sealed class CoordinationTests(OneNode gateway) : ConsoleTest(gateway), IClassFixture<OneNode>
{
    private const long LongMs = 600_000;

    [Fact]
    public async Task Lock_IsReleased_InItsPanel()
    {
        await Api.AcquireLockAsync(Name, new("worker-1", TtlMs: LongMs));
        await OpenAsync($"/locks?lock={Name}");

        Act("lock-force-release");

        SeeResult(Name);
        SeeNo("lock-holder");
        Assert.Empty((await Api.ListLocksAsync(Name)).Items);
    }

    [Fact]
    public async Task Locks_AreReleased_InTheList()
    {
        await Api.AcquireLockAsync(Name, new("worker-1", TtlMs: LongMs));
        await OpenAsync($"/locks?filter={Name}");
        Check("pick");

        Act("locks-force-release");

        SeeResult("1");
        SeeNo("lock-row");
        Assert.Empty((await Api.ListLocksAsync(Name)).Items);
    }

    [Fact]
    public async Task Leader_IsMadeToResign()
    {
        await Api.CampaignAsync(Name, new("worker-1", Json("1"), LongMs));
        await OpenAsync($"/elections?election={Name}");

        Act("election-resign");

        See("election-vacant");
        Assert.Null((await Api.GetElectionAsync(Name)).Leader);
    }

    [Fact]
    public async Task Barrier_IsBroken_AndDeleted()
    {
        var broken = Api.EnterBarrierAsync(Name, new("worker-1", 2, WaitMs: 60_000));
        await OpenAsync("/barriers");

        ActOn(Name, "barrier-break");
        SeeResult(Name);
        Assert.Equal(ErrorCodes.BarrierBroken, (await Assert.ThrowsAsync<QuorateException>(() => broken)).Code);

        var deleted = Api.EnterBarrierAsync(Name, new("worker-2", 2, WaitMs: 60_000));
        See("barrier-row", "worker-2", Name);
        ActOn(Name, "barrier-delete");
        SeeNo("barrier-row", Name);
        await Assert.ThrowsAsync<QuorateException>(() => deleted);
        await AssertGoneAsync(Api.GetBarrierAsync(Name));
    }

    [Fact]
    public async Task Session_IsClosed()
    {
        var session = await Api.OpenSessionAsync(new(LongMs, Name));
        await OpenAsync("/sessions");

        ActOn(session.Id, "session-close");

        SeeNo("session-row", session.Id);
        await AssertGoneAsync(Api.KeepSessionAliveAsync(session.Id));
    }

    [Fact]
    public async Task Counter_IsCreated_Changed_AndDeleted()
    {
        await OpenAsync("/counters");
        Act("counter-create", ("counter-name", Name), ("counter-value", "5"));
        SeeExactly("counter-current", "5");

        Act("counter-add", ("counter-value", "2"));
        SeeExactly("counter-current", "7");

        Act("counter-set", ("counter-value", "40"));
        SeeExactly("counter-current", "40");
        SeeCell("counter-row", Name, "40");
        Assert.Equal(40, (await Api.GetCounterAsync(Name)).Value);

        Act("counter-delete");
        SeeNo("counter-panel");
        SeeNo("counter-row", Name);
        Assert.Empty((await Api.ListCountersAsync(Name)).Items);
    }

    [Fact]
    public async Task Limit_IsCreated_Edited_AndDeleted()
    {
        await OpenAsync("/limits");
        Act("limit-create", ("limit-name", Name), ("limit-permits", "5"));
        SeeExactly("limit-current", "5");

        Act("limit-edit", ("limit-permits", "9"));
        SeeExactly("limit-current", "9");
        Assert.Equal(9, (await Api.GetLimitAsync(Name)).Permits);

        Act("limit-delete");
        SeeNo("limit-panel");
        SeeNo("limit-row", Name);
        await AssertGoneAsync(Api.GetLimitAsync(Name));
    }

    [Fact]
    public async Task LedgerAccount_IsCreated_Edited_AndDeleted()
    {
        await OpenAsync("/ledger");
        Act("ledger-account-create", ("ledger-account-name", Name));
        Click("ledger-account-row", Name);

        Act("ledger-account-edit", ("ledger-account-threshold", "50"));
        See("ledger-low-notice", "50");
        Assert.Equal(50, (await Api.GetLedgerAccountAsync(Name)).LowBalance);

        Act("ledger-account-delete");
        SeeAddress("/ledger");
        SeeResult(Name);
        await AssertGoneAsync(Api.GetLedgerAccountAsync(Name));
    }

    [Fact]
    public async Task Transfers_AreMade_Posted_AndVoided()
    {
        var bank = await CreateLedgerAccountsAsync();
        await Api.CreateTransferAsync(new($"{Name}-posted", bank, Name, 20, Pending: true, LongMs));
        await Api.CreateTransferAsync(new($"{Name}-voided", bank, Name, 3, Pending: true, LongMs));
        await OpenAsync($"/ledger/detail?account={Name}&view=pending");

        Act("ledger-transfer", ("ledger-transfer-from", bank), ("ledger-transfer-amount", "100"));
        SeeExactly("ledger-balance", "100");

        ActOn($"{Name}-posted", "ledger-post");
        SeeExactly("ledger-balance", "120");
        SeeNo("ledger-pending-row", $"{Name}-posted");

        ActOn($"{Name}-voided", "ledger-void");
        SeeNo("ledger-pending-row");
        Assert.True(await Api.GetLedgerAccountAsync(Name) is { Balance: 120, PendingCredits: 0 });
    }

    [Fact]
    public async Task Meter_IsCreated_AndDeleted()
    {
        var bank = await CreateLedgerAccountsAsync();
        await OpenAsync("/meters");

        Act(
            "ledger-meter-create",
            ("ledger-meter-prefix", Name), ("ledger-meter-account", Name), ("ledger-meter-to", bank));
        See("ledger-meter-row", bank, Name);
        Assert.Equal(Name, (await Api.GetLedgerMeterAsync(Name)).Account);

        ActOn(Name, "ledger-meter-delete");
        SeeNo("ledger-meter-row", Name);
        await AssertGoneAsync(Api.GetLedgerMeterAsync(Name));
    }

    /// <returns>The name of the issuer.</returns>
    private async Task<string> CreateLedgerAccountsAsync()
    {
        await Api.PutLedgerAccountAsync(Name);
        return (await Api.PutLedgerAccountAsync($"bank-{Name}", issuer: true)).Name;
    }
}
