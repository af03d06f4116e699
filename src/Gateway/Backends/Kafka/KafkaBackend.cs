using Quorate.Engines.Connections;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Kafka;

/// <summary>Composes the capabilities of an attached Kafka.</summary>
internal sealed class KafkaBackend : IBackend
{
    public string Kind => ConnectionString.Kafka;

    public IReadOnlyList<string> Allowable => KafkaSystem.Actions;

    public AttachedSystem Open(ConnectionString address, Budget budget) => new(new KafkaSystem(address, budget));
}
