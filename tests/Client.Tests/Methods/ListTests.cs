namespace Quorate.Client.Tests.Methods;

/// <summary>Each list returns the same items without arguments and page by page.</summary>
public sealed class ListTests(MethodGateway shared) : MethodTestBase(shared)
{
    private const int Limit = 2;

    private static readonly WorkflowDefinition Workflow = new([new("wait", Kind: StepKinds.Signal)]);

    [Fact]
    public Task Keys() => CheckAsync(
        name => Client.PutKeyAsync(name, One),
        () => Client.ListKeysAsync(),
        cursor => Client.ListKeysAsync(Name, Limit, cursor),
        key => key.Key);

    [Fact]
    public Task KeyFolders() => CheckAsync(
        name => Client.PutKeyAsync($"{name}/key", One),
        () => Client.ListKeyFoldersAsync(),
        cursor => Client.ListKeyFoldersAsync(Name, Limit, cursor),
        folder => folder.Prefix.TrimEnd('/'));

    [Fact]
    public Task KeyHistory() => CheckAsync(
        name => Client.PutKeyAsync(Name, One, reason: name),
        () => Client.GetKeyHistoryAsync(Name),
        cursor => Client.GetKeyHistoryAsync(Name, Limit, cursor),
        revision => revision.Reason);

    [Fact]
    public Task Locks() => CheckAsync(
        name => Client.AcquireLockAsync(name, new("owner", TtlMs: 600_000)),
        () => Client.ListLocksAsync(),
        cursor => Client.ListLocksAsync(Name, Limit, cursor),
        held => held.Name);

    [Fact]
    public Task Clients() => CheckAsync(
        name => Client.AcquireLockAsync(name, new(name, TtlMs: 600_000)),
        () => Client.ListClientsAsync(),
        cursor => Client.ListClientsAsync(Limit, cursor, Name),
        client => client.Name);

    [Fact]
    public Task Sessions() => CheckAsync(
        name => Client.OpenSessionAsync(new(600_000, name)),
        () => Client.ListSessionsAsync(),
        cursor => Client.ListSessionsAsync(Limit, cursor, Name),
        session => session.Name?.Split('@')[0]);

    [Fact]
    public Task Elections() => CheckAsync(
        name => Client.CampaignAsync(name, new("candidate")),
        () => Client.ListElectionsAsync(),
        cursor => Client.ListElectionsAsync(Name, Limit, cursor),
        election => election.Name);

    [Fact]
    public Task Barriers() => CheckAsync(
        name => Client.EnterBarrierAsync(name, new("party", Parties: 1, TtlMs: 600_000)),
        () => Client.ListBarriersAsync(),
        cursor => Client.ListBarriersAsync(Name, Limit, cursor),
        barrier => barrier.Name);

    [Fact]
    public Task Counters() => CheckAsync(
        name => Client.AddToCounterAsync(name, 1),
        () => Client.ListCountersAsync(),
        cursor => Client.ListCountersAsync(Name, Limit, cursor),
        counter => counter.Name);

    [Fact]
    public Task Limits() => CheckAsync(
        name => Client.PutLimitAsync(name, new(1, 1000)),
        () => Client.ListLimitsAsync(),
        cursor => Client.ListLimitsAsync(Name, Limit, cursor),
        limit => limit.Name);

    [Fact]
    public Task Queues() => CheckAsync(
        name => Client.PutQueueAsync(name, new()),
        () => Client.ListQueuesAsync(),
        cursor => Client.ListQueuesAsync(Name, Limit, cursor),
        queue => queue.Name);

    [Fact]
    public async Task Messages()
    {
        await Client.PutQueueAsync(Name, new());
        await CheckAsync(
            name => Client.EnqueueAsync(Name, [new(One, DedupId: name)]),
            () => Client.BrowseQueueAsync(Name, MessageStates.Ready),
            cursor => Client.BrowseQueueAsync(Name, MessageStates.Ready, Limit, cursor),
            message => message.DedupId);
    }

    [Fact]
    public Task Events() => CheckAsync(
        name => Client.PublishEventAsync(name, One),
        () => Client.ListEventsAsync(),
        cursor => Client.ListEventsAsync($"{Name}.*", limit: Limit, cursor: cursor),
        published => published.Topic);

    [Fact]
    public Task Blobs() => CheckAsync(
        name => Client.PutBlobAsync(name, new MemoryStream([1])),
        () => Client.ListBlobsAsync(),
        cursor => Client.ListBlobsAsync(Name, Limit, cursor),
        blob => blob.Id);

    [Fact]
    public Task Collections() => CheckAsync(
        name => Client.CreateCollectionAsync(name),
        () => Client.ListCollectionsAsync(),
        cursor => Client.ListCollectionsAsync(Name, Limit, cursor),
        collection => collection.Name);

