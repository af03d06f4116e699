using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Stored;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Exchanges incidents with other gateways through the replicated state of the process's first region.</summary>
internal sealed partial class IncidentReplicator(
    IncidentStore store, RegionSet regions, MonitoringFaults faults, ILogger<IncidentReplicator> logger) : BackgroundService
{
    private static readonly string Prefix = RecordBudget.Incidents.Prefix;

    /// <summary>An incident that does not fit stays at its gateway.</summary>
    private static readonly SharedRecords<Incident> Records = new(RecordBudget.Incidents);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The records that this gateway cannot parse. A later version may have written them, so it neither replaces nor deletes them.</summary>
    private readonly HashSet<string> _unreadable = [];
    private readonly Lock _gate = new();

    private Dictionary<string, long> _merged = [];

    /// <summary>Merges the incidents that other gateways have changed.</summary>
    public void Receive()
    {
        if (regions.First.Cluster is { IsReplaying: false } cluster)
        {
            Receive(cluster);
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        faults.RepeatAsync("incident replication", Interval, ReplicateAsync, stoppingToken);

    /// <returns>Null if the record has another format or is corrupt. In Byzantine mode, any member can write one.</returns>
    private static Incident? Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize<Incident>(json, StoredJson.Lenient) is var incident && Incident.IsIntact(incident) ? incident : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private async Task ReplicateAsync(CancellationToken cancel)
    {
        if (regions.First.Cluster is { IsReplaying: false } cluster)
        {
            await ExchangeAsync(cluster, cancel);
            store.SaveIfDue();
        }
    }

    /// <returns>The records by id, and the ids of the unreadable ones, which are not among them.</returns>
    private (Dictionary<string, GatewayRecord> Records, HashSet<string> Unreadable) Receive(ClusterClient cluster)
    {
        using var scope = _gate.EnterScope();
        var records = cluster.Peek(state => state.GatewayRecords.Range(Prefix).ToList()).ToDictionary(record => record.Name[Prefix.Length..]);
        _unreadable.IntersectWith(records.Keys);
        foreach (var (id, record) in records.Where(each => _merged.GetValueOrDefault(each.Key) != each.Value.Revision))
        {
            if (Parse(record.Value.Span) is { } incident)
            {
                _unreadable.Remove(id);
                store.Merge(incident, isReplicated: true);
            }
            else if (_unreadable.Add(id))
            {
                IncidentUnreadable(logger, id);
            }

            if (_unreadable.Contains(id))
            {
                UnreadableRecords.Note(cluster, record, "The incident is corrupt, or was written by a later version.");
            }
        }

        _merged = records.ToDictionary(each => each.Key, each => each.Value.Revision);
        return (records.Where(each => !_unreadable.Contains(each.Key)).ToDictionary(), [.. _unreadable]);
    }

    private async Task ExchangeAsync(ClusterClient cluster, CancellationToken cancel)
    {
        var (records, unreadable) = Receive(cluster);

        // These incidents were evicted, or were merged into an incident with another id.
        foreach (var (id, record) in records.Where(each => store.Find(each.Key) is not { } kept || (kept.Incident.Id != each.Key && kept.IsReplicated)))
        {
            await Records.TryPutAsync(cluster, id, null, record.Revision, cancel);
        }

        foreach (var incident in store.All.Where(stored => !stored.IsReplicated).Select(stored => stored.Incident)
            .Where(incident => !unreadable.Contains(incident.Id)).OrderBy(incident => incident.End() is not null))
        {
            var record = records.GetValueOrDefault(incident.Id);
            var isStored = await Records.TryPutAsync(cluster, incident.Id, incident, record?.Revision ?? 0, cancel);
            if (isStored == true)
            {
                store.Merge(incident, isReplicated: true);
            }
        }
    }

    [LoggerMessage(
        3386, LogLevel.Warning, "The replicated incident {Id} is corrupt or was written by a later version. It is kept, but this gateway cannot read it.")]
    private static partial void IncidentUnreadable(ILogger logger, string id);
}
