namespace Quorate.ConsoleActions.Tests;

/// <summary>Changes the object of each destructive dialog between opening and confirming it.</summary>
public sealed class BoundDialogTests(OneNode gateway) : SystemTest(gateway), IClassFixture<OneNode>
{
    private const long LongMs = 600_000;

    private static readonly Dictionary<string, Func<BoundDialogTests, Task<Case>>> Cases = new()
    {
        ["kv-delete"] = test => test.KeyAsync($"/kv?prefix={test.Name}&key={test.Name}", "kv-delete"),
        ["BulkAct"] = test => test.KeyAsync($"/kv?prefix={test.Name}", "keys-delete", picks: true),
        ["document-delete"] = test => test.DocumentAsync("&key=a", "document-delete"),
        ["collection-drop"] = test => test.DocumentAsync("", "collection-drop"),
        ["blob-delete"] = test => test.BlobAsync(),
        ["blob-abort"] = test => test.UploadAsync(),
        ["cache-delete"] = test => test.CachedAsync(),
        ["counter-delete"] = test => test.CounterAsync(),
        ["limit-delete"] = test => test.LimitAsync(),
        ["lock-force-release"] = test => test.LockAsync($"/locks?lock={test.Name}", "lock-force-release"),
        ["locks-force-release"] = test => test.LockAsync($"/locks?filter={test.Name}", "locks-force-release", true),
        ["election-resign"] = test => test.ElectionAsync(),
        ["barrier-break"] = test => test.BarrierAsync("barrier-break"),
        ["barrier-delete"] = test => test.BarrierAsync("barrier-delete"),
        ["session-close"] = test => test.SessionAsync(),
        ["queue-delete"] = test => test.QueueAsync(),
        ["account-delete"] = test => test.AccountAsync(),
        ["password-delete"] = test => test.PasswordAsync(),
        ["role-delete"] = test => test.RoleAsync(),
        ["rule-delete"] = test => test.RuleAsync(),
        ["channel-delete"] = test => test.ChannelAsync(),
        ["view-delete"] = test => test.ViewAsync(),
        ["system-remove"] = test => test.SystemAsync(),
        ["ledger-account-delete"] = test => test.LedgerAccountAsync(),
        ["ledger-meter-delete"] = test => test.MeterAsync(),
        ["procedure-delete"] = test => test.ProcedureAsync(),
        ["workflow-delete"] = test => test.WorkflowAsync(),
        ["run-cancel"] = test => test.RunAsync(),
        ["proposal-withdraw"] = test => test.ProposalAsync(),
        ["follower-remove"] = test => test.ReadReplicaAsync(),
    };

    public static TheoryData<string> Dialogs => [.. Cases.Keys];

    [ServerTheory("redis-server")]
    [MemberData(nameof(Dialogs))]
    public async Task Dialog_WhoseObjectChanges_ActsOnlyAfterTheChangeIsAccepted(string dialog)
    {
        var (address, button, shown, change, isIntact) = await Cases[dialog](this);
        await OpenAsync(address);
        button();
        SeeReady();

        await change();
        SubmitUnlessChanged();

        See("confirm-conflict", shown);
        SeeDisabled("confirm-submit");
        Assert.True(await isIntact());

        Click("confirm-accept");
        Confirm();
        await Eventually.HoldsAsync(async () => !await isIntact());
    }

    [Fact]
    public async Task Dialog_WhoseObjectIsDeleted_CannotBeConfirmed()
    {
        await Api.PutSavedViewAsync(Name, new(Prefixes: ["a/"]));
        await OpenAsync("/views");
        Click("view-delete", Name);
        SeeReady();

        await Api.DeleteSavedViewAsync(Name);

        See("confirm-gone", Name);
        SeeDisabled("confirm-submit");
    }

    [Fact]
    public async Task Purge_RemovesOnlyTheMessagesThatItCounted()
    {
        await Api.PutQueueAsync(Name, new());
        await Api.EnqueueAsync(Name, [new(Json("1")), new(Json("2"))]);
        await OpenAsync($"/queues/detail?queue={Name}");
        Click("queue-purge");
        SeeReady();

        await Api.EnqueueAsync(Name, [.. Enumerable.Repeat(new NewQueueMessage(Json("3"), Priority: 9), 50)]);
        SeeExactly("queue-ready", "52");
        See("confirm-consequences", ": 2 (");
        Confirm();

        SeeResult("Purged 2 messages");
        Assert.Equal(50, (await Api.GetQueueAsync(Name)).ReadyByPriority[9]);
    }

