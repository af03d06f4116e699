using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs.Celery;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>What can really go wrong in a <see cref="SimulatedDay"/>.</summary>
internal enum RealFault
{
    JobFails,
    WorkersDie,
    GroupLeaves,
    SlowCommitterHangs,
    AssignedConsumerStops,
    NodeCrashes,
    NodeDoesNotReturn,
    QuorumIsLost,
    RedisIsUnreachable,
    RedisIsFull,
    RedisIsFullAndBusy,
    BrokerStaysDown,
}

/// <summary>
/// A day of routine work in Quorate, a Redis and a Kafka. No console is open, so the gateway polls at its slowest pace. The
/// readings pass through the gateway's own trackers.
/// </summary>
internal sealed class SimulatedDay
{
    public const int Seconds = 24 * 3600;

    private const int BatchAt = 2 * 3600;

    /// <summary>The day begins amid a backlog of this many seconds.</summary>
    private const int Backlog = 3 * 3600;

    private readonly SimulatedStore _store = new();
    private readonly SlowStreamGroup[] _streamGroups;
    private readonly int[] _edits;
    private readonly DateTimeOffset _midnight;
    private readonly SimulatedPast _past;
    private readonly Group[] _groups;
    private readonly Period[] _deploys, _nodes, _brokers, _replica, _failover, _retries;
    private int _second;
    private long _mail;
    private int _oldestMail;

    public SimulatedDay(DateTimeOffset midnight, Random random)
    {
        _midnight = midnight;
        _past = new(midnight);
        _deploys = [.. Enumerable.Range(0, 12).Select(i => new Period((i * 7200) + random.Next(3600, 7000), random.Next(10, 46)))];
        _retries = [.. Enumerable.Range(0, 12).Select(i => new Period((i * 7200) + random.Next(600, 3000), random.Next(30, 200)))];
        _nodes = Rolling(random.Next(9 * 3600, 10 * 3600));
        _brokers = Rolling(random.Next(13 * 3600, 14 * 3600));
        _replica = Rolling(random.Next(16 * 3600, 17 * 3600))[..2];
        _failover = [new(_replica[0].End, random.Next(2, 7))];
        GatewayRestarts = [_nodes[1].Start + 10, BatchAt + random.Next(400, 900), random.Next(20 * 3600, 21 * 3600)];
        _groups =
        [
            new("fast", 5, IsAssigned: false, second => 2 * second),
            new("connect", 60, IsAssigned: false, second => 2 * second),
            new("flink", 120, IsAssigned: true, second => 2 * second),
            new("sparse", 120, IsAssigned: true, second => second / 433),
            new("backfill", 120, IsAssigned: true, second => 50 * second) { Backdated = TimeSpan.FromDays(3) },
            new("nightly", 5, IsAssigned: false, second => second < BatchAt ? 0 : 600_000) { MaxPerSecond = 300 },
            new("resumed", 5, IsAssigned: false, second => Backlog + second)
            {
                MaxPerSecond = 13,
                ProbeEvery = 3,
                FirstWrittenAt = -Backlog,
            },
        ];
        foreach (var group in _groups)
        {
            group.Phase = random.Next(group.Interval);
        }

        var nightly = new SlowStreamGroup("export", Seconds, random.Next(21 * 3600, 23 * 3600));
        _streamGroups =
            [new("digest", 120, random.Next(120)), new("batches", 90, random.Next(90), WorkSeconds: 90), nightly];
        _edits = [random.Next(200, 800), .. Enumerable.Range(0, 6).Select(i => (i * 14_400) + random.Next(14_400))];

        // Each server goes down as soon as the one before is back.
        Period[] Rolling(int start)
        {
            var periods = new Period[3];
            for (var i = 0; i < periods.Length; i++)
            {
                periods[i] = new(i == 0 ? start : periods[i - 1].End + random.Next(10), random.Next(20, 90));
            }

            return periods;
        }
    }

    public int[] GatewayRestarts { get; }

    public RealFault? Fault { get; set; }

    /// <summary>The option <c>dormant</c> of both systems, which have a <see cref="SimulatedPast"/>.</summary>
    public TimeSpan? Dormant { get; init; }

    /// <summary>The nightly group has the override that its user would set.</summary>
    private static ObjectSettings Overridden { get; } = new()
    {
        PatienceOf = (group, _) => group == "export" ? TimeSpan.FromHours(36) : ObjectSettings.DefaultPatience,
    };

