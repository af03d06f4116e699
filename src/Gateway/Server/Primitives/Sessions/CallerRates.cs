using System.Runtime.InteropServices;

namespace Quorate.Server.Primitives.Sessions;

/// <summary>How much callers write through this gateway, under the names that they give themselves, or with their sessions.</summary>
internal sealed class CallerRates(ClusterClient cluster, TimeProvider time) : IHostedService
{
    /// <summary>Names counted at once; beyond it, those that fell silent are forgotten.</summary>
    private const int MaxNames = 10_000;

    /// <summary>What is older counts for little: a write weighs half as much after seven seconds.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Rate> _rates = new(StringComparer.Ordinal);
    private int _evictAbove = MaxNames;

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
        KeyValuePair<string, Rate>[] rates;
        lock (_gate)
        {
            rates = [.. _rates];
        }

        var now = time.GetTimestamp();
        foreach (var (caller, rate) in rates)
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
        lock (_gate)
        {
            ref var rate = ref CollectionsMarshal.GetValueRefOrAddDefault(_rates, caller, out var exists);
            var (requests, others, _) = exists ? At(rate, now) : default;
            rate = new Rate(requests + 1, others + bytes, now);
            if (_rates.Count > _evictAbove)
            {
                EvictIdle(now);
            }
        }
    }

    private void EvictIdle(long now)
    {
        foreach (var (name, rate) in _rates)
        {
            if (At(rate, now).Requests < 0.1)
            {
                _rates.Remove(name);
            }
        }

        // If most names are still active, a scan for every further write would take quadratic time.
        _evictAbove = Math.Max(MaxNames, 2 * _rates.Count);
    }

    private Rate At(Rate rate, long now)
    {
        var weight = Math.Exp(-(time.GetElapsedTime(rate.At, now) / Window));
        return new Rate(rate.Requests * weight, rate.Bytes * weight, now);
    }

    /// <param name="At">When they weighed so much.</param>
    private readonly record struct Rate(double Requests, double Bytes, long At);
}
