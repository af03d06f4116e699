using System.Collections.Concurrent;
using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Adapters;

/// <summary>The last message that was replayed from one Kafka partition.</summary>
/// <param name="Hash">The hash of that message. It differs if the topic was deleted and created again.</param>
/// <param name="IsCommitted">Whether Kafka also accepted the offset commit.</param>
/// <param name="SavedAt">Unix milliseconds. Of two checkpoints of a partition, the later one wins.</param>
internal sealed record ReplayCheckpoint(int Partition, long Offset, string Hash, bool IsCommitted, long SavedAt = 0);

/// <summary>
/// Stores the progress of replays in the replicated state, because Kafka expires the offsets of a group that has no members. Without a quorum, the
/// progress stays in memory until <see cref="FlushAsync"/> can store it.
/// </summary>
internal sealed class ReplayCheckpoints(ClusterClient cluster, string system, TimeProvider time)
{
    /// <summary>The consumer group whose offsets also hold the progress.</summary>
    public const string Group = "quorate-replay";

    private static readonly SharedRecords<ReplayCheckpoint[]> Records = new(RecordBudget.ReplayCheckpoints);

    private readonly ConcurrentDictionary<string, ReplayCheckpoint[]> _unsaved = new();

    public bool IsSaved => _unsaved.IsEmpty;

    /// <exception cref="NoQuorumException">The cluster has had no quorum since this gateway started, so earlier progress is unknown.</exception>
    public async Task<ReplayCheckpoint[]> ReadAsync(string topic)
    {
        try
        {
            // Another gateway may have replayed a moment ago.
            await cluster.ReadAsync(state => state.AppliedIndex, CancellationToken.None);
        }
        catch (NoQuorumException) when (cluster.AppliedIndex.Value > 0)
        {
            // The offsets in Kafka cover what the mirror has missed.
        }

        return Known(topic);
    }

    /// <summary>What this gateway knows, without asking the cluster.</summary>
    public ReplayCheckpoint[] Known(string topic) =>
        Latest([.. _unsaved.GetValueOrDefault(topic, []), .. Stored(topic)?.Value ?? []]);

    /// <summary>Replaces the checkpoints of the given partitions. Callers take turns.</summary>
    public Task SaveAsync(string topic, IReadOnlyList<ReplayCheckpoint> checkpoints)
    {
        if (checkpoints.Count > 0)
        {
            // Another gateway's clock may be ahead.
            var known = Known(topic);
            var now = known.Select(each => each.SavedAt + 1).Append(time.GetUtcNow().ToUnixTimeMilliseconds()).Max();
            _unsaved[topic] = Latest([.. checkpoints.Select(each => each with { SavedAt = now }), .. known]);
        }

        return FlushAsync();
    }

    /// <summary>Tries to store the checkpoints that the cluster does not have yet.</summary>
    public async Task FlushAsync()
    {
        foreach (var unsaved in _unsaved)
        {
            var stored = Stored(unsaved.Key);
            var all = Latest([.. unsaved.Value, .. stored?.Value ?? []]);
            if (await Records.TryPutAsync(cluster, $"{system}/{unsaved.Key}", all, stored?.Revision ?? 0, CancellationToken.None) == true)
            {
                _unsaved.TryRemove(unsaved);
            }
        }
    }

    private static ReplayCheckpoint[] Latest(ReplayCheckpoint[] all) => [.. all.OrderByDescending(each => each.SavedAt).DistinctBy(each => each.Partition)];

    private Shared<ReplayCheckpoint[]>? Stored(string topic) => Records.Find(cluster, $"{system}/{topic}");
}
