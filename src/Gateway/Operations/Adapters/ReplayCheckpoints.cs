using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Adapters;

/// <summary>The last message that was replayed from one Kafka partition.</summary>
/// <param name="Hash">The hash of that message. It differs if the topic was deleted and created again.</param>
/// <param name="IsCommitted">Whether Kafka also accepted the offset commit.</param>
internal sealed record ReplayCheckpoint(int Partition, long Offset, string Hash, bool IsCommitted);

/// <summary>Stores the progress of replays in the replicated state, because Kafka expires the offsets of a group that has no members.</summary>
internal sealed class ReplayCheckpoints(ClusterClient cluster, string system)
{
    private static readonly SharedRecords<ReplayCheckpoint[]> Records = new("replay/");

    /// <exception cref="NoQuorumException">The cluster has no quorum.</exception>
    public async Task<ReplayCheckpoint[]> ReadAsync(string topic)
    {
        // Another gateway may have replayed a moment ago.
        await cluster.ReadAsync(state => state.AppliedIndex, CancellationToken.None);
        return Stored(topic);
    }

    /// <summary>Replaces the checkpoints of the given partitions.</summary>
    public async Task SaveAsync(string topic, IReadOnlyList<ReplayCheckpoint> checkpoints)
    {
        ReplayCheckpoint[] all = [.. checkpoints.UnionBy(Stored(topic), each => each.Partition)];
        if (checkpoints.Count > 0 && await Records.TryPutAsync(cluster, $"{system}/{topic}", all, expected: -1, CancellationToken.None) != true)
        {
            throw new SystemFailure(new("Saving the replay progress", "Messages were copied, but the Quorate cluster did not accept the progress record."));
        }
    }

    private ReplayCheckpoint[] Stored(string topic) => Records.Read(cluster).GetValueOrDefault($"{system}/{topic}")?.Value ?? [];
}
