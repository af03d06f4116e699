using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Client.Tests.Methods;
using Quorate.Extensions;

namespace Quorate.Client.Tests;

/// <summary>Leading through an election, and the fence of a term.</summary>
public sealed class LeaderPrimitiveTests(MethodGateway shared) : MethodTestBase(shared)
{
    private const long HourMs = 3_600_000;

    private static readonly LeaderElectorOptions Election = new() { Primitive = LeaderPrimitive.Election, Ttl = TimeSpan.FromHours(1) };

    [Fact]
    public async Task Elector_WaitsInTheElection_AndItsFenceEndsWithItsTerm()
    {
        await Client.CampaignAsync(Name, new("python", TtlMs: HourMs));
        await using var backend = ClusterSyncBackend.Connect($"{Gateway.Address};token={Gateway.Token}");
        await using var elector = new LeaderElector(backend, Name, Election);
        await using var leaver = new LeaderElector(backend, Name, Election);
        elector.Start();
        leaver.Start();
        await Eventually.HoldsAsync(async () => (await Client.GetElectionAsync(Name)).Waiting.Count == 2);
        await leaver.DisposeAsync();
        await Eventually.HoldsAsync(async () => (await Client.GetElectionAsync(Name)).Waiting.Count == 1);
        Assert.False(elector.IsLeader);

        await Client.ResignAsync(Name, new("python"));
        var term = await elector.WaitAsync().WaitAsync(Eventually.Deadline);
        await Client.With(term.Fence).PutKeyAsync(Name, One);
        await elector.DisposeAsync();

        await Eventually.HoldsAsync(async () => (await Client.GetElectionAsync(Name)).Leader is null);
        await RejectedAsync(ErrorCodes.StaleToken, Client.With(term.Fence).PutKeyAsync(Name, Two));
    }

    [Fact]
    public async Task LockAndElection_OfOneName_TakeTurns_WithIncreasingTokens()
    {
        var first = await Client.AcquireLockAsync(Name, new("old", TtlMs: HourMs));
        Assert.True(await Client.CampaignAsync(Name, new("new", TtlMs: HourMs)) is { Elected: false, Leader: "old" });
        var campaign = Client.CampaignAsync(Name, new("new", TtlMs: HourMs, WaitMs: 60_000));

        await Client.ForceReleaseLockAsync(Name);
        await campaign;
        var term = (await Client.CampaignAsync(Name, new("new", TtlMs: HourMs))).FencingToken;
        await RejectedAsync(ErrorCodes.LockHeld, Client.AcquireLockAsync(Name, new("old", TtlMs: HourMs, WaitMs: 200)));
        var waiting = Client.AcquireLockAsync(Name, new("old", TtlMs: HourMs, WaitMs: 60_000));
        await RejectedAsync(ErrorCodes.LockHeld, Client.AcquireLockAsync(Name, new("third", TtlMs: HourMs, WaitMs: 200)));

        await Client.ResignAsync(Name, new("new"));
        Assert.True(first.FencingToken < term && term < (await waiting).FencingToken);
    }

    [Fact]
    public async Task Elector_OnABackendWithoutElections_DoesNotFallBackToALock()
    {
        await using var elector = new LeaderElector(new MemorySyncBackend(), Name, Election);

        Assert.Throws<NotSupportedException>(elector.Start);
    }

    [Fact]
    public async Task LeaderService_RenewsItsTerm_AndResignsWhenTheHostStops()
    {
        using var service = new Writer(Client, Name) { Primitive = LeaderPrimitive.Election };
        await service.StartAsync(default);
        await Eventually.HoldsAsync(async () => await Client.GetKeyAsync(Name).OrNullAsync() is not null);
        await Eventually.HoldsAsync(async () =>
            (await Client.GetElectionAsync(Name)).Leader is { } leader && leader.ExpiresAt > leader.Since + (1.2 * Writer.Ttl));

        // The cluster shows a renewal before the service has its response. A second one proves that the first returned.
        var later = (await Client.GetElectionAsync(Name)).Leader!.ExpiresAt + (Writer.Ttl / 10);
        await Eventually.HoldsAsync(async () => (await Client.GetElectionAsync(Name)).Leader?.ExpiresAt > later);

        await service.StopAsync(default);

        await Eventually.HoldsAsync(async () => (await Client.GetElectionAsync(Name)).Leader is null);
    }

    [Fact]
    public async Task AddLeaderService_ByDefault_LeadsAnElection()
    {
        await using var services = new ServiceCollection().AddSingleton(Client)
            .AddLeaderService<Idle>(Name).BuildServiceProvider();
        var service = services.GetRequiredService<IHostedService>();

        await service.StartAsync(default);

        await Eventually.HoldsAsync(async () => (await Client.GetElectionAsync(Name).OrNullAsync())?.Leader is not null);
        Assert.Empty((await Client.ListLocksAsync(Name)).Items);
        await service.StopAsync(default);
    }

    [Fact]
    public async Task AddLeaderService_WithTheLockPrimitive_HoldsALock()
    {
        await using var services = new ServiceCollection().AddSingleton(Client)
            .AddLeaderService<Idle>(Name, LeaderPrimitive.Lock).BuildServiceProvider();
        var service = services.GetRequiredService<IHostedService>();

        await service.StartAsync(default);

        await Eventually.HoldsAsync(async () => (await Client.ListLocksAsync(Name)).Items.Count == 1);
        Assert.Null((await Client.GetElectionAsync(Name).OrNullAsync())?.Leader);
        await service.StopAsync(default);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task TermFence_NeedsNoPermissionOnLocks_AndGuardsProcedures()
    {
        string[] areas = [AccessAreas.Elections, AccessAreas.Keys, AccessAreas.Procedures];
        await Client.PutRoleAsync(Name, [.. areas.Select(area => new AccessGrant(area, AccessLevels.Write, Name))]);
        await Client.PutAccountAsync(Name, [Name]);
        using var http = new HttpClient { BaseAddress = Gateway.Address };
        var leader = new QuorateClient(http, (await Client.IssueTokenAsync(Name)).Token);
        var token = (await leader.CampaignAsync(Name, new("ada", TtlMs: HourMs))).FencingToken!.Value;
        await Client.PutProcedureAsync(Name, new($"function run(tx) {{ tx.fence('{Name}', {token}); tx.put('{Name}', 2); }}"));

        await leader.With(new LockFence(Name, token)).PutKeyAsync(Name, One);
        await leader.CallProcedureAsync(Name);
        await leader.ResignAsync(Name, new("ada"));

        Assert.Equal(2, (await Client.GetKeyAsync(Name)).Value?.GetInt32());
        await RejectedAsync(ErrorCodes.StaleToken, leader.CallProcedureAsync(Name));
        await RejectedAsync(ErrorCodes.Forbidden, leader.With(new LockFence("other", token)).PutKeyAsync(Name, One));
    }

    private sealed class Idle : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }

    private sealed class Writer(QuorateClient quorate, string key) : LeaderService(quorate, key, NullLogger.Instance, Ttl)
    {
        public static readonly TimeSpan Ttl = TimeSpan.FromSeconds(3);

        private readonly QuorateClient _client = quorate;
        private readonly string _key = key;

        protected override Task LeadAsync(LockHandle term, CancellationToken stop) =>
            _client.With(term.Fence).PutKeyAsync(_key, One, cancellation: stop);
    }
}