    [Fact]
    public async Task Documents()
    {
        await Client.CreateCollectionAsync(Name);
        await CheckAsync(
            name => Client.PutDocumentAsync(Name, name, One),
            () => Client.ListDocumentsAsync(Name),
            cursor => Client.ListDocumentsAsync(Name, limit: Limit, cursor: cursor),
            document => document.Key);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public Task Procedures() => CheckAsync(
        name => Client.PutProcedureAsync(name, new("function run() {}")),
        () => Client.ListProceduresAsync(),
        cursor => Client.ListProceduresAsync(Name, Limit, cursor),
        procedure => procedure.Name);

    [Fact]
    [Trait("Category", "Slow")]
    public Task ProcedureVersions() => CheckAsync(
        name => Client.PutProcedureAsync(Name, new($"function run() {{ return '{name}'; }}")),
        () => Client.ListProcedureVersionsAsync(Name),
        cursor => Client.ListProcedureVersionsAsync(Name, Limit, cursor),
        version => version.Source.Split('\'')[1]);

    [Fact]
    public Task Proposals() => CheckAsync(
        name => Client.ProposeAsync(new(name, ["voter"])),
        () => Client.ListProposalsAsync(),
        cursor => Client.ListProposalsAsync(limit: Limit, cursor: cursor, search: Name),
        proposal => proposal.Subject);

    [Fact]
    public Task Workflows() => CheckAsync(
        name => Client.PutWorkflowAsync(name, Workflow),
        () => Client.ListWorkflowsAsync(),
        cursor => Client.ListWorkflowsAsync(Name, Limit, cursor),
        workflow => workflow.Name);

    [Fact]
    public async Task Runs()
    {
        await Client.PutWorkflowAsync(Name, Workflow);
        await CheckAsync(
            name => Client.StartRunAsync(Name, new(name)),
            () => Client.ListRunsAsync(),
            cursor => Client.ListRunsAsync(Name, Limit, cursor),
            run => run.Id);
    }

    [Fact]
    public Task TaskQueues() => CheckAsync(
        async name =>
        {
            await Client.PutWorkflowAsync(name, new([new("work")]));
            await Client.StartRunAsync(name, new());
        },
        () => Client.ListTaskQueuesAsync(),
        cursor => Client.ListTaskQueuesAsync(Name, Limit, cursor),
        queue => queue.Name);

    [Fact]
    public Task Accounts() => CheckAsync(
        name => Client.PutAccountAsync(name, ["viewer"]),
        () => Client.ListAccountsAsync(),
        cursor => Client.ListAccountsAsync(Limit, cursor),
        account => account.Name);

    [Fact]
    public Task LedgerAccounts() => CheckAsync(
        name => Client.PutLedgerAccountAsync(name),
        () => Client.ListLedgerAccountsAsync(),
        cursor => Client.ListLedgerAccountsAsync(Name, Limit, cursor),
        account => account.Name);

    [Fact]
    public async Task LedgerMeters()
    {
        var payee = await OpenAccountsAsync();
        await CheckAsync(
            name => Client.PutLedgerMeterAsync(name, new(Name, payee)),
            () => Client.ListLedgerMetersAsync(),
            cursor => Client.ListLedgerMetersAsync(Name, Limit, cursor),
            meter => meter.Prefix);
    }

    [Fact]
    public async Task LedgerStatement()
    {
        var payee = await OpenAccountsAsync();
        await CheckAsync(
            name => Client.CreateTransferAsync(new(name, Name, payee, 1)),
            () => Client.GetLedgerStatementAsync(payee),
            cursor => Client.GetLedgerStatementAsync(payee, Limit, cursor),
            line => line.Transfer?.Id);
    }

    [Fact]
    public async Task PendingTransfers()
    {
        var payee = await OpenAccountsAsync();
        await CheckAsync(
            name => Client.CreateTransferAsync(new(name, Name, payee, 1, Pending: true)),
            () => Client.ListPendingTransfersAsync(payee),
            cursor => Client.ListPendingTransfersAsync(payee, Limit, cursor),
            transfer => transfer.Id);
    }

    /// <returns>The payee. The issuer has the test's name.</returns>
    private async Task<string> OpenAccountsAsync()
    {
        await Client.PutLedgerAccountAsync(Name, issuer: true);
        return (await Client.PutLedgerAccountAsync($"{Name}-payee")).Name;
    }

    private async Task CheckAsync<T>(
        Func<string, Task> create, Func<Task<Page<T>>> readAll, Func<string?, Task<Page<T>>> readPage, Func<T, string?> nameOf)
    {
        string[] names = [$"{Name}.a", $"{Name}.b", $"{Name}.c"];
        foreach (var name in names)
        {
            await create(name);
        }

        var listed = (await readAll()).Items.Select(nameOf).Where(names.Contains).ToList();
        var paged = (await Answers.AllAsync(readPage)).Select(nameOf).Where(names.Contains);

        Assert.Equal(names, listed.Order());
        Assert.Equal(listed, paged);
        Assert.Equal(Limit, (await readPage(null)).Items.Count);
    }
}
