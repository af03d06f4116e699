using Quorate.Client.Coordination;

namespace Quorate.Client.Tests.Methods;

public sealed class LeaseTests(MethodGateway shared) : MethodTestBase(shared)
{
    private const long Minute = 60_000;

    [Fact]
    public async Task SeveralLocks_AreRenewedAndReleasedTogether_AndTheirHistoryShowsIt()
    {
        var granted = await Client.AcquireLocksAsync(new([new(Name), new($"{Name}-other")], "owner", Minute));
        HeldLockPart[] held = [.. granted.Locks.Select(each => new HeldLockPart(each.Name, each.FencingToken))];

        await Client.RenewLocksAsync(new("owner", held, 60 * Minute));
        var renewed = (await Client.ListLocksAsync(Name)).Items;
        await Client.ReleaseLocksAsync(new("owner", held));

        Assert.Equal(2, renewed.Count(each => each.Holders[0].ExpiresAt > granted.Locks[0].ExpiresAt?.AddMinutes(30)));
        Assert.Empty((await Client.ListLocksAsync(Name)).Items);
        Assert.Contains((await Client.GetLockHistoryAsync(Name)).Transitions, step => step is { Owner: "owner", What: "released" });
    }

    [Fact]
    public async Task Handles_WithoutOptions_ExcludeOthersUntilTheyAreDisposed()
    {
        var byName = await Client.Locks.AcquireAllAsync([$"{Name}/a", $"{Name}/b"]);
        var byPart = await Client.Locks.AcquireAllAsync([new LockRequestPart($"{Name}/c")]);

        Assert.Null(await Client.Locks.TryAcquireAsync($"{Name}/b"));
        Assert.Null(await Client.Locks.TryAcquireAsync($"{Name}/c"));
        Assert.Equal((await Client.GetLockAsync($"{Name}/b")).FencingToken, byName.FenceOf($"{Name}/b").Token);

        await byName.DisposeAsync();
        await byPart.DisposeAsync();
        await using var next = await Client.Locks.AcquireAsync($"{Name}/b");
        next.ThrowIfLost();
        Assert.Equal(next.Owner, Assert.Single((await Client.ListLocksAsync(Name)).Items).Holders[0].Owner);
    }

    [Fact]
    public async Task Waiter_IsInTheWaitGraph_AndOutdatesTheHoldersFence()
    {
        var first = await Client.AcquireLockAsync(Name, new("first", TtlMs: 10 * Minute));
        var fenced = Client.With(new LockFence(Name, first.FencingToken));
        var second = Client.AcquireLockAsync(Name, new("second", TtlMs: 10 * Minute, WaitMs: Minute));
        await Eventually.HoldsAsync(async () => (await Client.GetWaitGraphAsync()).Edges.Any(edge =>
            edge.Lock == Name && edge.Waiter.StartsWith("second", StringComparison.Ordinal)));
        await fenced.PutKeyAsync(Name, One);

        await Client.ReleaseLockAsync(Name, new("first", first.FencingToken));
        await second;

        await RejectedAsync(ErrorCodes.StaleToken, fenced.PutKeyAsync(Name, Two));
        Assert.Equal(1, (await Client.GetKeyAsync(Name)).Value?.GetInt32());
    }

    [Fact]
    public async Task Barrier_ThatIsBroken_RejectsItsWaiters()
    {
        var waiting = Client.EnterBarrierAsync(Name, new("party", Parties: 2, WaitMs: Minute));
        await Eventually.HoldsAsync(async () => await Client.GetBarrierAsync(Name).OrNullAsync() is { Waiting.Count: 1 });

        Assert.Equal(1, (await Client.BreakBarrierAsync(Name)).Waiting);

        await RejectedAsync(ErrorCodes.BarrierBroken, waiting);
    }

    [Fact]
    public async Task BoundedLock_WithoutALimitForHolders_ListsThemAll()
    {
        await Client.AcquireLockAsync(Name, new("first", LockModes.Shared, 10 * Minute));
        await Client.AcquireLockAsync(Name, new("second", LockModes.Shared, 10 * Minute));

        Assert.Equal(2, (await Client.GetBoundedLockAsync(Name, maxWaiters: 0)).Holders.Count);
        Assert.Single((await Client.GetBoundedLockAsync(Name, maxWaiters: 0, maxHolders: 1)).Holders);
    }

    [Fact]
    public async Task Barrier_ThatIsDeleted_LosesThePartiesInside()
    {
        await Client.EnterBarrierAsync(Name, new("party", Parties: 1, TtlMs: 10 * Minute));
        Assert.Single((await Client.GetBarrierAsync(Name)).Inside);

        await Client.DeleteBarrierAsync(Name);

        await RejectedAsync(ErrorCodes.BarrierNotFound, Client.GetBarrierAsync(Name));
    }

    [Fact]
    public async Task Session_IsProlongedByAKeepalive_AndKnowsWhichWritesWereApplied()
    {
        var session = await Client.OpenSessionAsync(new(10 * Minute));
        var written = await Gateway.Api.PutAsync(Routes.Key(Name), """{"value":1}""", (Headers.SessionId, session.Id), (Headers.Sequence, "1"));

        await Eventually.HoldsAsync(async () => (await Client.KeepSessionAliveAsync(session.Id)).ExpiresAt > session.ExpiresAt);

        var applied = await Client.GetOutcomeAsync(session.Id, 1);
        Assert.Equal((OutcomeStatuses.Committed, written.Ok()["revision"].GetInt64()), (applied.Status, applied.Index));
        Assert.Equal(OutcomeStatuses.NotCommitted, (await Client.GetOutcomeAsync(session.Id, 2)).Status);
    }

    [Fact]
    public async Task Instance_WithOnlyAnId_IsRegisteredInTheLocalRegion()
    {
        var nodes = new NodeManager(Client);

        await using var registration = await nodes.RegisterAsync(new NodeInfo(Name));

        Assert.Contains(Name, (await nodes.GetTopologyAsync()).Regions["local"]);
    }

    [Fact]
    public async Task Elector_WithoutOptions_LeadsUntilItIsDisposed()
    {
        await using var backend = SyncBackends.Open($"http://{Gateway.Token}@{Gateway.Address.Authority}");
        var elector = new LeaderElector(backend, Name);

        elector.Start();
        var term = await elector.WaitAsync().WaitAsync(Eventually.Deadline);
        await elector.DisposeAsync();

        await Eventually.HoldsAsync(async () => (await Client.GetElectionAsync(Name)).Leader is null);
        Assert.Equal(term.Fence.Token, Assert.Single((await Client.GetElectionAsync(Name)).Terms).FencingToken);
    }
}
