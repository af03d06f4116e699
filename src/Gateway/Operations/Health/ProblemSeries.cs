using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Health;

/// <summary>
/// Provides <c>quorate_problem_objects</c>, whose labels let a Prometheus alert name its object and link to the runbook.
/// </summary>
/// <remarks>
/// It is not an instrument. The metrics SDK remembers every label set until the process ends, and would stop naming objects after
/// 2,000.
/// </remarks>
internal sealed class ProblemSeries(HealthMonitor monitor, AlertOrigin origin) : IScrapeSection
{
    public const string Name = "quorate_problem_objects";

    /// <summary>
    /// The objects of one rule and severity that are named, besides those with an incident. One more series counts the
    /// others.
    /// </summary>
    public const int MaxObjects = 50;

    public string TextFor(Rights rights) => TextOf(monitor.Current.Items, rights, kind => origin.RunbookOf(kind));

    /// <param name="problems">Worst first.</param>
    public static string TextOf(IEnumerable<HealthProblem> problems, Rights rights, Func<string, string?> runbookOf)
    {
        // A caller that can read the count of a kind, but not its objects, gets a series without names.
        var seesCounts = rights.SeesAllSeries();
        var labels = new List<string>();
        foreach (var alike in problems.GroupBy(problem => (problem.Kind, problem.Severity, problem.Target.Rule)))
        {
            var shared = Labels(
                ("kind", alike.Key.Kind), ("severity", alike.Key.Severity), ("runbook_url", runbookOf(alike.Key.Kind)));
            var series = alike.Where(problem => seesCounts || rights.SeesObjectOf(problem))
                .Select((problem, index) =>
                    LabelsOf(problem, rights, isNamed: index < MaxObjects || problem.IncidentId is not null));
            labels.AddRange(series.Select(each => $"{shared}{each}".TrimEnd(',')));
        }

        var samples = labels.CountBy(each => each)
            .Select(each => FormattableString.Invariant($"{Name}{{{each.Key}}} {each.Value}\n")).ToList();
        return samples.Count == 0
            ? ""
            : $"# TYPE {Name} gauge\n# HELP {Name} Current health problems by affected object.\n{string.Concat(samples)}";
    }

    private static string LabelsOf(HealthProblem problem, Rights rights, bool isNamed)
    {
        var target = problem.Target;
        var isVisible = rights.SeesObjectOf(problem);
        if (!isNamed)
        {
            return Labels(("overflow", "true"), ("rule", isVisible ? target.Rule : null));
        }

        return isVisible
            ? Labels(("system", target.System), ("object", target.Name), ("source", target.Source), ("rule", target.Rule))
            : Labels(("system", target.IsAttached ? null : SystemView.Own));
    }

    /// <returns>Each label that has a value, followed by a comma.</returns>
    private static string Labels(params (string Name, string? Value)[] labels) => string.Concat(
        from label in labels
        where !string.IsNullOrEmpty(label.Value)
        select Prometheus.Label(label.Name, label.Value!) + ",");
}
