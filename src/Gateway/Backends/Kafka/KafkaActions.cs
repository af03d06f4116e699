using System.Text;
using Confluent.Kafka;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Kafka.Calls;
using Quorate.Gateway.Kafka.Worker;

namespace Quorate.Gateway.Kafka;

/// <summary>Plans the actions on a Kafka.</summary>
internal sealed class KafkaActions(
    KafkaClient kafka, KafkaTopics topics, KafkaGroups groups, KafkaChecks checks, KafkaReplay replay, KafkaAdministration administration) : ISystemActions
{
    public static readonly string[] Supported = [SystemActions.ResetOffsets, SystemActions.Replay, SystemActions.Publish];

    public Task<Plan> PlanAsync(string action, string target, SystemActionRequest request, ReplayCheckpoints checkpoints) => action switch
    {
        SystemActions.ResetOffsets => PlanResetAsync(target, Names.Require("topic", request.Topic), Names.Require("to", request.To), request.Partition),
        SystemActions.Replay => replay.PlanAsync(target, request, checkpoints),
        SystemActions.Publish => PlanPublishAsync(target, request),
        _ => administration.PlanAsync(action, target, request),
    };

    private async Task<Plan> PlanResetAsync(string group, string topic, string to, int? partition)
    {
        var source = await checks.RequireSourceAsync(topic, partition);
        var (ranges, wanted) = (source.Ranges, await OffsetsOfAsync(source, to));
        await groups.RequireEmptyAsync(group);

        // A commit would create a mistyped group. The named partition itself may have no commit yet.
        var all = partition is not null && await topics.FindAsync(topic) is { } found ? KafkaTopics.PartitionsOf(found) : ranges.Keys.Union(source.Offline);
        var before = await groups.CommitsAsync(group, [.. all]) is { Count: > 0 } commits
            ? commits
            : throw Plan.Refuse($"The group '{group}' has no offsets in '{topic}'.");
        await checks.RequireCommitAsync(group, topic);
        var after = wanted.ToDictionary(each => each.Key, each => Math.Clamp(each.Value, ranges[each.Key].Low, ranges[each.Key].High));
        var changes = after.OrderBy(each => each.Key.Partition.Value).Select(each =>
            new SystemChange($"{topic}:{each.Key.Partition.Value}", before.TryGetValue(each.Key, out var old) ? $"{old}" : null, $"{each.Value}")).ToList();

        // The end offsets can change between the preview and the action. The partitions and the group's offsets must not.
        return new Plan(changes, () => groups.CommitAsync(group, after))
        {
            Seen = changes.ConvertAll(change => change with { After = null }),
            Skipped = [.. source.OfflineGaps],
        };
    }

    private async Task<Dictionary<TopicPartition, long>> OffsetsOfAsync(TopicRanges topic, string to) =>
        to is "earliest" or "latest" ? topic.Ranges.ToDictionary(range => range.Key, _ => to == "latest" ? long.MaxValue : 0)
        : long.TryParse(to, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) ? topic.Ranges.ToDictionary(range => range.Key, _ => offset)
        : to.Contains('T') && DateTimeOffset.TryParse(to, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? await topics.OffsetsAtAsync(topic, time, "to")
        : throw new InvalidArgumentException("to", $"'to' must be earliest, latest, an offset or a time such as 2026-05-01T12:30:00Z, but is '{to}'.");

    private async Task<Plan> PlanPublishAsync(string topic, SystemActionRequest request)
    {
        var message = new KafkaMessage(request.Key is null ? null : Encoding.UTF8.GetBytes(request.Key), Encoding.UTF8.GetBytes(request.Value!), []);
        (await checks.RequireDestinationAsync(topic, request.Partition)).Require(message, "The message");
        var produce = new ProduceMessage(new(topic, request.Partition ?? Partition.Any), message);
        return new Plan([new(topic, null, request.Value)], () => kafka.AskAsync("Produce", produce, ProduceMessage.Timeout));
    }
}
