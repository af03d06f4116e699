using static Quorate.Common.Problems.Counts;

namespace Quorate.Common.Problems;

/// <summary>Says when the failures of a problem happened.</summary>
internal static class FailureSentences
{
    /// <summary>Continues a sentence that counts the retained failures.</summary>
    /// <param name="now">Null omits the age of the last failure.</param>
    public static string Continue(string sentence, HealthProblem problem, DateTimeOffset? now)
    {
        var failures = problem.Failures!;
        var message = sentence.TrimEnd('.');
        if (failures is { NewSince: { } since, NewCount: { } count } && (count != problem.Value || failures.IsAtLeast))
        {
            var qualifier = failures.IsAtLeast ? "at least " : "";
            var noun = problem.Kind == ProblemKinds.DocumentsBlocked ? "new conflict" : "new failure";
            var minutes = Math.Max(1, Math.Ceiling((failures.LastAt - since).TotalMinutes));
            var length = LengthOf(TimeSpan.FromMinutes(minutes), Math.Ceiling);
            message += $", after {qualifier}{Many(count, noun)} within {length}";
        }

        var age = (now ?? failures.LastAt) - failures.LastAt;
        return age < TimeSpan.FromMinutes(2) ? $"{message}." : $"{message}, the last {LengthOf(age)} ago.";
    }

    public static string LengthOf(TimeSpan length) => LengthOf(length, Math.Round);

    private static string LengthOf(TimeSpan length, Func<double, double> round) => length switch
    {
        { TotalDays: >= 2 } => Many((long)round(length.TotalDays), "day"),
        { TotalHours: >= 2 } => Many((long)round(length.TotalHours), "hour"),
        { TotalMinutes: >= 1 } => Many((long)round(length.TotalMinutes), "minute"),
        _ => Many((long)round(length.TotalSeconds), "second"),
    };
}