    private DateTimeOffset Now => At(_second);

    private bool IsDeploying => Array.Exists(_deploys, Covers);

    /// <summary>The facts of a gateway that has just started.</summary>
    public IEnumerable<IRuleArea> Areas()
    {
        var (nodes, members) = (new Restarts(), new Restarts());
        SimulatedPoller[] pollers =
        [
            new("events", KafkaRows, _store) { Dormant = () => Dormant },
            new("jobs", RedisRows, _store) { Dormant = () => Dormant, Settings = () => Overridden },
        ];
        return StagedFaults.AreasOf(Cluster, Systems, now => new JobRules.Facts(Systems(now)));

        ClusterFacts Cluster(DateTimeOffset now)
        {
            AdvanceTo(now);
            var topology = StagedFaults.TopologyOf(now, NodeOf);
            return new(topology) { Restarting = nodes.OfNodes(topology, areAnnounced: true, now) };
        }

        SystemFacts Systems(DateTimeOffset now)
        {
            var pictures = Array.ConvertAll(pollers, poller => poller.Read(now, _edits.Count(edit => edit <= _second)));
            return new(pictures) { Now = now, ChangedAt = members.OfSystems(pictures, now) };
        }
    }

    private DateTimeOffset At(long second) => _midnight.AddSeconds(second);

    private bool Covers(Period period) => _second >= period.Start && _second < period.End;

    private void AdvanceTo(DateTimeOffset now)
    {
        while (Now < now)
        {
            _second++;
            foreach (var group in _groups.Where(group => IsRunning(group) && (_second + group.Phase) % group.Interval == 0))
            {
                group.Committed = Math.Min(group.End(_second), group.Committed + (group.MaxPerSecond * group.Interval));
            }

            _mail = IsDeploying || Fault == RealFault.WorkersDie ? _mail + 1 : 0;
            _oldestMail = _mail <= 1 ? _second : _oldestMail;
        }
    }

    private bool IsRunning(Group group) => (group.Name, Fault) switch
    {
        ("fast", RealFault.GroupLeaves) or ("connect", RealFault.SlowCommitterHangs)
            or ("flink", RealFault.AssignedConsumerStops) => false,
        _ => !IsDeploying,
    };

    private (string Health, bool MayBeRestarting) NodeOf(string id) => (id, Fault) switch
    {
        ("n1", RealFault.NodeCrashes) or ("n2" or "n3", RealFault.QuorumIsLost) => (NodeConditions.Down, false),
        ("n1", RealFault.NodeDoesNotReturn) => (NodeConditions.Down, true),
        _ when _nodes[id[1] - '1'] is var restart && Covers(restart) =>
            _second < restart.End - 5 ? (NodeConditions.Down, true) : (NodeConditions.Partitioned, false),
        _ => (NodeConditions.Healthy, false),
    };

    private IEnumerable<object> KafkaRows()
    {
        string[] up = [.. Enumerable.Range(0, 3).Where(i => !Covers(_brokers[i]) && (i, Fault) != (0, RealFault.BrokerStaysDown))
            .Select(i => $"{i}")];
        return
        [
            .. up.Select(id => new SystemMember(id, "broker", SystemStates.Ok, id)),
            SystemLeader.Of("orders-0", "partition", up[0], up, copies: 3),
            .. _groups.Select(LagOf),
            .. _past.KafkaRows,
        ];
    }

    private ReaderObservation LagOf(Group group)
    {
        var hasLeft = group.IsAssigned || IsDeploying || (group.Name, Fault) == ("fast", RealFault.GroupLeaves);
        var written = _second;
        while (written > group.FirstWrittenAt && group.End(written - 1) > group.Committed)
        {
            written--;
        }

        DateTimeOffset? nextAt = _second / 30 % group.ProbeEvery == 0 ? At(written) - group.Backdated : null;
        var position = new PartitionObservation(0, group.Committed, group.End(_second), nextAt, $"{group.Committed}");
        return new(group.Name, "group", "orders", "records", hasLeft ? 0 : 1, [position]);
    }

