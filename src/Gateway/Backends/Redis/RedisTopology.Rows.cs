using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>The rows of the servers, their groups and their replicas.</summary>
internal sealed partial class RedisTopology
{
    private static bool IsInSync(RedisNode replica) => replica.IsLinked || replica.ReportedOffset is not null;

    /// <param name="isMajorityLed">Whether most groups have a primary, which is all that a RedLock needs.</param>
    private static void AddGroup(Reading reading, IGrouping<string?, RedisNode> group, bool isMajorityLed)
    {
        // A restarted former primary claims its role until Sentinel reconfigures it.
        var primary = group.Where(server => server is { IsUp: true, Role: "primary" })
            .MaxBy(server => (server.SaidPrimary == server.Address, server.Number("connected_slaves")));
        var kind = group.Any(server => server.Watched is not null) ? "sentinel" : group.Any(server => server.IsCluster) ? "shard" : "replication";
        string[] inSync = [.. group.Where(server => server == primary || IsInSync(server)).Select(server => server.Address)];
        var why = primary?.Rejection?.Why;

        // A linked replica proves that its primary runs.
        if (primary is null && !group.Any(server => server.IsLinked) && (kind != "replication" || !isMajorityLed))
        {
            why = $"The primary of '{group.Key}' is down, unless only the gateway cannot reach it.";
        }

        var leader = SystemLeader.Of(group.Key!, kind, primary?.Address, inSync, group.Count(), primary?.Epoch) with
        {
            RejectsWrites = why,
            Cause = primary?.Rejection?.Cause,
        };
        var isSyncUnknown = primary is { HasInfo: false } && leader.State == SystemStates.UnderReplicated
            && group.All(server => server.IsUp || server.IsDenied);
        reading.Rows.Add(isSyncUnknown ? Reading.AsUnknown(leader) : leader);
        foreach (var replica in group.Where(server => server.Role == "replica"))
        {
            var isDown = replica.State == SystemStates.Unreachable;
            PartitionObservation[] parts = [];
            if (primary?.Number("master_repl_offset") is { } end)
            {
                parts = [new(0, replica.Offset ?? 0, end)];
            }

            reading.Readers.Add(new(replica.Address, "replica", group.Key!, "bytes", IsInSync(replica) ? 1 : 0, parts)
            {
                IsUnread = parts is [] && !isDown,
                IsDown = isDown,
            });
        }
    }

    private SystemMember MemberOf(RedisNode server) =>
        new(server.Address, server.Role, server.State, server.Address, GroupOf(server), server.Version, server.Number("used_memory"))
        {
            RejectsWrites = server.Rejection?.Why,
            Cause = server.Rejection?.Cause,
            EvictedKeys = server is { IsUp: true, Writes.Evictions: > 0 and var evicted } ? evicted : null,
            Caveats = server.ReportedOffset is null ? null : [SystemCaveats.ReportedByPrimary],
            Links = LinksOf(server),
        };

    /// <summary>Only a replica that responds, or its primary, shows the state of their link.</summary>
    private Dictionary<string, string>? LinksOf(RedisNode server)
    {
        if (server.Primary is not { } primary)
        {
            return null;
        }

        if (IsInSync(server) || (server.IsUp && server["master_link_status"] == "up"))
        {
            return new() { [primary] = LinkStates.Up };
        }

        var witness = server.IsUp ? server : _servers.GetValueOrDefault(primary);
        return witness is { IsUp: true, HasInfo: true, Blocked: null } ? new() { [primary] = LinkStates.Down } : null;
    }
}
