using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>
/// Keeps the rows of topics that have left the metadata without being deleted. Kafka silently omits a topic, and the
/// commits in it, once the principal has lost Describe on it.
/// </summary>
internal sealed class HiddenTopics(KafkaClient kafka, BrokerPoller brokers)
{
    private const int TopicsPerReading = 100;

    /// <summary>Brokers log each denied request.</summary>
    private static readonly TimeSpan RetryDenied = TimeSpan.FromMinutes(10);

    /// <summary>A topic that was deleted with its ACLs is denied for ever.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

    private readonly Dictionary<string, Entry> _hidden = [];
    private List<TopicMetadata> _listed = [];
    private Reading _last = new(default);

    /// <summary>The last metadata of each hidden topic.</summary>
    public List<TopicMetadata> All => [.. _hidden.Values.Select(entry => entry.Topic)];

    public async Task ReadAsync(Reading reading, Metadata cluster)
    {
        var names = cluster.Topics.Select(topic => topic.Topic).ToHashSet();
        foreach (var topic in _listed.Where(topic => !names.Contains(topic.Topic) && !kafka.IsOld))
        {
            _hidden[topic.Topic] = new(topic, reading.At);
        }

        _listed = cluster.Topics;
        var ended = _hidden.Where(each => names.Contains(each.Key) || reading.At - each.Value.Since > MaxAge).ToList();
        ended.ForEach(each => _hidden.Remove(each.Key));
        await CheckAsync(reading, cluster);

        var denied = _hidden.Values.Count(entry => entry.DeniedAt is not null);
        if (denied > 0)
        {
            var example = _hidden.First(each => each.Value.DeniedAt is not null).Key;
            var others = denied > 1 ? $" and {denied - 1} more" : "";
            var why = $"The Kafka principal is no longer authorized to Describe the topic '{example}'{others}.";
            reading.Gaps.Add(new("Metadata", why, IsDenied: true));
        }

        var open = _hidden.Count - denied;
        reading.GapIf(open > 0, "Metadata", $"Topics that are no longer listed, and may have been deleted: {open}.");
    }

    /// <summary>Adds the last rows of the hidden topics to a complete reading.</summary>
    public void AddTo(Reading reading)
    {
        if (_hidden.Count > 0)
        {
            var leaders = _last.Rows.OfType<SystemLeader>().Where(row => _hidden.ContainsKey(row.Name[..row.Name.LastIndexOf(':')]));
            reading.Rows.AddRange(leaders.Select(Reading.AsUnknown));
            reading.Queues.AddRange(_last.Queues.Where(queue => _hidden.ContainsKey(queue.Name)).Select(queue => queue.AsUnread()));
            var present = reading.Readers.Select(reader => reader.Id).ToHashSet();
            var readers = _last.Readers.Where(reader => _hidden.ContainsKey(reader.Reads) && !present.Contains(reader.Id));
            reading.Readers.AddRange(readers.Select(reader => reader.AsUnread()));
        }

        // The leaders of the reading get their timelines later, so it is copied.
        _last = new(reading.At);
        _last.Rows.AddRange(reading.Rows);
        _last.Queues.AddRange(reading.Queues);
        _last.Readers.AddRange(reading.Readers);
    }

    private async Task CheckAsync(Reading reading, Metadata cluster)
    {
        var due = _hidden.Where(each => !(reading.At - each.Value.DeniedAt < RetryDenied))
            .OrderBy(each => each.Value.DeniedAt).Take(TopicsPerReading).Select(each => each.Key).ToArray();
        var broker = cluster.Brokers.Find(each => !brokers.Silent.Contains(each.BrokerId));
        if (due is [] || broker is null)
        {
            return;
        }

        var denied = await reading.OrGapAsync(kafka.AskAsync("Metadata", new FindDeniedTopics(due, broker.BrokerId)));
        if (denied is null)
        {
            return;
        }

        foreach (var topic in due.Except(denied))
        {
            _hidden.Remove(topic);
        }

        foreach (var topic in denied)
        {
            _hidden[topic] = _hidden[topic] with { DeniedAt = reading.At };
        }
    }

    /// <param name="DeniedAt">Null until a broker has been asked for the topic.</param>
    private sealed record Entry(TopicMetadata Topic, DateTimeOffset Since, DateTimeOffset? DeniedAt = null);
}
