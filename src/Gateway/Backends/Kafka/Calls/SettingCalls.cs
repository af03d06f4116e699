using System.Globalization;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <param name="Value">Null if it is sensitive or unknown.</param>
/// <param name="Source">As in <see cref="SystemChange.BeforeSource"/>.</param>
internal sealed record SourcedValue(string? Value, string Source)
{
    public const string Topic = "topic";
    public const string Broker = "broker";
    public const string Default = "default";
}

/// <param name="Inherited">What applies if the topic does not set a value.</param>
internal sealed record TopicSetting(string Name, SourcedValue Current, SourcedValue Inherited, bool IsSensitive)
{
    public SystemTopicSetting View() => new(Name, Current.Value, Current.Source != SourcedValue.Topic, IsSensitive);
}

/// <summary>Returns the settings of a topic with their origins. Sensitive values do not leave the worker.</summary>
internal sealed record ListTopicSettings(string Topic) : KafkaCall<List<TopicSetting>>
{
    public override async Task<List<TopicSetting>> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        var entries = await DescribeAsync(session, ResourceType.Topic, Topic);
        return [.. entries.Values.OrderBy(each => each.Name, StringComparer.Ordinal).Select(SettingOf)];
    }

    public static async Task<Dictionary<string, ConfigEntryResult>> DescribeAsync(
        KafkaSession session, ResourceType type, string name)
    {
        var found = await session.Kafka.Admin.DescribeConfigsAsync(
            [new() { Type = type, Name = name }], new() { RequestTimeout = KafkaClient.OptionalTimeout });
        return found[0].Entries;
    }

    public static string SourceOf(ConfigSource source) => source switch
    {
        ConfigSource.DynamicTopicConfig or ConfigSource.UnknownConfig => SourcedValue.Topic,
        ConfigSource.DefaultConfig => SourcedValue.Default,
        _ => SourcedValue.Broker,
    };

    private static TopicSetting SettingOf(ConfigEntryResult entry)
    {
        var source = entry.IsDefault ? SourcedValue.Default : SourceOf(entry.Source);
        var current = new SourcedValue(entry.IsSensitive ? null : entry.Value, source);
        if (source != SourcedValue.Topic)
        {
            return new(entry.Name, current, current, entry.IsSensitive);
        }

        // Synonyms are in the order of their precedence.
        var next = entry.Synonyms?.Find(each => each.Source != ConfigSource.DynamicTopicConfig);
        var inherited = new SourcedValue(
            entry.IsSensitive ? null : next?.Value, SourceOf(next?.Source ?? ConfigSource.DefaultConfig));
        return new(entry.Name, current, inherited, entry.IsSensitive);
    }
}

/// <summary>
/// Returns the durations that topics inherit from a broker's settings in minutes or hours. Kafka omits those from the
/// synonyms of a topic's settings.
/// </summary>
internal sealed record ListInheritedDurations(int Broker) : KafkaCall<Dictionary<string, SourcedValue>>
{
    /// <summary>In the order of their precedence.</summary>
    public static readonly (string Name, string Origin, long UnitMs)[] Origins =
    [
        ("retention.ms", "log.retention.ms", 1),
        ("retention.ms", "log.retention.minutes", TimeSpan.MillisecondsPerMinute),
        ("retention.ms", "log.retention.hours", TimeSpan.MillisecondsPerHour),
        ("segment.ms", "log.roll.ms", 1),
        ("segment.ms", "log.roll.hours", TimeSpan.MillisecondsPerHour),
    ];

    public override async Task<Dictionary<string, SourcedValue>> RunAsync(
        KafkaSession session, CancellationToken cancel)
    {
        var entries = await ListTopicSettings.DescribeAsync(session, ResourceType.Broker, $"{Broker}");
        Dictionary<string, SourcedValue> found = [];
        foreach (var (name, origin, unitMs) in Origins)
        {
            if (long.TryParse(entries.GetValueOrDefault(origin)?.Value, CultureInfo.InvariantCulture, out var number))
            {
                var value = Math.Max(number * unitMs, -1).ToString(CultureInfo.InvariantCulture);
                found.TryAdd(name, new(value, ListTopicSettings.SourceOf(entries[origin].Source)));
            }
        }

        return found;
    }
}

/// <summary>
/// Returns the ids of the static KRaft voters. Without those, it returns none if the broker is no controller, and
/// otherwise null.
/// </summary>
internal sealed record ListVoters(int Broker) : KafkaCall<int[]?>
{
    public override async Task<int[]?> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        var entries = await ListTopicSettings.DescribeAsync(session, ResourceType.Broker, $"{Broker}");
        if (entries.GetValueOrDefault("controller.quorum.voters")?.Value is [_, ..] voters)
        {
            return [.. voters.Split(',').Select(voter => int.Parse(voter.Split('@')[0], CultureInfo.InvariantCulture))];
        }

        var usesZooKeeper = entries.GetValueOrDefault("zookeeper.connect")?.Value is [_, ..];
        return usesZooKeeper || entries.GetValueOrDefault("process.roles")?.Value == "broker" ? [] : null;
    }
}

/// <summary>Returns the ACLs on a topic's name, on its prefixes and on all topics.</summary>
internal sealed record ListAcls(string Topic) : KafkaCall<List<SystemAcl>>
{
    public override async Task<List<SystemAcl>> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        var filter = new AclBindingFilter
        {
            PatternFilter =
                new() { Type = ResourceType.Topic, Name = Topic, ResourcePatternType = ResourcePatternType.Match },
            EntryFilter = new() { Operation = AclOperation.Any, PermissionType = AclPermissionType.Any },
        };
        var admin = session.Kafka.Admin;
        var found = await admin.DescribeAclsAsync(filter, new() { RequestTimeout = KafkaClient.OptionalTimeout });
        if (found.AclBindings.Count == 0 && NativeKafka.HasClusterId(admin))
        {
            // librdkafka drops the error of this response, so a denial looks like an empty list.
            var cluster = await admin.DescribeClusterAsync(
                new() { RequestTimeout = KafkaClient.OptionalTimeout, IncludeAuthorizedOperations = true });
            var granted = cluster.AuthorizedOperations;
            if (granted?.Exists(each => each is AclOperation.Describe or AclOperation.All) == false)
            {
                var reason = "The Kafka principal is not authorized to Describe the cluster.";
                throw new KafkaException(new Error(ErrorCode.ClusterAuthorizationFailed, reason));
            }
        }

        return found.AclBindings.ConvertAll(acl => new SystemAcl(
            acl.Entry.Principal, acl.Entry.Host, $"{acl.Entry.Operation}",
            acl.Entry.PermissionType == AclPermissionType.Allow,
            acl.Pattern.Name, acl.Pattern.ResourcePatternType == ResourcePatternType.Prefixed));
    }
}
