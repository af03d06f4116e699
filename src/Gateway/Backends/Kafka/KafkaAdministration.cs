using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Plans the actions that create, change and delete topics.</summary>
internal sealed class KafkaAdministration(
    KafkaClient kafka, KafkaTopics topics, SettingLosses losses, KafkaDeletions deletions, ReplicaPoller replicas,
    StreamsApplications streams)
{
    private const string BrokerDefault = "broker default";
    private const string StopsStreams = "It shuts down if the partitions of its internal topics depend on this topic, "
        + "as they do by default. It then needs an application reset, which deletes its state.";

    public Task<Plan> PlanAsync(
        string action, string target, SystemActionRequest request, LossGuard guard) => action switch
    {
        _ when kafka.IsOld => throw Plan.Refuse($"This broker is too old for the action {action}."),
        _ when target.StartsWith("__", StringComparison.Ordinal) => throw Plan.Refuse("Names that begin with '__' belong to Kafka's internal topics."),
        SystemActions.CreateTopic => PlanCreateAsync(target, request),
        SystemActions.AddPartitions => WarnAsync(target, PlanAddPartitionsAsync(target, request.Partitions!.Value)),
        SystemActions.SetRetention => WarnAsync(target, PlanSettingsAsync(target, request, guard, showsSources: false)),
        _ when NoticeOf(target) is { } notice => throw Plan.Refuse(notice),
        SystemActions.ConfigureTopic => PlanSettingsAsync(target, request, guard, showsSources: true),
        SystemActions.DeleteRecords => deletions.PlanRecordsAsync(target, request, guard),
        SystemActions.DeleteTopic => deletions.PlanTopicAsync(target, guard),
        _ => throw Plan.Unplanned(action),
    };

    private static string? NoticeOf(string topic) =>
        topic == "_schemas" || topic.StartsWith("_confluent", StringComparison.Ordinal)
            ? $"'{topic}' is an internal topic of Schema Registry or of Confluent Platform."
            : null;

    /// <summary>A release allowed these actions on such a topic, so they only warn.</summary>
    private static async Task<Plan> WarnAsync(string topic, Task<Plan> planning)
    {
        var plan = await planning;
        return NoticeOf(topic) is { } notice
            ? plan with { Consequences = [$"{notice} This change can break that service.", .. plan.Consequences] }
            : plan;
    }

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
        if (total <= count)
        {
            throw Plan.Refuse($"The topic '{topic}' already has {count} partitions. 'partitions' is the new total, and Kafka cannot remove partitions.");
        }

        var plan = await ValidatedAsync(
            "CreatePartitions", new AddPartitions(topic, total), [new("partitions", $"{count}", $"{total}")],
            [
                "Keys move to other partitions. Existing records stay where they are, so new records of a key can be consumed before its older ones.",
                "A group that starts new partitions at the latest offset can miss their first records.",
                "Partitions cannot be removed.",
                .. await streams.OfOwnerAsync(topic, "fails if the number of partitions changes"),
            ]);
        var stopped = KafkaTopics.IsOfStreams(topic) ? [] : await streams.OfReadersAsync(topic, StopsStreams);
        if (stopped is [])
        {
            return plan;
        }

        // An application that the preview has not named invalidates it.
        return plan with
        {
            Seen = new object[] { plan.Changes, stopped },
            Consequences = [.. stopped, .. plan.Consequences],
        };
    }

    private async Task<Plan> PlanSettingsAsync(
        string topic, SystemActionRequest request, LossGuard guard, bool showsSources)
    {
        await RequirePartitionsAsync(topic);
        var known = (await kafka.AskAsync("DescribeConfigs", new ListTopicSettings(topic)))
            .ToDictionary(each => each.Name);
        var wanted = TopicRequests.SettingsOf(request).ToDictionary(each => each.Key, string? (each) => each.Value);
        foreach (var name in request.Defaults ?? [])
        {
            // The broker accepts the removal of a setting that does not exist.
            ActionRequests.Require(
                known.ContainsKey(name), "defaults", $"has '{name}', which is not a setting of this topic");
            wanted[name] = null;
        }

        var before = known.ToDictionary(each => each.Key, each => each.Value.Current.Value);
        var after = before.ToDictionary();
        List<SystemChange> changes = [];
        foreach (var (name, value) in wanted)
        {
            var old = known.GetValueOrDefault(name);
            var next = value is null ? await InheritedAsync(topic, old!) : new(value, SourcedValue.Topic);
            after[name] = next.Value;
            var change = new SystemChange(name, old?.Current.Value, old?.IsSensitive == true ? null : next.Value);
            changes.Add(
                showsSources ? change with { BeforeSource = old?.Current.Source, AfterSource = next.Source } : change);
        }

        var plan = await ValidatedAsync(
            "IncrementalAlterConfigs", new SetTopicSettings(topic, wanted), changes, [], NoteMinimum);
        var (consequences, skipped) = await losses.ForecastAsync(topic, new(before, after, [.. wanted.Keys]), guard);

        // What a change loses also depends on the settings that it leaves alone.
        object? context = showsSources ? before : before.GetValueOrDefault(SettingChange.Policy);
        return plan with { Seen = new[] { changes, context }, Consequences = consequences, Skipped = skipped };

        void NoteMinimum()
        {
            if (int.TryParse(after.GetValueOrDefault("min.insync.replicas"), out var minimum))
            {
                replicas.NoteMinimum(topic, minimum);
            }
        }
    }

    /// <summary>
    /// The broker's own settings need a permission on the cluster. Without it, the value stays unknown.
    /// </summary>
    private async Task<SourcedValue> InheritedAsync(string topic, TopicSetting setting)
    {
        if (setting.Inherited.Value is not null
            || !ListInheritedDurations.Origins.Any(each => each.Name == setting.Name))
        {
            return setting.Inherited;
        }

        var broker = (await topics.MetadataAsync(topic)).Brokers.Min(each => each.BrokerId);
        var durations = await new Reading(default)
            .OrGapAsync(kafka.AskAsync("DescribeConfigs", new ListInheritedDurations(broker)));
        return durations?.GetValueOrDefault(setting.Name) ?? setting.Inherited;
    }

    private async Task<int> RequirePartitionsAsync(string topic) =>
        await topics.FindAsync(topic) is { Partitions.Count: > 0 and var count } ? count : throw Plan.Refuse($"The topic '{topic}' does not exist.");

    private async Task<Plan> ValidatedAsync(
        string what, TopicCall call, List<SystemChange> changes, List<string> consequences, Action? applied = null)
    {
        await (call with { ValidateOnly = true }).RequireAsync(kafka, what);
        return new(changes, ApplyAsync) { Consequences = consequences };

        async Task ApplyAsync()
        {
            await call.RequireAsync(kafka, what);
            applied?.Invoke();
        }
    }
}