    /// <returns>Null while Redis is unreachable.</returns>
    private IEnumerable<object>? RedisRows()
    {
        if (Fault == RealFault.RedisIsUnreachable || Array.Exists(_failover, Covers))
        {
            return null;
        }

        // The replica restarts first. After the failover, the former primary does.
        var (leading, following) = _second < _failover[0].Start ? ("r1", "r2") : ("r2", "r1");
        var primary = new SystemMember(leading, "primary", SystemStates.Ok, leading);
        if (Fault == RealFault.RedisIsFullAndBusy || Covers(new(BatchAt - 600, 25)))
        {
            // A nightly script also does this, for less than the rule's delay.
            var cause = _second / 10 % 2 == 0 ? SystemCauses.Busy : SystemCauses.OutOfMemory;
            primary = primary with { Cause = cause, RejectsWrites = cause };
        }

        var replica = Array.Exists(_replica, Covers) ? SystemStates.Unreachable : SystemStates.Ok;
        var workers = IsDeploying || Fault == RealFault.WorkersDie ? 0 : 2;
        var reports = _second < BatchAt ? 0 : Math.Max(0, 20_000 - (10 * (_second - BatchAt)));

        // A job or an entry that is retried after a backoff keeps the time at which it was first added.
        var retry = Array.Find(_retries, Covers);
        var pending = retry is null ? 0 : 1;
        var entries = _retries.Count(each => each.Start <= _second);
        var stream = new PartitionObservation(0, entries - pending, entries, At(retry?.Start ?? 0), $"{entries}, {pending} pending");
        return
        [
            Fault == RealFault.RedisIsFull
                ? primary with { State = SystemStates.Full, Cause = SystemCauses.OutOfMemory, RejectsWrites = "It is out of memory." }
                : primary,
            new SystemMember(following, "replica", replica, following),
            Jobs("mail", _mail, At(_oldestMail), Fault == RealFault.JobFails ? 1 : 0, workers),
            Jobs("reports", reports, At(BatchAt), failed: 0, workers: 2),
            Jobs("hooks", pending, Now.AddHours(-1), failed: 0, workers: 2),
            .. CeleryRows(),
            .. _past.RedisRows,
            new ReaderObservation("senders", "group", "outbox", "records", 1, [stream]) { Pending = pending },
            .. _streamGroups.Select(group => group.RowAt(_midnight, _second)),
        ];

        static SystemQueue Jobs(string name, long ready, DateTimeOffset oldest, int failed, int workers) =>
            new(name, JobLibraries.BullMq, SystemStates.Ok, ready, ready == 0 ? null : oldest)
            {
                Jobs = new(JobLibraries.BullMq, name, ready, Delayed: 0, Active: 0, failed, IsPaused: false, workers),
            };
    }

    /// <summary>
    /// Celery records no enqueue times. The prefork workers stop for each deployment. The solo worker is silent during
    /// a task of 20 minutes in each hour, and one more task arrives in its last 3 minutes.
    /// </summary>
    private IEnumerable<SystemQueue> CeleryRows()
    {
        var intoHour = _second % 3600;
        var isSoloBusy = intoHour < 1200;
        CeleryWorker[] workers = [new("solo") { Queues = ["video"], Replies = isSoloBusy ? 0 : 1 }];
        if (!IsDeploying)
        {
            workers = [.. workers, new("prefork") { Queues = ["celery"], Replies = 1 }];
        }

        var roster = new CeleryRoster(workers, Silent: isSoloBusy ? 1 : 0);
        yield return Row("celery", IsDeploying ? _second % 50 : 0);
        yield return Row("video", isSoloBusy && intoHour > 1020 ? 1 : 0);

        SystemQueue Row(string queue, long ready)
        {
            var count = roster.CountOf(queue);
            return new($"celery:{queue}", JobLibraries.Celery, SystemStates.Ok, ready, null)
            {
                Jobs = new(
                    JobLibraries.Celery, queue, ready, Delayed: 3, Active: count, Failed: 0, IsPaused: null, count),
            };
        }
    }

    private sealed record Period(int Start, int Length)
    {
        public int End => Start + Length;
    }

    /// <param name="End">The end of its topic at each second.</param>
    private sealed record Group(string Name, int Interval, bool IsAssigned, Func<int, long> End)
    {
        public TimeSpan Backdated { get; init; }

        public long MaxPerSecond { get; init; } = 1000;

        /// <summary>Only one of this many polls reads the timestamp of its next record.</summary>
        public int ProbeEvery { get; init; } = 1;

        public int FirstWrittenAt { get; init; }

        public int Phase { get; set; }

        public long Committed { get; set; }
    }
}
