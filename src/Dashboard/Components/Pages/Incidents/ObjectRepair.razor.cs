namespace Quorate.Dashboard.Components.Pages.Incidents;

/// <summary>Reads the evaluated row of an affected object, which needs no quorum. <c>Name</c> is the id of the row.</summary>
public partial class ObjectRepair
{
    private const int MaxPendingEntries = 100;

    private static readonly string[] NodeRepairs = [FaultActions.Start, FaultActions.Heal];

    private static readonly ActionInfo Deletion = ActionInfo.All.Single(action => action is { SelectsJobs: true, IsDestructive: true });

    /// <summary>Counting errors reads the failed jobs, so it is repeated less often than the row is read.</summary>
    private static readonly TimeSpan CountInterval = TimeSpan.FromSeconds(30);

    /// <summary>The count of a wave is also its figure, and reads only the jobs of that wave.</summary>
    private static readonly TimeSpan WaveCountInterval = TimeSpan.FromSeconds(3);

    /// <summary>A holder that got the lock during the incident counts as healthy for this long.</summary>
    private static readonly TimeSpan NewHolderGrace = TimeSpan.FromMinutes(1);

    private object? _version;
    private SystemView? _system;
    private JobQueueState? _jobs;
    private JobFailures? _failures;
    private DateTimeOffset _countedAt;
    private (DateTimeOffset? ActedAt, DateTimeOffset? Wave) _counted;
    private IReadOnlyList<string>? _holders;
    private DateTimeOffset? _holdersChangedAt;

    /// <summary>Null unless the gateway can start and reconnect the node.</summary>
    private Topology? _cluster;

    [Parameter, EditorRequired]
    public required RepairTarget Target { get; set; }

    /// <summary>Another instance whenever the incident was read again.</summary>
    [Parameter]
    public object? Version { get; set; }

    [CascadingParameter]
    private AffectedObject Affected { get; set; } = default!;

    protected override string? FollowedSystem => Target.System == SystemView.Own ? null : Target.System;

    protected override bool Polls => _jobs?.IsActing == true;

    private bool IsFiring => Affected.IsFiring;

    /// <summary>The state of the jobs with retries left that the open alert counts; null for any other alert.</summary>
    private string? FailingState => IsFiring ? Affected.Alert.Problem.FailingState : null;

    private SystemActionRequest FailedSelection =>
        new() { State = JobStates.Failed, All = true, FailedSince = Affected.WaveSince };

    /// <summary>The retained jobs of the wave; null without a wave, and until they are counted.</summary>
    private long? WaveJobs => _counted.Wave is not null && _counted.Wave == Affected.WaveSince
        && _failures is { IsComplete: true } counted
            ? counted.Groups.Sum(errors => errors.Count) + counted.Others
            : null;

    /// <summary>A purge loses messages, so it is offered only for the problems whose advice names it.</summary>
    private bool AdvisesPurge => Affected.Alerts.Any(alert => alert.State == AlertStates.Firing
        && alert.Problem.Kind is ProblemKinds.QueueFull or ProblemKinds.QueueAbandoned or ProblemKinds.QueueUnattended);

    protected override Task OnParametersSetAsync()
    {
        var hasNewWave = _failures is not null && _counted.Wave != Affected.WaveSince;
        if (_version is not null && _version != Version && (FollowedSystem is null || hasNewWave)
            && RendererInfo.IsInteractive)
        {
            Refresh();
        }

        _version = Version;
        return base.OnParametersSetAsync();
    }

