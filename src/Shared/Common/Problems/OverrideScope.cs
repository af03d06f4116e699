namespace Quorate.Common.Problems;

/// <summary>Decides which objects an override covers, and which of several overrides applies.</summary>
internal static class OverrideScope
{
    /// <summary>Each round compares every finding of a rule with all its overrides.</summary>
    public const int MaxPerRule = 200;

    public const int MaxExpectedErrors = 20;

    /// <summary>A consumer group can run once a week or a month.</summary>
    public const long MaxDelayMs = 31 * 86_400_000L;

    /// <summary>The problems of these kinds have no subject, like those of the replicated log.</summary>
    private static readonly string[] OfWholeCluster =
    [
        ProblemKinds.AnchorConflict, ProblemKinds.AnchoringFailed, ProblemKinds.ApprovalsOpen, ProblemKinds.ArchiveBehind,
        ProblemKinds.BackupOld, ProblemKinds.FormatOld, ProblemKinds.LogUntrimmed, ProblemKinds.QuotaFull,
        ProblemKinds.QuotaNear, ProblemKinds.RunsStuck, ProblemKinds.StakeUnweighted, ProblemKinds.TimeAhead,
    ];

    /// <summary>Whether a kind of problem concerns named objects, so that its rule can have overrides.</summary>
    public static bool IsPossibleFor(string kind) =>
        ProblemKindInfo.Of(kind).About is not (ObjectKind.Log or ObjectKind.Series) && !OfWholeCluster.Contains(kind);

    /// <summary>The subject that names a reader on all its topics; null for any other object.</summary>
    public static string? GroupOf(ProblemTarget target) =>
        target.Source is null ? null : $"{target.System}/{target.Name}";

    public static bool Covers(this AlertOverrideView candidate, ProblemTarget target) =>
        MostSpecific([candidate], target) is not null;

    /// <summary>The override that names the longest part of the subject. An object precedes an equal prefix.</summary>
    public static AlertOverrideView? MostSpecific(IReadOnlyList<AlertOverrideView> overrides, ProblemTarget target)
    {
        if (target.Subject is not { } subject)
        {
            return null;
        }

        // A subject has the topic percent-encoded, but users type its name.
        var group = GroupOf(target);
        var typed = group is null ? subject : $"{group}/{target.Source}";
        AlertOverrideView? best = null;
        var bestRank = 0;
        for (var i = 0; i < overrides.Count; i++)
        {
            var rank = RankOf(overrides[i], subject, typed, group);
            if (rank > bestRank)
            {
                best = overrides[i];
                bestRank = rank;
            }
        }

        return best;
    }

    /// <returns>0 if the override does not cover the object.</returns>
    private static int RankOf(AlertOverrideView candidate, string subject, string typed, string? group)
    {
        var given = candidate.Subject;
        if (candidate.Match == AlertOverrideMatches.Prefix)
        {
            var begins = subject.StartsWith(given, StringComparison.Ordinal)
                || (group is not null && typed.StartsWith(given, StringComparison.Ordinal));
            return begins ? 2 * given.Length : 0;
        }

        if (given == subject || given == typed)
        {
            return int.MaxValue;
        }

        // A group covers the same subjects as its name with a slash, and precedes that prefix.
        return given == group ? (2 * (given.Length + 1)) + 1 : 0;
    }
}
