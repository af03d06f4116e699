using System.Text;
using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Queues;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Archive;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;
using Quorate.Server.Security.Audit;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>
/// Archives what a timeline needs and the list of changes lacks: the leader changes of attached systems, the holders and
/// waiters of alerting locks, and the accounts behind repairs and configuration writes.
/// The audit log has those among all ordinary writes, which it does not archive by default.
/// </summary>
internal sealed class ActivityRecorder(
    Region region, SystemSet systems, IncidentStore incidents, ResultViews results, ArchiveIntake archive,
    AlertSilences silences, MonitoringFaults faults, TimeProvider time) : BackgroundService
{
    /// <summary>The relation of the first entry of a minute that exceeded the allowance. A timeline that finds it reports that it is truncated.</summary>
    public const string Omitted = "omitted";

    private const int MaxRecent = 200;
    private const int NamedPartitions = 3;

    private static readonly byte[][] KeyWrites = Utf8("putKey", "deleteKey");

    private static readonly byte[][] Actions = Utf8(
        "redriveQueue", "requeueMessages", "resumeRun", "cancelRun", "retrySyncQueue", "resolveConflict", "resolveConflicts", "undoConflict", "putQueue",
        "putWorkflow", "putProcedure", "putLimit", "purgeQueue", "pauseQueue", "resumeQueue");

    private readonly Lock _gate = new();
    private readonly Allowance _keyWrites = new();
    private readonly Allowance _actions = new();
    private readonly Queue<IncidentEntry> _recentKeyWrites = [];
    private readonly Queue<IncidentEntry> _recent = [];
    private Dictionary<string, (SystemPicture Picture, Dictionary<string, string?> Leaders)> _systems = [];
    private Dictionary<string, LockActivity> _locks = [];

    /// <summary>The newest entries, which the archive may not have yet.</summary>
    public List<IncidentEntry> Recent()
    {
        lock (_gate)
        {
            return [.. _recent, .. _recentKeyWrites];
        }
    }

    /// <returns>Null if no partition that both readings have changed its leader.</returns>
    public static CodedMessage? DescribeLeaderChanges(
        string system, Dictionary<string, string?> before, Dictionary<string, string?> after)
    {
        var changes = after.Where(each => before.TryGetValue(each.Key, out var old) && old != each.Value)
            .Select(each => $"{each.Key}: {before[each.Key] ?? "none"} → {each.Value ?? "none"}").Order(StringComparer.Ordinal).ToList();
        var named = string.Join(", ", changes.Take(NamedPartitions));
        return changes.Count switch
        {
            0 => null,
            <= NamedPartitions => CodedMessage.Of("leader.changed", ("system", system), ("changes", named)),
            _ => CodedMessage.Of(
                "leader.changed_many", ("system", system), ("changes", named), ("more", changes.Count - NamedPartitions)),
        };
    }

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        region.Cluster.Changed += OnChanged;
        return base.StartAsync(cancellationToken);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        faults.RepeatAsync($"activity {region.Id}", TimeSpan.FromSeconds(1), Record, stoppingToken);

    private static byte[][] Utf8(params string[] operations) => Array.ConvertAll(operations, Encoding.UTF8.GetBytes);

    private static bool IsOneOf(ReadOnlySpan<byte> who, byte[][] operations)
    {
        foreach (var operation in operations)
        {
            if (who.EndsWith(operation))
            {
                return true;
            }
        }

        return false;
    }

    private void Record()
    {
        _systems = systems.Others.DistinctBy(picture => picture.View.Name).ToDictionary(picture => picture.View.Name, Compare);
        RecordLocks();

        // A silence can be older than the incident to which it applies.
        foreach (var silence in silences.Active())
        {
            incidents.NoteSilence(region.Id, silence);
        }
    }

    /// <summary>
    /// A lock is read once more after its alert is resolved, because the change that resolved it belongs to the timeline.
    /// </summary>
    private void RecordLocks()
    {
        var firing = incidents.All.SelectMany(stored => stored.Incident.Firing())
            .Where(alert => alert.Problem.Region == region.Id)
            .Where(alert => alert.Problem.Target is { Facet: SystemFacets.Locks, IsAttached: false, Name: not null })
            .DistinctBy(alert => alert.Id)
            .ToDictionary(alert => alert.Id, alert =>
                _locks.GetValueOrDefault(alert.Id) ?? new(alert.Problem.Target.Name!, alert.Problem.Since));
        foreach (var activity in _locks.Values.Union(firing.Values))
        {
            foreach (var entry in region.Cluster.Peek(state => activity.Take(state, region.Id)))
            {
                Add(entry, RecordRow.KeyOf(entry.Event.Message));
            }
        }

        _locks = firing;
    }

    private (SystemPicture Picture, Dictionary<string, string?> Leaders) Compare(SystemPicture picture)
    {
        var (name, last) = (picture.View.Name, _systems.GetValueOrDefault(picture.View.Name));
        if (ReferenceEquals(last.Picture, picture) || !picture.Rows[SystemFacets.Leaders].Any(row => row.State != SystemStates.Unknown))
        {
            return (picture, last.Leaders ?? []);
        }

        var leaders = picture.Rows[SystemFacets.Leaders].OfType<SystemLeader>().Where(row => row.State != SystemStates.Unknown)
            .DistinctBy(row => row.Name).ToDictionary(row => row.Name, row => row.Leader);
        if (DescribeLeaderChanges(name, last.Leaders ?? [], leaders) is { } message)
        {
            var change = message.ToEvent(
                picture.View.ReadAt ?? time.GetUtcNow(), "system.leader.changed", ProblemSeverities.Info, name);
            Add(IncidentEntries.Of(change, region.Id) with { System = name }, RecordRow.KeyOf(change.Message));
        }

        return (picture, leaders);
    }

    /// <summary>Called for every write with the mirror locked. It decodes only the few that it records.</summary>
    private void OnChanged(MirrorChange change)
    {
        for (var i = 0; i < change.Events.Count; i++)
        {
            if (change.Events[i] is CommandAudited command && AuditContext.Split(command.Encoded) is var (who, resource)
                && (IsOneOf(who.Span, KeyWrites) ? _keyWrites : IsOneOf(who.Span, Actions) ? _actions : null) is { } allowance
                && allowance.Admit(change.Times[i].UnixMs, who.Span, resource.Span, isRepeatable: allowance == _actions) is { } relation)
            {
                var (context, result) = (command.Context, results.AuditWordOf(command.Result, change.State.Calendar));
                var actor = AuditContexts.ActorOf(command.Member, context.Account);
                var entry = IncidentEntries.OfAction(Times.Of(change.Times[i]), region.Id, actor, context.Operation, context.Resource, result, command.Reason);
                long? count = command.Result switch
                {
                    QueueResult.Moved moved => moved.Count,
                    QueueResult.Purged purged => purged.Count,
                    _ => null,
                };
                Add(entry with { Relation = relation, Count = count, Unit = count is null ? null : "messages" },
                    RecordRow.KeyOf(command.Index));
            }
        }
    }

    private void Add(IncidentEntry entry, string key)
    {
        var (kind, recent) = IncidentEntries.IsKeyWrite(entry) ? (RecordKinds.KeyWriter, _recentKeyWrites) : (RecordKinds.Activity, _recent);
        archive.Add(RecordRow.Of(kind, region.Id, entry.Event.At, key, entry));
        lock (_gate)
        {
            recent.Enqueue(entry);
            if (recent.Count > MaxRecent)
            {
                recent.Dequeue();
            }
        }
    }

    /// <summary>Bounds the records of one minute. Each account has its own share, so that an application cannot use up that of an operator.</summary>
    private sealed class Allowance
    {
        private const int PerAccount = 20;
        private const int Total = 300;

        private readonly Dictionary<int, int> _byAccount = [];
        private readonly HashSet<(int Account, int Resource)> _named = [];
        private long _minute;
        private int _count;
        private bool _isExceeded;

        /// <param name="who">Begins with the length and the name of the account.</param>
        /// <param name="isRepeatable">Whether an account's further writes to one resource in the same minute are recorded.</param>
        /// <returns>The relation of the entry to record; null if nothing is recorded.</returns>
        public string? Admit(long unixMs, ReadOnlySpan<byte> who, ReadOnlySpan<byte> resource, bool isRepeatable)
        {
            if (unixMs / 60_000 is var minute && minute != _minute)
            {
                (_minute, _count, _isExceeded) = (minute, 0, false);
                _byAccount.Clear();
                _named.Clear();
            }

            var account = HashOf(who[..Math.Min(who.Length, 1 + who[0])]);
            var used = _byAccount.GetValueOrDefault(account);
            var isFull = _count == Total || used == PerAccount;
            if ((isFull && _isExceeded) || !(isRepeatable || _named.Add((account, HashOf(resource)))))
            {
                return null;
            }

            if (isFull)
            {
                _isExceeded = true;
                return Omitted;
            }

            (_count, _byAccount[account]) = (_count + 1, used + 1);
            return IncidentRelations.Nearby;
        }

        private static int HashOf(ReadOnlySpan<byte> bytes)
        {
            var hash = default(HashCode);
            hash.AddBytes(bytes);
            return hash.ToHashCode();
        }
    }
}
