using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>
/// Replicates one kind of observations of the attached systems, so that all gateways make the same statements, also
/// after a restart. The newest reading wins. A record is written only when its items change.
/// </summary>
internal sealed class ObservationStore<T>(
    ClusterClient cluster, string kind, Func<SystemWatch, SharedObservations<T>> sharedOf)
{
    private readonly SharedRecords<Observations<T>> _records = new(RecordBudget.Observations);

    /// <summary>In Byzantine mode, any member could write a record that names a server to poll.</summary>
    private bool IsUsable => !cluster.IsReplaying && cluster.Peek(state => state.LocalMember) is null;

    /// <summary>Call it before the first poll.</summary>
    public void Connect(SystemWatch watch) => sharedOf(watch).Stored = () => IsUsable ? Find(watch)?.Value : null;

    public async Task SyncAsync(SystemWatch watch, CancellationToken cancel)
    {
        if (!IsUsable)
        {
            return;
        }

        var change = sharedOf(watch).Take();
        if (change is null)
        {
            return;
        }

        var stored = Find(watch);
        if (JsonOf(change.After) == JsonOf(stored?.Value))
        {
            return;
        }

        if (change.Before is null && stored is not null)
        {
            // The poll lacked the record, as it does before the gateway has loaded the state.
            watch.Refresh();
        }
        else if (change.Before?.At == stored?.Value.At)
        {
            await _records.TryPutAsync(cluster, NameOf(watch), change.After, stored?.Revision ?? 0, cancel);
        }
    }

    private static string JsonOf(Observations<T>? observations) =>
        JsonSerializer.Serialize((observations?.Items ?? []).OrderBy(item => item.Key, StringComparer.Ordinal));

    private Shared<Observations<T>>? Find(SystemWatch watch) => _records.Find(cluster, NameOf(watch));

    /// <summary>A name can be reused for another server.</summary>
    private string NameOf(SystemWatch watch) => $"{watch.View.Name}/{RecordRow.KeyOf(watch.View.Address)}/{kind}";
}
