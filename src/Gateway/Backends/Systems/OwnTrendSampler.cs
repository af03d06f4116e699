using Quorate.Core.StateMachine.Queues;
using Quorate.Gateway.Backends.Own;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>Records the trends of a region's own queues, read replicas and links, also without a viewer.</summary>
internal sealed class OwnTrendSampler(ClusterClient cluster, OwnCluster own, TrendSet trends, TimeProvider time)
    : BackgroundService
{
    private readonly StateChanges _changes = new(cluster, ObjectTables.Queues.ChangedBy);
    private List<(string Name, string? Source)> _readers = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(2), time.OnSharedTicks());
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (own.Unknown is not null)
            {
                trends.Interrupt();
                continue;
            }

            Sample();
        }
    }

    private static (string Name, string? Source, TrendReading? Reading) ReadingOf(MessageQueue queue)
    {
        var reading = new TrendReading(queue.Ready, queue.Counters.Enqueued, queue.Counters.Acked);
        return (queue.Name, null, reading with { Generation = queue.CreatedAt.GetHashCode() });
    }

    private static (string Name, string? Source, TrendReading? Reading) ReadingOf(SystemLag reader)
    {
        if (reader.State == SystemStates.Unknown || reader is { Node: not null, Parts: [] })
        {
            return (reader.Name, reader.Reads, null);
        }

        // A reader that was stuck can be reset, which is no consumption.
        var position = reader.Parts.Sum(part => part.Position);
        var isStuck = reader.IsHalted;
        var reading = new TrendReading(reader.Behind, null, position) { Basis = isStuck ? ~position : 1, IsStuck = isStuck };
        return (reader.Name, reader.Reads, reading);
    }

    private void Sample()
    {
        if (trends.NeedsAll)
        {
            _changes.AddAll();
        }

        // Writes wait while the state is read, so the readings are judged afterwards.
        var readers = own.Rows(SystemFacets.Lag).Cast<SystemLag>().Select(ReadingOf).ToList();
        var queues = cluster.Peek(state => _changes.Take(state, ObjectTables.Queues, ReadingOf));
        var earlier = _readers;
        _readers = readers.ConvertAll(reader => (reader.Name, reader.Source));
        var gone = queues.Gone?.Select(name => (name, (string?)null)).Concat(earlier.Except(_readers));
        trends.Add(time.GetUtcNow(), [.. queues.Present, .. readers], gone);
    }
}
