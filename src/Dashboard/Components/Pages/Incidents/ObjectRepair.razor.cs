namespace Quorate.Dashboard.Components.Pages;

/// <summary>Reads the evaluated row of an affected object, which needs no quorum. <c>Name</c> is the id of the row.</summary>
public partial class ObjectRepair
{
    private static readonly string[] NodeRepairs = [FaultActions.Start, FaultActions.Heal];

    /// <summary>Counting errors reads the failed jobs, so it is repeated less often than the row is read.</summary>
    private static readonly TimeSpan CountInterval = TimeSpan.FromSeconds(30);

    private SystemView? _system;
    private JobQueueState? _jobs;
    private JobFailures? _failures;
    private DateTimeOffset _countedAt;

    /// <summary>Null unless the gateway can start and reconnect the node.</summary>
    private Topology? _cluster;

    [Parameter, EditorRequired]
    public required RepairTarget Target { get; set; }

    [Parameter]
    public bool IsFiring { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [];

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
        _cluster = IsFiring && row is SystemMember { System: SystemView.Own }
            && await Client.GetClusterAsync() is { FaultInjectionEnabled: true, Consortium: null } cluster ? cluster : null;
        if (row is SystemQueue { Jobs: { } jobs } queue && _system is { } system)
        {
            await ReadJobsAsync(queue, jobs, system);
        }

        return row!;
    }

    private async Task<SystemRow?> RowAsync<TRow>()
        where TRow : SystemRow => (await Client.ListSystemRowsAsync<TRow>(Target.System, id: Name)).Items.FirstOrDefault();

    private async Task ReadJobsAsync(SystemQueue row, JobQueueView jobs, SystemView system)
    {
        var operations = system.Actions.Count == 0 ? [] : (await Client.ListJobOperationsAsync(system.Name)).Items;
        _jobs = new JobQueueState(row, jobs, system, [.. operations.Where(operation => operation.Queue == row.Name)]);
        if (!IsFiring || jobs.CountOf(JobStates.Failed) is null or 0)
        {
            (_failures, _countedAt) = (null, default);
        }
        else if (Clock.Now - _countedAt >= CountInterval)
        {
            // The errors are a detail. Without them, the row still has its state and its repairs.
            _countedAt = Clock.Now;
            await Failures.OfAsync(async () => _failures = await Client.GetJobFailuresAsync(system.Name, row.Name, JobStates.Failed), Text);
        }
    }

    /// <summary>The action on an external system that the row offers first; null if it offers none.</summary>
    private string? SystemRepairOf(SystemRow row) => (row, _system?.Kind) switch
    {
        (SystemQueue { Jobs: { } jobs }, _) when jobs.CountOf(JobStates.Failed) > 0 => SystemActions.RetryJobs,
        (SystemQueue { Jobs.IsPaused: true }, _) => SystemActions.ResumeQueue,
        (SystemLock, "redis") => SystemActions.ReleaseLock,
        (SystemLag { Reads: not "" }, "kafka") => SystemActions.ResetOffsets,
        _ => null,
    };

    private (string Id, string Term, string Value)[] FiguresOf(SystemRow row) => row switch
    {
        { State: SystemStates.Unknown } => [],
        SystemQueue { Queue: { } queue } =>
            [("ready", Text["Incident.Ready"], Format.Number(queue.Ready)), ("dead", Text["Incident.Dead"], Format.Number(queue.Dead))],
        SystemQueue { Jobs: { } jobs } =>
        [
            ("ready", Text["Incident.Ready"], Format.Number(jobs.CountOf(JobStates.Ready))),
            ("failed", Text.Word("JobState", JobStates.Failed), Format.Number(jobs.CountOf(JobStates.Failed))),
        ],
        SystemQueue queue => [("depth", Text["Systems.Depth"], RowWords.Count(queue, queue.Depth))],
        SystemLock held =>
            [("holder", Text["Lock.Holder"], Format.Name(string.Join(", ", held.Holders))), ("waiters", Text["Lock.Waiters"], Format.Number(held.Waiters))],
        SystemLag lag =>
            [("lag", Text["Systems.Behind"], RowWords.Behind(lag, Text)), ("members", Text["Systems.Connected"], Format.Number((long?)lag.Members))],
        SystemLeader { Leader: not null } leader => [("leader", Text["Systems.Leader"], RowWords.Leader(leader.Leader, Text))],
        _ => [],
    };
}
