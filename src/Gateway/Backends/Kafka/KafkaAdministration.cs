using Quorate.Gateway.Adapters;
using Quorate.Gateway.Kafka.Calls;
using Quorate.Gateway.Kafka.Worker;

namespace Quorate.Gateway.Kafka;

/// <summary>Plans the actions that create and change topics.</summary>
internal sealed class KafkaAdministration(KafkaClient kafka, KafkaTopics topics, KafkaRetention retention)
{
    private const string BrokerDefault = "broker default";

    public Task<Plan> PlanAsync(string action, string target, SystemActionRequest request) => action switch
    {
        _ when kafka.IsOld => throw Plan.Refuse($"This broker is too old for the action {action}."),
        _ when target.StartsWith("__", StringComparison.Ordinal) => throw Plan.Refuse("Names that begin with '__' belong to Kafka's internal topics."),
        SystemActions.CreateTopic => PlanCreateAsync(target, request),
        SystemActions.AddPartitions => PlanAddPartitionsAsync(target, request.Partitions!.Value),
        SystemActions.SetRetention => PlanRetentionAsync(target, request),
        _ => throw Plan.Unplanned(action),
    };

    private async Task<Plan> PlanCreateAsync(string topic, SystemActionRequest request)
    {
        if (!KafkaTopics.IsName(topic))
        {
            throw new InvalidArgumentException("target", "'target' must be a topic name of 1 to 249 ASCII letters, digits, '.', '_' or '-'.");
        }

        var settings = TopicRequests.SettingsOf(request);
        var call = new CreateTopic(topic, request.Partitions ?? -1, (short)(request.ReplicationFactor ?? -1), settings);
        List<SystemChange> changes =
        [
            new("topic", null, topic),
            new("partitions", null, request.Partitions?.ToString(CultureInfo.InvariantCulture) ?? BrokerDefault),
            new("replication.factor", null, request.ReplicationFactor?.ToString(CultureInfo.InvariantCulture) ?? BrokerDefault),
            .. settings.Select(each => new SystemChange(each.Key, null, each.Value)),
        ];
        return await ValidatedAsync("CreateTopics", call, changes, request.ReplicationFactor == 1
            ? ["With one replica, the topic is unavailable while its broker is down, and its records are lost with that broker's disk."]
            : []);
    }

    private async Task<Plan> PlanAddPartitionsAsync(string topic, int total)
    {
        var count = await RequirePartitionsAsync(topic);
        return total <= count
            ? throw Plan.Refuse($"The topic '{topic}' already has {count} partitions. 'partitions' is the new total, and Kafka cannot remove partitions.")
            : await ValidatedAsync("CreatePartitions", new AddPartitions(topic, total), [new("partitions", $"{count}", $"{total}")],
            [
                "Keys move to other partitions. Existing records stay where they are, so new records of a key can be consumed before its older ones.",
                "A group that starts new partitions at the latest offset can miss their first records.",
                "Partitions cannot be removed.",
                .. StreamsWarningOf(topic),
            ]);
    }

    private static string[] StreamsWarningOf(string topic) =>
        topic.EndsWith("-changelog", StringComparison.Ordinal) || topic.EndsWith("-repartition", StringComparison.Ordinal)
            ? ["This is the name of an internal topic of Kafka Streams. Its application fails if the number of partitions changes."]
            : [];

    private async Task<Plan> PlanRetentionAsync(string topic, SystemActionRequest request)
    {
        await RequirePartitionsAsync(topic);
        var before = (await kafka.AskAsync("DescribeConfigs", new ListTopicSettings(topic))).ToDictionary(each => each.Name, each => each.Value);
        var after = TopicRequests.SettingsOf(request);
        var changes = after.Select(each => new SystemChange(each.Key, before.GetValueOrDefault(each.Key), each.Value)).ToList();
        var (consequences, skipped) = await retention.ForecastAsync(topic, before, request);
        var plan = await ValidatedAsync("IncrementalAlterConfigs", new SetTopicSettings(topic, after), changes, consequences);
        return plan with { Seen = new object?[] { changes, before.GetValueOrDefault(KafkaRetention.Policy) }, Skipped = skipped };
    }

    private async Task<int> RequirePartitionsAsync(string topic) =>
        await topics.FindAsync(topic) is { Partitions.Count: > 0 and var count } ? count : throw Plan.Refuse($"The topic '{topic}' does not exist.");

    private async Task<Plan> ValidatedAsync(string what, TopicCall call, List<SystemChange> changes, List<string> consequences)
    {
        await (call with { ValidateOnly = true }).RequireAsync(kafka, what);
        return new(changes, () => call.RequireAsync(kafka, what)) { Consequences = consequences };
    }
}
