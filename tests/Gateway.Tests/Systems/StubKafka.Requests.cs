using System.Buffers.Binary;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Quorate.Gateway.Tests.Systems;

internal sealed partial class StubKafka
{
    private const short Fetch = 1;
    private const short ConsumerGroupDescribe = 69;
    private const ErrorCode None = ErrorCode.NoError;
    private const short NullText = -1;
    private const byte NoTags = 0;
    private const byte EmptyArray = 1;
    private const int NoThrottle = 0;

    private (short Key, short Version, Action<KafkaWire, Principal> Respond)[] Apis =>
    [
        (0, 3, Produce), (Fetch, 4, FetchRecords), (2, 2, ListOffsets), (3, 8, Metadata), (8, 6, OffsetCommit),
        (9, 5, OffsetFetch), (10, 0, FindCoordinator),
        (15, 3, DescribeGroups), (16, 0, ListGroups), (18, 3, ApiVersions), (19, 4, CreateTopics), (21, 0, DeleteRecords), (32, 1, DescribeConfigs),
        (37, 0, CreatePartitions), (42, 1, DeleteGroups), (44, 0, IncrementalAlterConfigs), (ConsumerGroupDescribe, 0, DescribeNewGroups),
        (22, 0, InitProducerId), (47, 0, DeleteOffsets), (20, 1, DeleteTopics), (29, 1, DescribeAcls),
    ];

    private int Port => ((System.Net.IPEndPoint)_listener.LocalEndpoint).Port;

    private void Respond(short api, KafkaWire wire, Principal principal) => Array.Find(Apis, each => each.Key == api).Respond(wire, principal);

    private void ApiVersions(KafkaWire wire, Principal principal)
    {
        var apis = Array.FindAll(Apis, api => !IsClassic || api.Key != ConsumerGroupDescribe);
        wire.Put(None, (byte)(apis.Length + 1));
        Array.ForEach(apis, api => wire.Put(api.Key, (short)0, api.Version, NoTags));
        wire.Put(NoThrottle, NoTags);
    }

    private void Metadata(KafkaWire wire, Principal principal)
    {
        var error = principal.OnTopic(AclOperation.Describe);
        var names = wire.Items(wire.Text) ?? [.. _topics.Keys.Where(_ => error == None)];
        var id = CrashesClients && !names.Any() ? null : ClusterId;
        wire.Put(NoThrottle);
        wire.PutEach([.. Enumerable.Range(1, ListedBrokers)], broker => wire.Put(broker, "127.0.0.1", Port, NullText));
        wire.Put((object?)id ?? NullText, 1);
        wire.PutEach(names, name =>
        {
            var topic = error == None ? _topics.GetValueOrDefault(name) : null;
            wire.Put(error == None && topic is null ? ErrorCode.UnknownTopicOrPart : error, name, (byte)0);
            wire.PutEach([.. (topic?.Partitions ?? []).Index()], each =>
            {
                var (replicas, inSync) = (each.Item.Replicas, each.Item.InSync);
                wire.Put(inSync is [] ? ErrorCode.LeaderNotAvailable : None, each.Index, inSync.FirstOrDefault(-1), -1);
                Array.ForEach([replicas, inSync, replicas.Except(inSync).ToArray()], brokers => wire.PutEach(brokers, id => wire.Put(id)));
            });
            wire.Put(principal.Operations("topic"));
        });
        wire.Put(int.MinValue);
    }

