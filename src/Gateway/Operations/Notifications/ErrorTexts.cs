namespace Quorate.Gateway.Operations.Notifications;

/// <summary>Removes the texts that jobs, runs, libraries and servers wrote. The gateway cannot know what they quote.</summary>
internal static class ErrorTexts
{
    public static AlertView Remove(AlertView alert)
    {
        var plain = alert with { Problem = Remove(alert.Problem), Errors = null };
        if (alert.Peak is { Evidence.Error: not null } peak)
        {
            plain = plain with { Peak = peak with { Detail = null, Evidence = peak.Evidence with { Error = null } } };
        }

        if (alert.Group is not { } group)
        {
            return plain;
        }

        var members = group.Alerts.Select(each => each with { Problem = Remove(each.Problem) });
        return plain with { Group = group with { Cause = Remove(group.Cause), Alerts = [.. members] } };
    }

    private static HealthProblem Remove(HealthProblem problem) => problem.Evidence.Error is null
        ? problem
        : problem with { Detail = null, Evidence = problem.Evidence with { Error = null } };
}
