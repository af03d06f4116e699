using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Quorate.Extensions;

/// <summary>
/// A background service that works in one replica at a time: the leader of an election by default. The others wait in its
/// queue.
/// </summary>
/// <param name="name">Of the lock or election.</param>
/// <param name="ttl">How long a term outlives a leader that fell silent, 100 ms to a day; default 15 s. A leader that cannot renew it is told to stop a fifth of this before its end.</param>
public abstract class LeaderService(QuorateClient client, string name, ILogger logger, TimeSpan? ttl = null) : BackgroundService
{
    private readonly LockOptions _options = OptionsFor(ttl ?? TimeSpan.FromSeconds(15));

    /// <summary>Default: an election.</summary>
    public LeaderPrimitive Primitive
    {
        get => ChosenPrimitive ?? LeaderPrimitive.Election;
        init => ChosenPrimitive = value;
    }

    internal LeaderPrimitive? ChosenPrimitive { get; init; }

    /// <summary>Why this replica cannot campaign; null if it can.</summary>
    internal string? Failure { get; private set; }

    /// <summary>Called once in each term. If it returns early this replica stays the leader; if it throws, that is logged and the next in line leads.</summary>
    /// <param name="term">Its <see cref="LockHandle.Fence"/> guards writes against a leader that was paused.</param>
    /// <param name="stop">The term is about to end, or the host stops. A host that stops keeps the lock until this method has returned.</param>
    protected abstract Task LeadAsync(LockHandle term, CancellationToken stop);

    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await using var candidate = new Candidacy(client, Calls.Name(name), Candidacy.DefaultOwner, _options.Ttl)
        {
            RequiresExclusion = ChosenPrimitive is null,
        };
        try
        {
            while (true)
            {
                if (await CampaignAsync(candidate, stoppingToken) is { } term)
                {
                    await ServeAsync(term, stoppingToken);
                    await Task.Delay(Calls.Pause, stoppingToken);
                }
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host stops.
        }
    }

    private static LockOptions OptionsFor(TimeSpan ttl)
    {
        var options = new LockOptions { Ttl = ttl, DriftMargin = ttl / 5, Wait = TimeSpan.FromMilliseconds(Outages.LongPollMs) };
        options.Validate();
        return options;
    }

    /// <summary>A missing permission must not stop the host, whose other services may still work.</summary>
    private async Task<LockHandle?> CampaignAsync(Candidacy candidate, CancellationToken stop)
    {
        try
        {
            var term = await Outages.OutlastAsync(cancel => StandAsync(candidate, cancel), stop, Report);
            Failure = null;
            return term;
        }
        catch (QuorateException error)
        {
            Failure = $"Cannot campaign for '{name}': {error.Message}";
            Report(error);
            await Task.Delay(Calls.RestartPause, stop);
            return null;
        }

        void Report(Exception error) => logger.LogWarning("Cannot campaign for {Name}: {Reason}", name, error.Message);
    }

    private async Task<LockHandle?> StandAsync(Candidacy candidate, CancellationToken cancellation)
    {
        try
        {
            if (Primitive == LeaderPrimitive.Election)
            {
                return await client.Locks.TryWinAsync(candidate, _options, cancellation);
            }

            return await client.Locks.TryAcquireAsync(Calls.Name(name), _options, cancellation);
        }
        catch (LockLostException)
        {
            return null;
        }
    }

    private async Task ServeAsync(LockHandle term, CancellationToken stopping)
    {
        await using var held = term;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(term.LostToken, stopping);
        try
        {
            logger.LogInformation("Leading {Name} with fencing token {Token}", name, term.Fence.Token);
            await LeadAsync(term, stop.Token);
            await Task.Delay(Timeout.Infinite, stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            logger.Log(stopping.IsCancellationRequested ? LogLevel.Information : LogLevel.Warning, "No longer leading {Name}", name);
        }
        catch (Exception error)
        {
            logger.LogError(error, "The leader of {Name} failed and steps down", name);
        }
    }
}
