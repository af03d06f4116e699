using System.Globalization;

namespace Quorate.Dashboard.Model;

/// <summary>The addresses of single jobs, and of the views across the job queues of a system.</summary>
internal static class JobPlaces
{
    public const string SystemPage = "/systems/jobs";
    public const string Schedules = "schedules";
    public const string Workers = "workers";
    public const string SinceField = "failedSince";

    /// <param name="view"><see cref="Schedules"/>, <see cref="Workers"/>, or a state of failed jobs.</param>
    /// <param name="queue">Restricts schedules and workers to one queue.</param>
    public static string OfSystem(string system, string? view = null, string? queue = null) =>
        Addresses.With(SystemPage, (SystemPlaces.SystemField, system), ("view", view), ("queue", queue));

    public static string Job(string system, string queue, string id, string? state) =>
        ObjectAddresses.Set(Addresses.JobQueue($"{system}/{queue}", state), "job", id);

    /// <summary>The jobs that a problem of the kind <c>jobs_failed</c> counts.</summary>
    /// <param name="wave">When its wave began, if the problem no longer says so.</param>
    public static string Of(string id, HealthProblem problem, DateTimeOffset? wave)
    {
        var state = problem.FailingState ?? JobStates.Failed;
        return Since(id, state, wave ?? WaveOf(problem));
    }

    /// <summary>When the problem's present wave began; null without one.</summary>
    public static DateTimeOffset? WaveOf(HealthProblem problem)
    {
        if (problem.Failures?.NewSince is { } since)
        {
            return since;
        }

        // Without a time, a list of retries would also have the jobs that are merely scheduled.
        return RetryWave.IsIn(problem) ? problem.Since - RetryWave.Window : null;
    }

    public static string Errors(string system, string queue, string state, string errorGroup) =>
        ObjectAddresses.Set(Addresses.JobQueue($"{system}/{queue}", state), "error", errorGroup);

    /// <summary>Limits a list of jobs or dead letters to one wave.</summary>
    public static string InWave(string address, DateTimeOffset? wave) =>
        ObjectAddresses.Set(address, SinceField, wave is { } since ? PastQuery.Write(since) : null);

    /// <returns>Null if the address has no valid time.</returns>
    public static DateTimeOffset? ParseWave(string? value) =>
        DateTimeOffset.TryParse(value, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var since)
            ? since
            : null;

    public static string Since(string id, string state, DateTimeOffset? wave) =>
        InWave(Addresses.JobQueue(id, state), wave);
}
