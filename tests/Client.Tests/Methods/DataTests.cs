namespace Quorate.Client.Tests.Methods;

public sealed class DataTests(MethodGateway shared) : MethodTestBase(shared)
{
    private const string Increment = "function run(tx) { const next = (tx.get('NAME') ?? 0) + 1; tx.put('NAME', next); return next; }";

    [Fact]
    public async Task KeyRevision_KeepsItsValue_AfterTheKeyIsOverwritten()
    {
        var first = await Client.PutKeyAsync(Name, One);
        await Client.PutKeyAsync(Name, Two);

        Assert.Equal(1, (await Client.GetKeyRevisionAsync(Name, first.Revision)).Value?.GetInt32());
    }

    [Fact]
    public async Task Preflight_NamesTheKeyThatIsTooLarge_AndWritesNothing()
    {
        var report = await Client.PreflightKeysAsync(new([new($"{Name}/small", 10), new($"{Name}/large", 100 << 20)]));

        Assert.Equal($"{Name}/large", Assert.Single(report.Obstacles).Key);
        Assert.True(report.GrowthBytes >= 10);
        Assert.Empty((await Client.ListKeysAsync(Name)).Items);
    }

    [Fact]
    public async Task CachedValue_IsReadUntilItIsDeleted()
    {
        await Client.PutCachedAsync(Name, Two);
        Assert.Equal(2, (await Client.GetCachedAsync(Name)).Value.GetInt32());

        await Client.DeleteCachedAsync(Name);
        await RejectedAsync(ErrorCodes.CacheMiss, Client.GetCachedAsync(Name, fresh: true));
    }

    [Fact]
    public async Task Procedure_KeepsItsVersions_UntilItIsDeleted()
    {
        const string Empty = "function run() {}";
        var first = await Client.PutProcedureAsync(Name, new(Empty));
        var second = await Client.PutProcedureAsync(Name, new(Increment), first.Version);
        await RejectedAsync(ErrorCodes.RevisionMismatch, Client.PutProcedureAsync(Name, new(Empty), first.Version));

        var current = await Client.GetProcedureAsync(Name);
        Assert.Equal((second.Version, Increment), (current.Version, current.Source));
        Assert.Equal(Empty, (await Client.GetProcedureVersionAsync(Name, first.Version)).Source);

        await Client.DeleteProcedureAsync(Name);
        await RejectedAsync(ErrorCodes.ProcedureNotFound, Client.GetProcedureAsync(Name));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Procedure_WritesOnEachCall_ButNotOnADryRunOrARetry()
    {
        await Client.PutProcedureAsync(Name, new(Increment.Replace("NAME", Name)));

        Assert.Equal(1, (await Client.CallProcedureAsync(Name)).Result?.GetInt32());
        var planned = Assert.Single((await Client.DryRunProcedureAsync(Name, new())).Writes);
        await Client.CallProcedureAsync(Name, idempotencyKey: Name);
        await Client.CallProcedureAsync(Name, idempotencyKey: Name);

        Assert.Equal((Name, 2), (planned.Name, planned.Value?.GetInt32()));
        Assert.Equal(2, (await Client.GetKeyAsync(Name)).Value?.GetInt32());
    }

    [Fact]
    public async Task Proposal_ThatIsWithdrawn_TakesNoMoreVotes()
    {
        var proposal = await Client.ProposeAsync(new(Name, ["admin"], new(Then: [new Operation.Put(Name, One)])));

        await Client.WithdrawProposalAsync(proposal.Id);

        Assert.Equal(ProposalStatuses.Withdrawn, (await Client.GetProposalAsync(proposal.Id)).Status);
        await RejectedAsync(ErrorCodes.ProposalConflict, Client.VoteAsync(proposal.Id, new(Agrees: true)));
        await RejectedAsync(ErrorCodes.KeyNotFound, Client.GetKeyAsync(Name));
    }

    [Fact]
    public async Task PendingTransfer_PostedWithoutAnAmount_MovesAllOfIt_AndCountsAsSpent()
    {
        var payee = $"{Name}-payee";
        await Client.PutLedgerAccountAsync(Name, issuer: true);
        await Client.PutLedgerAccountAsync(payee);
        await Client.CreateTransferAsync(new(Name, Name, payee, 40, Pending: true));

        await Client.PostTransferAsync(Name);

        Assert.Equal(40, (await Client.GetLedgerAccountAsync(payee)).Balance);
        Assert.Equal(40, (await Client.GetLedgerSpendAsync(Name)).Buckets.Sum(bucket => bucket.Amount));
    }

    [Fact]
    public async Task Meter_ShowsWhatItHasCharged()
    {
        var payee = $"{Name}-payee";
        await Client.PutLedgerAccountAsync(Name, issuer: true);
        await Client.PutLedgerAccountAsync(payee);
        await Client.PutLedgerMeterAsync($"{Name}/", new(Name, payee, PricePerByte: 3));
        await Client.PutKeyAsync($"{Name}/key", One);

        var meter = await Client.GetLedgerMeterAsync($"{Name}/");

        Assert.True(meter.Bytes > 0);
        Assert.Equal(3 * meter.Bytes, meter.Charged);
        Assert.Equal(meter.Charged, (await Client.GetLedgerAccountAsync(payee)).Balance);
    }
}
