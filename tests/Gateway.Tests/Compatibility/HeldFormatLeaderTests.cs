using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Quorate.Client;
using Quorate.Extensions;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>At log format 11, an election does not exclude the lock through which a program of 0.9.0 leads.</summary>
public sealed class HeldFormatLeaderTests
{
    [Fact]
    public async Task Elector_WithTheDefaultPrimitive_DoesNotLead_ButOneThatChoseTheElectionDoes()
    {
        await using var gateway = await FirstReleaseGateway.StartAsync("--Cluster:Format=11");
        await Eventually.HoldsAsync(() => gateway.Cluster.Peek(state => state.Formats.Version) == 11);
        await using var backend = ClusterSyncBackend.Connect($"{gateway.Address};token={gateway.Token}");
        var refusal = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var usual = new LeaderElector(backend, "billing", new() { OnError = e => refusal.TrySetResult(e) });
        await using var chosen = new LeaderElector(backend, "billing", new() { Primitive = LeaderPrimitive.Election });

        usual.Start();
        var error = await refusal.Task.WaitAsync(Eventually.Deadline);
        chosen.Start();

        Assert.Equal(ErrorCodes.ClusterUpgrading, Assert.IsType<QuorateException>(error).Code);
        Assert.Contains("choose a LeaderPrimitive", error.Message);
        await chosen.WaitAsync().WaitAsync(Eventually.Deadline);
        Assert.False(usual.IsLeader);
    }

    [Fact]
    public async Task LeaderService_WithTheDefaultPrimitive_DoesNotRun_AndIsDegraded()
    {
        await using var gateway = await FirstReleaseGateway.StartAsync("--Cluster:Format=11");
        await Eventually.HoldsAsync(() => gateway.Cluster.Peek(state => state.Formats.Version) == 11);
        var started = new TaskCompletionSource();
        var services = new ServiceCollection().AddSingleton(started);
        services.AddQuorate($"{gateway.Address};token={gateway.Token}").AddLeaderService<Billing>("billing");
        services.AddHealthChecks().AddQuorate();
        await using var provider = services.BuildServiceProvider();
        var service = provider.GetServices<IHostedService>().OfType<LeaderService>().Single();
        var health = provider.GetRequiredService<HealthCheckService>();

        await service.StartAsync(default);

        await Eventually.HoldsAsync(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Degraded);
        var report = await health.CheckHealthAsync();
        Assert.Contains("choose a LeaderPrimitive", report.Entries.Single().Value.Description);
        Assert.False(started.Task.IsCompleted);
        await service.StopAsync(default);
    }

    private sealed class Billing(TaskCompletionSource started) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            started.SetResult();
            return Task.CompletedTask;
        }
    }
}
