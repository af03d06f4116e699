using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment;
using Quorate.Gateway.Backends.Systems.Assessment.Coverage;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Recency;

namespace Quorate.Gateway.Operations.Upgrades;

/// <summary>Supplies what the stored alerts of earlier releases lack. Such an alert can fire for any length of time.</summary>
internal static class OldAlerts
{
    /// <summary>Release 0.5.0 stored no grades. It recorded only that the channel lacks the present one.</summary>
    /// <param name="told">The channel's entry in <see cref="AlertRecord.Told"/>.</param>
    public static string[]? GradesOf(string? told) => told == AlertRecord.Raised ? [] : null;

    /// <summary>Release 0.6.0 stored no note. The faults before a time count as reported.</summary>
    public static ProblemNote NoteOf(AlertView firing, DateTimeOffset reportedUntil) =>
        new(new[] { firing.Problem.Since, reportedUntil }.Max());

    /// <summary>Release 0.6.0 did not record whether it saw a problem begin.</summary>
    public static bool BeganWhileWatched(HealthProblem problem, ObjectActivity activity) =>
        activity.WaitingSince > problem.Since - HealthRules.Recently;

    /// <summary>Release 0.8.0 recorded the unreadable rows only in the message, and the request only in the detail.</summary>
    /// <param name="maxAbsence">How long the alert waits for rows that the system does not list.</param>
    public static bool IsStillUnreadable(HealthProblem problem, SystemPicture system, TimeSpan maxAbsence)
    {
        var namesRows = problem.Message.Contains(" ('", StringComparison.Ordinal);
        var named = system.Rows.SelectMany(rows => rows).Where(row => namesRows && Names(row.Name));

        // A group can have a readable row in another topic.
        if (named.Any(row => !CoverageAssessor.IsUnread(row) && (row is not SystemLag group || Names(group.Reads))))
        {
            return false;
        }

        var awaitsRows = namesRows && system.View.ReadAt - problem.Since < maxAbsence;
        return awaitsRows
            || system.Coverage.Failures.Any(each => $"{each.Gap.Request}: {each.Gap.Why}" == problem.Detail);

        bool Names(string name) => problem.Message.Contains($"'{name}'", StringComparison.Ordinal);
    }
}
