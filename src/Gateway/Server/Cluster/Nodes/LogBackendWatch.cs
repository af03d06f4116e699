using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>Logs the failures of an etcd or Kafka log backend, and its recovery.</summary>
internal sealed partial class LogBackendWatch(ClusterOptions options, ITopologySource topology, ILogger<LogBackendWatch> log) : BackgroundService
{
    /// <summary>A backend that reports no error has this long to respond.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(5);

    private readonly Condition _serving = new();
    private readonly Condition _trimming = new();

    /// <summary>A log that shows an outage must also show its end. A configured level for this category comes later, and so wins.</summary>
    public static void ShowRecoveries(LoggerFilterOptions filters) =>
        filters.Rules.Insert(0, new(null, typeof(LogBackendWatch).FullName, LogLevel.Information, null));

    public void Check(EngineView engine, DateTimeOffset? unavailableSince, DateTimeOffset now)
    {
        var failure = engine.Failure ?? (now - unavailableSince >= MaxSilence ? "It does not respond." : null);
        _serving.Update(failure, now, why => LogFailure(log, engine.Address, why), () => LogRecovery(log, engine.Address));
        _trimming.Update(engine.SnapshotFailure, now, why => LogTrimFailure(log, engine.Address, why), () => LogTrimRecovery(log, engine.Address));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (options.Log is not null && await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (topology.Current is { Engine: { } engine } now)
            {
                Check(engine, now.LeaderlessSince, now.At);
            }
        }
    }

    [LoggerMessage(3522, LogLevel.Error, "The log backend at {Address} is failing, so writes wait or fail. {Reason}")]
    private static partial void LogFailure(ILogger log, string address, string reason);

    [LoggerMessage(3523, LogLevel.Information, "The log backend at {Address} has recovered.")]
    private static partial void LogRecovery(ILogger log, string address);

    [LoggerMessage(3524, LogLevel.Warning, "The log at {Address} cannot be trimmed and keeps growing. {Reason}")]
    private static partial void LogTrimFailure(ILogger log, string address, string reason);

    [LoggerMessage(3525, LogLevel.Information, "The log at {Address} is trimmed again.")]
    private static partial void LogTrimRecovery(ILogger log, string address);

    /// <summary>Reports a failure immediately, another reason after 10 s, and the same reason after 5 minutes.</summary>
    private sealed class Condition
    {
        private string? _reported;
        private DateTimeOffset _reportedAt;

        public void Update(string? failure, DateTimeOffset now, Action<string> failed, Action recovered)
        {
            if (failure is null && _reported is not null)
            {
                _reported = null;
                recovered();
            }
            else if (failure is not null && (_reported is null || now - _reportedAt >= TimeSpan.FromSeconds(failure == _reported ? 300 : 10)))
            {
                (_reported, _reportedAt) = (failure, now);
                failed(failure);
            }
        }
    }
}