    protected override async Task<SystemRow> ReadAsync()
    {
        var row = Target.Facet switch
        {
            SystemFacets.Members => await RowAsync<SystemMember>(),
            SystemFacets.Leaders => await RowAsync<SystemLeader>(),
            SystemFacets.Locks => await RowAsync<SystemLock>(),
            SystemFacets.Queues => await RowAsync<SystemQueue>(),
            _ => await RowAsync<SystemLag>(),
        };
        _system = row is null or { System: SystemView.Own } ? null : (await Client.ListSystemsAsync()).Items.FirstOrDefault(each => each.Name == row.System);
        _cluster = IsFiring && Affected.HasRepairs && row is { System: SystemView.Own } and (SystemMember or SystemLeader)
            && await Client.GetClusterAsync() is { FaultInjectionEnabled: true, Consortium: null } cluster ? cluster : null;
        if (row is SystemQueue { Jobs: { } jobs } queue && _system is { } system)
        {
            await ReadJobsAsync(queue, jobs, system);
        }

        var holders = (row as SystemLock)?.Holders ?? [];
        if (_holders?.SequenceEqual(holders) == false)
        {
            _holdersChangedAt = Clock.Now;
        }

        _holders = holders;
        return row!;
    }

    /// <summary>
    /// An attached system does not report when a lock was acquired, so only a change that this page has seen counts there.
    /// </summary>
    private bool HasNewHolder(SystemLock row)
    {
        var acquiredAt = row.Lock is { } held
            ? held.Holders.Min(holder => (DateTimeOffset?)holder.AcquiredAt)
            : _holdersChangedAt;
        return acquiredAt > Affected.Alert.Problem.Since && Clock.Now - acquiredAt < NewHolderGrace;
    }

    /// <summary>The position of the message that a stopped group has to process next; null if it is not known.</summary>
    private string? BlockedAt(SystemLag lag) => (_system?.Kind, lag) switch
    {
        (_, { State: not (SystemStates.Stopped or SystemStates.Stalled) }) => null,
        _ when Affected.Alert.Problem.Cause == SystemCauses.OpenTransaction => null,
        _ when !User.May(Permission.Read(AccessAreas.Systems, $"{lag.System}/{lag.Reads}")) => null,
        ("redis", { PendingEntries: [var oldest, ..] }) => oldest.Id,
        ("kafka", _) when LagWords.Blocking(lag) is { } part => $"{Format.Id(part.Partition)}:{Format.Id(part.Position)}",
        _ => null,
    };

    private static (string, string, string)[] Optional(string id, string term, long? value, Func<long, string> format) =>
        value is { } known ? [(id, term, format(known))] : [];

    private static (string, string, string)[] IfAny(string id, string term, long? count) =>
        Optional(id, term, count > 0 ? count : null, known => Format.Number(known));

    private static IEnumerable<string> ActionsOnFailing(JobQueueView jobs, string state) =>
        ActionInfo.All.Where(each => each.Declared.RepairsFailing == state).Select(each => each.Name).Intersect(jobs.Actions);

    /// <summary>
    /// The entries of the consumer that blocks the group. The other consumers can be working on theirs.
    /// </summary>
    private static SystemActionRequest OldestPending(SystemLag lag) => new(Count: MaxPendingEntries)
    {
        Group = EscapedNames.Escape(lag.Name),
        Consumer = lag.PendingEntries is [var oldest, ..] ? EscapedNames.Escape(oldest.Consumer) : null,
    };

    private async Task<SystemRow?> RowAsync<TRow>()
        where TRow : SystemRow => (await Client.ListSystemRowsAsync<TRow>(Target.System, id: Name)).Items.FirstOrDefault();

    private async Task ReadJobsAsync(SystemQueue row, JobQueueView jobs, SystemView system)
    {
        var operations = system.Actions.Count == 0 ? [] : (await Client.ListJobOperationsAsync(system.Name)).Items;
        _jobs = new JobQueueState(row, jobs, system, [.. operations.Where(operation => operation.Queue == row.Name)]);
        var wave = Affected.WaveSince;
        var interval = wave is null ? CountInterval : WaveCountInterval;
        if (!(IsFiring || Affected.HasRemainsOfWave(jobs)) || jobs.CountOf(JobStates.Failed) is null or 0)
        {
            (_failures, _countedAt) = (null, default);
        }
        else if (Clock.Now - _countedAt >= interval || (_jobs.ActedAt, wave) != _counted)
        {
            // The errors are a detail. Without them, the row still has its state and its repairs.
            _failures = wave == _counted.Wave ? _failures : null;
            _countedAt = Clock.Now;
            _counted = (_jobs.ActedAt, wave);
            await Failures.OfAsync(async () => _failures = await CountAsync(row, wave), Text);
        }
    }

