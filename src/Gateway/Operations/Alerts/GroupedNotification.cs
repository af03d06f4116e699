using Quorate.Gateway.Health;
using Quorate.Gateway.Notifications;
using static System.FormattableString;

namespace Quorate.Gateway.Alerts;

/// <summary>Groups alerts as the overview groups problems, and composes the notification for a group.</summary>
internal static class GroupedNotification
{
    private const int MaxDetails = 10;

    /// <summary>Returns each group that has one of the alerts, with those alerts, cause first.</summary>
    /// <param name="others">Other firing problems. They let a late consequence find its cause, and count towards the size of a group.</param>
    public static IEnumerable<(ProblemGroup Group, List<T> Alerts)> Group<T>(
        IEnumerable<T> alerts, Func<T, AlertView> viewOf, IEnumerable<HealthProblem> others)
    {
        var byKey = alerts.ToLookup(alert => KeyOf(viewOf(alert).Problem));
        return ProblemGrouping.Group(others.UnionBy(byKey.Select(same => viewOf(same.First()).Problem), KeyOf))
            .Select(group => (Group: group, Alerts: group.All.SelectMany(problem => byKey[KeyOf(problem)]).ToList()))
            .Where(each => each.Alerts.Count > 0);
    }

    /// <param name="alerts">The alerts to report. They have the same state.</param>
    /// <param name="notes">Further lines.</param>
    public static Notification Compose(ProblemGroup group, IReadOnlyList<AlertView> alerts, AlertOrigin origin, params IEnumerable<string> notes)
    {
        var notification = Describe(group, alerts, origin, notes);
        return notification with { Alerts = [.. notification.Alerts.Select(alert => alert with { Group = origin.WithIncident(alert.Group!, alert, alerts) })] };
    }

    private static Notification Describe(ProblemGroup group, IReadOnlyList<AlertView> alerts, AlertOrigin origin, params IEnumerable<string> notes)
    {
        var (isResolved, all, cause) = (alerts[0].State == AlertStates.Resolved, group.All.ToList(), group.Cause);
        var region = all.TrueForAll(problem => problem.Region == cause.Region) ? cause.Region : null;
        var summary = isResolved ? Located(cause) + (all.Count > 1 ? Invariant($" ({all.Count - 1:N0} more resolved with it)") : "")
            : region is not null && group.Message.StartsWith($"{region}: ", StringComparison.Ordinal) ? group.Message[(region.Length + 2)..]
            : group.Message;

        // The reported alerts come first, because they are the news.
        var further = alerts.Select(alert => alert.Problem).UnionBy(all, KeyOf).Where(problem => KeyOf(problem) != KeyOf(cause)).ToList();
        var omitted = further.Count > MaxDetails ? [Invariant($"and {further.Count - MaxDetails:N0} more")] : Array.Empty<string>();
        var view = new AlertGroup(group.Key, summary, cause, all.Count, [.. alerts.Select(alert => new GroupedAlert(alert.Id, alert.Rule, alert.Problem))]);
        return new Notification(
            [.. alerts.Select(alert => alert with { Environment = origin.Environment, Runbook = origin.RunbookOf(alert.Problem.Kind), Group = view })],
            Notification.Prefix(isResolved ? AlertStates.Resolved : group.Severity, origin.Environment, region) + summary,
            [.. further.Take(MaxDetails).Select(Located), .. omitted, .. notes],
            isResolved ? null : cause.Advice,
            isResolved ? null : origin.RunbookOf(cause.Kind));

        string Located(HealthProblem problem) => region is null ? $"{problem.Region}: {problem.Message}" : problem.Message;
    }

    public static Notification Test(string account, string region, AlertOrigin origin, DateTimeOffset now)
    {
        var problem = new HealthProblem(
            ProblemKinds.Custom, ProblemSeverities.Info, "test", now, null, null, $"{account} is testing this channel.", "No action is needed.")
        { Region = region };
        return Describe(ProblemGrouping.Group([problem])[0], [new(Records.RecordRow.KeyOf(now.UtcTicks), "test", AlertStates.Firing, problem, null)], origin);
    }

    private static (string? Region, string Kind, string? Subject) KeyOf(HealthProblem problem) => (problem.Region, problem.Kind, problem.Subject);
}
