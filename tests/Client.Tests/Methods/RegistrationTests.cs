using System.Threading.RateLimiting;
using Medallion.Threading;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Quorate.Extensions;

namespace Quorate.Client.Tests.Methods;

/// <summary>The integrations with their default arguments.</summary>
public sealed class RegistrationTests(MethodGateway shared) : MethodTestBase(shared)
{
    private string Connection => $"{Gateway.Address};token={Gateway.Token}";

    [Fact]
    public async Task AddQuorateClient_ReadsTheConnectionStringNamedQuorate_AndAddsAHealthCheck()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { Args = [$"ConnectionStrings:quorate={Connection}"] });
        builder.AddQuorateClient();
        using var host = builder.Build();

        await host.Services.GetRequiredService<QuorateClient>().PutKeyAsync(Name, Two);

        Assert.Equal(2, (await Client.GetKeyAsync(Name)).Value?.GetInt32());
        await UntilHealthyAsync(host.Services);
    }

    [Fact]
    public async Task HealthCheck_IsNamedQuorate()
    {
        await using var services = Build(services => services.AddHealthChecks().AddQuorate());

        await UntilHealthyAsync(services);
    }

    [Fact]
    public async Task Configuration_FromAConnectionString_LoadsAndFollowsTheKeys()
    {
        await Client.PutKeyAsync($"{Name}/Rate", One);
        using var settings = (ConfigurationRoot)new ConfigurationBuilder().AddQuorate(Connection, Name).Build();
        Assert.Equal("1", settings["Rate"]);

        await Client.PutKeyAsync($"{Name}/Rate", Two);

        await Eventually.HoldsAsync(() => settings["Rate"] == "2");
    }

    [Fact]
    public async Task KeyRing_IsStoredUnderDataProtection()
    {
        await using var first = Build(services => services.AddDataProtection().PersistKeysToQuorate());
        await using var second = Build(services => services.AddDataProtection().PersistKeysToQuorate());

        var secret = first.GetDataProtector(Name).Protect("cart");

        Assert.Equal("cart", second.GetDataProtector(Name).Unprotect(secret));
        Assert.Single((await Client.ListKeysAsync("data-protection/")).Items);
    }

    [Fact]
    public async Task LeaderService_RunsWhileItLeads()
    {
        await using var services = Build(services => services.AddSingleton(new TaskCompletionSource()).AddLeaderService<Job>(Name));
        var service = services.GetRequiredService<IHostedService>();

        await service.StartAsync(default);
        await services.GetRequiredService<TaskCompletionSource>().Task.WaitAsync(Eventually.Deadline);
        Assert.NotNull((await Client.GetElectionAsync(Name)).Leader);
        await service.StopAsync(default);

        await Eventually.HoldsAsync(async () => (await Client.GetElectionAsync(Name)).Leader is null);
    }

    [Fact]
    public async Task LockProvider_TriesSynchronously()
    {
        await using var services = Build(services => services.AddQuorateLocks());
        var locks = services.GetRequiredService<IDistributedLockProvider>();

        using (var held = locks.TryAcquireLock(Name))
        {
            Assert.Equal((await Client.GetLockAsync(Name)).FencingToken, Assert.IsType<QuorateLockHandle>(held).Fence.Token);
            Assert.Null(locks.TryAcquireLock(Name));
        }

        await RejectedAsync(ErrorCodes.LockNotFound, Client.GetLockAsync(Name));
    }

    [Fact]
    public async Task Cache_ProlongsASlidingEntryOnRefresh_AndRemovesItSynchronously()
    {
        await using var services = Build(services => services.AddQuorateCache());
        var cache = services.GetRequiredService<IDistributedCache>();
        cache.Set(Name, [7], new() { SlidingExpiration = TimeSpan.FromHours(1) });
        var written = await Client.GetCachedAsync(Name, fresh: true);

        cache.Refresh(Name);
        var refreshed = await Client.GetCachedAsync(Name, fresh: true);
        await cache.RefreshAsync(Name);
        var refreshedAgain = await Client.GetCachedAsync(Name, fresh: true);
        cache.Remove(Name);

        Assert.True(written.Revision < refreshed.Revision && refreshed.Revision < refreshedAgain.Revision);
        Assert.True(written.ExpiresAt < refreshedAgain.ExpiresAt);
        Assert.Null(cache.Get(Name));
    }

    [Fact]
    public async Task RateLimiter_CountsItsDecisions_AlsoAsTheGlobalLimiter()
    {
        var limit = new QuorateRateLimit(Name, 3, TimeSpan.FromHours(1)) { Timeout = Eventually.Deadline };
        await using var services = Build(services => services.Configure<RateLimiterOptions>(options => options.GlobalLimiter =
            PartitionedRateLimiter.Create<HttpContext, string>(_ => QuorateRateLimiter.Partition(Client, limit))));
        await using var limiter = services.GetRequiredService<IOptions<RateLimiterOptions>>().Value.GlobalLimiter!;
        var request = new DefaultHttpContext();

        await limiter.AcquireAsync(request, 2);
        await limiter.AcquireAsync(request, 2);

        var statistics = limiter.GetStatistics(request)!;
        Assert.Equal(
            (1, 1, 1), (statistics.TotalSuccessfulLeases, statistics.TotalFailedLeases, statistics.CurrentAvailablePermits));
        Assert.Equal(2, (await Client.GetLimitAsync(Name)).Used);
    }

    private static Task UntilHealthyAsync(IServiceProvider services) => Eventually.HoldsAsync(async () =>
        (await services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["quorate"].Status == HealthStatus.Healthy);

    private ServiceProvider Build(Action<IServiceCollection> add)
    {
        var services = new ServiceCollection().AddLogging().AddQuorate(Connection);
        add(services);
        return services.BuildServiceProvider();
    }

    private sealed class Job(TaskCompletionSource started) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            started.TrySetResult();
            return Task.CompletedTask;
        }
    }
}
