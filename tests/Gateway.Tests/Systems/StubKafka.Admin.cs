using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The requests that administer topics and groups. AlterConfigs is left out, because it would reset the settings that it omits.</summary>
internal sealed partial class StubKafka
{
    /// <summary>A setting that the stub marks as sensitive. Unlike Kafka, it still sends the value.</summary>
    public const string SensitiveSetting = "tiered.password";

    private const int Brokers = 3;

    private void CreateTopics(KafkaWire wire, Principal principal)
    {
        wire.Put(NoThrottle);
        wire.Each(() =>
        {
            var (name, partitions, replicas, _) = (wire.Text(), wire.Int32(), wire.Int16(), wire.Int32());
            var settings = wire.Items(() => (wire.Text(), wire.Text()))!.ToDictionary();
            var error = principal.OnTopic(AclOperation.Create) is not None and var denied ? denied
                : _topics.ContainsKey(name) ? ErrorCode.TopicAlreadyExists
                : replicas > Brokers ? ErrorCode.InvalidReplicationFactor
                : settings.Keys.Intersect(Forbidden).Any() ? ErrorCode.PolicyViolation
                : None;
            wire.Put(name, error, NullText);
            if (error == None && !wire.ValidateOnly)
            {
                Create(name, Math.Max(partitions, 1)).Settings = settings;
            }
        });
    }

    private void CreatePartitions(KafkaWire wire, Principal principal)
    {
        wire.Put(NoThrottle);
        wire.Each(() =>
        {
            var (name, total, _, error) = (wire.Text(), wire.Int32(), wire.Int32(), principal.OnTopic(AclOperation.Alter));
            wire.Put(name, error, NullText);
            if (error == None && !wire.ValidateOnly)
            {
                _topics[name].Partitions = [.. _topics[name].Partitions, .. new Topic(total - _topics[name].Partitions.Length).Partitions];
            }
        });
    }

    private void DescribeConfigs(KafkaWire wire, Principal principal)
    {
        wire.Put(NoThrottle);
        wire.Each(() =>
        {
            var (type, name, _) = (wire.Take(1), wire.Text(), wire.Items(wire.Text));
            wire.Put(principal.OnTopic(AclOperation.DescribeConfigs), NullText, type, name);
            if (type[0] == (byte)ResourceType.Broker)
            {
                wire.Put(1, "log.retention.hours", "168", (byte)0, (byte)ConfigSource.DefaultConfig, (byte)0, 0);
                return;
            }

            wire.PutEach([.. _topics[name].Settings.UnionBy(Defaults, setting => setting.Key)], setting =>
            {
                // The name, value, read-only flag, source, sensitive flag and synonyms.
                var source = _topics[name].Settings.ContainsKey(setting.Key) ? ConfigSource.DynamicTopicConfig : ConfigSource.StaticBrokerConfig;
                wire.Put(
                    setting.Key, setting.Value, (byte)0, (byte)source, (byte)(setting.Key == SensitiveSetting ? 1 : 0));

                // Kafka 4.3.1 has no synonym for a duration that the broker sets in hours.
                wire.PutEach(
                    [.. Defaults.Where(each => each.Key == setting.Key && each.Key != "retention.ms")],
                    each => wire.Put($"log.{each.Key}", each.Value, (byte)ConfigSource.StaticBrokerConfig));
            });
        });
    }

    private void IncrementalAlterConfigs(KafkaWire wire, Principal principal)
    {
        wire.Put(NoThrottle);
        wire.Each(() =>
        {
            var (type, name, changes) = (wire.Take(1), wire.Text(), wire.Items(() => (Name: wire.Text(), Operation: wire.Take(1)[0], Value: wire.Text()))!);
            var error = changes.Exists(each => !each.Name.Contains('.')) ? ErrorCode.InvalidConfig
                : principal.OnTopic(AclOperation.AlterConfigs);
            wire.Put(error, NullText, type, name);
            if (error == None && !wire.ValidateOnly)
            {
                foreach (var change in changes)
                {
                    _topics[name].Settings[change.Name] = change.Value;
                    if (change.Operation == (byte)AlterConfigOpType.Delete)
                    {
                        _topics[name].Settings.Remove(change.Name);
                    }
                }
            }
        });
    }

    private void DeleteTopics(KafkaWire wire, Principal principal)
    {
        wire.Put(NoThrottle);
        wire.Each(() =>
        {
            var name = wire.Text();
            var error = principal.OnTopic(AclOperation.Delete);
            wire.Put(name, error);
            if (error != None)
            {
                return;
            }

            _topics.TryRemove(name, out _);
            foreach (var key in Commits.Keys.Where(key => key.Topic == name))
            {
                Commits.TryRemove(key, out _);
            }
        });
    }

    private void DescribeAcls(KafkaWire wire, Principal principal)
    {
        wire.Put(NoThrottle, None, NullText);
        wire.PutEach(ListedAcls, acl => wire.Put(
            (byte)ResourceType.Topic, acl.Prefix, (byte)ResourcePatternType.Prefixed, 1,
            acl.Principal, "*", (byte)acl.Operation, (byte)acl.Type));
    }

    private void DeleteOffsets(KafkaWire wire, Principal principal)
    {
        var group = wire.Text();
        var denial = principal.OnGroup(group, AclOperation.Delete);
        wire.Put(denial, NoThrottle);
        wire.EachPartition((topic, partition) =>
        {
            var error = Groups.GetValueOrDefault(group)?.Assigned == topic ? ErrorCode.GroupSubscribedToTopic : denial;
            wire.Put(error);
            if (error == None)
            {
                Commits.TryRemove((group, topic, partition), out _);
            }
        });
    }

    private void DeleteGroups(KafkaWire wire, Principal principal)
    {
        wire.Put(NoThrottle);
        wire.Each(() =>
        {
            var name = wire.Text();
            var error = principal.OnGroup(name, AclOperation.Delete) is not None and var denied ? denied
                : Groups.GetValueOrDefault(name) switch { null => ErrorCode.GroupIdNotFound, { Members: > 0 } => ErrorCode.NonEmptyGroup, _ => None };
            wire.Put(name, error);
            if (error == None)
            {
                Groups.TryRemove(name, out _);
                Commits.Keys.Where(key => key.Group == name).ToList().ForEach(key => Commits.TryRemove(key, out _));
            }
        });
    }
}