    private void Produce(KafkaWire wire, Principal principal)
    {
        _ = (wire.Text(), wire.Int16(), wire.Int32());
        wire.EachPartition((name, partition) =>
        {
            var (topic, log, batch) = (_topics[name], _topics[name].Partitions[partition], wire.Take(wire.Int32()));
            var limit = int.Parse(topic.Settings.GetValueOrDefault("max.message.bytes", "1048588"));
            var error = principal.OnTopic(AclOperation.Write) is not None and var denied ? denied
                : batch.Length > limit ? ErrorCode.MsgSizeTooLarge
                : topic.Accepts-- <= 0 ? ErrorCode.InvalidRecord
                : None;
            wire.Put(error, log.End, -1L);
            if (error == None)
            {
                BinaryPrimitives.WriteInt64BigEndian(batch, log.End);
                BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(12), log.Epoch);
                log.End += BinaryPrimitives.ReadInt32BigEndian(batch.AsSpan(23)) + 1;
                log.Batches.Add((log.End, batch));
            }
        });
        wire.Put(NoThrottle);
    }

    private void FetchRecords(KafkaWire wire, Principal principal)
    {
        wire.Take(17);
        wire.Put(NoThrottle);
        wire.EachPartition((topic, partition) =>
        {
            var (log, from, _, error) = (_topics[topic].Partitions[partition], wire.Int64(), wire.Int32(), principal.OnTopic(AclOperation.Read));
            _topics[topic].Readers.Add(principal.Connection);
            if (error != None || _topics[topic].DeniesRead)
            {
                wire.Put(ErrorCode.TopicAuthorizationFailed, -1L, -1L, 0, 0);
                return;
            }

            if (from < log.Start)
            {
                wire.Put(ErrorCode.OffsetOutOfRange, -1L, -1L, 0, 0);
                return;
            }

            var batches = log.Batches.Where(batch => batch.End > from && batch.End <= (log.OpenAt ?? log.End)).Take(20);
            var records = batches.SelectMany(batch => batch.Bytes).ToArray();
            wire.Put(error, log.End, log.OpenAt ?? log.End, 0, records.Length, records);
        });
    }

    private void ListOffsets(KafkaWire wire, Principal principal)
    {
        BeforeOffsets?.Invoke();
        var isCommitted = wire.Take(5)[4] == 1;
        wire.Put(NoThrottle);
        wire.EachPartition((topic, partition) =>
        {
            var log = _topics.GetValueOrDefault(topic)?.Partitions[partition] ?? new() { HasNoOffsets = true };
            var offset = wire.Int64() switch { -2 => log.Start, -1 => isCommitted ? log.OpenAt ?? log.End : log.End, var time => log.OffsetAt(time) };
            wire.Put(principal.OnTopic(AclOperation.Describe), -1L, log.HasNoOffsets ? -1L : offset);
        });
    }

    /// <summary>The stub does not check the sequence numbers of an idempotent producer.</summary>
    private void InitProducerId(KafkaWire wire, Principal principal) =>
        wire.Put(NoThrottle, principal.May("topic", AclOperation.Write) ? None : ErrorCode.ClusterAuthorizationFailed, (long)Port, (short)0);

    private void FindCoordinator(KafkaWire wire, Principal principal) => wire.Put(principal.OnGroup(wire.Text(), AclOperation.Describe), 1, "127.0.0.1", Port);

    private void OffsetCommit(KafkaWire wire, Principal principal)
    {
        var (group, _, _) = (wire.Text(), wire.Int32(), wire.Text());
        wire.Put(NoThrottle);
        CommitRequests++;
        var hasMembers = Groups.GetValueOrDefault(group)?.Members > 0;
        ErrorCode[] errors =
            [principal.OnGroup(group, AclOperation.Read), principal.OnTopic(AclOperation.Read), hasMembers ? ErrorCode.UnknownMemberId : CommitError];
        var error = Array.Find(errors, each => each != None);
        wire.EachPartition((topic, partition) =>
        {
            var (offset, epoch, _) = (wire.Int64(), wire.Int32(), wire.Text());
            wire.Put(error);
            if (error == None)
            {
                Commits[(group, topic, partition)] = offset;
                _commitEpochs[(group, topic, partition)] = epoch;
                Groups.TryAdd(group, new(0) { IsSimple = true });
            }
        });
    }

    private void OffsetFetch(KafkaWire wire, Principal principal)
    {
        var group = wire.Text();
        var topics = wire.Items(() => (Name: wire.Text(), Partitions: wire.Items(wire.Int32)!))
            ?? [.. Commits.Keys.Where(key => key.Group == group)
                .GroupBy(key => key.Topic, (topic, keys) => (topic, keys.Select(key => key.Partition).ToList()))];
        wire.Put(NoThrottle);
        wire.PutEach(topics, topic =>
        {
            wire.Put(topic.Name);
            wire.PutEach(topic.Partitions, partition =>
            {
                var key = (group, topic.Name, partition);
                wire.Put(partition, Commits.GetValueOrDefault(key, -1), _commitEpochs.GetValueOrDefault(key, -1), "", None);
            });
        });
        wire.Put(principal.OnGroup(group, AclOperation.Describe));
    }

    private void ListGroups(KafkaWire wire, Principal principal)
    {
        wire.Put(None);
        wire.PutEach(
            [.. Groups.Where(group => !group.Value.IsOmitted && principal.OnGroup(group.Key, AclOperation.Describe) == None)],
            group => wire.Put(group.Key, group.Value.IsShare ? "share" : "consumer"));
    }

    /// <summary>Versions 0 and 3. Kafka reports a group of the new protocol as dead here.</summary>
    private void DescribeGroups(KafkaWire wire, Principal principal)
    {
        wire.Put(wire.Version == 0 ? [] : KafkaWire.BytesOf(NoThrottle));
        wire.Each(() =>
        {
            var name = wire.Text();
            var group = Groups.GetValueOrDefault(name) is { IsNewProtocol: false, IsShare: false } classic ? classic : null;
            byte[] assignment = group?.Assigned is { } topic ? [.. new object[] { (short)3, 1, topic, 1, 0, -1 }.SelectMany(KafkaWire.BytesOf)] : [];
            wire.Put(
                principal.OnGroup(name, AclOperation.Describe), name, group is null ? "Dead" : group.Members > 0 ? "Stable" : "Empty",
                group is null or { IsSimple: true } ? "" : "consumer", "range");
            wire.PutEach([.. Enumerable.Range(0, group?.Members ?? 0)], member =>
                wire.Put($"m{member}", "client", "/127.0.0.1", 0, assignment.Length, assignment));
            wire.Put(wire.Version == 0 ? [] : KafkaWire.BytesOf(principal.Operations(Principal.ResourceOf(name))));
        });
    }

    private void DescribeNewGroups(KafkaWire wire, Principal principal)
    {
        var count = wire.Take(2)[1];
        wire.Put(NoTags, NoThrottle, count);
        for (var i = 1; i < count; i++)
        {
            var name = wire.CompactText();
            var group = Groups.GetValueOrDefault(name) is { IsNewProtocol: true } found ? found : null;
            var (members, client, host) = (group?.Members ?? 0, KafkaWire.Compact("client"), KafkaWire.Compact("/127.0.0.1"));
            wire.Put(group is null ? ErrorCode.GroupIdNotFound : None, (byte)0, KafkaWire.Compact(name), KafkaWire.Compact(members > 0 ? "Stable" : "Empty"));
            wire.Put(1, 1, KafkaWire.Compact("uniform"), (byte)(members + 1));
            for (var member = 0; member < members; member++)
            {
                // The id, instance, rack, epoch, client, host, subscription, regex, assignment and target assignment.
                wire.Put(KafkaWire.Compact($"m{member}"), (byte)0, (byte)0, 1, client, host);
                wire.Put(EmptyArray, (byte)0, EmptyArray, NoTags, EmptyArray, NoTags, NoTags);
            }

            wire.Put(principal.Operations(Principal.ResourceOf(name)), NoTags);
        }

        wire.Put(NoTags);
    }

    private void DeleteRecords(KafkaWire wire, Principal principal)
    {
        wire.Put(NoThrottle);
        wire.EachPartition((topic, partition) =>
        {
            var (log, before, error) = (_topics[topic].Partitions[partition], wire.Int64(), principal.OnTopic(AclOperation.Delete));
            wire.Put(log.Start = error == None ? before : log.Start, error);
        });
    }
}
