using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Etcd;

/// <summary>Composes the capabilities of an attached etcd.</summary>
internal sealed class EtcdBackend : IBackend
{
    public string Kind => ConnectionString.Etcd;

    public AttachedSystem Open(ConnectionString address, Budget budget)
    {
        var etcd = new EtcdConnection(address) { Extension = () => DeadlineExtension.Current };
        return new(new EtcdMonitor(address, etcd, budget), new EtcdKeyBrowser(etcd, budget), etcd);
    }
}
