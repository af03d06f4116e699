using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quorate.Extensions;

namespace Quorate.Client.Tests.Integrations;

public sealed class LeaderServiceTests : Replicas
{
    private readonly ConcurrentQueue<string> _story = new();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Leader_ThatIsCutOff_StopsBeforeTheNextBegins_AndStandsAgain()
    {
        var isCut = false;
        var a = await StartAsync(Over(_ => isCut), stop => WorkAsync("a", stop));
        await Eventually.HoldsAsync(() => _story.Count == 1);
        var b = await StartAsync(Client, stop => WorkAsync("b", stop));
        isCut = true;
        await Eventually.HoldsAsync(() => _story.Count == 3);
        isCut = false;
        await b.StopAsync(default);
        await Eventually.HoldsAsync(() => _story.Count == 5);
        await a.StopAsync(default);

        Assert.Equal(["a begins", "a ends", "b begins", "b ends", "a begins", "a ends"], _story);
    }

    [Fact]
    public async Task Leader_WhoseHostStops_KeepsItsTermUntilItsWorkHasEnded()
    {
        var leader = await StartAsync(Client, async stop =>
        {
            await WorkAsync("a", stop);
            _story.Enqueue(await Client.Locks.TryAcquireAsync("job", new() { Wait = TimeSpan.FromMilliseconds(300) }) is null ? "held" : "free");
        });
        await Eventually.HoldsAsync(() => _story.Count == 1);
        await leader.StopAsync(default);

        Assert.Equal("held", _story.Last());
        await using var next = await Client.Locks.AcquireAsync("job");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Work_ThatFails_BeginsAgainInANewTerm()
    {
        var terms = 0;
        var leader = await StartAsync(Client, stop => ++terms == 1 ? throw new InvalidOperationException() : WorkAsync("a", stop));

        await Eventually.HoldsAsync(() => _story.Count == 1);
        await leader.StopAsync(default);
    }

    private async Task WorkAsync(string name, CancellationToken stop)
    {
        _story.Enqueue($"{name} begins");
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _story.Enqueue($"{name} ends");
    }

    private async Task<IHostedService> StartAsync(QuorateClient client, Func<CancellationToken, Task> work)
    {
        // A leader stops a fifth of the TTL before its successor begins. That margin must outlast a stall.
        var ttl = TimeSpan.FromSeconds(20);
        var service = Start<IHostedService>(
            services => services.AddSingleton(client).AddSingleton(work).AddLeaderService<Worker>("job", ttl));
        await service.StartAsync(default);
        return service;
    }

    private sealed class Worker(Func<CancellationToken, Task> work) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => work(stoppingToken);
    }
}
