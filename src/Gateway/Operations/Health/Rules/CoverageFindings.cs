using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Health;

/// <summary>Reports the parts of an attached system that the gateway can no longer read.</summary>
internal static class CoverageFindings
{
    /// <summary>Rows that no poll finds for this long count as deleted.</summary>
    private static readonly TimeSpan MaxAbsence = TimeSpan.FromDays(1);

    /// <param name="open">The open alerts of the rule.</param>
    public static Finding? Of(SystemPicture system, IEnumerable<AlertView> open)
    {
        var name = system.View.Name;
        var target = ProblemTarget.OfSystem(name);
        if (system.Loss is { } loss)
        {
            var message = $"{name} is only partly monitored. The gateway can no longer read {ListOf(loss.Parts)}.";
            return new(target, message, loss.Count, DetailOf(loss.Cause));
        }

        var problem = open.FirstOrDefault(alert => alert.Problem.Subject == name)?.Problem;
        if (problem?.Since < system.FirstReadAt && Persists(problem!, system))
        {
            return new(target, problem!.Message, problem.Value, problem.Detail);
        }

        return null;
    }

    /// <summary>Whether a loss can explain why a problem of the system is no longer found.</summary>
    public static bool MayHide(SystemPicture system, HealthProblem problem)
    {
        if (problem.Kind == ProblemKinds.SystemUnreadable)
        {
            // An outage explains the unread rows, but does not show that the earlier cause has ended.
            return system.HasUnreadRows && system.Failures.Count > 0;
        }

        if (system.Loss is null)
        {
            return false;
        }

        return problem.Kind is ProblemKinds.SystemConflict or ProblemKinds.Custom
            || (problem.Kind == ProblemKinds.SystemDegraded && system.Failures.Any(IsDenialOfServerState));
    }

    private static bool IsDenialOfServerState(SystemGap gap) =>
        gap.IsDenied && gap.Request.Split(' ')[0] is "INFO" or "CLUSTER" or "SENTINEL" or "Status" or "DescribeConfigs";

    /// <summary>
    /// A gateway that started after the loss has never read those parts, and may not even find them. The alert then
    /// lasts until a row that it names is read, or as long as its request fails.
    /// </summary>
    private static bool Persists(HealthProblem problem, SystemPicture system)
    {
        var read = system.Rows.SelectMany(rows => rows).Where(row => !Coverage.IsUnread(row));
        var namesRows = CoverageLoss.NamesRows(problem.Message);
        if (namesRows && read.Any(row => CoverageLoss.Names(problem.Message, row)))
        {
            return false;
        }

        var awaitsRows = namesRows && system.View.ReadAt - problem.Since < MaxAbsence;
        return awaitsRows || system.Failures.Any(gap => DetailOf(gap) == problem.Detail);
    }

    private static string DetailOf(SystemGap gap) => $"{gap.Request}: {gap.Why}";

    private static string ListOf(IReadOnlyList<string> parts)
    {
        if (parts is [var only])
        {
            return only;
        }

        return $"{string.Join(", ", parts.SkipLast(1))}, or {parts[^1]}";
    }
}
