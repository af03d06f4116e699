using System.Text.RegularExpressions;

namespace Quorate.Dashboard.Upgrades;

/// <summary>Supplies what the problems and overviews lack that releases before 0.9.0 stored.</summary>
internal static partial class OldRecords
{
    /// <summary>Only the message says that the value is a lower bound.</summary>
    public static bool IsAtLeast(HealthProblem problem) =>
        problem.Kind is ProblemKinds.ReaderStuck or ProblemKinds.ReaderBehind && Bound().IsMatch(problem.Message);

    /// <returns>One of <see cref="StateWords"/>.</returns>
    public static string WordOf(OverviewRow row) => row switch
    {
        { State: SystemStates.Alerting or SystemStates.Pending, Problem: { } kind } =>
            StateWords.Of("RowProblem", kind),
        { State: SystemStates.Ok, Severity: RowSeverities.Critical } => StateWords.Of("Row", "rejects_writes"),
        _ => StateWords.Of("SystemState", row.State),
    };

    [GeneratedRegex(@" (is|was) more than [0-9,]+ [a-z]+ behind '")]
    private static partial Regex Bound();
}
