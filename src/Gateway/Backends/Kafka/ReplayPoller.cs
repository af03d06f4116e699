using System.Text.RegularExpressions;
using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>
/// Counts the dead letters that have not been replayed, from the same progress as <see cref="KafkaReplay"/>.
/// </summary>
internal sealed partial class ReplayPoller(KafkaTopics topics, KafkaGroups groups, LogPoller logs)
{
    private const int CheckpointsPerReading = 64;

    private static readonly TimeSpan VerdictMaxAge = TimeSpan.FromMinutes(1);

    private readonly HashSet<string> _replayed = [];
    private readonly HashSet<string> _unknown = [];
    private Dictionary<TopicPartition, long> _commits = [];
    private Dictionary<TopicPartition, long> _next = [];
    private Dictionary<TopicPartition, Verdict> _verdicts = [];
    private Dictionary<TopicPartition, Verdict> _matches = [];
    private bool _hasCommits;

    /// <summary>Only a listed group is requested, so a principal without a permission on it causes no denial.</summary>
    /// <param name="isListed">Null if the groups could not be listed.</param>
    public async Task ReadCommitsAsync(bool? isListed)
    {
        _commits = [];
        _hasCommits = true;

        // A replay has needed the permission too.
        if (isListed ?? _replayed.Count > 0)
        {
            var read = await new Reading(default).OrGapAsync(groups.CommitsAsync(ReplayCheckpoints.Group, null));
            _commits = read ?? [];
            _hasCommits = read is not null;
        }
    }

    /// <returns>The progress as a group. Its probes show whether only transaction markers remain.</returns>
    public async Task<PolledGroup> ResolveAsync(Reading reading, IEnumerable<string> names)
    {
        _next = _commits.Where(each => logs.IsCurrent(each.Key) && each.Value <= logs.Ranges[each.Key].High)
            .ToDictionary();
        _replayed.Clear();
        _replayed.UnionWith(_commits.Keys.Select(partition => partition.Topic));
        Dictionary<TopicPartition, ReplayCheckpoint> ahead = [];
        Dictionary<TopicPartition, ReplayCheckpoint> matches = [];
        foreach (var topic in names)
        {
            foreach (var checkpoint in reading.Checkpoints?.Known(topic) ?? [])
            {
                _replayed.Add(topic);
                var partition = new TopicPartition(topic, checkpoint.Partition);
                if (IsAhead(partition, checkpoint))
                {
                    ahead[partition] = checkpoint;
                }
            }

            foreach (var checkpoint in reading.Checkpoints?.Known(ReplayCheckpoints.MatchesOf(topic)) ?? [])
            {
                _replayed.Add(topic);
                var partition = new TopicPartition(topic, checkpoint.Partition);
                if (IsAhead(partition, checkpoint))
                {
                    matches[partition] = checkpoint;
                }
            }
        }

        _verdicts = await VerifyAsync(_verdicts, ahead, reading.At);
        _matches = await VerifyAsync(_matches, matches, reading.At);
        _unknown.Clear();
        _unknown.UnionWith(ahead.Keys.Except(_verdicts.Keys).Select(partition => partition.Topic));
        _unknown.UnionWith(matches.Keys.Except(_matches.Keys).Select(partition => partition.Topic));
        foreach (var (partition, verdict) in _verdicts.Where(each => each.Value.IsInLog))
        {
            _next[partition] = verdict.Checkpoint.Offset + 1;
        }

        return new(ReplayCheckpoints.Group, null, _next) { Unmoved = [.. _next] };
    }

    /// <returns>Null if the topic has no dead letters, or if their number is unknown.</returns>
    public long? CountOf(TopicMetadata topic)
    {
        var name = topic.Topic;
        if (!_hasCommits || _unknown.Contains(name) || !(_replayed.Contains(name) || DeadLetterName().IsMatch(name)))
        {
            return null;
        }

        var partitions = KafkaTopics.PartitionsOf(topic).ToList();
        return partitions.Count > 0 && partitions.TrueForAll(logs.IsCurrent) ? partitions.Sum(CountOf) : null;
    }

    [GeneratedRegex("dlq|dead[._-]?letter|(^|[._-])(dlt|dead)($|[._-])", RegexOptions.IgnoreCase)]
    private static partial Regex DeadLetterName();

    private long CountOf(TopicPartition partition)
    {
        var range = logs.Ranges[partition];
        var next = Math.Max(_next.GetValueOrDefault(partition), range.Low);
        var first = logs.ProbeAt(partition, next)?.Offset ?? next;
        var count = Math.Max(range.High - first, 0);
        if (_matches.GetValueOrDefault(partition) is { IsInLog: true, Checkpoint.Ranges: { } copied })
        {
            count -= copied.CountIn(first, range.High);
        }

        return count;
    }

    /// <summary>A commit wins unless a later commit failed, or Kafka has expired it.</summary>
    private bool IsAhead(TopicPartition partition, ReplayCheckpoint checkpoint)
    {
        if (!logs.IsCurrent(partition) || (checkpoint.IsCommitted && _next.ContainsKey(partition)))
        {
            return false;
        }

        var range = logs.Ranges[partition];
        return checkpoint.Offset >= Math.Max(_next.GetValueOrDefault(partition), range.Low)
            && checkpoint.Offset < range.Stable;
    }

    /// <summary>A checkpoint outlasts its topic, so it counts only while the log has its record.</summary>
    private async Task<Dictionary<TopicPartition, Verdict>> VerifyAsync(
        Dictionary<TopicPartition, Verdict> earlier, Dictionary<TopicPartition, ReplayCheckpoint> ahead, DateTimeOffset now)
    {
        var verdicts = earlier.Where(each => ahead.GetValueOrDefault(each.Key) == each.Value.Checkpoint).ToDictionary();
        var due = ahead.Keys.Where(each => !logs.IsDenied(each.Topic) && IsDue(each))
            .OrderBy(ReadAt).Take(CheckpointsPerReading)
            .Select(each => new Slice(each, ahead[each].Offset, ahead[each].Offset + 1)).ToList();
        var found = await new Reading(now).OrGapAsync(topics.FetchAsync(new(due, due.Count, AheadKiB: 1)));
        foreach (var slice in due.Except(found?.Rest ?? due))
        {
            var checkpoint = ahead[slice.Partition];
            var record = found!.Records.Find(each => each.Partition == slice.Partition);
            var isInLog = record is not null && KafkaReplay.HashOf(record) == checkpoint.Hash;
            verdicts[slice.Partition] = new(checkpoint, isInLog, logs.Ranges[slice.Partition], now);
        }

        return verdicts;

        bool IsDue(TopicPartition partition) => now - ReadAt(partition) >= VerdictMaxAge
            || verdicts[partition].Range != logs.Ranges[partition];

        DateTimeOffset ReadAt(TopicPartition partition) => verdicts.GetValueOrDefault(partition)?.At ?? default;
    }

    private sealed record Verdict(ReplayCheckpoint Checkpoint, bool IsInLog, OffsetRange Range, DateTimeOffset At);
}
