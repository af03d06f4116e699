using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>
/// Decides the state and the severity that a row has in every interface. Its inputs are the object's reading, the
/// verdicts of the rules, and whether the reading is current. No later stage changes them.
/// </summary>
internal static class RowProjector
{
    /// <param name="verdicts">The firing and pending alerts of its object, most severe first.</param>
    /// <param name="isCurrent">False if the row has only the last known values.</param>
    /// <param name="system">The reading of the row's attached system; null for the cluster's own objects.</param>
    public static SystemRow Project(SystemRow read, IEnumerable<Verdict> verdicts, bool isCurrent, SystemPicture? system = null)
    {
        var row = system is null ? read : AmongPeers(read, system);
        if (row is { State: SystemStates.Unknown, LastState: { } known and not SystemStates.Unknown })
        {
            // The last state is the one that the row had with its alerts.
            var earlier = Project(row with { State = known, LastState = null }, verdicts, isCurrent: true);
            row = row with { LastState = earlier.State };
        }

        var applying = verdicts.Where(verdict => Applies(verdict, row)).OrderByDescending(verdict => verdict.Fires).ToList();
        if (IsStuckWithoutAlert(row, applying))
        {
            row = row with { State = SystemStates.Behind };
        }

        row = WithAlerts(row, applying);
        var state = StateOf(row, applying);
        var severity = SeverityOf(row, state);
        if (state != row.State || severity != row.Severity)
        {
            var last = state == SystemStates.Dormant ? row.State : row.LastState;
            row = row with { State = state, Severity = severity, LastState = last };
        }

        return isCurrent ? row : AsLastKnown(row);
    }

    /// <summary>Keeps a row's values, and withdraws the claim that they are current.</summary>
    public static SystemRow AsLastKnown(SystemRow row)
    {
        row = row switch
        {
            SystemMember member => member with { IfStopped = null, FaultTolerance = null },
            SystemQueue { Trend: { } trend } queue =>
                queue with { Trend = RowTrend.Unknown with { History = trend.History } },
            SystemLag { Trend: { } trend } lag =>
                lag with { Trend = RowTrend.Unknown with { History = trend.History }, CaughtUpInSeconds = null },
            _ => row,
        };

        var last = row.LastState ?? row.State;
        return row with { State = SystemStates.Unknown, Severity = RowSeverities.Unknown, LastState = last };
    }

    /// <summary>Some states of a server show only in the other rows of its system.</summary>
    private static SystemRow AmongPeers(SystemRow row, SystemPicture system) => row switch
    {
        SystemMember { State: SystemStates.Ok } when IsInConflict(row.Name, system) => row with { State = SystemStates.Conflict },
        SystemLeader { State: SystemStates.Ok, Leader: { } leader } when IsInConflict(leader, system) =>
            row with { State = SystemStates.Conflict },

        // The lag of such a member is unknown, but the state of the member is not.
        SystemLag { State: SystemStates.Unknown, Type: not "group" } when IsNotReachable(row.Name, system) =>
            row with { State = SystemStates.NotReachable, Severity = RowSeverities.Unknown },
        _ => row,
    };

    /// <summary>A server with a rival primary or with corrupt data responds normally.</summary>
    private static bool IsInConflict(string server, SystemPicture system) =>
        system.Rows[SystemFacets.Conflicts].Cast<SystemConflict>().Any(conflict => conflict.Type switch
        {
            "two_primaries" => conflict.Claims.Contains(server),
            "corrupt_member" => conflict.Name == server,
            _ => false,
        });

    private static bool IsNotReachable(string server, SystemPicture system) =>
        system.Rows[SystemFacets.Members].Any(member => member.Name == server && member.State == SystemStates.NotReachable);

    /// <summary>A reader is stopped or stalled only if its rule says so. The rule can be off, or have a threshold.</summary>
    private static bool IsStuckWithoutAlert(SystemRow row, List<Verdict> verdicts) =>
        row is SystemLag { System: not SystemView.Own, State: SystemStates.Stopped or SystemStates.Stalled, IsDormant: false }
        && !verdicts.Exists(verdict => verdict is { Fires: true, Problem.Kind: ProblemKinds.ReaderStuck });

    /// <summary>A pending alert outlasts a doubt, and the rules see each poll a moment late. The row states neither.</summary>
    private static bool Applies(Verdict verdict, SystemRow row) => verdict.Problem.Kind switch
    {
        ProblemKinds.ElectionVacant => row.State == SystemStates.Leaderless,
        _ when verdict.Fires => true,
        ProblemKinds.JobsGrowing or ProblemKinds.QueueGrowing => row is SystemQueue { Trend.GrowthPerSecond: > 0 },

        // Every batch waits while it is worked off.
        ProblemKinds.QueueBehind => row is not SystemQueue { Trend: { GrowthPerSecond: <= 0, OutPerSecond: > 0 } },
        _ => true,
    };

