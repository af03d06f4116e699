using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Quorate.Client.Tests.Methods;
using Quorate.Extensions;

namespace Quorate.Client.Tests;

/// <summary>A background loop survives the application's exceptions, reports errors, and fails over.</summary>
public sealed class BackgroundLoopTests(MethodGateway shared) : MethodTestBase(shared)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentQueue<Exception> _errors = new();

    private string DeadGatewayFirst => $"http://127.0.0.1:{FreePort.Next()},{Gateway.Address};token={Gateway.Token}";

    [Fact]
    public async Task Elector_WhoseHandlerThrows_RaisesEveryChange_AndCampaignsAgain()
    {
        var clock = new ManualClock();
        var changes = new ConcurrentQueue<bool>();
        await using var backend = new MemorySyncBackend();
        await using var elector = new LeaderElector(
            backend, Name, new() { Ttl = Hour, RetryInterval = Soon, OnError = RecordAndThrow }, clock);
        elector.Changed += _ => throw new OperationCanceledException("handler");
        elector.Changed += changes.Enqueue;
        elector.Start();
        var first = await elector.WaitAsync().WaitAsync(Eventually.Deadline);

        await backend.ReleaseLockAsync(new SyncLock(Name, first.Owner, first.Fence.Token));
        clock.Advance(Hour);
        await Eventually.HoldsAsync(() =>
        {
            clock.Advance(Soon);
            return !first.IsHeld && changes.Count == 3;
        });

        Assert.Equal([true, false, true], changes);
        Assert.Equal(3, _errors.Count(error => error.Message == "handler"));
    }

    [Theory]
    [InlineData(LeaderPrimitive.Lock)]
    [InlineData(LeaderPrimitive.Election)]
    public async Task Elector_WithAnInvalidToken_ReportsEachAttempt(LeaderPrimitive primitive)
    {
        await using var backend = ClusterSyncBackend.Connect(DeadGatewayFirst, options => options.Token = "wrong");
        await using var elector = new LeaderElector(
            backend, Name, new() { Primitive = primitive, RetryInterval = Soon, OnError = _errors.Enqueue });

        elector.Start();

        await Eventually.HoldsAsync(() => _errors.Count >= 2);
        Assert.Equal(ErrorCodes.Unauthorized, Assert.IsType<QuorateException>(_errors.First().GetBaseException()).Code);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Elector_WhoseFirstGatewayIsFrozen_LeadsThroughTheSecond()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        await using var backend = ClusterSyncBackend.Connect($"http://{frozen.LocalEndpoint},{Gateway.Address};token={Gateway.Token}");
        await using var elector = new LeaderElector(backend, Name, new() { Ttl = Hour, RetryInterval = Soon });

        elector.Start();

        var term = await elector.WaitAsync().WaitAsync(Eventually.Deadline);
        Assert.Equal(term.Fence.Token, (await Client.GetElectionAsync(Name)).FencingToken);
    }

    [Fact]
    public async Task SharedState_FailsOverItsSubscription_AndSurvivesValuesThatItCannotRead()
    {
        await using var backend = SyncBackends.Open(DeadGatewayFirst);
        var service = new SyncService(backend, new() { RefreshInterval = Timeout.InfiniteTimeSpan, OnError = RecordAndThrow });
        await using var state = await service.SyncAsync<Positive>(Name);

        await backend.PublishAsync($"app/{Name}", JsonElement.Parse("null"));
        await service.SetAsync(Name, new { Value = -1 });
        await service.SetAsync(Name, new Positive(7));

        await Eventually.HoldsAsync(() => state.Current?.Value == 7);
        Assert.Contains(_errors, error => error is HttpRequestException);
        Assert.Contains(_errors, error => error is JsonException);
        Assert.Contains(_errors, error => error is ArgumentOutOfRangeException);
    }

    [Fact]
    public async Task Renewal_SurvivesAnyException_AndReportsItAndTheLoss()
    {
        var clock = new ManualClock();
        var gateway = new LockGateway();
        gateway.OnRenew = _ =>
            gateway.Count("renew") == 1 ? throw new JsonException() : Task.FromResult<string?>(ErrorCodes.StaleToken);
        await using var held = await new LockClient(gateway.Client.WithErrorHandler(RecordAndThrow), clock)
            .AcquireAsync("door", new() { Ttl = Hour });

        await Eventually.HoldsAsync(() => clock.IsAwaited(left => left > Hour / 6 && left <= Hour / 3));
        clock.Advance(Hour / 3);
        await Eventually.HoldsAsync(() => clock.IsAwaited(left => left == Hour / 15));
        clock.Advance(Hour / 15);

        await Eventually.HoldsAsync(() => _errors.Count == 2);
        Assert.Equal([typeof(JsonException), typeof(LockLostException)], _errors.Select(error => error.GetType()));
    }

    [Fact]
    public async Task LiveFeed_SurvivesAHandlerThatThrows_AndATimeout()
    {
        var timeouts = new Queue<TimeoutException>();
        var feed = new LiveFeed(new LiveFeedOptions
        {
            GatewayUrl = () => timeouts.TryDequeue(out var timeout) ? throw timeout : Gateway.Address,
            AccessToken = () => Gateway.Token,
        });
        feed.StatusChanged += _ => throw new NotSupportedException();
        using var limit = new CancellationTokenSource(Eventually.Deadline);

        // The reach probe also reads the address, whenever a public method returns.
        var messages = feed.Subscribe([Topics.Elections], null, limit.Token);
        timeouts.Enqueue(new());
        var first = await messages.FirstAsync();

        Assert.Equal(LiveKinds.Snapshot, first.Kind);
        Assert.Empty(timeouts);
    }

    [Fact]
    public async Task Configuration_SurvivesCallbacksThatThrow()
    {
        using var settings = (ConfigurationRoot)new ConfigurationBuilder().AddQuorate(Client, Name, failed: RecordAndThrow).Build();
        using var listener = settings.GetReloadToken().RegisterChangeCallback(_ => throw new NotSupportedException(), null);

        await Client.PutKeyAsync($"{Name}/Rate", One);
        await Eventually.HoldsAsync(() => !_errors.IsEmpty);
        await Client.PutKeyAsync($"{Name}/Rate", Two);

        await Eventually.HoldsAsync(() => settings["Rate"] == "2");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Consumer_SurvivesItsHandler_AndReportsToTheCallbackOrTheLog(bool hasCallback)
    {
        await Client.PutQueueAsync(Name, new(MaxDeliveries: 1));
        await Client.EnqueueAsync(Name, [new(One), new(Two)]);
        await using var services = new ServiceCollection().AddQuorate(DeadGatewayFirst)
            .AddLogging(logging => logging.AddProvider(new Recorder(_errors))).BuildServiceProvider();
        using var stop = new CancellationTokenSource();

        var consumer = services.GetRequiredService<QuorateClient>().ConsumeAsync(
            Name,
            (message, _) => message.Body.GetInt32() == 1 ? throw new OperationCanceledException("handler") : Task.CompletedTask,
            new() { OnError = hasCallback ? RecordAndThrow : null },
            stop.Token);
        await Eventually.HoldsAsync(async () => await Client.GetQueueAsync(Name) is { Counters.Acked: 1, Dead: 1 });
        await stop.CancelAsync();
        await consumer;

        Assert.Contains(_errors, error => error.Message == "handler");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Consumer_ThatFinishesOnStop_SettlesItsMessage_AndTakesNoOther(bool succeeds)
    {
        await Client.PutQueueAsync(Name, new(MaxDeliveries: 1));
        await Client.EnqueueAsync(Name, [new(One), new(Two)]);
        using var stop = new CancellationTokenSource();

        await Client.WithErrorHandler(_errors.Enqueue)
            .ConsumeAsync(Name, HandleAsync, new() { FinishOnStop = true, Lease = Hour }, stop.Token);

        await Eventually.HoldsAsync(async () => (await Client.GetQueueAsync(Name)).InFlight == 0);
        var queue = await Client.GetQueueAsync(Name);
        Assert.Equal(1, queue.Ready);
        Assert.Equal(succeeds ? 1 : 0, queue.Counters.Acked);
        Assert.Equal(succeeds ? 0 : 1, queue.Dead);
        Assert.Equal(queue.Dead, _errors.Count(error => error is NotSupportedException));

        async Task HandleAsync(DeliveredMessage message, CancellationToken cancel)
        {
            await stop.CancelAsync();
            cancel.ThrowIfCancellationRequested();
            if (!succeeds)
            {
                throw new NotSupportedException();
            }
        }
    }

    [Fact]
    public async Task Worker_ThatFinishesOnStop_CompletesItsTask()
    {
        await Client.PutWorkflowAsync(Name, new([new("ship")]));
        await Client.StartRunAsync(Name, new("run"));
        using var stop = new CancellationTokenSource();

        await Client.WorkAsync(Name, HandleAsync, new() { FinishOnStop = true, Lease = Hour }, stop.Token);

        await Eventually.HoldsAsync(async () => (await Client.GetRunAsync(Name, "run")).Steps[0].Output?.GetInt32() == 2);

        async Task<JsonElement?> HandleAsync(WorkflowTask task, CancellationToken cancel)
        {
            await stop.CancelAsync();
            cancel.ThrowIfCancellationRequested();
            return Two;
        }
    }

    private void RecordAndThrow(Exception error)
    {
        _errors.Enqueue(error);
        throw new InvalidOperationException("The error callback fails too.");
    }

    private sealed record Positive(int Value)
    {
        public int Value { get; } = Value > 0 ? Value : throw new ArgumentOutOfRangeException(nameof(Value));
    }

    private sealed class Recorder(ConcurrentQueue<Exception> errors) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (exception is not null)
            {
                errors.Enqueue(exception);
            }
        }

        public void Dispose()
        {
        }
    }
}