    private static async Task<bool> ExistsAsync(Task read)
    {
        try
        {
            await read;
            return true;
        }
        catch (QuorateException gone) when (gone.Problem.Status == 404)
        {
            return false;
        }
    }

    private Action Button(string id, string? key = null, bool picks = false) => () =>
    {
        if (picks)
        {
            Check("pick", Name);
        }

        Click(id, key);
    };

    private async Task<Case> KeyAsync(string address, string button, bool picks = false)
    {
        await Api.PutKeyAsync(Name, Json("1"));
        return new(
            address, Button(button, picks: picks), "edited",
            () => Api.PutKeyAsync(Name, Json("\"edited\"")), () => ExistsAsync(Api.GetKeyAsync(Name)));
    }

    private async Task<Case> DocumentAsync(string query, string button)
    {
        await Api.CreateCollectionAsync(Name);
        var first = await Api.PutDocumentAsync(Name, "a", Json("1"));
        return new(
            $"/documents?collection={Name}{query}", Button(button), query == "" ? "bytes" : "edited",
            () => Api.PutDocumentAsync(Name, "a", Json("\"edited\""), first.Rev),
            () => ExistsAsync(Api.GetDocumentAsync(Name, "a")));
    }

    private async Task<Case> BlobAsync()
    {
        await Api.UploadBlobAsync(Name, new MemoryStream(new byte[5]), 5);
        return new(
            "/blobs", Button("blob-delete", Name), "777",
            () => Api.UploadBlobAsync(Name, new MemoryStream(new byte[777]), 777),
            async () => (await Api.ListBlobsAsync(Name)).Items.Count == 1);
    }

    private async Task<Case> UploadAsync()
    {
        await BeginAsync();
        return new(
            "/blobs", Button("blob-abort", Name), "upload", BeginAsync, () => ExistsAsync(Api.GetBlobUploadAsync(Name)));

        async Task BeginAsync()
        {
            using var part = new MemoryStream(new byte[QuorateClient.BlobPartBytes]);
            await Assert.ThrowsAsync<EndOfStreamException>(() => Api.UploadBlobAsync(Name, part, part.Length + 1));
        }
    }

    private async Task<Case> CachedAsync()
    {
        await Api.PutCachedAsync(Name, Json("1"));
        return new(
            $"/cache?key={Name}", Button("cache-delete"), "edited",
            () => Api.PutCachedAsync(Name, Json("\"edited\"")), () => ExistsAsync(Api.GetCachedAsync(Name, fresh: true)));
    }

    private async Task<Case> CounterAsync()
    {
        await Api.SetCounterAsync(Name, 1);
        return new(
            $"/counters?counter={Name}", Button("counter-delete"), "777",
            () => Api.SetCounterAsync(Name, 777), async () => (await Api.GetCounterAsync(Name)).Value == 777);
    }

    private async Task<Case> LimitAsync()
    {
        await Api.PutLimitAsync(Name, new(10, 60_000));
        return new(
            $"/limits?limit={Name}", Button("limit-delete"), "777",
            () => Api.PutLimitAsync(Name, new(777, 60_000)), () => ExistsAsync(Api.GetLimitAsync(Name)));
    }

    private async Task<Case> LockAsync(string address, string button, bool picks = false)
    {
        var bob = await Api.AcquireLockAsync(Name, new("bob", TtlMs: LongMs));
        var carol = Api.AcquireLockAsync(Name, new("carol", TtlMs: LongMs, WaitMs: 60_000));
        await Eventually.HoldsAsync(async () => (await Api.GetLockAsync(Name)).Waiters.Count == 1);
        return new(
            address, Button(button, picks: picks), "carol",
            () => Task.WhenAll(Api.ReleaseLockAsync(Name, new("bob", bob.FencingToken)), carol),
            async () => (await Api.ListLocksAsync(Name)).Items.Count == 1);
    }

    private async Task<Case> ElectionAsync()
    {
        await Api.CampaignAsync(Name, new("bob", Json("1"), LongMs));
        await Api.CampaignAsync(Name, new("carol", Json("1"), LongMs));
        return new(
            $"/elections?election={Name}", Button("election-resign"), "carol",
            () => Api.ResignAsync(Name, new("bob")), async () => (await Api.GetElectionAsync(Name)).Leader is not null);
    }

