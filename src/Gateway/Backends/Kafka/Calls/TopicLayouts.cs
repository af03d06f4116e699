using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Confluent.Kafka;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Server.Platform;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <summary>The result is null if the topic does not exist.</summary>
internal sealed record DescribeLayout(string Topic) : KafkaCall<TopicLayout?>
{
    public override Task<TopicLayout?> RunAsync(KafkaSession session, CancellationToken cancel) =>
        TopicLayouts.Of(session).ReadAsync(Topic);
}

/// <summary>Reads the partitions and identities of topics, and keeps the latest results for the producers.</summary>
internal sealed class TopicLayouts(KafkaSession session)
{
    private const int MaxAgeMs = 2000;
    private const int RetentionMs = 3_600_000;
    private const int IdBytes = 8;

    private static readonly TimeSpan RefreshWait = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, (TopicLayout Layout, long At)> _latest = [];

    public static TopicLayouts Of(KafkaSession session) => session.Resource(() => new TopicLayouts(session));

    public async Task<TopicLayout?> ReadAsync(string topic)
    {
        // An old broker creates a topic that is requested by name.
        var kafka = session.Kafka;
        var metadata = await kafka.MetadataAsync(kafka.IsOld ? null : topic, KafkaClient.BrokerTimeout);
        var found = metadata.Topics.Find(each => each.Topic == topic);
        if (found is not { Partitions: [_, ..] })
        {
            Forget(topic);
            var isMissing = found is null || found.Error.Code is ErrorCode.UnknownTopicOrPart or ErrorCode.TopicException;
            return isMissing ? null : throw new KafkaException(found!.Error);
        }

        var layout = new TopicLayout(
            [.. found.Partitions.Select(each => each.PartitionId).Order()],
            [.. found.Partitions.Where(each => each.Leader < 0).Select(each => each.PartitionId).Order()])
        {
            LogId = kafka.IsOld ? null : await KafkaConnection.Blocking(() => LogIdOf(topic, metadata)),
        };
        if (!_latest.ContainsKey(topic))
        {
            // Nothing reports a topic that another client has deleted.
            _latest.RemoveWhere(each => RealTime.Clock.GetTickCount() - each.Value.At > RetentionMs);
        }

        _latest[topic] = (layout, RealTime.Clock.GetTickCount());
        return layout;
    }

    /// <summary>
    /// Waits briefly for a new layout if the latest is old. It never fails, because the write that follows reports its own error.
    /// </summary>
    /// <returns>A layout without partitions if the broker has just reported that the topic does not exist.</returns>
    public async Task<TopicLayout?> RecentAsync(string topic)
    {
        if (!_latest.TryGetValue(topic, out var latest) || RealTime.Clock.GetTickCount() - latest.At > MaxAgeMs)
        {
            var refresh = RefreshAsync(topic);
            Task wait = refresh.WaitAsync(RefreshWait, RealTime.Clock);
            await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (refresh.IsCompletedSuccessfully)
            {
                return await refresh ?? new([], []);
            }
        }

        return _latest.GetValueOrDefault(topic).Layout;
    }

    public void Forget(string topic) => _latest.TryRemove(topic, out _);

    /// <summary>The read can outlast its call, and the session must not destroy the client meanwhile.</summary>
    private async Task<TopicLayout?> RefreshAsync(string topic)
    {
        session.Retain();
        try
        {
            return await ReadAsync(topic);
        }
        finally
        {
            session.Release();
        }
    }

    /// <summary>A topic id is a random UUID, so it also distinguishes clusters.</summary>
    private string? LogIdOf(string topic, Metadata metadata)
    {
        // The broker that has just responded is reachable. A bootstrap connection has no broker id.
        var broker = metadata.OriginatingBrokerId >= 0
            ? metadata.OriginatingBrokerId
            : metadata.Brokers[Random.Shared.Next(metadata.Brokers.Count)].BrokerId;
        var id = NativeKafka.IdOf(session.Kafka.Producer, broker, topic);
        return id is null ? null : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{id}/{topic}")), 0, IdBytes);
    }
}
