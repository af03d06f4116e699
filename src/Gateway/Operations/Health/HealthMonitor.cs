using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Gateway.Archive;
using Quorate.Gateway.Backups;
using Quorate.Gateway.Blobs;
using Quorate.Gateway.Cache;
using Quorate.Gateway.Cluster;
using Quorate.Gateway.Elections;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Live;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Notifications;
using Quorate.Gateway.Permissions;
using Quorate.Gateway.Regions;
using Quorate.Gateway.Replication;
using Quorate.Gateway.Systems;
using Quorate.Gateway.Workflows;

namespace Quorate.Gateway.Health;

/// <summary>Evaluates the health rules about once a second, and publishes the problems when they change.</summary>
internal sealed class HealthMonitor(
    ClusterClient cluster,
    RegionBlobs own,
    ITopologySource topology,
    SyncMonitor sync,
    RegionMonitor regions,
    BlobMonitor blobs,
    CacheService cache,
    ChangeFeed feed,
    SeriesSampler sampler,
    ArchiveWriter archive,
    AlertChannels channels,
    OwnCertificates certificates,
    SystemSet systems,
    TaskQueueMonitor taskQueues,
    ElectionMeter elections,
    FailedRunMeter failedRuns,
    ActiveRules rules,
    TimeProvider time,
    IConsortium? consortium = null) : BackgroundService
{
    /// <summary>Objects that are looked at while the state does not change.</summary>
    private const int Step = 1000;

    /// <summary>Going through all queues and locks takes at most one part in so many of the time, however many there are.</summary>
    private const int Share = 50;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly HealthJudge _judge = new();
    private readonly JobTrends _jobs = new();
    private List<QueueFacts> _queues = [];
    private ApplicationFacts _applications = ApplicationFacts.None;
    private List<LockFacts> _locks = [];
    private (Dictionary<string, long>? Earlier, Dictionary<string, long>? Later, DateTimeOffset At) _depths;
    private long _scanAt;
    private volatile Evaluation _current = new(ProblemsView.None with { IsLoading = true }, []);

    public ProblemsView Current => Evaluated().View;

    public IReadOnlyList<Verdict> Verdicts => Evaluated().Verdicts;

    /// <summary>As <see cref="HealthFacts.Known"/>; said by whoever keeps the alerts.</summary>
    public IReadOnlyDictionary<(string Rule, string? Subject), DateTimeOffset> Known { get; set; } = new Dictionary<(string, string?), DateTimeOffset>();

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            Evaluate();
            rules.Cache();
            await Task.Delay(Interval, time.OnSharedTicks(), stoppingToken);
        }
    }

    /// <summary>An evaluation from a replay lacks most rules. The first reader after the replay replaces it, so that no row looks healthy.</summary>
    private Evaluation Evaluated()
    {
        if (_current.View.IsLoading && !cluster.IsReplaying)
        {
            Evaluate(onlyAfterReplay: true);
        }

        return _current;
    }

    private void Evaluate(bool onlyAfterReplay = false)
    {
        lock (_gate)
        {
            var (before, isLoading) = (_current.View, cluster.IsReplaying);
            if (onlyAfterReplay && !before.IsLoading)
            {
                return;
            }

            if (isLoading)
            {
                (_scanAt, _depths) = (0, default);
            }
            else
            {
                Scan();
                _applications = ApplicationFacts.Read(elections, failedRuns);
            }

            // The mirror can be discarded while it is read.
            var facts = Look();
            isLoading |= cluster.IsReplaying;
            var evaluated = isLoading ? facts with { Rules = [.. facts.Rules.Where(rule => !ReplayGate.NeedsMirror(rule.Kind))] } : facts;
            var now = _judge.Judge(evaluated) with { IsLoading = isLoading };
            _current = new(now, _judge.Verdicts);
            if (before.At == ProblemsView.None.At || isLoading != before.IsLoading
                || !now.Items.SequenceEqual(before.Items) || !now.Counts.SequenceEqual(before.Counts))
            {
                feed.Publish(now);
            }
        }
    }

    /// <summary>Looks at queues and locks anew, if it was not only just done.</summary>
    private void Scan()
    {
        var began = time.GetTimestamp();
        if (began < _scanAt)
        {
            return;
        }

        var now = time.GetUtcNow();
        _queues = Scan<MessageQueue, QueueFacts>((state, after) => state.Queues.Range("", after), queue => queue.Name, (queue, state) => Of(queue, now, state));
        if (now - _depths.At >= TimeSpan.FromMinutes(1))
        {
            _depths = (_depths.Later, _queues.ToDictionary(queue => queue.Name, queue => queue.Ready), now);
        }

        _queues = _depths.Earlier is { } earlier ? _queues.ConvertAll(queue => queue with { Grows = queue.Ready > earlier.GetValueOrDefault(queue.Name) }) : _queues;
        _locks = cluster.Peek(state => state.Locks.Waiters) == 0 ? [] : Scan<LockState, LockFacts>((state, after) => state.Locks.Range("", after), item => item.Name, Of);
        var ended = time.GetTimestamp();
        _scanAt = ended + ((ended - began) * Share);
    }

    private HealthFacts Look()
    {
        var now = time.GetUtcNow();
        var known = regions.Current;
        return new HealthFacts(
            now,
            topology.Current,
            cluster.Peek(state => state.Terms.All().Where(term => term.Cause is ElectionCause.Timeout or ElectionCause.ConnectionLost).Select(term => Times.Of(term.From)).ToList())
                .FindAll(at => now - at < HealthRules.Recently),
            _queues,
            _locks,
            sync.Status().Followers,
            known.Regions,
            known.Links,
            blobs.NodesOf(own),
            cache.Stats().Redis)
        {
            Emergencies = cluster.Peek(state => Emergency.All(state.Access, now)),
            Rules = rules.Read(),
            Known = Known,
            Systems = [.. systems.Others],
            JobQueues = _jobs.Observe(systems.Others),
            Samples = sampler.Latest,

            // In Byzantine mode, another member may take the backups, so the alert begins with this member's first one.
            BackedUpAt = Backup.Last.Read(cluster).Values.FirstOrDefault()?.Value.At
                ?? (topology.Current.Consortium is null ? cluster.Peek(state => Times.Of(state.Terms.All().FirstOrDefault()?.From)) : null),
            Certificates = certificates.Ends(),
            Archive = archive.Status,
            Channels = [.. channels.All.Where(channel => now - channel.RetryAt < HealthRules.Recently).Select(channel => channel.View)],
            TaskQueues = cluster.Peek(state => taskQueues.Range(state)),
            LowAccounts = cluster.Peek(state => state.Ledger.LowCount == 0 ? [] : state.Ledger.Low.Take(HealthRules.MaxLowAccounts).ToArray()),
            ClusterLinks = consortium?.LinksAt(now) ?? [],
            Applications = _applications,
            StuckRuns = cluster.Peek(state => state.Workflows.Count(RunStatus.Stuck)),
            Approvals = cluster.Peek(state => state.Approvals.All().Where(approval => !approval.IsGiven).Select(approval => new ApprovalFacts(approval.Account, approval.Subject)).ToList()),
        };
    }

    /// <summary>Goes through all objects in steps, between which writes go on.</summary>
    private List<TFacts> Scan<TItem, TFacts>(
        Func<ClusterState, string?, IEnumerable<TItem>> range, Func<TItem, string> name, Func<TItem, ClusterState, TFacts?> read)
        where TFacts : class
    {
        var found = new List<TFacts>();
        for (string? after = null; ;)
        {
            var seen = cluster.Peek(state =>
            {
                var items = range(state, after).Take(Step).ToList();
                found.AddRange(items.Select(item => read(item, state)).OfType<TFacts>());
                after = items.Count > 0 ? name(items[^1]) : after;
                return items.Count;
            });
            if (seen < Step)
            {
                return found;
            }
        }
    }

    private static QueueFacts? Of(MessageQueue queue, DateTimeOffset now, ClusterState state) => queue.Length == 0 && queue.Dead == 0
        ? null
        : new QueueFacts(
            queue.Name,
            queue.Ready,
            queue.Dead,
            Times.Of(queue.OldestEnqueuedAt),
            queue.Waiting > 0 ? now
                : queue.Consumers().Select(consumer => (LeaseTime?)consumer.LastSeen).Max() is { } last ? Times.Of(last, state.Calendar)
                : null,
            FillOf(queue));

    /// <summary>One that drops its oldest messages is meant to be full.</summary>
    private static double FillOf(MessageQueue queue) => queue.Settings is { Overflow: QueueOverflow.Reject } limits
        ? Math.Max((double)queue.Length / limits.MaxLength ?? 0, (double)queue.Bytes / limits.MaxBytes ?? 0)
        : 0;

    private static LockFacts? Of(LockState item, ClusterState state)
    {
        if (item.Waits.Count == 0)
        {
            return null;
        }

        var hold = item.Holds is [var first, ..] ? first : null;
        var steps = state.Locks.History(item.Name) is { } history ? history.Transitions : [];
        return new(item.Name, item.Waits.Count, Times.Of(item.Waits.Min(wait => wait.Since)), hold?.Owner, LockFacts.Usual(LockTransitionKind.Waiting, LockTransitionKind.Granted, steps))
        {
            HeldSince = Times.Of(hold?.AcquiredAt),
            UsualHold = LockFacts.Usual(LockTransitionKind.Granted, LockTransitionKind.Released, steps),
        };
    }

    private sealed record Evaluation(ProblemsView View, IReadOnlyList<Verdict> Verdicts);
}
