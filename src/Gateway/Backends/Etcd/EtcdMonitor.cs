using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Etcd;

/// <summary>An etcd. Its locks are keys <c>name/lease</c> under the prefixes of the option <c>locks</c>: the oldest of a name holds, the others wait.</summary>
internal sealed class EtcdMonitor(ConnectionString address, EtcdConnection connection, Budget budget) : ISystemMonitor
{
    private const int MaxKeys = 10_000;
    private const int LeasesPerReading = 200;

    private readonly Dictionary<string, List<KeyValue>> _keys = [];
    private readonly PatroniClusters _patroni = new(address, connection, budget);
    private readonly EtcdProgress _progress = new();
    private Dictionary<string, DateTimeOffset?> _ends = [];
    private string _lastLease = "";

    public async Task ReadAsync(Reading reading)
    {
        var members = await budget.AskAsync("MemberList, Status", connection.MembersAsync, commands: 1 + address.Hosts.Count);
        var leader = members.Where(each => each.Status?.Leader == each.Member.ID).MaxBy(each => each.Status!.RaftTerm);
        var alarms = members.SelectMany(each => each.Status?.Errors ?? []).Select(alarm => alarm.Trim()).Distinct().ToList();

        var clusterIds = members.Select(each => each.Status?.Header?.ClusterId).OfType<ulong>();
        reading.ServerIds.AddRange(clusterIds.Take(1).Select(id => $"{id:x}"));

        // One member without space makes the whole cluster reject writes.
        var isFull = alarms.Exists(alarm => alarm.Contains("NOSPACE"));
        var isWritable = leader is not null && alarms is [] && !Array.Exists(members, each => each.IsStatusDenied);
        var conditions = _progress.Observe(members, leader, reading.At);
        var voting = Array.FindAll(
            members, each => !each.Member.IsLearner && each.Status?.Leader == leader?.Member.ID && KeepsUp(each));
        var spare = voting.Length - ((members.Count(each => !each.Member.IsLearner) / 2) + 1);
        var isProven = isWritable && spare >= 0;
        foreach (var each in members)
        {
            var (name, status) = (NameOf(each.Member), each.Status);
            var own = alarms.FindAll(alarm => alarm.Contains($"memberID:{each.Member.ID} "));
            var role = each.Member.IsLearner ? NodeRoles.Learner : each == leader ? NodeRoles.Leader : each.IsStatusDenied ? "unknown" : NodeRoles.Follower;
            var state = NodeConditions.StateOf(conditions[each] ?? NodeConditions.Healthy);
            if (each.IsReachable && own.Exists(alarm => alarm.Contains("NOSPACE")))
            {
                state = SystemStates.Full;
            }

            reading.Rows.Add(new SystemMember(name, role, state, each.Host, null, status?.Version, status?.DbSize)
            {
                RejectsWrites = state == SystemStates.Full ? $"{name} is out of space (NOSPACE)." : null,
                Cause = state == SystemStates.Full ? SystemCauses.NoSpace : null,
                IfStopped = isProven && each.IsReachable ? IfStopped(voting.Contains(each), each == leader, spare) : null,
                FaultTolerance = isProven ? spare : null,
            });
            reading.Rows.AddRange(own.Where(alarm => alarm.Contains("CORRUPT"))
                .Select(alarm => new SystemConflict(name, "corrupt_member", SystemStates.Conflict, [alarm])));
            if (status is not null && leader?.Status is { } ahead && each != leader)
            {
                reading.Readers.Add(new(name, role, "log", "records", 1, [new(0, (long)status.RaftAppliedIndex, (long)ahead.RaftIndex)]));
            }
            else if (each != leader && !each.IsStatusDenied)
            {
                // Without a row, an alert on the member's lag would end.
                reading.Readers.Add(new(name, role, "log", "records", null, []) { IsUnread = true });
            }
        }

        var voters = Array.FindAll(members, each => !each.Member.IsLearner);
        string[] inSync =
            [.. voters.Where(each => each.Status?.Leader > 0 && KeepsUp(each)).Select(each => NameOf(each.Member))];
        var log = SystemLeader.Of("log", "raft", leader?.Member.Name, inSync, voters.Length, (long?)leader?.Status?.RaftTerm);
        if (inSync is [])
        {
            log = log with { RejectsWrites = "No voter that the gateway can reach has a leader." };
        }

        var isDenied = Array.Exists(members, each => each.IsStatusDenied);
        var full = log with { State = SystemStates.Full, RejectsWrites = "A member is out of space (NOSPACE).", Cause = SystemCauses.NoSpace };
        var unread = log with { State = SystemStates.Unknown, RejectsWrites = null };
        if (isDenied && 2 * voters.Count(each => each.IsReachable) <= voters.Length && !await HasQuorumAsync())
        {
            unread = log with { RejectsWrites = "Too few voters respond, and a read that needs a quorum fails." };
        }

        reading.Rows.Add(isDenied ? unread : isFull && leader is not null ? full : log);
        reading.Gaps.UnionWith(isDenied ? [new("Status", EtcdMember.StatusDenied, IsDenied: true)] : []);
        await ReadLocksAsync(reading);

        bool KeepsUp(EtcdMember member) => conditions[member] == NodeConditions.Healthy;
    }

