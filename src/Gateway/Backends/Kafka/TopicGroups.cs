using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Offsets = System.Collections.Generic.Dictionary<Confluent.Kafka.TopicPartition, long>;

namespace Quorate.Gateway.Backends.Kafka;

/// <param name="Members">Null if they are unknown.</param>
internal sealed record TopicGroup(string Name, int? Members, Offsets Commits);

/// <summary>The groups that read one topic, and the sentences of a preview about them.</summary>
/// <param name="Doubts">Why groups may be missing.</param>
internal sealed record FoundGroups(TopicRanges Source, List<TopicGroup> Groups, List<string> Doubts)
{
    private const int MaxNamed = 20;

    /// <param name="kept">The first offset of each partition that is not deleted.</param>
    public List<string> Unread(Offsets kept) => Sentences(
        Groups.Where(group => UnreadBy(group, kept) > 0), kept,
        (group, unread) => $"The group '{group.Name}' has not read up to {unread} of these records.",
        "more groups have not read some of these records.");

    /// <summary>For a change whose deletions cannot be counted.</summary>
    public List<string> AtRisk(Offsets ends) => Sentences(
        Groups.Where(group => UnreadBy(group, ends) > 0), ends,
        (group, unread) => $"The group '{group.Name}' has up to {unread} unread records, and can lose them.",
        "more groups can lose unread records.");

    public List<string> All(Offsets ends) => Sentences(
        Groups, ends,
        (group, unread) => $"The group '{group.Name}' reads the topic, and loses its offsets in it. Unread records: "
            + (unread > 0 ? $"up to {unread}." : "0.")
            + (group.Members > 0 ? $" Active members: {group.Members}." : ""),
        "more groups read the topic.");

    /// <summary>A partition without a commit counts as unread.</summary>
    public long UnreadBy(TopicGroup group, Offsets kept) => kept.Sum(
        each => Math.Max(each.Value - NextOf(group, each.Key), 0));

    private long NextOf(TopicGroup group, TopicPartition partition) =>
        Math.Max(group.Commits.GetValueOrDefault(partition), Source.Ranges[partition].Low);

    private List<string> Sentences(
        IEnumerable<TopicGroup> groups, Offsets kept, Func<TopicGroup, long, string> describe, string more)
    {
        var worstFirst = groups.OrderByDescending(group => UnreadBy(group, kept)).ToList();
        var sentences = worstFirst.Take(MaxNamed).Select(group => describe(group, UnreadBy(group, kept))).ToList();
        if (worstFirst.Count > MaxNamed)
        {
            sentences.Add($"{worstFirst.Count - MaxNamed} {more}");
        }

        return [.. sentences, .. Doubts];
    }
}

/// <summary>
/// Finds the groups of a topic for a preview. The last poll can lack a new group, and has older commits.
/// </summary>
internal sealed class TopicGroups(KafkaGroups groups, KafkaMonitor monitor)
{
    private const int MaxGroups = 500;
    private const int GroupsPerCall = 50;

    public async Task<FoundGroups> ReadAsync(string topic, TopicRanges source)
    {
        var reading = new Reading(default);
        var polled = monitor.Readers[topic].Select(row => row.Name).ToHashSet();
        var listed = await reading.OrGapAsync(groups.ListAsync());
        var names = polled.Union(listed?.Keys.Order(StringComparer.Ordinal).ToList() ?? []).ToList();
        var found = new FoundGroups(source, [], []);
        var unread = names.Count;
        foreach (var batch in names.Take(MaxGroups).Chunk(GroupsPerCall))
        {
            var read = await reading.OrGapAsync(groups.CommitsAsync(batch, [.. source.Ranges.Keys, .. source.Offline]));
            if (read is null)
            {
                break;
            }

            unread -= batch.Length;

            // The list lacks the members of a KIP-848 group.
            var described = await reading.OrGapAsync(groups.DescribeMissingAsync(listed, batch));
            foreach (var (name, commits) in read)
            {
                var current = described?.GetValueOrDefault(name) ?? listed?.GetValueOrDefault(name);
                var members = current?.Members;

                // Members have no assignment during a rebalance.
                var isRebalancing = current is { Members: > 0, Topics: [] } && polled.Contains(name);
                var isAssigned = current?.Topics.Contains(topic) == true || isRebalancing;
                if (commits.Count > 0 || isAssigned)
                {
                    found.Groups.Add(new(name, members, commits));
                }
            }
        }

        if (listed is null)
        {
            found.Doubts.Add("The broker did not list its groups, so more groups may lose unread records.");
        }

        if (unread > 0)
        {
            found.Doubts.Add(
                $"The offsets of {unread} groups were not read. Those groups may also lose unread records.");
        }

        return found;
    }
}
