using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Coverage;
using Quorate.Gateway.Operations.Upgrades;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>Reports the parts of an attached system that the gateway can no longer read.</summary>
internal static class CoverageFindings
{
    private const int NamedRows = 3;

    /// <summary>Rows that no poll finds for this long count as deleted.</summary>
    private static readonly TimeSpan MaxAbsence = TimeSpan.FromDays(1);

    /// <param name="open">The open alerts of the rule.</param>
    public static Finding? Of(SystemPicture system, IEnumerable<AlertView> open)
    {
        var name = system.View.Name;
        var target = ProblemTarget.OfSystem(name);
        if (system.Coverage.Loss is { } loss)
        {
            var ids = loss.Rows.Where(row => row.IsLasting).Take(UnreadableParts.MaxRows).Select(row => name + row.Id);
            var gap = loss.Cause.Gap;
            var evidence = new SystemEvidence
            {
                FailureKind = gap.Kind,
                UnreadableObjects = [.. loss.Rows.GroupBy(row => row.Noun).Select(ObjectsOf)],
                UnreadableParts = [.. loss.Parts],
            };
            return new(target, new() { System = evidence, Error = $"{gap.Request}: {gap.Why}" }, loss.Count)
            {
                Unreadable = new(gap.Request, [.. ids]),
            };
        }

        var problem = open.FirstOrDefault(alert => alert.Problem.Subject == name)?.Problem;
        if (problem?.Since < system.FirstReadAt && Persists(problem!, system))
        {
            return new(target, problem!.Evidence, problem.Value) { Unreadable = problem.Unreadable };
        }

        return null;
    }

    /// <summary>Whether a loss can explain why a problem of the system is no longer found.</summary>
    public static bool MayHide(SystemPicture system, HealthProblem problem)
    {
        var coverage = system.Coverage;
        if (problem.Kind == ProblemKinds.SystemUnreadable)
        {
            // An outage explains the unread rows, but does not show that the earlier cause has ended.
            return coverage.HasUnreadRows && coverage.Failures.Count > 0;
        }

        if (coverage.Loss is null)
        {
            return false;
        }

        return problem.Kind is ProblemKinds.SystemConflict or ProblemKinds.Custom
            || (problem.Kind == ProblemKinds.SystemDegraded && coverage.Failures.Any(IsDenialOfServerState));
    }

    private static bool IsDenialOfServerState(RequestFailure failure) => failure.Gap.IsDenied && failure.Request.Command
        is "INFO" or "CLUSTER NODES" or "SENTINEL MASTERS" or "SENTINEL REPLICAS" or "Status" or "DescribeConfigs";

    /// <summary>
    /// A gateway that started after the loss has never read those parts, and may not even find them. The alert then
    /// lasts until all of its rows are read. An alert without rows lasts as long as its request fails.
    /// </summary>
    private static bool Persists(HealthProblem problem, SystemPicture system)
    {
        if (problem.Unreadable is not { } parts)
        {
            return OldAlerts.IsStillUnreadable(problem, system, MaxAbsence);
        }

        var unread = parts.Rows.Count(id => !IsRead(system.Find(SystemFacets.Queues, id) ?? system.Find(SystemFacets.Lag, id)));
        var awaitsRows = unread > 0 && system.View.ReadAt - problem.Since < MaxAbsence;
        var stillFails = system.Coverage.Failures.Any(failure => failure.Gap.Request == parts.Request);
        return awaitsRows || (stillFails && unread == parts.Rows.Count);
    }

    private static bool IsRead(SystemRow? row) => row is not null && !CoverageAssessor.IsUnread(row);

    private static UnreadableObjects ObjectsOf(IGrouping<string, MonitoredRow> rows) =>
        new(rows.Key, rows.Count()) { Names = [.. rows.Take(NamedRows).Select(row => row.Name)] };
}
