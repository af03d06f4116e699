using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Quorate.Extensions;

namespace Quorate.Client.Tests.Methods;

public sealed class TokenRenewalTests(MethodGateway shared) : MethodTestBase(shared), IDisposable
{
    private readonly TempDirectory _folder = new();

    private string TokenFile => Path.Combine(_folder.Path, "token");

    private string Connection => $"{Gateway.Address};tokenFile={TokenFile}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Consumer_OutlastsARevokedToken_UntilItsFileIsReplaced()
    {
        var first = await IssueAsync();
        await Client.PutQueueAsync(Name, new());
        await using var services = new ServiceCollection().AddQuorate(Connection).BuildServiceProvider();
        using var stop = new CancellationTokenSource(Eventually.Deadline);
        var errors = new ConcurrentQueue<Exception>();
        var handled = 0;
        var consumer = services.GetRequiredService<QuorateClient>().ConsumeAsync(
            Name, (_, _) => Task.FromResult(Interlocked.Increment(ref handled)), new() { OnError = errors.Enqueue }, stop.Token);

        await Client.RevokeTokenAsync(first);
        await Eventually.HoldsAsync(() => errors.Any(error => error is QuorateException { Code: ErrorCodes.Unauthorized }));
        await IssueAsync();
        await Client.EnqueueAsync(Name, [new(One)]);

        await Eventually.HoldsAsync(() => Volatile.Read(ref handled) == 1);
        await stop.CancelAsync();
        await consumer;
    }

    [Fact]
    public async Task Write_WithAnOutdatedToken_IsSentAgainWithTheNewOne()
    {
        var tokens = new Queue<string?>(["outdated", Gateway.Token]);

        var written = await Client.WithToken(_ => new(tokens.Dequeue())).PutKeyAsync(Name, Two);

        Assert.True(written.Created);
        Assert.Equal(2, (await Client.GetKeyAsync(Name)).Value?.GetInt32());
        await RejectedAsync(ErrorCodes.Unauthorized, Client.WithToken(_ => new("wrong")).GetKeyAsync(Name));
    }

    [Fact]
    public void MissingFile_FailsTheStart_AndNamesItsOption()
    {
        using var services = new ServiceCollection().AddQuorate(Connection).BuildServiceProvider();

        Assert.StartsWith("TokenFile: ", Assert.ThrowsAny<Exception>(services.GetRequiredService<QuorateClient>).Message);
    }

    [Fact]
    public async Task Settings_ThatCanNoLongerBeRead_DegradeTheHealthCheck_UntilTheyCan()
    {
        await IssueAsync();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddQuorate(Connection, $"{Name}/");
        builder.Services.AddQuorate(Connection).AddHealthChecks().AddQuorate();
        using var host = builder.Build();
        var health = host.Services.GetRequiredService<HealthCheckService>();
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync()).Status);

        await Client.PutAccountAsync(Name, ["metrics"]);
        await Client.PutKeyAsync($"{Name}/Flag", Two);
        await Eventually.HoldsAsync(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Degraded);
        await Eventually.HoldsAsync(async () => (await health.CheckHealthAsync()).Entries["quorate"].Description!
            .Contains($"read '{Name}/' in the area 'keys'", StringComparison.Ordinal));

        await Client.PutAccountAsync(Name, ["developer"]);
        await Eventually.HoldsAsync(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Healthy);
        Assert.Equal(2, builder.Configuration.GetValue<int>("Flag"));
    }

    [Fact]
    public async Task RevokedToken_DegradesTheHealthCheck_UntilItIsReplaced()
    {
        var first = await IssueAsync();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddQuorate(Connection).AddHealthChecks().AddQuorate();
        using var host = builder.Build();
        var health = host.Services.GetRequiredService<HealthCheckService>();

        await Client.RevokeTokenAsync(first);
        await Eventually.HoldsAsync(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Degraded);

        await IssueAsync();
        await Eventually.HoldsAsync(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task LeaderService_WithoutItsPermission_KeepsItsHost_AndLeadsOnceItHasIt()
    {
        await IssueAsync();
        await Client.PutAccountAsync(Name, ["metrics"]);
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddQuorate(Connection).AddLeaderService<Idle>(Name).AddHealthChecks().AddQuorate();
        using var host = builder.Build();
        var health = host.Services.GetRequiredService<HealthCheckService>();

        await host.StartAsync();
        await Eventually.HoldsAsync(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Degraded);
        await Client.PutAccountAsync(Name, ["developer"]);

        await Eventually.HoldsAsync(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Healthy);
        Assert.NotNull((await Client.GetElectionAsync(Name)).Leader);
        await host.StopAsync();
    }

    /// <returns>The token's id.</returns>
    private async Task<string> IssueAsync()
    {
        await Client.PutAccountAsync(Name, ["developer"]);
        var issued = await Client.IssueTokenAsync(Name);
        await File.WriteAllTextAsync(TokenFile, $"\uFEFF{issued.Token}\r\n");
        return issued.Id;
    }

    private sealed class Idle : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.Delay(Timeout.Infinite, stoppingToken);
    }
}
