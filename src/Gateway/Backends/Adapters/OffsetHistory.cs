using System.Collections.Concurrent;
using System.Security.Cryptography;
using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Adapters;

/// <summary>The last change of a group's offsets in one topic or stream.</summary>
/// <param name="Log">Identifies the topic's incarnation; null if the system does not report it.</param>
/// <param name="Before">By partition. A partition that had no offset is absent.</param>
/// <param name="After">By partition. A deleted offset is absent.</param>
internal sealed record OffsetChange(DateTimeOffset At, string? Log, Dictionary<int, string> Before, Dictionary<int, string> After);

/// <summary>Keeps the last change of each group and topic in the replicated state, so that any gateway can undo it.</summary>
/// <param name="system">The name and the address of the system.</param>
internal sealed class OffsetHistory(ClusterClient cluster, string system)
{
    /// <summary>For all systems together: an eighth of the space for gateway records. The oldest changes are deleted first.</summary>
    private const int MaxBytes = 512 << 10;
    private const int MaxUnsaved = 100;

    private static readonly SharedRecords<OffsetChange> Records = new("offset-changes/");

    private readonly ConcurrentDictionary<string, OffsetChange> _unsaved = new();

    /// <summary>What a preview says about undoing it. A new group has no offsets to return to.</summary>
    public string[] NoticeOf(OffsetChange change) => change.Before.Count switch
    {
        0 => [],
        _ when cluster.IsCurrent() => ["The current offsets are recorded, so this change can be undone."],
        _ => ["Quorate has no quorum, so only this gateway can undo this change, and only until it restarts."],
    };

    /// <exception cref="RefusedRequestException">No change is recorded.</exception>
    public async Task<OffsetChange> RequireAsync(string group, string topic)
    {
        try
        {
            // Another gateway may have made the change a moment ago.
            await cluster.ReadAsync(state => state.AppliedIndex, CancellationToken.None);
        }
        catch (NoQuorumException)
        {
            // The preview shows the offsets that this gateway knows.
        }

        return Find(NameOf(group, topic)) ?? throw Plan.Refuse($"No change of the offsets of '{group}' in '{topic}' is recorded.");
    }

    /// <summary>Records a change before it is applied, because a request that times out may still take effect.</summary>
    public async Task ApplyAsync(string group, string topic, OffsetChange change, Func<Task> apply)
    {
        if (change.Before.Count == change.After.Count && !change.Before.Except(change.After).Any())
        {
            // A repeated reset must not replace the offsets that the first one recorded.
            await apply();
            return;
        }

        var name = NameOf(group, topic);
        var earlier = Find(name);
        await SaveAsync(name, change);
        try
        {
            await apply();
        }
        catch (Exception error) when (error is RefusedRequestException or SystemFailure { Gap.IsDenied: true })
        {
            await SaveAsync(name, earlier);
            throw;
        }

        await EvictAsync();
    }

    /// <summary>Whether the last recorded change has set this offset.</summary>
    public bool HasSet(string group, string topic, int partition, string? offset) =>
        offset is not null && Find(NameOf(group, topic))?.After.GetValueOrDefault(partition) == offset;

    private string NameOf(string group, string topic) =>
        Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes<string[]>([system, group, topic])), 0, 16);

    private OffsetChange? Find(string name)
    {
        OffsetChange?[] known = [_unsaved.GetValueOrDefault(name), Records.Read(cluster).GetValueOrDefault(name)?.Value];
        return known.MaxBy(change => change?.At);
    }

    private async Task SaveAsync(string name, OffsetChange? change)
    {
        _unsaved.TryRemove(name, out _);
        var isSaved = await Records.TryPutAsync(cluster, name, change, expected: -1, CancellationToken.None);
        if (isSaved == true || change is null)
        {
            return;
        }

        _unsaved[name] = change;
        if (_unsaved.Count > MaxUnsaved)
        {
            _unsaved.TryRemove(_unsaved.MinBy(each => each.Value.At));
        }
    }

    private async Task EvictAsync()
    {
        var total = 0;
        foreach (var (name, record) in Records.Read(cluster).OrderByDescending(each => each.Value.Value.At))
        {
            var isNewest = total == 0;
            total += name.Length + JsonSerializer.SerializeToUtf8Bytes(record.Value, ContractJson.Options).Length;
            if (total > MaxBytes && !isNewest)
            {
                await Records.TryPutAsync(cluster, name, null, record.Revision, CancellationToken.None);
            }
        }
    }
}
