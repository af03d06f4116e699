using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>
/// Names the Kafka Streams applications that an action on a topic stops. An application's id is the name of its group,
/// and the prefix of its internal topics. An application without internal topics looks like any other group.
/// </summary>
internal sealed class StreamsApplications(KafkaTopics topics, KafkaGroups groups, TopicGroups readers)
{
    private const int MaxNamed = 20;

    /// <summary>The topics of "shop-v2" also begin with "shop-", so the longest name counts.</summary>
    public static string? OwnerOf(string topic, IEnumerable<string> groups) =>
        groups.Where(group => topic.StartsWith($"{group}-", StringComparison.Ordinal)).MaxBy(group => group.Length);

    /// <param name="effect">What happens to an application that reads the topic.</param>
    /// <param name="found">The topic's groups, if the caller has read them.</param>
    public async Task<List<string>> OfReadersAsync(string topic, string effect, FoundGroups? found = null)
    {
        var reading = new Reading(default);
        var cluster = await reading.OrGapAsync(topics.MetadataAsync(null));
        var internals = cluster?.Topics.Select(each => each.Topic).Where(KafkaTopics.IsOfStreams).ToList();
        if (internals is [])
        {
            return [];
        }

        if (found is null && await reading.OrGapAsync(topics.RangesOfAsync(topic)) is { } source)
        {
            found = await readers.ReadAsync(topic, source);
        }

        var reads = found?.Groups.ConvertAll(group => group.Name) ?? [];
        var all = await GroupsAsync();
        var owners = (internals ?? []).Select(name => OwnerOf(name, all.Concat(reads))).ToHashSet();
        var stopped = reads.Where(owners.Contains).Order(StringComparer.Ordinal).ToList();
        var sentences = stopped.Take(MaxNamed)
            .Select(name => $"The Kafka Streams application '{name}' reads this topic. {effect}").ToList();
        if (stopped.Count > MaxNamed)
        {
            sentences.Add($"The same applies to {stopped.Count - MaxNamed} more Kafka Streams applications.");
        }

        if (internals is null || found is not { Doubts: [] })
        {
            sentences.Add(
                "Not all readers of the topic are known, so this can stop further Kafka Streams applications.");
        }

        return sentences;
    }

    /// <param name="effect">What the application does if the topic is one of its internal topics.</param>
    public async Task<List<string>> OfOwnerAsync(string topic, string effect)
    {
        if (!KafkaTopics.IsOfStreams(topic))
        {
            return [];
        }

        var owner = OwnerOf(topic, await GroupsAsync()) is { } name ? $" '{name}'" : "";
        return [$"This is the name of an internal topic of Kafka Streams. Its application{owner} {effect}."];
    }

    private async Task<IEnumerable<string>> GroupsAsync()
    {
        var listed = await new Reading(default).OrGapAsync(groups.ListAsync());
        return listed?.Keys.ToList() ?? [];
    }
}
