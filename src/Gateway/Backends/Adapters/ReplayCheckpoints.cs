using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>The last message that was replayed from one Kafka partition.</summary>
/// <param name="Hash">The hash of that message. It differs if the topic was deleted and created again.</param>
/// <param name="IsCommitted">Whether Kafka also accepted the offset commit.</param>
/// <param name="SavedAt">Unix milliseconds. Of two checkpoints of a partition, the later one wins.</param>
internal sealed record ReplayCheckpoint(int Partition, long Offset, string Hash, bool IsCommitted, long SavedAt = 0)
{
    /// <summary>Only under <see cref="ReplayCheckpoints.MatchesOf"/>, where the message is the last of these.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ReplayedRanges? Ranges { get; init; }

    /// <summary>The topic's id, which validates <see cref="Ranges"/> if compaction has removed the message.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LogId { get; init; }
}

/// <summary>
/// Stores the progress of replays in the replicated state, because Kafka expires the offsets of a group that has no members. If the quorum is lost
/// during a replay, the progress stays in memory until <see cref="FlushAsync"/> can store it.
/// </summary>
internal sealed class ReplayCheckpoints(ClusterClient cluster, string system, TimeProvider time)
{
    /// <summary>The consumer group whose offsets also hold the progress.</summary>
    public const string Group = "quorate-replay";

    private static readonly SharedRecords<ReplayCheckpoint[]> Records = new(RecordBudget.ReplayCheckpoints);

    private readonly ConcurrentDictionary<string, ReplayCheckpoint[]> _unsaved = new();
    private readonly string _owner = $"{Guid.NewGuid():N}";

    public bool IsSaved => _unsaved.IsEmpty;

    /// <summary>The name under which a topic's filtered replays store their progress. No topic has a slash.</summary>
    public static string MatchesOf(string topic) => $"{topic}/matches";

    /// <exception cref="NoQuorumException">The progress of other gateways is unknown.</exception>
    public async Task<ReplayCheckpoint[]> ReadAsync(string topic)
    {
        // Another gateway may have replayed a moment ago.
        await cluster.ReadAsync(state => state.AppliedIndex, CancellationToken.None);
        return Known(topic);
    }

    /// <summary>Runs a replay while no other gateway replays the topic.</summary>
    public async Task RunLockedAsync(string topic, Func<ReplayLock, Task> replay)
    {
        var held = await ReplayLock.AcquireAsync(cluster, system, topic, _owner);
        try
        {
            await replay(held);
        }
        finally
        {
            // Other gateways cannot see unsaved progress. The lock keeps them away while it is being stored.
            if (!_unsaved.ContainsKey(topic) && !_unsaved.ContainsKey(MatchesOf(topic)))
            {
                await held.ReleaseAsync();
            }
        }
    }

    /// <exception cref="RefusedRequestException">The cluster could not store these checkpoints.</exception>
    public async Task RequireRoomAsync(string topic, IEnumerable<ReplayCheckpoint> checkpoints)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var all = checkpoints.Select(each => each with { SavedAt = now }).UnionBy(Known(topic), each => each.Partition);
        if (!await RecordBudget.TryMakeRoomAsync(cluster, Records.Put($"{system}/{topic}", [.. all]), default))
        {
            throw Plan.Refuse("The cluster has no space for the progress of this replay. Nothing was copied.");
        }
    }

    /// <summary>Drops the ranges of filtered replays before the given offset of each partition.</summary>
    public Task DropMatchesAsync(string topic, Func<int, long> before)
    {
        var changed =
            from each in Known(MatchesOf(topic))
            let position = before(each.Partition)
            where each.Ranges?.CountIn(0, position) > 0
            select each with { Ranges = each.Ranges!.From(position) };
        return SaveAsync(MatchesOf(topic), [.. changed]);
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