    private Task<JobFailures> CountAsync(SystemQueue row, DateTimeOffset? wave) => wave is { } since
        ? Client.GetJobFailuresSinceAsync(row.System, row.Name, since)
        : Client.GetJobFailuresByPatternAsync(row.System, row.Name, JobStates.Failed);

    /// <returns>Null while the jobs of a wave are not counted.</returns>
    private long? FailedOf(JobQueueView jobs) =>
        Affected.WaveSince is null || jobs.Failed == 0 ? jobs.Failed : WaveJobs;

    /// <summary>If only older jobs remain, the incident has nothing to retry.</summary>
    private bool Applies(ActionInfo action) =>
        !action.SelectsJobs
        || (Affected.IsAboutFailures && WaveJobs != 0
            && View?.Dormant?.Problems.Contains(ProblemKinds.JobsFailed) != true);

    private bool IsAboutWaiting(JobQueueView jobs) => !Affected.IsAboutFailures
        && (jobs.Overdue > 0 || jobs.ThrottledUntil is not null || Affected.Alert.Problem.Kind == ProblemKinds.JobsBehind);

    private bool AdvisesDeletion(JobQueueView jobs) => FailingState is null && jobs.Failed > 0
        && Affected.Alert.Problem.Kind == ProblemKinds.JobsFailed && Applies(Deletion);

    private (string, string, string)[] TimeOf(string id, string term, DateTimeOffset? time) =>
        time is { } known ? [(id, term, Clock.Second(known))] : [];

    private string? RetryLabel(JobQueueView jobs) =>
        FailedOf(jobs) is { } count ? Text.Count("Incident.RetryJobs", count) : null;

    /// <summary>Most backlogs are not dead letters, so their repair is offered only where it is allowed.</summary>
    private static IEnumerable<ActionInfo> SystemRepairsOf(SystemRow row, SystemView system) =>
        ActionInfo.RepairsOf(row, system.Kind)
        .Where(action => action.Declared.Repairs != RepairCondition.Backlog || system.Actions.Contains(action.Name));

    /// <summary>A lost quorum is repaired at any of its nodes.</summary>
    private IEnumerable<(NodeView Node, string Action)> NodeRepairsOf(Topology cluster) =>
        from node in cluster.Nodes
        where View is SystemMember ? node.Id == View.Name : Affected.Alert.Problem.Kind == ProblemKinds.NoQuorum
        from action in NodeRepairs
        where NodeActions.Applies(node, action)
        select (node, action);

    /// <summary>Where a consumer group is blocked, with a link to that place; null if the row does not show it.</summary>
    private (string Why, string Address, string Words)? NextStepOf(SystemLag lag) => (_system?.Kind, lag) switch
    {
        ("redis", { Pending: > 0, Consumers: [var first, ..] }) => InStream(lag, Text["Incident.MostPending", first.Name, Format.Number(first.Pending)]),
        ("redis", { Pending: 0, Members: 0, Behind: > 0 }) => InStream(lag, Text["Incident.NonePending"]),
        _ when Affected.Alert.Problem.Evidence.Lag is { OpenTransactionAt: { } offset, Partition: { } partition } => (
            Text["Topic.BlockedByTransaction", lag.Reads, Format.Id(partition), Format.Id(offset)],
            TopicPlaces.Group(lag.System, lag.Name),
            Text["Topic.ShowPartitions"]),
        ("kafka", { State: SystemStates.Stopped or SystemStates.Stalled }) when LagWords.Blocking(lag) is { } part => (
            Text["Topic.Blocked", lag.Reads, Format.Id(part.Partition), Format.Id(part.Position)],
            TopicPlaces.Group(lag.System, lag.Name, next: GroupPartition.IdOf(lag.Reads, part.Partition)),
            Text["Topic.ShowNext"]),
        _ => null,
    };

    private (string, string, string) InStream(SystemLag lag, string why) =>
        (why, KeyPlaces.Stream(lag.System, EscapedNames.Escape(lag.Reads), EscapedNames.Escape(lag.Name)), Text["Stream.Open"]);

