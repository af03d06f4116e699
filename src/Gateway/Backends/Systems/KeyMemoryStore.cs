using System.Security.Cryptography;
using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Node.Hosting;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>Keeps the names of known queues and locks in the replicated state, so that they outlast a restart and all gateways share them.</summary>
internal sealed class KeyMemoryStore(ClusterClient cluster, TimeProvider time)
{
    /// <summary>
    /// Records within these limits never evict each other, which would make the gateway rewrite them.
    /// </summary>
    private const int MaxBytes = 8 << 10;
    private const int MaxRecords = 64;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan IntervalAfterWrite = TimeSpan.FromSeconds(20);
    private static readonly SharedRecords<StoredKeys> Records = new(RecordBudget.KnownKeys);

    private readonly RetentionTime _retention = new(time);
    private Dictionary<SystemWatch, long> _imported = [];
    private TimeSpan _dueAt;

    /// <summary>Merges the stored names with those of each system, unless it did so recently. Calls do not overlap.</summary>
    public async Task SyncAsync(IEnumerable<SystemWatch> watches)
    {
        if (time.GetUptime() < _dueAt)
        {
            return;
        }

        _dueAt = time.GetUptime() + Interval;
        var (stored, imported) = (Records.Read(cluster), _imported);
        var orphans = stored.ToDictionary();
        _imported = [];
        foreach (var watch in watches)
        {
            orphans.Remove(NameOf(watch.View));
            if (MemoryOf(watch) is not { } memory)
            {
                continue;
            }

            var record = stored.GetValueOrDefault(NameOf(watch.View));
            var (keys, revision) = (record?.Value.Keys ?? [], record?.Revision ?? 0);
            if ((_imported[watch] = revision) != imported.GetValueOrDefault(watch))
            {
                memory.Import(keys);
                if (imported.GetValueOrDefault(watch) == 0)
                {
                    watch.Refresh();
                }
            }

            var merged = Select([.. keys, .. memory.Export()]);
            if (!merged.SequenceEqual(keys) && (record is not null || stored.Count < MaxRecords))
            {
                await PutAsync(NameOf(watch.View), merged is [] ? null : new(watch.View.IsKept, merged), revision);
            }
        }

        // A configured system that this gateway lacks may belong to another gateway, so its names stay until they expire.
        foreach (var (name, record) in orphans)
        {
            if (Select(record.Value.Keys) is [] || (record.Value.IsKept && !SystemSet.Kept.Read(cluster).ContainsKey(name.Split('/')[0])))
            {
                await PutAsync(name, null, record.Revision);
            }
        }
    }

    private static IKeyMemory? MemoryOf(SystemWatch watch)
    {
        try
        {
            return watch.View.ReadAt is null ? null : watch.Attached.Find<IKeyMemory>();
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>A system that moves to another address starts without names.</summary>
    private static string NameOf(SystemView view) => $"{view.Name}/{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(view.Address)), 0, 4)}";

    /// <summary>Queues first, the most recent first. The order is total, so that all gateways select the same names.</summary>
    private RememberedKey[] Select(IEnumerable<RememberedKey> keys)
    {
        var bytes = 0;
        var now = _retention.Read();
        return
        [
            .. keys.Where(key => !key.IsExpiredAt(now))
                .OrderBy(key => key.Type == RememberedKey.Lock).ThenByDescending(key => key.SeenOn)
                .ThenBy(key => key.Name, StringComparer.Ordinal).ThenBy(key => key.Type, StringComparer.Ordinal).DistinctBy(key => key.Name)
                .TakeWhile(key => (bytes += JsonSerializer.SerializeToUtf8Bytes(key, ContractJson.Options).Length + 1) < MaxBytes),
        ];
    }

    private Task<bool?> PutAsync(string name, StoredKeys? value, long revision)
    {
        _dueAt = time.GetUptime() + IntervalAfterWrite;
        return Records.TryPutAsync(cluster, name, value, revision, CancellationToken.None);
    }

    /// <param name="IsKept">Whether the system was added through the API.</param>
    private sealed record StoredKeys(bool IsKept, RememberedKey[] Keys);
}
