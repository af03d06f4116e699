using Quorate.Gateway.Operations.Health;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>
/// Adds to a row what no poll can know: the alerts on its object, and that its reading has become too old. Neither
/// replaces an unhealthy state with another.
/// </summary>
internal static class RowStatus
{
    /// <summary>A row that is otherwise working becomes <c>pending</c> or <c>alerting</c>.</summary>
    /// <param name="verdicts">The firing and pending alerts of its object, most severe first.</param>
    public static SystemRow WithAlerts(SystemRow row, List<Verdict> verdicts)
    {
        verdicts.RemoveAll(verdict => Contradicts(row, verdict));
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
        if (state is SystemStates.Ok or SystemStates.CatchingUp)
        {
            state = firing.Count > 0 ? SystemStates.Alerting : SystemStates.Pending;
        }

        var kinds = verdicts.OrderByDescending(verdict => verdict.Fires).Select(verdict => verdict.Problem.Kind);
        var hasOwnSeverity = row.RejectsWrites is not null || row.IsElection;
        return row with
        {
            State = state,
            Severity = RowSeverities.Worst(firing.Append(hasOwnSeverity ? row.Severity : RowSeverities.Of(state))),
            Problems = [.. kinds.Distinct()],
        };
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

    /// <summary>
    /// A pending alert outlasts a doubt, and the rules see each poll a moment late. The row states neither.
    /// </summary>
    private static bool Contradicts(SystemRow row, Verdict verdict) => verdict.Problem.Kind switch
    {
        ProblemKinds.ElectionVacant => row.State != SystemStates.Leaderless,
        _ when verdict.Fires => false,
        ProblemKinds.JobsGrowing or ProblemKinds.QueueGrowing => row is not SystemQueue { Trend.GrowthPerSecond: > 0 },

        // Every batch waits while it is worked off.
        ProblemKinds.QueueBehind => row is SystemQueue { Trend: { GrowthPerSecond: <= 0, OutPerSecond: > 0 } },
        _ => false,
    };
}
