using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Quorate.Extensions;

/// <summary>Runs a consumer or a worker for each registered handler.</summary>
internal sealed class HandlerHost(
    IServiceProvider services, IEnumerable<HandlerRegistration> handlers, Declarations declarations,
    IOptions<QuorateJson> json, ILoggerFactory loggers) : BackgroundService, IHostedLifecycleService
{
    private readonly QuorateClient _client = QuorateExtensions.ClientOf(services);
    private readonly ConcurrentDictionary<HandlerRegistration, string> _failures = new();

    // Neither has a timer, so neither needs to be disposed.
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _abort = new();

    /// <summary>One sentence for each handler that receives no work.</summary>
    public IEnumerable<string> Failures => _failures.Values;

    private ErrorReporter Errors => _client.ReporterFor("Declaring the queues and workflows");

    /// <summary>Precedes the other services, which may use the queues. An invalid definition fails the start.</summary>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Calls.InTimeAsync(declarations.DeclareAllAsync, cancellationToken);
        }
        catch (Exception error) when (Calls.IsOutage(error))
        {
            // The application can start during an outage.
            Errors.Report(error);
        }
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Takes no more work, while the other services are still stopping.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken) => _stopping.CancelAsync();

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>At the shutdown timeout, the loops return their work, so that it need not wait for its lease to expire.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        using var timeout = cancellationToken.Register(_abort.Cancel);
        await base.StopAsync(CancellationToken.None);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, _stopping.Token);
        try
        {
            await Outages.OutlastAsync(declarations.DeclareAllAsync, stop.Token, Errors.Report);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return;
        }

        await Task.WhenAll(handlers.Select(handler => KeepRunningAsync(handler, stop.Token)));
    }

    /// <summary>A deleted queue or a missing permission affects one handler, and must not stop the application.</summary>
    private async Task KeepRunningAsync(HandlerRegistration handler, CancellationToken stop)
    {
        var client = _client.WithLogger(loggers.CreateLogger(handler.Handler));
        var activity = $"Receiving from '{handler.Queue}'";
        var errors = client.ReporterFor(activity, handler.Options.OnError);
        while (!stop.IsCancellationRequested)
        {
            var loop = RunAsync(client, handler, stop);

            // A loop does not report its start, but one that cannot work fails at its first request.
            await Task.WhenAny(loop, Task.Delay(Calls.Pause, stop));
            if (!loop.IsCompleted)
            {
                _failures.TryRemove(handler, out _);
            }

            try
            {
                await loop;
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (QuorateException error)
            {
                _failures[handler] = $"{activity} failed: {error.Message}";
                errors.Report(error);
                declarations.ForgetQueue(handler.Queue);
                await Task.Delay(Calls.RestartPause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task RunAsync(QuorateClient client, HandlerRegistration handler, CancellationToken stop)
    {
        var options = handler.Options with
        {
            Steps = handler.Step is null ? null : [handler.Step],
            FinishOnStop = true,
            Abort = _abort.Token,
        };
        if (handler.Step is not null)
        {
            await client.WorkAsync(handler.Queue, (task, cancel) => ExecuteAsync(handler, task, cancel), options, stop);
            return;
        }

        await Outages.OutlastAsync(DeclareAsync, stop, Errors.Report);
        await client.ConsumeAsync(handler.Queue, (message, cancel) => HandleAsync(handler, message, cancel), options, stop);

        async Task<bool> DeclareAsync(CancellationToken cancel)
        {
            await declarations.EnsureQueueAsync(handler.Queue, cancel);
            return true;
        }
    }

    private async Task HandleAsync(HandlerRegistration registration, DeliveredMessage message, CancellationToken cancellation)
    {
        await using var scope = services.CreateAsyncScope();
        var handler = (IQueueHandler)scope.ServiceProvider.GetRequiredService(registration.Handler);
        await handler.DispatchAsync(message, json.Value, cancellation);
    }

    private async Task<JsonElement?> ExecuteAsync(HandlerRegistration registration, WorkflowTask task, CancellationToken cancellation)
    {
        await using var scope = services.CreateAsyncScope();
        var handler = (IStepHandler)scope.ServiceProvider.GetRequiredService(registration.Handler);
        var step = new StepContext(task, json.Value);
        await handler.DispatchAsync(step, cancellation);
        return step.Output;
    }
}