    /// <summary>A row that is otherwise working becomes <c>pending</c> or <c>alerting</c>.</summary>
    private static SystemRow WithAlerts(SystemRow row, List<Verdict> verdicts)
    {
        if (verdicts.Count == 0)
        {
            return row;
        }

        if (row is SystemQueue queue)
        {
            var failures = verdicts.Select(verdict => verdict.Problem.Failures).OfType<RecentFailures>();
            row = queue with { Failures = failures.FirstOrDefault() };
        }

        var firing = verdicts.Where(verdict => verdict.Fires).Select(verdict => verdict.Problem.Severity).ToList();
        var state = row.State;

        // A node that catches up keeps that state, because the same is true in its topology.
        var isNode = row is SystemMember or SystemLag { Node: not null } or { Type: ConsortiumRowNames.Member };
        if (state == SystemStates.Ok || (state == SystemStates.CatchingUp && !isNode))
        {
            state = firing.Count > 0 ? SystemStates.Alerting : SystemStates.Pending;
        }

        var hasOwnSeverity = row.RejectsWrites is not null || row.IsElection;
        return row with
        {
            State = state,
            Severity = RowSeverities.Worst(firing.Append(hasOwnSeverity ? row.Severity : RowSeverities.Of(state))),
            Problems = [.. verdicts.Select(verdict => verdict.Problem.Kind).Distinct()],
        };
    }

    /// <summary>A server's own row reports its fault. The leadership of its shard is intact.</summary>
    private static string SeverityOf(SystemRow row, string state) =>
        row is SystemLeader { State: SystemStates.Ok } && state == SystemStates.RejectsWrites && SystemCauses.IsOfServer(row.Cause)
            ? RowSeverities.Info
            : row.Severity;

    /// <summary>The most specific state. The first matching line applies.</summary>
    private static string StateOf(SystemRow row, List<Verdict> verdicts) => row switch
    {
        { State: SystemStates.Unknown } => SystemStates.Unknown,
        { IsDormant: true } => SystemStates.Dormant,
        { State: SystemStates.Ok or SystemStates.UnderReplicated, RejectsWrites: not null } => SystemStates.RejectsWrites,
        SystemQueue queue => OfQueue(queue, verdicts),
        SystemLag reader => OfReader(reader),
        SystemLock when verdicts is [{ Fires: true, Problem.Kind: ProblemKinds.LockAwaited }, ..] => SystemStates.Stuck,
        SystemLock { State: SystemStates.Ok, Holders: [] } => SystemStates.Free,
        _ => row.State,
    };

    private static string OfQueue(SystemQueue row, List<Verdict> verdicts) => row switch
    {
        { Queue: { } own } when own.Ready + own.Delayed >= own.Configuration.MaxLength => SystemStates.Full,
        { Queue.IsPaused: true, State: SystemStates.Ok or SystemStates.Pending } => SystemStates.Paused,

        // The alert on a backlog is pending as soon as one message waits for a consumer that is working.
        { State: SystemStates.Pending, Problems: [ProblemKinds.QueueBehind] } => SystemStates.Busy,
        _ when verdicts is [{ Problem.FailingState: not null }, ..] => SystemStates.FailingJobs,
        { State: not SystemStates.Ok } => row.State,
        { Jobs.IsPaused: true } => SystemStates.Paused,
        { Jobs.ThrottledUntil: not null } => SystemStates.RateLimited,
        { Trend.GrowthPerSecond: > 0 } => SystemStates.Growing,
        { Trend.GrowthPerSecond: < 0 } => SystemStates.Draining,
        _ => SystemStates.Ok,
    };

    /// <summary>A reader of an attached system is catching up only if its lag is seen to shrink.</summary>
    private static string OfReader(SystemLag row) => row switch
    {
        { Node: not null } or { Type: ConsortiumRowNames.Member } => row.State,
        { State: SystemStates.Stopped, System: SystemView.Own } => SystemStates.Disconnected,
        { State: SystemStates.Alerting or SystemStates.Pending, Lost: > 0 } => SystemStates.LostRecords,
        { State: not SystemStates.CatchingUp } => row.State,
        { Trend.GrowthPerSecond: > 0 } or { IsRegionLink: true } => SystemStates.Behind,
        { System: not SystemView.Own, Trend: not { GrowthPerSecond: < 0 } } => SystemStates.Behind,
        { Follower.State: FollowerStates.NeedsSnapshot } => SystemStates.NeedsSnapshot,
        _ => SystemStates.CatchingUp,
    };
}
