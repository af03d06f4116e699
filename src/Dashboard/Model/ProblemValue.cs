namespace Quorate.Dashboard.Model;

/// <summary>Words the value of a problem, which can be a lower bound.</summary>
internal static class ProblemValue
{
    public static bool IsAtLeast(HealthProblem problem) => problem.IsAtLeast == true;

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
}
