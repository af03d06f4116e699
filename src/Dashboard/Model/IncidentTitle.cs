namespace Quorate.Dashboard.Model;

/// <summary>The short title of an incident. Its figures and its story have the details.</summary>
internal static class IncidentTitle
{
    /// <summary>The first alert that still fires, or else the cause.</summary>
    public static AlertView Lead(this IReadOnlyList<AlertView> alerts) =>
        alerts.FirstOrDefault(alert => alert.State == AlertStates.Firing) ?? alerts[0];

    public static string Title(this Text text, IncidentDetails details)
    {
        var group = details.Incident.Group;
        var isResolved = details.Incident.FiringCount == 0;
        var problem = details.Alerts.Count == 0 ? group.Items[0] : details.Alerts.Lead().Problem;
        var isCause = problem.Kind == group.Items[0].Kind;
        var isAlone = !isCause || group.Count == 1 || problem.Kind == ProblemKinds.SystemDegraded;
        var key = $"Title.{NameOf(problem)}.{(isResolved ? "past" : "open")}";
        if (isAlone && text.Has(key))
        {
            var target = problem.Target;
            return $"{text.Place(problem)} {text[key, target.Name ?? target.System, target.Source]}".TrimStart();
        }

        var sentence = isCause ? text.Sentence(details.Incident) : $"{text.Place(problem)} {text.Of(problem)}";
        return sentence.TrimStart().TrimEnd('.', '。');
    }

    private static string NameOf(HealthProblem problem) => problem switch
    {
        { Cause: SystemCauses.OutOfMemory or SystemCauses.RecordsLost } => problem.Cause,
        { Target.Aspect: ProblemTarget.Writes } => ProblemTarget.Writes,
        _ => problem.Kind,
    };
}
