using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Gateway.Backends.SchemaRegistry;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Composes the capabilities of an attached Kafka.</summary>
internal sealed class KafkaBackend(KafkaSupervisor supervisor) : IBackend
{
    public string Kind => ConnectionString.Kafka;

    public AttachedSystem Open(ConnectionString address, Budget budget)
    {
        var kafka = new KafkaClient(address, budget, supervisor);
        var topics = new KafkaTopics(kafka);
        var brokers = new BrokerPoller(kafka);
        var replicas = new ReplicaPoller(kafka, brokers);
        var log = new KafkaRecordLog(kafka, topics, replicas);
        var groups = new KafkaGroups(kafka);
        var checks = new KafkaChecks(kafka, topics);
        var poller = new GroupPoller(kafka, groups, brokers, address.List("groups"));
        var logs = new LogPoller(kafka, topics, brokers);
        var monitor = new KafkaMonitor(
            topics, brokers, replicas, poller, logs, new(topics, groups, logs), new(kafka, brokers));
        var readers = new TopicGroups(groups, monitor);
        var streams = new StreamsApplications(topics, groups, readers);
        var deletions = new KafkaDeletions(kafka, topics, checks, readers, log, monitor, streams);

        var decoder = IRecordDecoder.None;
        RegistrySubjects? subjects = null;
        TopicLookups? lookups = null;
        if (address.Registry is not null)
        {
            // The cache's clock also limits its requests to the registry.
            var registry = new RegistryClient(address);
            var schemas = new SchemaCache(
                registry.LoadAsync, RealTime.Clock, budget.Stopping) { Deadlines = budget.Deadlines };
            decoder = new RegistryDecoder(schemas);
            subjects = new RegistrySubjects(registry, schemas, budget.Stopping);
            lookups = new TopicLookups(subjects, decoder, topics.SampleAsync) { Deadlines = budget.Deadlines };
        }

        return new(
            monitor,
            new KafkaCatalog(kafka, topics, groups),
            new KafkaInspector(topics, log, decoder),
            decoder,
            subjects,
            lookups,
            new KafkaActions(
                kafka, checks, log, new(kafka, budget, topics, groups, checks, log, decoder, lookups),
                new(kafka, topics, new(topics, readers, budget.Time), deletions, replicas, streams),
                new(kafka, topics, groups, checks, log, poller), lookups),
            log,
            kafka);
    }
}
