using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <param name="Topic">Null for all topics.</param>
internal sealed record GetMetadata(string? Topic) : KafkaCall<Metadata>
{
    public override Task<Metadata> RunAsync(KafkaSession session, CancellationToken cancel) =>
        session.Kafka.MetadataAsync(Topic, Budget.Patience, DeadlineExtension.Current, cancel);
}

/// <summary>Omits partitions that fail, unless all do.</summary>
/// <param name="At">Unix milliseconds, <see cref="Earliest"/> or <see cref="Latest"/>.</param>
internal sealed record ListOffsets(IReadOnlyList<TopicPartition> Partitions, long At, IsolationLevel Isolation) : KafkaCall<Dictionary<TopicPartition, long>>
{
    public const long Earliest = -2;
    public const long Latest = -1;

    public override async Task<Dictionary<TopicPartition, long>> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        var which = At switch { Earliest => OffsetSpec.Earliest(), Latest => OffsetSpec.Latest(), _ => OffsetSpec.ForTimestamp(At) };
        List<ListOffsetsResultInfo> found;
        try
        {
            found = (await session.Kafka.Admin.ListOffsetsAsync(
                Partitions.Select(each => new TopicPartitionOffsetSpec { TopicPartition = each, OffsetSpec = which }),
                new() { RequestTimeout = KafkaClient.BrokerTimeout, IsolationLevel = Isolation })).ResultInfos;
        }
        catch (ListOffsetsException partly) when (partly.Result.ResultInfos.Exists(each => !each.TopicPartitionOffsetError.Error.IsError))
        {
            found = partly.Result.ResultInfos;
        }

        // A partition whose leader does not respond has no error, but a negative offset. For a time, -1 means that no record is that recent.
        return found.Select(each => each.TopicPartitionOffsetError).Where(each => !each.Error.IsError && each.Offset.Value >= (At < 0 ? 0 : -1))
            .ToDictionary(each => each.TopicPartition, each => each.Offset.Value);
    }
}

/// <summary>Returns the settings of each topic. Omits topics that fail, unless all do.</summary>
internal sealed record DescribeTopicSettings(IReadOnlyList<string> Topics) : KafkaCall<Dictionary<string, Dictionary<string, string>>>
{
    public override async Task<Dictionary<string, Dictionary<string, string>>> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        IEnumerable<(ConfigResource Topic, Dictionary<string, ConfigEntryResult> Entries)> found;
        try
        {
            var resources = Topics.Select(topic => new ConfigResource { Type = ResourceType.Topic, Name = topic }).ToList();
            var options = new DescribeConfigsOptions { RequestTimeout = KafkaClient.OptionalTimeout };
            found = (await session.Kafka.Admin.DescribeConfigsAsync(resources, options))
                .Select(each => (each.ConfigResource, each.Entries));
        }
        catch (DescribeConfigsException partly) when (partly.Results.Exists(each => !each.Error.IsError))
        {
            found = partly.Results.Where(each => !each.Error.IsError).Select(each => (each.ConfigResource, each.Entries));
        }

        return found.ToDictionary(each => each.Topic.Name, each => each.Entries.ToDictionary(entry => entry.Key, entry => entry.Value.Value));
    }
}

/// <summary>Returns the principal's permissions on a topic, or null if they are unknown.</summary>
/// <remarks>
/// Confluent.Kafka frees its admin client when DescribeTopics returns an empty in-sync list, and the next request on that client crashes. Such a topic is
/// therefore not described. If a partition goes offline in between, the call never ends, and no other call gets its client.
/// </remarks>
internal sealed record DescribeTopicPermissions(string Topic) : KafkaCall<List<AclOperation>?>
{
    public override async Task<List<AclOperation>?> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        if ((await session.Kafka.MetadataAsync(Topic, KafkaClient.BrokerTimeout)).Topics is not [{ Partitions: [_, ..] partitions }]
            || partitions.Exists(each => each.Leader < 0 || each.InSyncReplicas is [] || each.Replicas is []))
        {
            return null;
        }

        var described = await session.ExclusivelyAsync(admin => admin.DescribeTopicsAsync(
            TopicCollection.OfTopicNames([Topic]),
            new() { RequestTimeout = KafkaClient.OptionalTimeout, IncludeAuthorizedOperations = true }));
        return described.TopicDescriptions[0].AuthorizedOperations;
    }
}

/// <summary>The result is null if the broker reports no id.</summary>
internal sealed record GetClusterId(int Broker) : KafkaCall<string?>
{
    public override Task<string?> RunAsync(KafkaSession session, CancellationToken cancel) =>
        KafkaConnection.Blocking(() => NativeKafka.ClusterIdOf(session.Kafka.Admin, Broker));
}

/// <summary>Sends a request to each broker concurrently, and returns those that do not respond.</summary>
/// <param name="Suspects">The brokers that get only a short time.</param>
internal sealed record PingBrokers(int[] Brokers, int[] Suspects) : KafkaCall<int[]>
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(500);

    public override async Task<int[]> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        var responses = await Task.WhenAll(Brokers.Select(broker => PingAsync(session, broker)));
        return [.. Brokers.Where((_, index) => !responses[index])];
    }

    private Task<bool> PingAsync(KafkaSession session, int broker)
    {
        var timeout = Suspects.Contains(broker) ? ShortTimeout : KafkaClient.BrokerTimeout;
        return KafkaConnection.Blocking(() => NativeKafka.Responds(session.Kafka.Admin, broker, timeout));
    }
}

/// <summary>Returns the topics that the principal may not describe. Kafka omits those from its list.</summary>
/// <param name="Broker">A broker that responds.</param>
internal sealed record FindDeniedTopics(string[] Topics, int Broker) : KafkaCall<string[]>
{
    public override async Task<string[]> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        try
        {
            await ListTopicSettings.DescribeAsync(session, ResourceType.Broker, $"{Broker}");
        }
        catch (KafkaException error)
        {
            // A broker without this request is from before 0.11, and would create a topic that is requested by name.
            var cause = KafkaConnection.CauseOf(error);
            if (cause.IsLocalError)
            {
                return cause.Code == ErrorCode.Local_UnsupportedFeature ? [] : throw new KafkaException(cause);
            }
        }

        return await KafkaConnection.Blocking(() =>
        {
            // A client keeps requesting every topic that it was once asked for, so this one is temporary.
            using var producer = session.Kafka.CreatePlainProducer(_ => { });
            using var admin = new DependentAdminClientBuilder(producer.Handle).Build();
            return Array.FindAll(Topics, topic => IsDenied(admin, topic, cancel));
        });
    }

    private static bool IsDenied(IAdminClient admin, string topic, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        var found = admin.GetMetadata(topic, KafkaClient.BrokerTimeout).Topics;
        return found.Exists(each => each.Error.Code == ErrorCode.TopicAuthorizationFailed);
    }
}
