using System.Collections.Concurrent;

namespace Quorate.Gateway.Sessions;

/// <summary>How much callers write through this gateway, under the names that they give themselves, or with their sessions.</summary>
internal sealed class CallerRates(ClusterClient cluster, TimeProvider time) : IHostedService
{
    /// <summary>Names counted at once; beyond it, those that fell silent are forgotten.</summary>
    private const int MaxNames = 10_000;

    /// <summary>What is older counts for little: a write weighs half as much after seven seconds.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, Rate> _rates = new(StringComparer.Ordinal);

    public Task StartAsync(CancellationToken cancellationToken)
    {
        cluster.Requested += Count;
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        cluster.Requested -= Count;
        return Task.CompletedTask;
    }

    /// <summary>Requests and bytes per second.</summary>
    public IEnumerable<ClientView> All()
    {
        var now = time.GetTimestamp();
        foreach (var (caller, rate) in _rates)
        {
            var (requests, bytes, _) = At(rate, now);
            yield return new ClientView(caller, requests / Window.TotalSeconds, bytes / Window.TotalSeconds);
        }
    }

    private void Count(Command command, WriteOptions options, int bytes)
    {
        if ((command.Caller ?? SessionIds.Text(options.Session?.Session)) is not { } caller)
        {
            return;
        }

        var now = time.GetTimestamp();
        _rates.AddOrUpdate(caller, _ => new Rate(1, bytes, now), (_, rate) =>
        {
            var (requests, others, _) = At(rate, now);
            return new Rate(requests + 1, others + bytes, now);
        });
        if (_rates.Count > MaxNames)
        {
            foreach (var (name, _) in _rates.Where(pair => At(pair.Value, now).Requests < 0.1))
            {
                _rates.TryRemove(name, out _);
            }
        }
    }

    private Rate At(Rate rate, long now)
    {
        var weight = Math.Exp(-(time.GetElapsedTime(rate.At, now) / Window));
        return new Rate(rate.Requests * weight, rate.Bytes * weight, now);
    }

    /// <param name="At">When they weighed so much.</param>
    private readonly record struct Rate(double Requests, double Bytes, long At);
}
