using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>Describes the reading with which an alert of a degraded system ends.</summary>
internal static class SystemEndings
{
    /// <returns>Null if the reading shows no recovery, as when the rule tolerates some unhealthy members.</returns>
    public static AlertEnding? Of(HealthProblem problem, SystemPicture system) =>
        Describe(problem, system) is { } message ? new(AlertEndings.Cleared, message) : null;

    private static string? Describe(HealthProblem problem, SystemPicture system)
    {
        var name = system.View.Name;
        var affected = problem.Evidence.System?.Server;
        var rows = system.Rows[SystemFacets.Members].Concat(system.Rows[SystemFacets.Leaders]).ToList();
        var servers = rows.OfType<SystemMember>().ToList();
        if (problem.Target.Aspect == ProblemTarget.Evictions)
        {
            var evicts = servers.Exists(server => server.EvictedKeys > 0);
            return evicts ? null : $"{name} had stopped evicting keys.";
        }

        if (problem.Cause == SystemCauses.NoLeader)
        {
            var isLed = rows.Exists(row => row.Name == affected && row.State == SystemStates.Ok);
            return isLed ? $"'{affected}' had a leader again." : null;
        }

        var wasFull = problem.Cause is SystemCauses.OutOfMemory or SystemCauses.NoSpace;
        if (!wasFull && problem.Target.Aspect != ProblemTarget.Writes)
        {
            var isHealthy = rows.TrueForAll(row => row.State == SystemStates.Ok);
            return isHealthy ? $"All members that {name} then listed were healthy." : null;
        }

        // A server that has stopped responding rejects no write either.
        if (rows.Exists(row => row.RejectsWrites is not null || row.IsSilent
            || row.State is SystemStates.Full or SystemStates.Unknown or SystemStates.Leaderless))
        {
            return null;
        }

        var server = servers is [var only] ? only : servers.Find(each => each.Name == affected);
        if (wasFull && server is { Bytes: { } used, Statistics.MaxMemoryBytes: > 0 and var limit })
        {
            return FormattableString.Invariant(
                $"{name} accepted writes again, at {100.0 * used / limit:0}% of its memory limit.");
        }

        return $"{name} accepted writes again.";
    }
}
