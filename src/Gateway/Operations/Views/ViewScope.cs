using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Views;

/// <summary>
/// Decides what a saved view selects, for its overview and its channels alike. Prefixes select named objects. Nodes, logs and the links between regions
/// serve all names, so only the regions and systems select them.
/// </summary>
internal sealed class ViewScope(SavedView definition)
{
    /// <summary>The labels that name an object in the series of a custom rule.</summary>
    private static readonly string[] NameLabels = ["queue", "lock", "source", "reader", "task_queue", "workflow", "election", "procedure", "link"];

    /// <summary>Permissions already define which object a problem names, so the prefixes are evaluated as grants.</summary>
    private readonly Rights _prefixes = new(null, [],
        [new(AccessAreas.Cluster, AccessLevels.Read), .. definition.Prefixes.Select(each => new AccessGrant(AccessAreas.Data, AccessLevels.Read, each))]);

    public SavedView Definition => definition;

    public bool HasPrefixes => definition.Prefixes.Count > 0;

    /// <summary>An external system that the view names is selected in whichever region monitors it.</summary>
    /// <param name="region">Null for what concerns every region.</param>
    public bool Includes(string system, string? region) =>
        (definition.Systems.Count == 0 || definition.Systems.Contains(system))
        && (definition.Regions.Count == 0 || region is null || definition.Regions.Contains(region)
            || (system != SystemView.Own && definition.Systems.Contains(system)));

    public bool Includes(HealthProblem problem) => problem.Info.IsOfProcess
        ? Includes(problem.Target.System, null)
            && (!HasPrefixes || problem.Kind != ProblemKinds.DocumentsBlocked || Matches(problem.Subject))
        : Includes(problem.Target.System, problem.Region) && (!HasPrefixes || MatchesName(problem, problem.Target));

    /// <summary>Whether the view's lists have an alert. They never omit a critical alert that is not resolved.</summary>
    public bool Lists(AlertView alert) => alert is { State: not AlertStates.Resolved, Problem.Severity: ProblemSeverities.Critical } || Includes(alert.Problem);

    /// <summary>Applies only the prefixes.</summary>
    public bool Matches(SystemRow row) => !HasPrefixes || row switch
    {
        SystemLock or SystemQueue or { IsElection: true } => Matches(row.Name),
        SystemConflict => row.System != SystemView.Own || Matches(row.Name),
        SystemLag lag => row.System == SystemView.Own || Matches(row.Name) || Matches(lag.Reads),
        _ => true,
    };

    private bool Matches(string? name) => name is not null && definition.Prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    private bool MatchesName(HealthProblem problem, ProblemTarget target)
    {
        var names = NameLabels.Select(label => target.Series?.Labels.GetValueOrDefault(label)).OfType<string>().ToList();
        return problem.Info.About switch
        {
            ObjectKind.Series => names.Count == 0 || names.Exists(Matches),
            ObjectKind.Reader or ObjectKind.JobQueue => Matches(target.Name) || Matches(target.Source),

            // The conflicts of an attached system can concern whole servers, so prefixes do not apply to them.
            _ => problem.Info.IsAttached || _prefixes.Sees(problem),
        };
    }
}
