namespace Quorate.Common.Problems;

/// <summary>Finds the problems that older or larger ones would hide in a list.</summary>
internal static class ProblemRecency
{
    private const int MaxNewest = 3;

    /// <summary>The latest of the problems that began after the first of their group. Newest first.</summary>
    public static List<HealthProblem> Newest(IReadOnlyList<HealthProblem> members)
    {
        var lateStart = LateStarts(members);
        return [.. members.Where(each => lateStart(each) is not null).OrderByDescending(lateStart).Take(MaxNewest)];
    }

    /// <summary>
    /// Returns a sort key: when a problem's latest fault began. It is null for those that began together with the
    /// first, for old failures, and for a placeholder, which has no value.
    /// </summary>
    public static Func<HealthProblem, DateTimeOffset?> LateStarts(IEnumerable<HealthProblem> all)
    {
        var first = all.Min(problem => (DateTimeOffset?)BeganAt(problem));
        return problem => problem switch
        {
            { Value: null } or { Failures: { NewSince: null, HasStopped: true } } => null,
            _ when BeganAt(problem) - first > ProblemGrouping.Together => BeganAt(problem),
            _ => null,
        };
    }

    /// <summary>Old failures began before their alert.</summary>
    private static DateTimeOffset BeganAt(HealthProblem problem) => problem.Failures switch
    {
        { NewSince: { } wave } => wave,
        { HasStopped: true } old when old.LastAt < problem.Since => old.LastAt,
        _ => problem.RenewedAt ?? problem.Since,
    };
}