    private async Task<Case> BarrierAsync(string button)
    {
        await EnterAsync("bob", 1);
        return new("/barriers", Button(button, Name), "carol", () => EnterAsync("carol", 2), () => WaitAsync(2));

        Task EnterAsync(string party, int waiting)
        {
            _ = Api.EnterBarrierAsync(Name, new(party, 3, WaitMs: 60_000));
            return Eventually.HoldsAsync(() => WaitAsync(waiting));
        }

        async Task<bool> WaitAsync(int count) =>
            (await Api.ListBarriersAsync(Name)).Items is [var barrier] && barrier.Waiting.Count == count;
    }

    private async Task<Case> SessionAsync()
    {
        var session = await Api.OpenSessionAsync(new(LongMs, Name));
        return new(
            "/sessions", Button("session-close", session.Id), "locks",
            () => Api.AcquireLockAsync(Name, new("bob", SessionId: session.Id)),
            () => ExistsAsync(Api.GetSessionAsync(session.Id)));
    }

    private async Task<Case> QueueAsync()
    {
        await Api.PutQueueAsync(Name, new());
        return new(
            $"/queues/detail?queue={Name}&view=configuration", Button("queue-delete"), "ready",
            () => Api.EnqueueAsync(Name, [new(Json("1"))]), () => ExistsAsync(Api.GetQueueAsync(Name)));
    }

    private async Task<Case> AccountAsync()
    {
        await Api.PutAccountAsync(Name, ["viewer"]);
        return new(
            $"/access?account={Name}", Button("account-delete"), "tokens",
            () => Api.IssueTokenAsync(Name), () => ExistsAsync(Api.GetAccountAsync(Name)));
    }

