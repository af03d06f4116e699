using Etcdserverpb;

namespace Quorate.Engines.Connections;

/// <summary>A member of an etcd cluster.</summary>
/// <param name="Host">The client address that the member advertises.</param>
/// <param name="Status">Null if the member did not respond or denied the request.</param>
/// <param name="IsStatusDenied">Whether the member responded, but denied the Status request.</param>
public sealed record EtcdMember(Member Member, string Host, StatusResponse? Status, bool IsStatusDenied)
{
    public const string StatusDenied =
        "etcd denies the Status request, which needs the root role in some versions. The leader, member lag, database size and alarms are unknown.";

    public bool IsReachable => Status is not null || IsStatusDenied;
}
