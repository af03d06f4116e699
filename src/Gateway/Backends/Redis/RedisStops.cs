namespace Quorate.Gateway.Backends.Redis;

/// <summary>Derives the effect of stopping each server or sentinel from the last poll.</summary>
internal sealed class RedisStops(List<RedisNode> servers)
{
    private const string GoodReplicas = "min_slaves_good_slaves";

    private readonly List<RedisNode> _primaries = servers.FindAll(server => server is { IsUp: true, Role: "primary" });

    public IEnumerable<SystemMember> AddTo(Func<RedisNode, SystemMember> rowOf)
    {
        var hasRivals = _primaries.Exists(one => _primaries.Exists(other => other != one && one.Rivals(other)));
        var effects = servers.Where(server => server.State != SystemStates.Unreachable && !hasRivals)
            .ToDictionary(server => server, EffectOf);
        var tolerance = ToleranceOf([.. effects.Values]);
        return servers.Select(server => rowOf(server) with
        {
            IfStopped = effects.GetValueOrDefault(server) is { } effect ? new(effect) : null,
            FaultTolerance = tolerance,
        });
    }

    private static bool IsWritable(RedisNode primary) =>
        primary is { HasInfo: true, Rejection: null } && (!primary.IsCluster || primary.Slots is not []);

    private static bool IsCandidate(RedisNode replica, RedisNode primary) => replica.IsLinked
        && (primary.IsCluster ? replica.MayFailOver : replica.Watched is not null && replica["slave_priority"] != "0");

    private int? ToleranceOf(List<string?> effects)
    {
        if (effects.Contains(StopEffects.WritesStop) || effects.Contains(StopEffects.ShardDown))
        {
            return 0;
        }

        if (effects is [] || effects.Contains(null) || effects.Contains(StopEffects.NeedsPromotion))
        {
            return null;
        }

        // In the worst case, a primary fails after all of its replicas, or after the voters that a failover needs.
        return _primaries.Min(primary => (int?)Math.Min(Candidates(primary), SpareVoters(primary) + 1));
    }

    private string? EffectOf(RedisNode server) => server.Role switch
    {
        "primary" when IsWritable(server) => OfPrimary(server),
        "replica" => OfReplica(server),
        "sentinel" => OfSentinel(server),
        _ => null,
    };

    private string? OfPrimary(RedisNode primary)
    {
        var replicas = ReplicasOf(primary);
        var hasReplica = primary.Replicas.Any() || replicas.Exists(replica => replica.IsUp);

        // Without a majority of its primaries, a cluster rejects writes to every shard.
        if (primary.IsCluster && SpareVoters(primary) < 0)
        {
            return StopEffects.WritesStop;
        }

        if (!hasReplica)
        {
            return _primaries.Count > 1 ? StopEffects.ShardDown : StopEffects.WritesStop;
        }

        if (Candidates(primary) == 0 || SpareVoters(primary) < 0)
        {
            return StopEffects.NeedsPromotion;
        }

        // INFO shows that min-replicas-to-write is set, but not its value.
        if (replicas.Exists(replica => replica[GoodReplicas] is not null))
        {
            return replicas.Count == 1 ? StopEffects.WritesStop : null;
        }

        return StopEffects.Failover;
    }

    private string? OfReplica(RedisNode replica)
    {
        if (_primaries.Find(each => ReplicasOf(each).Contains(replica)) is not { } primary || !IsWritable(primary))
        {
            return null;
        }

        var isLastCandidate = IsCandidate(replica, primary) && Candidates(primary) == 1;
        return primary.Number(GoodReplicas) switch
        {
            null when isLastCandidate => StopEffects.NoFailover,
            null => StopEffects.WritesContinue,
            1 when replica.IsLinked && primary.Replicas.Count() == 1 => StopEffects.WritesStop,
            _ => null,
        };
    }

    private string? OfSentinel(RedisNode sentinel)
    {
        var watched = _primaries.FindAll(primary => sentinel.Quorums.ContainsKey(primary.Watched ?? ""));
        if (watched is [] || watched.Count < sentinel.Quorums.Count || !watched.TrueForAll(IsWritable))
        {
            return null;
        }

        var endangered = watched.FindAll(primary => SpareVoters(primary) <= 0);
        if (endangered is [])
        {
            return StopEffects.WritesContinue;
        }

        // Only the sentinels of the connection string are polled. Others may be running.
        var polled = servers.Count(server => server.Role == "sentinel");
        var areAllPolled = endangered.Exists(primary => sentinel.Quorums[primary.Watched!].Known <= polled);
        return areAllPolled ? StopEffects.NoFailover : null;
    }

    private List<RedisNode> ReplicasOf(RedisNode primary) => servers.FindAll(server =>
        server.Primary == primary.Address
        || (server.IsLinked && primary.Replicas.Any(listed => listed.Address == server.Address)));

    private int Candidates(RedisNode primary) => ReplicasOf(primary).Count(replica => IsCandidate(replica, primary));

    /// <summary>The voters that are known to run, beyond those that the failover of a primary needs.</summary>
    private int SpareVoters(RedisNode primary)
    {
        if (primary.IsCluster)
        {
            var owners = servers.FindAll(server => server.Slots is not []);
            return owners.Count(owner => owner.IsUp && owner != primary) - ((owners.Count / 2) + 1);
        }

        var name = primary.Watched ?? "";
        var views = servers.Where(each => each.IsUp && each["sentinel_tilt"] != "1" && each.Quorums.ContainsKey(name))
            .Select(sentinel => sentinel.Quorums[name]).ToList();
        if (views is [])
        {
            return -1;
        }

        // Sentinel needs its quorum to detect a failure, and a majority of all sentinels to act on it.
        return views.Min(view => Math.Min(views.Count, view.Known) - Math.Max(view.Quorum, (view.Known / 2) + 1));
    }
}