    private async Task<Case> PasswordAsync()
    {
        await Api.PutAccountAsync(Name, ["viewer"]);
        await ChooseAsync();
        return new(
            $"/access?account={Name}", Button("password-delete"), "differ",
            ChooseAsync, async () => (await Api.GetAccountAsync(Name)).HasPassword);

        async Task ChooseAsync()
        {
            var code = (await Api.InviteAsync(Name)).Path.Split('/')[^1];
            using var browser = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false });
            browser.DefaultRequestHeaders.Add("Origin", Gateway.Server.Address.GetLeftPart(UriPartial.Authority));
            using var form = new FormUrlEncodedContent([new("code", code), new("password", $"{Guid.NewGuid()}")]);
            using var chosen = await browser.PostAsync(new Uri(Gateway.Server.Address, Routes.Credentials), form);
        }
    }

    private async Task<Case> RoleAsync()
    {
        await Api.PutRoleAsync(Name, [new(AccessAreas.Keys, AccessLevels.Read)]);
        return new(
            "/roles", Button("role-delete", Name), "accounts",
            () => Api.PutAccountAsync(Name, [Name]),
            async () => (await Api.ListRolesAsync()).Items.Any(role => role.Name == Name));
    }

    private async Task<Case> RuleAsync()
    {
        var rule = new PutAlertRuleRequest(ProblemSeverities.Info, "Wait.", Expression: "quorate_queue_messages < 0");
        await Api.PutAlertRuleAsync(Name, rule);
        return new(
            "/alerts?view=rules", Button("rule-delete", Name), "Scale up.",
            () => Api.PutAlertRuleAsync(Name, rule with { Advice = "Scale up." }),
            async () => (await Api.ListAlertRulesAsync()).Items.Any(each => each.Name == Name));
    }

    private async Task<Case> ChannelAsync()
    {
        var channel = new PutAlertChannelRequest(
            "webhook", $"{Gateway.Server.Address}unused", ProblemSeverities.Critical);
        await Api.PutAlertChannelAsync(Name, channel);
        return new(
            "/alerts?view=channels", Button("channel-delete", Name), ProblemSeverities.Warning,
            () => Api.PutAlertChannelAsync(Name, channel with { Severity = ProblemSeverities.Warning }),
            async () => (await Api.ListAlertChannelsAsync()).Items.Any(each => each.Name == Name));
    }

    private async Task<Case> ViewAsync()
    {
        await Api.PutSavedViewAsync(Name, new(Prefixes: ["a/"]));
        return new(
            "/views", Button("view-delete", Name), "b/",
            () => Api.PutSavedViewAsync(Name, new(Prefixes: ["b/"])), () => ExistsAsync(Api.GetSavedViewAsync(Name)));
    }

    private async Task<Case> SystemAsync()
    {
        var url = $"redis://{(await StartRedisAsync()).Address}";
        await AttachAsync(url, SystemActions.DeleteKey);
        return new(
            $"/systems/{Name}", Button("system-remove"), "queues=mail",
            () => Api.PutSystemAsync(Name, $"{url}?queues=mail"), () => ExistsAsync(Api.GetSystemConnectionAsync(Name)));
    }

    private async Task<Case> LedgerAccountAsync()
    {
        await Api.PutLedgerAccountAsync(Name);
        return new(
            $"/ledger/detail?account={Name}", Button("ledger-account-delete"), "777",
            () => Api.PutLedgerAccountAsync(Name, lowBalance: 777), () => ExistsAsync(Api.GetLedgerAccountAsync(Name)));
    }

    private async Task<Case> MeterAsync()
    {
        await Api.PutLedgerAccountAsync(Name);
        await Api.PutLedgerAccountAsync($"bank-{Name}", issuer: true);
        var meter = new PutLedgerMeterRequest(Name, $"bank-{Name}");
        await Api.PutLedgerMeterAsync(Name, meter);
        return new(
            "/meters", Button("ledger-meter-delete", Name), "777",
            () => Api.PutLedgerMeterAsync(Name, meter with { PricePerByte = 777 }),
            () => ExistsAsync(Api.GetLedgerMeterAsync(Name)));
    }

    private async Task<Case> ProcedureAsync()
    {
        await Api.PutProcedureAsync(Name, new("function run(tx) { return 1; }"));
        return new(
            $"/procedures?procedure={Name}", Button("procedure-delete"), "777",
            () => Api.PutProcedureAsync(Name, new("function run(tx) { return 777; }")),
            () => ExistsAsync(Api.GetProcedureAsync(Name)));
    }

    private async Task<Case> WorkflowAsync()
    {
        await Api.PutWorkflowAsync(Name, new([new("charge")]));
        return new(
            $"/definitions?workflow={Name}", Button("workflow-delete"), "ship",
            () => Api.PutWorkflowAsync(Name, new([new("ship")])), () => ExistsAsync(Api.GetWorkflowAsync(Name)));
    }

    private async Task<Case> RunAsync()
    {
        await Api.PutWorkflowAsync(Name, new([new("charge", Queue: Name)]));
        await Api.StartRunAsync(Name, new("a"));
        return new(
            $"/workflows/detail?workflow={Name}&run=a", Button("run-cancel"), "charge",
            () => Api.TakeTaskAsync(Name, new("worker-1")),
            async () => (await Api.GetRunAsync(Name, "a")).Status == RunStatuses.Running);
    }

    private async Task<Case> ProposalAsync()
    {
        var voter = Gateway.Connect(await CreateAccountAsync(Name, AccessRoles.Admin));
        var id = (await Api.ProposeAsync(new(Name, [Name, "admin"], Quorum: 2))).Id;
        return new(
            $"/proposals?proposal={id}", Button("proposal-withdraw"), Name,
            () => voter.VoteAsync(id, new(Agrees: true)),
            async () => (await Api.GetProposalAsync(id)).Status != ProposalStatuses.Withdrawn);
    }

    private async Task<Case> ReadReplicaAsync()
    {
        await Api.CreateCollectionAsync(Name);
        await ReportAsync(0);
        return new(
            "/replication", Button("follower-remove", Name), "sequence",
            async () => await ReportAsync((await Api.GetSyncStatusAsync()).LastSequence),
            async () => (await Api.GetSyncStatusAsync()).Followers.Any(replica => replica.Id == Name));

        async Task ReportAsync(long sequence) =>
            (await Gateway.Server.Api.PutAsync(Routes.Follower(Name), $$"""{"sequence":{{sequence}}}""")).Ok();
    }

    /// <param name="Shown">A text that the dialog shows of the change.</param>
    /// <param name="IsIntact">Whether the changed object still exists.</param>
    private sealed record Case(string Address, Action Open, string Shown, Func<Task> Change, Func<Task<bool>> IsIntact);
}
