namespace Quorate.Dashboard.Model;

/// <summary>Says when jobs, messages or runs failed, so that old failures never read as new ones.</summary>
internal static class FailureWords
{
    /// <summary>A small wave stays open for up to two hours, but reads as present only for this long.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(5);

    /// <summary>Conflicts have such times too, but they are no failures.</summary>
    public static RecentFailures? Of(HealthProblem problem) =>
        problem.Kind == ProblemKinds.DocumentsBlocked ? null : problem.Failures;

    /// <summary>Whether the failures may be described in the present tense.</summary>
    public static bool AreOngoing(RecentFailures? failures, Text text, DateTimeOffset? now = null) =>
        failures is { HasStopped: false } && text.Elapsed(failures.LastAt, now) < Recent;

    /// <summary>Such as "221 failed in 24 min"; null without a wave.</summary>
    public static string? Wave(RecentFailures? failures, Text text)
    {
        // A single failure has no duration.
        if (failures is { NewSince: not null, NewCount: 1, IsAtLeast: false })
        {
            return text["Failures.Single"];
        }

        return WaveOf(failures, text) is var (count, length) ? text["Failures.Wave", count, length] : null;
    }

    /// <summary>The wave in progress, or else the retained failures with the age of the last.</summary>
    /// <param name="retained">Such as "90 failed jobs".</param>
    public static string Brief(string retained, RecentFailures? failures, Text text, DateTimeOffset? now = null)
    {
        if (failures is null)
        {
            return retained;
        }

        var wave = AreOngoing(failures, text, now) ? Wave(failures, text) : null;
        return wave ?? text["Failures.Last", retained, text.Age(failures.LastAt, now)];
    }

    /// <summary>As <see cref="Brief"/>, for a row. It has no title that names the state.</summary>
    public static string OfRow(string word, string retained, RecentFailures? failures, Text text, DateTimeOffset now)
    {
        if (AreOngoing(failures, text, now) && WaveOf(failures, text) is var (count, length))
        {
            // "2 new in 1 s" reads like a present rate.
            var isBurst = failures!.LastAt - failures.NewSince < TimeSpan.FromMinutes(1);
            return isBurst ? text["Failures.New", word, count] : text["Failures.NewIn", word, count, length];
        }

        return Brief(retained, failures, text, now);
    }

    /// <summary>Follows the translated sentence of a problem. The gateway's English sentence has the times.</summary>
    public static string? Sentence(HealthProblem problem, Text text)
    {
        if (RetryWave.IsIn(problem) || Of(problem) is not { } failures)
        {
            return null;
        }

        var wave = WaveOf(failures, text) is var (count, length) ? text["Failures.SaidWave", count, length] : null;
        return failures.IsWave && AreOngoing(failures, text)
            ? wave
            : wave + text["Failures.SaidLast", text.Age(failures.LastAt)];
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
