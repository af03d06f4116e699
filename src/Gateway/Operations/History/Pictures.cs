using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Regions;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Archive;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;
using Quorate.Server.Platform.Stored;

namespace Quorate.Gateway.Operations.History;

/// <summary>
/// Topology, locks, queues and open conflicts minute by minute: a whole picture each hour, so that a lost minute costs no more, then what changed.
/// Each gateway has a chain of its own, and begins it anew early when
/// the changes have outgrown the picture, so that drawing a minute never reads much.
/// </summary>
internal sealed class Pictures(string region, string gateway)
{
    private const int MaxItems = 20_000;
    private const long MaxChainBytes = 4 << 20;
    private const string Cluster = "topology";

    private static readonly TimeSpan LongestAge = TimeSpan.FromMinutes(2);

    private Dictionary<string, string> _before = [];
    private DateTimeOffset _begunAt;
    private long _chainBytes;
    private int _place;

    /// <returns>Null when no gateway has an unbroken chain up to that minute.</returns>
    public static async Task<PastView?> DrawAsync(ArchiveDatabase database, string region, DateTimeOffset moment, Rights rights, CancellationToken cancel)
    {
        var to = moment.ToUnixTimeMilliseconds();
        var from = to - (long)LongestAge.TotalMilliseconds;
        var candidates = new RecordQuery(RecordKinds.Picture, region, from, to) { NewestFirst = true, Limit = 4 };
        foreach (var newest in await database.RecordsAsync(candidates, cancel))
        {
            var last = newest.Read<Frame>();
            var chain = await database.RecordsAsync(new(RecordKinds.Picture, region, last.BegunAt, newest.At) { Keys = [newest.Key] }, cancel);
            if (chain.Count != last.Place + 1)
            {
                continue;
            }

            var things = new SortedDictionary<string, JsonElement?>(StringComparer.Ordinal);
            foreach (var (name, thing) in chain.SelectMany(row => row.Read<Frame>().Things))
            {
                things[name] = thing;
            }

            return new PastView(
                At: DateTimeOffset.FromUnixTimeMilliseconds(newest.At),
                Topology: All<Topology>(Cluster).Single(),
                Locks: [.. All<PastLock>("lock/").Where(each => rights.Reads(AccessAreas.Locks, each.Name))],
                Queues: [.. All<PastQueue>("queue/").Where(each => rights.Reads(AccessAreas.Queues, each.Name))],
                Conflicts: [.. All<PastConflict>("conflict/").Where(each => rights.AllowsDocument(AccessLevels.Read, each.Collection, each.Key))],
                Truncated: last.Truncated)
            {
                JobQueues = [.. All<PastJobQueue>("jobs/").Where(each => rights.ReadsIn(each.System, each.Name))],
            };

            IEnumerable<T> All<T>(string prefix) =>
                things.Where(pair => pair.Value is not null && pair.Key.StartsWith(prefix, StringComparison.Ordinal)).Select(pair => pair.Value!.Value.Deserialize<T>(StoredJson.Lenient)!);
        }

        return null;
    }

    public RecordRow Take(ClusterClient cluster, IEnumerable<SystemPicture> systems, Topology topology, DateTimeOffset now)
    {
        var locks = cluster.Peek(state => state.Locks.Range("").Take(MaxItems).ToList());
        var conflicts = cluster.Peek(state => state.Regions.Conflicts.All().Where(conflict => conflict.Status == ConflictStatus.Open).Take(MaxItems).ToList());
        var queues = cluster.Peek(state => state.Queues.Range("").Take(MaxItems)
            .Select(queue => new PastQueue(queue.Name, queue.Ready, queue.CountOf(MessageState.InFlight), queue.CountOf(MessageState.Delayed), queue.Dead)).ToList());
        var jobs = systems.SelectMany(JobQueuesOf).Take(MaxItems).ToList();
        IEnumerable<(string Name, object Thing)> all =
        [
            (Cluster, topology),
            .. locks.Select(each => ($"lock/{each.Name}", new PastLock(each.Name, [.. each.Holds.Select(hold => hold.Owner)], [.. each.Waits.Select(wait => wait.Owner)], each.NewestToken))),
            .. queues.Select(each => ($"queue/{each.Name}", each)),
            .. jobs.Select(each => ($"jobs/{each.System}/{each.Name}", each)),
            .. conflicts.Select(
                each => ($"conflict/{each.Id}", new PastConflict(each.Id, each.Collection, each.Key, each.Writers))),
        ];
        var things = all.ToDictionary(each => each.Name, each => JsonSerializer.Serialize(each.Thing, StoredJson.Lenient));
        if (now.UtcTicks / TimeSpan.TicksPerHour != _begunAt.UtcTicks / TimeSpan.TicksPerHour || _chainBytes > MaxChainBytes)
        {
            (_before, _begunAt, _chainBytes, _place) = ([], now, 0, 0);
        }

        var changed = things.Keys.Union(_before.Keys).Where(name => things.GetValueOrDefault(name) != _before.GetValueOrDefault(name))
            .ToDictionary(name => name, name => things.TryGetValue(name, out var json) ? JsonElement.Parse(json) : (JsonElement?)null);
        var isTruncated = new[] { locks.Count, queues.Count, jobs.Count, conflicts.Count }.Contains(MaxItems);
        var row = RecordRow.Of(RecordKinds.Picture, region, now, gateway, new Frame(_begunAt.ToUnixTimeMilliseconds(), _place, changed, isTruncated));
        (_before, _chainBytes) = (things, _place++ == 0 ? 0 : _chainBytes + row.Body.Length);
        return row;
    }

    /// <summary>The values of an earlier poll are not recorded as current.</summary>
    private static IEnumerable<PastJobQueue> JobQueuesOf(SystemPicture system) =>
        from row in system.Rows[SystemFacets.Queues].Cast<SystemQueue>().Where(row => row.Jobs is not null).DistinctBy(row => row.Name)
        let jobs = SystemMeter.Responds(system.View) && row.State != SystemStates.Unknown ? row.Jobs : null
        select new PastJobQueue(row.System, row.Name, jobs?.Ready, jobs?.Active, jobs?.Delayed, jobs?.Failed, jobs?.IsPaused, jobs?.Workers);

    /// <param name="BegunAt">When the whole picture was taken that this one follows.</param>
    /// <param name="Place">0 for that picture itself.</param>
    /// <param name="Things">Null for what is gone.</param>
    internal sealed record Frame(long BegunAt, int Place, Dictionary<string, JsonElement?> Things, bool Truncated);
}
