using Quorate.Engines.Connections;
using Quorate.Logs.Connections;
using Quorate.Logs.Logs;

namespace Quorate.Engines.Logs;

/// <summary><see cref="LogDrivers"/> loads this type by its name.</summary>
internal sealed class EngineDrivers : LogDrivers
{
    public override ILogEngine Open(ConnectionString address) => address.Kind == ConnectionString.Etcd ? new EtcdEngine(address) : new KafkaEngine(address);

    public override (ICommandLog Log, IDisposable Connection) OpenTopic(ConnectionString address)
    {
        var kafka = new KafkaConnection(address, createsTopics: true);
        return (new KafkaLog(kafka, address.Path!), kafka);
    }
}
