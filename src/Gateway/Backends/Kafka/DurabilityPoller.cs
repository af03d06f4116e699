using System.Collections.Concurrent;
using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Server.Platform;

namespace Quorate.Gateway.Backends.Kafka;

/// <param name="MinInSync">The <c>min.insync.replicas</c> of the topics for which it is known.</param>
/// <param name="Voters">The ids of the KRaft voters. It can be empty if no broker is one. Null if unknown.</param>
internal sealed record Durability(Dictionary<string, int> MinInSync, int[]? Voters)
{
    public static readonly Durability Unknown = new([], null) { Reason = "The settings have not been read yet." };

    /// <summary>Why some settings are unknown; null if all are known.</summary>
    public string? Reason { get; init; }

    /// <summary>Why settings that were readable are no longer; null if there are none.</summary>
    public SystemGap? Gap { get; init; }
}

/// <summary>
/// Reads the settings that decide which broker may stop. They are optional, and some brokers never report them, so no
/// poll waits for them. A failure is a gap only for settings that were readable before.
/// </summary>
internal sealed class DurabilityPoller(KafkaClient kafka)
{
    private const int TopicsPerMinute = 500;
    private const int FewTopics = 100;
    private const int MaxTopics = 5000;
    private const int MaxBrokers = 32;
    private const int MinuteMs = 60_000;
    private const string DeniedAdvice = "Check that the Kafka principal has DescribeConfigs on the topic.";

    /// <summary>Brokers log each denied request.</summary>
    private const int RetryDeniedMs = 10 * MinuteMs;

    /// <summary>A broker applies a change shortly after the controller has acknowledged it.</summary>
    private const int PropagationMs = 5000;

    /// <summary>The minimums that actions have set, until a refresh has read them.</summary>
    private readonly ConcurrentDictionary<string, (int Minimum, long At)> _changes = [];

    private volatile Durability _known = Durability.Unknown;
    private Task _reading = Task.CompletedTask;
    private long _dueAt = long.MinValue;
    private int _topics;
    private HashSet<string> _readTopics = [];
    private bool _hasReadVoters;

    public void NoteChange(string topic, int minimum) => _changes[topic] = (minimum, kafka.Time.GetTickCount());

    public bool HasChangedSince(string topic, long time) =>
        _changes.TryGetValue(topic, out var change) && change.At + PropagationMs > time;

    public Durability Read(Metadata cluster, HashSet<int> silent)
    {
        if (kafka.SimulatedGroups is not null)
        {
            // The demo's mock brokers have neither a minimum nor controllers.
            return new(cluster.Topics.ToDictionary(topic => topic.Topic, _ => 1), []);
        }

        if (kafka.IsOld)
        {
            return Durability.Unknown with { Reason = "This broker is too old to report its settings." };
        }

        var now = kafka.Time.GetTickCount();
        var isCheap = _known.Voters is not null && cluster.Topics.Count <= FewTopics;
        var isDue = now >= _dueAt || (cluster.Topics.Count != _topics && isCheap);
        if (isDue && _reading.IsCompleted && cluster.Brokers.Count > 1 && silent.Count == 0)
        {
            if (now > _dueAt + MinuteMs)
            {
                // The settings may have changed during an outage.
                _known = Durability.Unknown with { Gap = _known.Gap };
            }

            _topics = cluster.Topics.Count;
            _reading = RefreshAsync(cluster, now);
        }

        var changes = _changes.ToArray();
        var known = _known;
        if (changes is [])
        {
            return known;
        }

        var minimums = known.MinInSync.ToDictionary();
        foreach (var (topic, change) in changes)
        {
            minimums[topic] = change.Minimum;
        }

        return known with { MinInSync = minimums };
    }

    private async Task RefreshAsync(Metadata cluster, long now)
    {
        var attempt = new Reading(kafka.Time.GetUtcNow());
        var batches = cluster.Topics.Take(MaxTopics).Select(topic => topic.Topic).Chunk(TopicsPerMinute).ToList();
        _dueAt = now + (Math.Max(batches.Count, 1) * MinuteMs);
        Dictionary<string, int> minimums = [];
        foreach (var batch in batches.TakeWhile(_ => attempt.Gaps.Count == 0))
        {
            var found = await attempt.OrGapAsync(kafka.AskAsync("DescribeConfigs", new DescribeTopicSettings(batch)));
            foreach (var (topic, settings) in found ?? [])
            {
                if (int.TryParse(settings.GetValueOrDefault("min.insync.replicas"), out var minimum))
                {
                    minimums[topic] = minimum;
                }
            }
        }

        var voters = attempt.Gaps.Count == 0 ? await attempt.OrGapAsync(VotersAsync(cluster)) : null;
        _readTopics = [.. batches.SelectMany(batch => batch).Intersect(_readTopics.Concat(minimums.Keys))];
        _hasReadVoters |= voters is not null;
        var lost = _readTopics.FirstOrDefault(topic => !minimums.ContainsKey(topic));
        var failure = attempt.Gaps.FirstOrDefault();
        SystemGap? gap = null;
        if (lost is not null)
        {
            var why = $"min.insync.replicas of '{lost}' can no longer be read. {failure?.Why ?? DeniedAdvice}";
            gap = new("DescribeConfigs", why, failure?.IsDenied ?? true);
        }
        else if (_hasReadVoters && failure is not null)
        {
            gap = failure with { Why = $"The KRaft voters can no longer be read. {failure.Why}" };
        }

        _known = new(minimums, voters) { Gap = gap, Reason = ReasonOf(failure, cluster, minimums, voters) };
        _changes.RemoveWhere(each => each.Value.At + PropagationMs <= now);
        if (gap is null && failure?.IsDenied == true)
        {
            _dueAt = now + RetryDeniedMs;
        }
    }

    private static string? ReasonOf(
        SystemGap? failure, Metadata cluster, Dictionary<string, int> minimums, int[]? voters)
    {
        if (failure is not null)
        {
            var advice = failure.IsDenied ? " The Kafka principal needs it on the topics and on the cluster." : "";
            return $"DescribeConfigs failed: {failure.Why.TrimEnd('.')}.{advice}";
        }

        if (cluster.Topics.Count > MaxTopics)
        {
            return $"The gateway reads the settings of only {MaxTopics} topics.";
        }

        if (cluster.Topics.Find(topic => !minimums.ContainsKey(topic.Topic)) is { } unread)
        {
            return $"min.insync.replicas of '{unread.Topic}' could not be read. {DeniedAdvice}";
        }

        return voters is null ? "The brokers' settings do not list the KRaft voters, as with a dynamic quorum." : null;
    }

    private async Task<int[]?> VotersAsync(Metadata cluster)
    {
        // The settings do not list the voters of a dynamic quorum, but each broker reports whether it can be one.
        foreach (var broker in cluster.Brokers.Take(MaxBrokers))
        {
            var voters = await kafka.AskAsync("DescribeConfigs", new ListVoters(broker.BrokerId));
            if (voters is not [])
            {
                return voters;
            }
        }

        return cluster.Brokers.Count <= MaxBrokers ? [] : null;
    }
}