    private (string Id, string Term, string Value)[] FiguresOf(SystemRow row) => row switch
    {
        { State: SystemStates.Unknown } => [],
        SystemQueue { Queue: { } queue } =>
        [
            ("ready", Text["Incident.Ready"], Format.Number(queue.Ready)),
            ("dead", Text["Incident.Dead"], Format.Number(queue.Dead)),
            .. Optional("limit", Text["Incident.Limit"], queue.Configuration.MaxLength, count => Format.Number(count)),
            .. Optional("byte-limit", Text["Incident.Limit"], queue.Configuration.MaxBytes, bytes => Format.Bytes(bytes)),
        ],
        SystemQueue { Jobs: { } jobs } when FailingState is not null =>
        [
            ("failing", Text["Incident.Failing"], Format.Number(Affected.Alert.Problem.Value)),
            .. TimeOf("first-failure", Text["Incident.FirstFailure"], Affected.Alert.Problem.Failures?.NewSince),
            .. IfAny("failed", Text.Word("JobState", JobStates.Failed), FailedOf(jobs)),
            .. IfAny("ready", Text["Incident.Ready"], jobs.Ready),
            .. IfAny("reserved", Text.Word("JobState", JobStates.Reserved), jobs.Reserved),
            .. Optional("workers", Text["Incident.Workers"], jobs.Workers, count => Format.Number(count)),
        ],
        SystemQueue { Jobs: { } jobs } queue when IsAboutWaiting(jobs) =>
        [
            .. IfAny("overdue", Text["Jobs.Overdue"], jobs.Overdue),
            .. TimeOf("overdue-since", Text["Evidence.overdue_since"], jobs.OldestOverdueAt),
            .. IfAny("ready", Text["Incident.Ready"], jobs.Ready),
            .. IfAny("reserved", Text.Word("JobState", JobStates.Reserved), jobs.Reserved),
            .. TimeOf("oldest", Text["Evidence.oldest"], queue.OldestAt),
            .. Optional("rate-limit", Text["Jobs.RateLimit"], jobs.RateLimitMax, _ => JobWords.RateLimit(jobs, Text) ?? ""),
            .. TimeOf("throttled", Text["Incident.ThrottledUntil"], jobs.ThrottledUntil),
            .. Optional("workers", Text["Incident.Workers"], jobs.Workers, count => Format.Number(count)),
        ],
        SystemQueue { Jobs: { } jobs } =>
        [
            ("failed", Text.Word("JobState", JobStates.Failed), Format.Number(IsFiring ? FailedOf(jobs) : jobs.Failed)),
            .. TimeOf(
                "last-failure", Text["Incident.LastFailure"], _failures?.Groups.Max(errors => errors.LastAt) ?? jobs.LastFailedAt),
            ("ready", Text["Incident.Ready"], Format.Number(jobs.CountOf(JobStates.Ready))),
            .. IfAny("reserved", Text.Word("JobState", JobStates.Reserved), jobs.Reserved),
            .. Optional("workers", Text["Incident.Workers"], jobs.Workers, count => Format.Number(count)),
        ],
        SystemQueue queue => [("depth", Text["Systems.Depth"], RowWords.Count(queue, queue.Depth))],
        SystemLock held =>
            [("holder", Text["Lock.Holder"], Format.Name(JoinedNames.Of(held.Holders) ?? "")), ("waiters", Text["Lock.Waiters"], Format.Number(held.Waiters))],
        SystemLag lag =>
        [
            ("lag", Text["Systems.Behind"], RowWords.Behind(lag, Text)),
            .. Optional("pending", Text["Group.Pending"], lag.Pending, count => Format.Number(count)),
            ("members", Text["Systems.Connected"], Format.Number((long?)lag.Members)),
        ],
        SystemMember { Node.Disk: { State: not DiskStates.Ok } disk } =>
            [("disk", Text["Incident.FreeDisk"], Format.Bytes(disk.FreeBytes))],
        SystemLeader { Leader: not null } leader => [("leader", Text["Systems.Leader"], RowWords.Leader(leader.Leader, Text))],
        _ => [],
    };
}
