using static Quorate.Gateway.Operations.Health.Finding;

namespace Quorate.Gateway.Operations.Health.Recency;

/// <summary>Says when the failures of a problem happened.</summary>
internal static class FailureWords
{
    /// <summary>Continues a sentence that counts the retained failures.</summary>
    public static string MessageOf(Finding found, RecentFailures failures, DateTimeOffset now)
    {
        var message = found.Message.TrimEnd('.');
        if (failures is { NewSince: { } since, NewCount: { } count } && (count != found.Value || failures.IsAtLeast))
        {
            var qualifier = failures.IsAtLeast ? "at least " : "";
            var minutes = Math.Max(1, Math.Ceiling((failures.LastAt - since).TotalMinutes));
            var length = LengthOf(TimeSpan.FromMinutes(minutes), Math.Ceiling);
            message += $", after {qualifier}{Many(count, $"new {found.FailureNoun}")} within {length}";
        }

        var age = now - failures.LastAt;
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