    /// <summary>etcd confirms its quorum before it checks a permission, so a denial proves the quorum too.</summary>
    private async Task<bool> HasQuorumAsync()
    {
        var attempt = new Reading(default);
        var range = new RangeRequest { Key = ByteString.CopyFromUtf8("health"), CountOnly = true };
        await attempt.OrGapAsync(budget.AskAsync("Linearizable read", cancel => connection.RangeAsync(range, cancel)));
        return attempt.Gaps.All(gap => gap.IsDenied);
    }

    /// <param name="spare">The voters that follow the leader, beyond a majority.</param>
    private static StopImpact IfStopped(bool isVoting, bool isLeader, int spare)
    {
        if (isVoting && spare == 0)
        {
            return new(StopEffects.WritesStop);
        }

        return isLeader ? new(StopEffects.Election) { NeedsUnmeasuredLinks = true } : new(StopEffects.WritesContinue);
    }

    private static string NameOf(Member member) => member.Name.Length > 0 ? member.Name : $"{member.ID:x}";

    private async Task ReadLocksAsync(Reading reading)
    {
        var (unreadable, names, entries) = (new List<string>(), new List<string>(), address.List("locks", "lock", "/lock"));
        foreach (var prefix in entries.Select(KeyPatterns.PrefixOf).Distinct())
        {
            // A range that begins and ends with a zero byte covers all keys.
            var bounds = prefix == "" ? new() { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) } : EtcdConnection.Prefix(prefix);
            var range = new RangeRequest(bounds) { Limit = MaxKeys, Serializable = true };
            var found = await reading.OrGapAsync(budget.AskAsync(new("Range", Prefix: prefix), cancel => connection.RangeAsync(range, cancel)));
            _keys[prefix] = found?.Kvs.Where(key => key.Lease != 0).ToList() ?? _keys.GetValueOrDefault(prefix, []);
            names.AddRange(found?.Kvs.Select(key => key.Key.ToStringUtf8()) ?? []);
            unreadable.AddRange(found is null ? [prefix] : []);
            reading.Gaps.UnionWith(found is { More: true } ? [new($"Range {prefix}", $"Only the first {MaxKeys} keys are read.")] : []);
        }

        await _patroni.ReadAsync(names, reading);
        var patterns = new KeyPatterns(entries);
        var locks = _keys.Values.SelectMany(keys => keys).DistinctBy(key => key.Key)
            .Where(key => key.Key.ToStringUtf8() is var name && (patterns.Matches(name) || patterns.Matches(LockOf(key))) && !_patroni.Owns(name))
            .OrderBy(key => key.CreateRevision).ToLookup(LockOf);
        _ends = locks.ToDictionary(each => each.Key, each => _ends.GetValueOrDefault(each.Key));
        foreach (var some in Budget.InTurn(_ends.Keys.Order(StringComparer.Ordinal), LeasesPerReading, ref _lastLease).Chunk(20))
        {
            var leases = await reading.OrGapAsync(budget.AskAsync(
                "LeaseTimeToLive",
                cancel => Task.WhenAll(some.Select(name => connection.AskAsync((etcd, call) => new Lease.LeaseClient(etcd)
                    .LeaseTimeToLiveAsync(new() { ID = locks[name].First().Lease }, call), cancel))),
                some.Length));
            foreach (var (name, lease) in some.Zip(leases ?? []))
            {
                _ends[name] = reading.At.AddSeconds(lease.TTL);
            }
        }

        var unread = _ends.Count(end => end.Value is null);
        reading.GapIf(unread > 0, SystemFacets.Locks, $"The expiry of {unread} of {_ends.Count} locks has not been read.");
        reading.Rows.AddRange(locks.Select(RowOf)
            .Select(row => unreadable.Exists(prefix => $"{row.Name}/".StartsWith(prefix, StringComparison.Ordinal)) ? Reading.AsUnknown(row) : row));

        SystemLock RowOf(IGrouping<string, KeyValue> keys)
        {
            var row = SystemLock.Of(keys.Key, "lease", [HolderOf(keys.First())], keys.Count() - 1, _ends[keys.Key]);
            return row with { FirstWaiter = keys.Skip(1).Select(HolderOf).FirstOrDefault() };
        }

        static string LockOf(KeyValue key) =>
            key.Key.ToStringUtf8() is var name && name.EndsWith($"/{key.Lease:x}", StringComparison.Ordinal) ? name[..name.LastIndexOf('/')] : name;

        static string HolderOf(KeyValue key) => key.Value.Length is > 0 and <= Names.MaxBytes ? key.Value.ToStringUtf8() : $"lease {key.Lease:x}";
    }
}
