using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>
/// What the replays of a topic had copied when a further one was planned, and how that one adds to it. A replay without
/// a filter moves the position of a partition. One with a filter records ranges after that position.
/// </summary>
/// <param name="commits">The offsets of <see cref="ReplayCheckpoints.Group"/>.</param>
internal sealed class ReplayProgress(
    string topic, ReplayCheckpoints store, KafkaGroups groups, List<TopicPartition> partitions,
    ReplayCheckpoint[] positions, ReplayCheckpoint[] matches, Dictionary<TopicPartition, long> commits)
{
    private readonly Dictionary<int, ReplayCheckpoint> _matches = matches.ToDictionary(each => each.Partition);

    public ReplayCheckpoint[] Positions => positions;

    public IReadOnlyDictionary<TopicPartition, long> Commits => commits;

    public IEnumerable<ReplayCheckpoint> Matches => _matches.Values;

    /// <summary>Every save increases it.</summary>
    private long Version => positions.Concat(matches).Sum(each => each.SavedAt);

    public static async Task<ReplayProgress> ReadAsync(
        string topic, ReplayCheckpoints store, KafkaGroups groups, List<TopicPartition> partitions)
    {
        var positions = await store.ReadAsync(topic);
        var matches = store.Known(ReplayCheckpoints.MatchesOf(topic));
        var commits = await groups.CommitsAsync(ReplayCheckpoints.Group, partitions);
        return new(topic, store, groups, partitions, positions, matches, commits);
    }

    public ReplayedRanges RangesOf(TopicPartition partition) =>
        _matches.GetValueOrDefault(partition.Partition.Value)?.Ranges ?? ReplayedRanges.None;

    /// <summary>The number of offsets that no replay has copied.</summary>
    public long CountUnreplayed(Slice slice) =>
        Math.Max(slice.End - slice.From, 0) - RangesOf(slice.Partition).CountIn(slice.From, slice.End);

    /// <summary>Disregards ranges that belong to another log.</summary>
    public void Discard(ReplayCheckpoint checkpoint) => _matches.Remove(checkpoint.Partition);

    /// <summary>Runs a replay that was planned from this progress, unless another replay has changed it.</summary>
    public Task RunAsync(Func<ReplayLock, Task> replay) => store.RunLockedAsync(topic, async held =>
    {
        var current = await ReadAsync(topic, store, groups, partitions);
        if (current.Version != Version || !current.Commits.ToHashSet().SetEquals(commits))
        {
            throw Plan.Refuse($"'{topic}' was replayed or reset meanwhile. Nothing was copied. Request a new preview.");
        }

        await replay(held);
    });

    /// <summary>Moves the position of each partition past its last copied record.</summary>
    public async Task SavePositionsAsync(List<KafkaRecord> copied)
    {
        var last = copied.GroupBy(record => record.Partition, (_, all) => all.Last()).ToList();
        if (last is [])
        {
            return;
        }

        var offsets = last.ToDictionary(each => each.Partition, each => each.Offset + 1);
        var epochs = last.Where(each => each.Epoch >= 0)
            .ToDictionary(each => each.Partition.Partition.Value, each => (long)each.Epoch);
        var isCommitted = false;
        try
        {
            await groups.CommitAsync(ReplayCheckpoints.Group, offsets, epochs);
            isCommitted = true;
        }
        finally
        {
            await store.SaveAsync(topic, last.ConvertAll(each =>
                new ReplayCheckpoint(each.Partition.Partition, each.Offset, KafkaReplay.HashOf(each), isCommitted)));
            await store.DropMatchesAsync(topic, partition => offsets.GetValueOrDefault(new(topic, partition)));
        }
    }

    /// <summary>Kafka has no copy of this progress, so a replay must not begin without space for it.</summary>
    public Task RequireRoomAsync(IEnumerable<ReplayMatch> planned) =>
        store.RequireRoomAsync(ReplayCheckpoints.MatchesOf(topic), CheckpointsAfter(planned));

    public Task SaveMatchesAsync(IEnumerable<ReplayMatch> copied)
    {
        var checkpoints = CheckpointsAfter(copied);
        checkpoints.ForEach(each => _matches[each.Partition] = each);
        return store.SaveAsync(ReplayCheckpoints.MatchesOf(topic), checkpoints);
    }

    private List<ReplayCheckpoint> CheckpointsAfter(IEnumerable<ReplayMatch> copied)
    {
        List<ReplayCheckpoint> checkpoints = [];
        foreach (var ofPartition in copied.GroupBy(match => match.Partition))
        {
            var last = ofPartition.Last();
            var checkpoint = last.Checkpoint;
            if (_matches.TryGetValue(checkpoint.Partition, out var earlier) && earlier.Offset > checkpoint.Offset)
            {
                checkpoint = earlier;
            }

            var added = ofPartition.Select(match => (match.From, match.Checkpoint.Offset + 1));
            checkpoints.Add(checkpoint with { Ranges = RangesOf(ofPartition.Key).From(last.Position).With(added) });
        }

        return checkpoints;
    }
}

/// <summary>A message that a replay with a filter copies.</summary>
/// <param name="Position">The position of the replays in its partition.</param>
/// <param name="From">The offset after the previous unreplayed message, so that adjacent matches form one range.</param>
internal sealed record ReplayMatch(TopicPartition Partition, long Position, long From, ReplayCheckpoint Checkpoint);
