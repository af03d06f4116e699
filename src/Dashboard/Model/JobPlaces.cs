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

    /// <summary>The failed jobs of a queue: only those of its latest wave, if it has one.</summary>
    public static string Failed(string id, RecentFailures? failures) => ObjectAddresses.Set(
        Addresses.JobQueue(id, JobStates.Failed),
        SinceField,
        failures?.NewSince is { } since ? PastQuery.Write(since) : null);

    public static string Errors(string system, string queue, string state, string errorGroup) =>
        ObjectAddresses.Set(Addresses.JobQueue($"{system}/{queue}", state), "error", errorGroup);
}
