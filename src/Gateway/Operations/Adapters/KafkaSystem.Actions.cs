using System.Text;
using Confluent.Kafka;

namespace Quorate.Gateway.Adapters;

internal sealed partial class KafkaSystem
{
    /// <summary>Its offsets say how far a topic of dead letters has been replayed.</summary>
    private const string ReplayGroup = "quorate-replay";

    public static readonly string[] Actions = [SystemActions.ResetOffsets, SystemActions.Replay, SystemActions.Publish];

    public Task<Plan> PlanAsync(string action, string target, SystemActionRequest request) => action switch
    {
        SystemActions.ResetOffsets => PlanResetAsync(target, Names.Require("topic", request.Topic), Names.Require("to", request.To), request.Partition),
        SystemActions.Replay => PlanReplayAsync(target, request.To!, request.Count ?? Plan.DefaultCount),
        _ => PlanPublishAsync(target, request),
    };

    private async Task<Plan> PlanResetAsync(string group, string topic, string to, int? partition)
    {
        var ranges = await RequireAsync(topic, partition);
        var wanted = to is "earliest" or "latest" ? ranges.ToDictionary(range => range.Key, _ => to == "latest" ? long.MaxValue : 0)
            : long.TryParse(to, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) ? ranges.ToDictionary(range => range.Key, _ => offset)
            : to.Contains('T') && DateTimeOffset.TryParse(to, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? await OffsetsAtAsync(ranges, time, "to")
            : throw new InvalidArgumentException("to", $"'to' must be earliest, latest, an offset or a time such as 2026-05-01T12:30:00Z, but is '{to}'.");
        if ((await GroupsAsync()).GetValueOrDefault(group) is > 0 and var members)
        {
            throw Plan.Refuse($"The group '{group}' is not empty: stop its consumers first ({members}).");
        }

        // A mistyped group would be created.
        var before = await CommitsAsync(group, [.. ranges.Keys]) is [_, ..] commits ? commits : throw Plan.Refuse($"The group '{group}' has no offsets in '{topic}'.");
        var after = wanted.Select(each => new TopicPartitionOffset(each.Key, Math.Clamp(each.Value, ranges[each.Key].Low, ranges[each.Key].High))).OrderBy(each => each.Partition.Value).ToList();
        var changes = after.ConvertAll(at => new SystemChange($"{topic}:{at.Partition.Value}", before.Find(each => each.Partition == at.Partition)?.Offset.ToString(), at.Offset.ToString()));

        // The ends of a topic move all the time; where the group stands must not have.
        return new Plan(changes, () => CommitAsync(group, after)) { Seen = changes.ConvertAll(change => change.Before) };
    }

    /// <summary>Copies first and notes how far afterwards: a replay that breaks off repeats messages, and loses none.</summary>
    private async Task<Plan> PlanReplayAsync(string topic, string to, long count)
    {
        await RequireAsync(to, null);
        var ranges = await RequireAsync(topic, null);
        var (replayed, stretches) = (await CommitsAsync(ReplayGroup, [.. ranges.Keys]), new List<(TopicPartitionOffset From, long End)>());
        foreach (var (partition, range) in ranges)
        {
            var from = Math.Max(range.Low, replayed.Find(each => each.TopicPartition == partition)?.Offset.Value ?? 0);
            if (Math.Min(count, range.High.Value - from) is > 0 and var taken)
            {
                stretches.Add((new(partition, from), from + taken));
                count -= taken;
            }
        }

        var changes = stretches.ConvertAll(each => new SystemChange($"{each.From.Partition.Value}:{each.From.Offset.Value}–{each.End - 1}", topic, to));
        return stretches is [] ? throw Plan.Refuse($"'{topic}' has nothing that was not replayed yet.") : new Plan(changes, async () =>
        {
            while (stretches.Count > 0)
            {
                var (copies, bytes) = (new List<Message<byte[]?, byte[]?>>(), 0L);
                var ends = stretches.ToDictionary(each => each.From.TopicPartition, each => each.End);
                var rest = await FetchAsync(stretches, aheadKiB: 256, record =>
                {
                    if (record.Offset.Value < ends[record.TopicPartition])
                    {
                        copies.Add(new() { Key = record.Message.Key, Value = record.Message.Value, Headers = IsOld ? null : record.Message.Headers });
                    }

                    return (bytes += record.Message.Value?.Length ?? 0) < Inspection.MaxBytes;
                });
                await ProduceAsync(new(to, Partition.Any), copies.Count > 0 || rest is [] ? copies : throw new SystemFailure(new("Fetch", "It does not answer.")));
                await CommitAsync(ReplayGroup, [.. rest.UnionBy(ends.Select(end => new TopicPartitionOffset(end.Key, end.Value)), each => each.TopicPartition)]);
                stretches = rest.ConvertAll(from => (from, ends[from.TopicPartition]));
            }
        });
    }

    private async Task<Plan> PlanPublishAsync(string topic, SystemActionRequest request)
    {
        await RequireAsync(topic, request.Partition);
        var message = new Message<byte[]?, byte[]?> { Key = request.Key is null ? null : Encoding.UTF8.GetBytes(request.Key), Value = Encoding.UTF8.GetBytes(request.Value!) };
        return new Plan([new(topic, null, request.Value)], () => ProduceAsync(new(topic, request.Partition ?? Partition.Any), [message]));
    }

    private async Task<Dictionary<TopicPartition, WatermarkOffsets>> RequireAsync(string topic, int? partition) =>
        (await RangesOfAsync(topic)).Where(range => range.Key.Partition.Value == (partition ?? range.Key.Partition.Value)).ToDictionary() is { Count: > 0 } ranges
            ? ranges
            : throw Plan.Refuse($"There is no topic '{topic}'{(partition is null ? "" : $" with the partition {partition}")}, or it has no leader.");

    private async Task ProduceAsync(TopicPartition to, List<Message<byte[]?, byte[]?>> messages) =>
        await budget.AskAsync("Produce", _ => Task.WhenAll(messages.Select(message => _kafka.Producer.ProduceAsync(to, message, CancellationToken.None))));

    /// <summary>The broker itself refuses while the group has members.</summary>
    private async Task CommitAsync(string group, List<TopicPartitionOffset> offsets) =>
        await budget.AskAsync($"OffsetCommit {group}", _ => _kafka.Admin.AlterConsumerGroupOffsetsAsync([new(group, offsets)], new() { RequestTimeout = Budget.Patience }));
}
