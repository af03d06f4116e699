using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Health;

/// <summary>Reports the parts of an attached system that the gateway can no longer read.</summary>
internal static class CoverageFindings
{
    /// <param name="open">The open alerts of the rule.</param>
    public static Finding? Of(SystemPicture system, IEnumerable<AlertView> open)
    {
        var name = system.View.Name;
        var target = ProblemTarget.OfSystem(name);
        if (system.Loss is { } loss)
        {
            var message = $"{name} is only partly monitored. The gateway can no longer read {ListOf(loss.Parts)}.";
            return new(target, message, loss.Count, DetailOf(loss.Cause));
        }

        // A gateway that started after the loss has never read those parts. The alert lasts as long as its cause.
        var problem = open.FirstOrDefault(alert => alert.Problem.Subject == name)?.Problem;
        var isInherited = problem?.Since < system.FirstReadAt;
        if (isInherited && system.Failures.Any(gap => DetailOf(gap) == problem!.Detail))
        {
            return new(target, problem!.Message, problem.Value, problem.Detail);
        }

        return null;
    }

    private static string DetailOf(SystemGap gap) => $"{gap.Request}: {gap.Why}";

    private static string ListOf(IReadOnlyList<string> parts)
    {
        if (parts is [var only])
        {
            return only;
        }

        return $"{string.Join(", ", parts.SkipLast(1))}, or {parts[^1]}";
    }
}
