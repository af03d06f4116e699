using System.Text.RegularExpressions;

namespace Quorate.Dashboard.Model;

/// <summary>Words the value of a problem, which can be a lower bound.</summary>
internal static partial class ProblemValue
{
    /// <summary>A release before 0.9.0 recorded this only in the message.</summary>
    public static bool IsAtLeast(HealthProblem problem) => problem.IsAtLeast
        ?? (problem.Kind is ProblemKinds.ReaderStuck or ProblemKinds.ReaderBehind && Bound().IsMatch(problem.Message));

    public static string Of(HealthProblem problem, Text text)
    {
        var number = Format.Number((long?)problem.Value);
        if (!IsAtLeast(problem))
        {
            return number;
        }

        // The value then adds an upper bound of the loss to a lower bound of the backlog.
        if (problem.Cause == SystemCauses.RecordsLost)
        {
            return Format.Unknown;
        }

        return text["Lag.MoreThan", number];
    }

    [GeneratedRegex(@" (is|was) more than [0-9,]+ [a-z]+ behind '")]
    private static partial Regex Bound();
}
