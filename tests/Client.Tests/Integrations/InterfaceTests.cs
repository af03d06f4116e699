using System.Text.Json;
using System.Threading.RateLimiting;
using Medallion.Threading;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Quorate.Client.Coordination;
using Quorate.Extensions;
using HealthReport = Microsoft.Extensions.Diagnostics.HealthChecks.HealthReport;

namespace Quorate.Client.Tests.Integrations;

public sealed class InterfaceTests : Replicas
{
    [Fact]
    public async Task WrongOptions_StopTheStart_AllNamed_WithoutTheSecret()
    {
        using var host = new HostBuilder()
            .ConfigureServices(services => services.AddQuorate(options => (options.Connection, options.Token, options.RetryFor) = ("ftp://a;token=secret", "secret\n", TimeSpan.MinValue))).Build();

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());
        Assert.Equal(3, error.Failures.Count());
        Assert.DoesNotContain("secret", error.Message);
    }

    [Fact]
    public async Task InMemory_IsSharedByNameOnly_AndWritesNoFile()
    {
        var name = Guid.NewGuid().ToString();
        await Open().PutKeyAsync("a", JsonElement.Parse("1"));

        Assert.Equal(1, (await Open().GetKeyAsync("a")).Value?.GetInt32());
        Assert.Null(await Client.GetKeyAsync("a").OrNullAsync());
        await Eventually.HoldsAsync(async () => (await Client.GetClusterAsync()).HasQuorum);
        await Client.GetCacheStatsAsync();
        Assert.Empty(Directory.GetDirectories(Path.GetTempPath(), "quorate-memory-*"));

        QuorateClient Open() => Start<QuorateClient>(services => services.AddQuorateInMemory(name));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Lock_TimesOut_IsCancelled_IsLost_AndPassesOn()
    {
        var locks = new QuorateLockProvider(Client, TimeSpan.FromSeconds(5));
        using var first = (QuorateLockHandle)locks.AcquireLock("a");
        Assert.Throws<TimeoutException>(() => locks.AcquireLock("a", TimeSpan.FromMilliseconds(50)));
        using var soon = new CancellationTokenSource(50);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await locks.AcquireLockAsync("a", cancellationToken: soon.Token));

        var waiting = locks.AcquireLockAsync("a");
        await Client.ForceReleaseLockAsync("a", "test");
        await using var second = (QuorateLockHandle)await waiting;

        Assert.True(second.Fence.Token > first.Fence.Token);
        await Eventually.HoldsAsync(() => first.HandleLostToken.IsCancellationRequested);
    }

    [Fact]
    public async Task Configuration_ArrivesAfterAnOutage_AndFollowsDeletions()
    {
        var (isCut, large) = (true, new string('x', 5000));
        await Client.PutKeyAsync("shop/Mail/Smtp", JsonSerializer.SerializeToElement(new { Ports = new[] { 25, 587 }, Banner = large }));
        await Client.PutKeyAsync("shop-test/Other", JsonElement.Parse("1"));
        Assert.Throws<HttpRequestException>(() => new ConfigurationBuilder().AddQuorate(Dead, "shop").Build());
        using var settings = (ConfigurationRoot)new ConfigurationBuilder().AddQuorate(Over(_ => isCut), "shop", optional: true).Build();
        isCut = false;

        await Eventually.HoldsAsync(() => settings["mail:smtp:ports:1"] == "587");
        Assert.Equal(large, settings["Mail:Smtp:Banner"]);
        await Client.DeleteKeyAsync("shop/Mail/Smtp");
        await Eventually.HoldsAsync(() => !settings.GetChildren().Any());
    }

    [Fact]
    public async Task RateLimit_IsShared_ByKey_AndSaysWhenToComeBack()
    {
        var limit = new QuorateRateLimit("api", 3, TimeSpan.FromHours(1)) { Timeout = TimeSpan.FromMinutes(1) };
        using QuorateRateLimiter a = new(Client, limit), b = new(Client, limit), keyed = new(Client, limit, "somebody");

        Assert.True(a.AttemptAcquire(3).IsAcquired);
        var refused = await b.AcquireAsync();
        Assert.True(!refused.IsAcquired && refused.TryGetMetadata(MetadataName.RetryAfter, out var after) && after > TimeSpan.Zero);
        Assert.True((await keyed.AcquireAsync()).IsAcquired);
        Assert.Throws<ArgumentOutOfRangeException>(() => a.AttemptAcquire(4));
    }

    [Fact]
    public async Task RateLimit_BesideAGlobalLimiter_TakesOneGlobalPermitPerRequest()
    {
        var limit = new QuorateRateLimit("beside", 100, TimeSpan.FromHours(1)) { Timeout = TimeSpan.FromMinutes(1) };
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0", "--Logging:LogLevel:Default=Error"]);
        builder.Services.AddQuorate("http://127.0.0.1:1").AddRateLimiter(options =>
        {
            options.GlobalLimiter = PartitionedRateLimiter.Create<HttpContext, int>(
                _ => RateLimitPartition.GetFixedWindowLimiter(0, _ => new() { PermitLimit = 10, Window = TimeSpan.FromHours(1) }));
            options.AddPolicy("shared", _ => QuorateRateLimiter.Partition(Client, limit));
        });
        await using var app = builder.Build();
        app.UseRateLimiter();
        app.MapGet("/", () => "found").RequireRateLimiting("shared");
        await app.StartAsync();
        using var http = new HttpClient();

        var responses = await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => http.GetAsync(app.Urls.First())));

        Assert.Equal(10, responses.Count(response => response.IsSuccessStatusCode));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RateLimit_WithoutQuorate_DoesAsItWasTold(bool allow)
    {
        using var limiter = new QuorateRateLimiter(Dead, new("api", 3, TimeSpan.FromHours(1)) { AllowWhenUnavailable = allow });

        Assert.Equal(allow, (await limiter.AcquireAsync()).IsAcquired);
    }

    [Fact]
    public async Task KeyRing_IsKeptUnderItsPrefix()
    {
        Assert.Equal("text", Protector().Unprotect(Protector().Protect("text")));
        Assert.Single((await Client.ListKeysAsync("ring/")).Items);

        IDataProtector Protector() => Start<IDataProtectionProvider>(services => services.AddDataProtection().PersistKeysToQuorate("ring")).CreateProtector("test");
    }

    [Fact]
    public async Task Health_FailsWithoutAGateway()
    {
        await Eventually.HoldsAsync(async () => (await CheckAsync(Client)).Status == HealthStatus.Healthy);
        Assert.Equal(HealthStatus.Degraded, (await CheckAsync(Dead)).Status);

        Task<HealthReport> CheckAsync(QuorateClient client) =>
            Start<HealthCheckService>(services => services.AddSingleton(client).AddHealthChecks().AddQuorate(failureStatus: HealthStatus.Degraded)).CheckHealthAsync();
    }
}
