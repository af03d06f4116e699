namespace Quorate.Dashboard.Model;

/// <summary>Says when jobs, messages or runs failed, so that old failures never read as new ones.</summary>
internal static class FailureWords
{
    /// <summary>Conflicts have such times too, but they are no failures.</summary>
    public static RecentFailures? Of(HealthProblem problem) =>
        problem.Kind == ProblemKinds.DocumentsBlocked ? null : problem.Failures;

    /// <summary>Such as "221 failed in 24 min"; null without a wave.</summary>
    public static string? Wave(RecentFailures? failures, Text text) =>
        WaveOf(failures, text) is var (count, length) ? text["Failures.Wave", count, length] : null;

    /// <summary>The wave in progress, or else the retained failures with the age of the last.</summary>
    /// <param name="retained">Such as "90 failed jobs".</param>
    public static string Brief(string retained, RecentFailures? failures, Text text, DateTimeOffset? now = null)
    {
        if (failures is null)
        {
            return retained;
        }

        var wave = failures.IsWave ? Wave(failures, text) : null;
        return wave ?? text["Failures.Last", retained, text.Age(failures.LastAt, now)];
    }

    /// <summary>Follows the translated sentence of a problem. The gateway's English sentence has the times.</summary>
    public static string? Sentence(HealthProblem problem, Text text)
    {
        if (Of(problem) is not { } failures)
        {
            return null;
        }

        var wave = WaveOf(failures, text) is var (count, length) ? text["Failures.SaidWave", count, length] : null;
        return failures.IsWave ? wave : wave + text["Failures.SaidLast", text.Age(failures.LastAt)];
    }

    private static (string Count, string Length)? WaveOf(RecentFailures? failures, Text text)
    {
        if (failures is not { NewSince: { } since, NewCount: { } count })
        {
            return null;
        }

        // The times are whole seconds, and both ends belong to the wave.
        var length = failures.LastAt - since + TimeSpan.FromSeconds(1);
        var rounded = length.TotalMinutes < 1 ? length : TimeSpan.FromMinutes(Math.Round(length.TotalMinutes));
        var number = Format.Number(count);
        return (failures.IsAtLeast ? text["Failures.AtLeast", number] : number, text.Duration(rounded));
    }
}
