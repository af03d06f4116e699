namespace Quorate.Dashboard.Model;

/// <summary>The errors that an override of <c>jobs_failed</c> expects.</summary>
internal static class ExpectedErrors
{
    /// <summary>Whether a group has an error whose text the user can see.</summary>
    public static bool CanInclude(JobErrorGroup errors) => errors.Error is not ("" or PayloadPolicies.Placeholder);

    public static bool Include(IReadOnlyList<string>? expected, JobErrorGroup errors) =>
        expected?.Any(each => ErrorPattern.Matches(each, errors.Pattern ?? errors.Error)) == true;

    public static string ProposalFor(JobErrorGroup errors)
    {
        var proposal = errors.Pattern is { } pattern && ErrorPattern.IsSpecific(pattern)
            ? pattern
            : ErrorPattern.ExpectedOf(errors.Error);
        return ErrorPattern.TitleOf(proposal).Trim();
    }

    /// <summary>One error for each line.</summary>
    public static List<string> Parse(string? text) =>
        [.. (text ?? "").Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Distinct()];

    /// <summary>
    /// The override that has applied to all objects of a scope until now. Only the most specific override applies, so a
    /// new one must repeat what it is to keep.
    /// </summary>
    public static AlertOverrideView? BasisOf(IReadOnlyList<AlertOverrideView> overrides, string match, string subject)
    {
        var wider = overrides.Where(each => each.Match == match || each.Match == AlertOverrideMatches.Prefix);
        return OverrideScope.MostSpecific([.. wider], ProblemTarget.Named(subject));
    }

    /// <returns>Why the gateway would reject the errors; null if it accepts them.</returns>
    public static string? FaultOf(IReadOnlyList<string> errors, Text text) => errors switch
    {
        { Count: > OverrideScope.MaxExpectedErrors } => text["Expected.TooMany", OverrideScope.MaxExpectedErrors],
        _ when errors.Any(error => error.Length > ErrorPattern.MaxTitle) => text["Expected.TooLong", ErrorPattern.MaxTitle],
        _ when !errors.All(ErrorPattern.IsSpecific) => text["Expected.NotSpecific"],
        _ => null,
    };
}
