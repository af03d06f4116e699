using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text.Json;
using Medallion.Threading;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orders;
using Quorate.Extensions;

namespace Quorate.Client.Tests.Integrations;

/// <summary>Typed handlers in a host whose cluster is in memory.</summary>
public sealed class HandlerTests
{
    private const string Nowhere = "http://127.0.0.1:1";

    private readonly Probe _probe = new();

    [Fact]
    public async Task EachMessage_GetsAScope_AtTheChosenConcurrency()
    {
        using var host = await StartAsync(services => services.AddQueueHandler<Waiting>("q", new() { Concurrency = 3 }));
        foreach (var number in Enumerable.Range(0, 4))
        {
            await host.Services.GetRequiredService<QuorateSender>().SendAsync("q", new Order($"{number}", number));
        }

        await Eventually.HoldsAsync(() => _probe.Handlers.Count == 3);
        Assert.Equal(1, (await ClientOf(host).GetQueueAsync("q")).Ready);
        _probe.Release.SetResult();
        await Eventually.HoldsAsync(async () => (await ClientOf(host).GetQueueAsync("q")).Counters.Acked == 4);
        await host.StopAsync();

        Assert.Equal(4, _probe.Handlers.Distinct().Count(handler => handler.IsDisposed));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Stop_LetsAHandlerFinish_OrReturnsItsMessageAtTheTimeout(bool finishes)
    {
        using var host = await StartAsync(services => services.AddQueueHandler<Waiting>("q"));
        await host.Services.GetRequiredService<QuorateSender>().SendAsync("q", new Order("a", 1));
        await Eventually.HoldsAsync(() => _probe.Handlers.Count == 1);
        using var timeout = new CancellationTokenSource();

        var stopping = host.StopAsync(timeout.Token);
        await (finishes ? Task.Run(_probe.Release.SetResult) : timeout.CancelAsync());
        await stopping;

        var ready = (await ClientOf(host).BrowseQueueAsync("q", MessageStates.Ready)).Items;
        Assert.Equal(finishes ? [] : [0], ready.Select(message => message.Deliveries));
        Assert.Equal(finishes ? 1 : 0, (await ClientOf(host).GetQueueAsync("q")).Counters.Acked);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("""{"amount":"many"}""")]
    public async Task Body_OfAnotherType_IsADeadLetterAtOnce(string body)
    {
        using var host = await StartAsync(services => services.AddQueueHandler<Waiting>("q"));

        await ClientOf(host).EnqueueAsync("q", [new(JsonElement.Parse(body))]);

        await Eventually.HoldsAsync(async () => (await ClientOf(host).GetQueueAsync("q")).Dead == 1);
        var dead = Assert.Single((await ClientOf(host).BrowseQueueAsync("q", MessageStates.Dead)).Items);
        Assert.Equal(1, dead.Deliveries);
        Assert.StartsWith("The body is not a valid Order.", dead.Error);
        await host.StopAsync();
    }

    [Fact]
    public async Task Step_WithoutItsCompensation_IsNeverReportedAsUndone()
    {
        using var host = await StartAsync(services => services
            .AddWorkflow("w", new([new("a", Compensation: "w"), new("b", ["a"], StepKinds.Signal)]))
            .AddStepHandler<Irreversible>("w", "a"));
        await host.Services.GetRequiredService<QuorateSender>().StartRunAsync("w", "1", 7);
        await Eventually.HoldsAsync(async () => (await ClientOf(host).GetRunAsync("w", "1")).Steps[0].Output?.GetInt32() == 14);

        await ClientOf(host).CancelRunAsync("w", "1");

        Assert.Equal(RunStatuses.Stuck, (await ClientOf(host).WatchRunAsync("w", "1").LastAsync()).Status);
        await host.StopAsync();
    }

    [Fact]
    public async Task DeletedQueue_DegradesTheHealth_AndIsCreatedAgain()
    {
        using var host = await StartAsync(services => services.AddQueueHandler<Waiting>("q").AddHealthChecks().AddQuorate());
        var health = host.Services.GetRequiredService<HealthCheckService>();
        await Eventually.HoldsAsync(async () => (await ClientOf(host).GetQueueAsync("q")).Waiting > 0);

        await ClientOf(host).DeleteQueueAsync("q");

        await Eventually.HoldsAsync(async () =>
            (await health.CheckHealthAsync()).Entries["quorate"] is { Status: HealthStatus.Degraded } entry
            && entry.Description!.Contains("'q'", StringComparison.Ordinal));
        await host.Services.GetRequiredService<QuorateSender>().SendAsync("q", new Order("a", 1));
        await Eventually.HoldsAsync(() => _probe.Handlers.Count == 1);
        await Eventually.HoldsAsync(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Healthy);
        Assert.False(host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        _probe.Release.SetResult();
        await host.StopAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task DeletedWorkflow_IsWrittenAgain_ByTheNextStart(bool isDefinedByAnother)
    {
        using var host = await StartAsync(services => services.AddWorkflow("w", new([new("a")])));
        await ClientOf(host).DeleteWorkflowAsync("w");
        if (isDefinedByAnother)
        {
            await ClientOf(host).PutWorkflowAsync("w", new([new("b")]));
        }

        await host.Services.GetRequiredService<QuorateSender>().StartRunAsync("w", "1", 7);

        Assert.Equal("a", Assert.Single((await ClientOf(host).GetRunAsync("w", "1")).Steps).Definition.Name);
        await host.StopAsync();
    }

    [Fact]
    public void StepContext_OfAUnitTest_HasTheOutputsOfItsPredecessors()
    {
        var outputs = new Dictionary<string, JsonElement> { ["a"] = JsonElement.Parse("14") };

        var context = new StepContext(new("w", "w", "1", "b", false, 1, "key", 1, default, null, outputs, null));

        Assert.Equal(14, context.OutputOf<int>("a"));
        Assert.Throws<KeyNotFoundException>(() => context.OutputOf<int>("c"));
    }

    [Fact]
    public void SecondHandler_OfAQueue_IsRejected() => Assert.Throws<InvalidOperationException>(
        () => new ServiceCollection().AddQuorateSender().AddQueueHandler<Waiting>("q").AddQueueHandler<Waiting>("q"));

    [Fact]
    public async Task Configuration_ComesFromMemory_ThoughItWasAddedFirst()
    {
        using var host = await StartAsync(_ => { });

        await ClientOf(host).PutKeyAsync("shop/Flag", JsonElement.Parse("true"));

        await Eventually.HoldsAsync(() => host.Services.GetRequiredService<IConfiguration>().GetValue<bool>("Flag"));
    }

    [Fact]
    public void Configuration_ThatNothingReplaces_StillNeedsItsGateway()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddQuorate(
            options =>
            {
                options.Connection = Nowhere;
                options.RetryFor = TimeSpan.Zero;
            },
            "shop/");

        Assert.Throws<HttpRequestException>(() => builder.Configuration["Flag"]);
        Assert.Throws<HttpRequestException>(builder.Build);
    }

    [Fact]
    public async Task Sample_InATestFactory_FollowsItsFlags_AndFulfillsOrders()
    {
        using var folder = new TempDirectory();
        await using var sample = new WebApplicationFactory<Order>();
        await using var factory = sample.WithWebHostBuilder(web => web
            .UseContentRoot(folder.Path)
            .UseSetting("ConnectionStrings:quorate", Nowhere)
            .UseSetting("Database", Path.Combine(folder.Path, "orders.db"))
            .ConfigureLogging(logging => logging.ClearProviders())
            .ConfigureServices(services => services.AddQuorateInMemory()));
        using var http = factory.CreateClient();
        await factory.Services.GetRequiredService<QuorateClient>().PutKeyAsync("orders/Limits/MaxAmount", JsonElement.Parse("5"));
        await Eventually.HoldsAsync(() => factory.Services.GetRequiredService<IConfiguration>()["Limits:MaxAmount"] == "5");

        (await http.PostAsJsonAsync("/orders", new Order("a", 5))).EnsureSuccessStatusCode();
        (await http.PostAsJsonAsync("/orders", new Order("b", 6))).EnsureSuccessStatusCode();

        await Eventually.HoldsAsync(async () => await http.GetFromJsonAsync<StoredOrder[]>("/orders")
            is [{ Effects: ["charged", "reserved", "shipped"] }, { Effects: ["released", "reserved"] }]);
        Assert.Equal("Healthy", await http.GetStringAsync("/health"));
    }

    [Fact]
    public async Task ForgottenLock_IsLost_AfterItsMaximumHold()
    {
        using var host = await StartAsync(services => services.AddQuorateLocks(TimeSpan.FromSeconds(2), TimeSpan.FromMilliseconds(50)));
        var locks = host.Services.GetRequiredService<IDistributedLockProvider>();

        var forgotten = await locks.AcquireLockAsync("l", Eventually.Deadline);
        await using var next = await locks.AcquireLockAsync("l", Eventually.Deadline);

        Assert.True(forgotten.HandleLostToken.IsCancellationRequested);
    }

    private static QuorateClient ClientOf(IHost host) => host.Services.GetRequiredService<QuorateClient>();

    private async Task<IHost> StartAsync(Action<IServiceCollection> add)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddQuorate(Nowhere, "shop/");
        add(builder.Services.AddQuorate(Nowhere).AddSingleton(_probe));
        builder.Services.AddQuorateInMemory();
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class Probe
    {
        public ConcurrentQueue<Waiting> Handlers { get; } = new();

        public TaskCompletionSource Release { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Waiting(Probe probe) : IQueueHandler<Order>, IDisposable
    {
        public bool IsDisposed { get; private set; }

        public Task HandleAsync(Order message, DeliveredMessage delivery, CancellationToken cancellation)
        {
            probe.Handlers.Enqueue(this);
            return probe.Release.Task.WaitAsync(cancellation);
        }

        public void Dispose() => IsDisposed = true;
    }

    private sealed class Irreversible : IStepHandler<int>
    {
        public Task ExecuteAsync(int input, StepContext context, CancellationToken cancellation)
        {
            context.SetOutput(2 * input);
            return Task.CompletedTask;
        }
    }
}
