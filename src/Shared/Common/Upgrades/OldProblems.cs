using System.Globalization;
using System.Text.RegularExpressions;
using Quorate.Common.Problems;

namespace Quorate.Common.Upgrades;

/// <summary>
/// Converts the problems that releases before 0.10.0 stored or send. They have no object and no evidence. Their facts
/// are in the subject, the detail and the message, and some have their kind in the cause.
/// </summary>
internal static partial class OldProblems
{
    private static readonly HashSet<string> KindsInCause =
    [
        ProblemKinds.NodeBehind, ProblemKinds.TimeAhead, ProblemKinds.SystemUnreadable, ProblemKinds.JobsUnattended,
        ProblemKinds.JobsGrowing, ProblemKinds.JobsBehind, ProblemKinds.JobsFailed, ProblemKinds.JobsPaused,
        ProblemKinds.FormatOld, ProblemKinds.MonitoringFailed, ProblemKinds.RecordUnreadable,
        ProblemKinds.GatewayMissing, ProblemKinds.GatewayStalled, ProblemKinds.GatewayPartitioned,
        ProblemKinds.DocumentsBlocked, ProblemKinds.RunsFailed, ProblemKinds.ElectionVacant,
    ];

    private static readonly HashSet<string> KindsWithErrors =
    [
        ProblemKinds.NoQuorum, ProblemKinds.SystemAway, ProblemKinds.RegionAway, ProblemKinds.RedisAway,
        ProblemKinds.SystemUnreadable, ProblemKinds.LogUntrimmed, ProblemKinds.AnchoringFailed,
        ProblemKinds.ArchiveBehind, ProblemKinds.ChannelFailing, ProblemKinds.MonitoringFailed,
        ProblemKinds.RecordUnreadable, ProblemKinds.GatewayPartitioned,
    ];

    public static string KindOf(string kind, string? cause) => cause is not null && KindsInCause.Contains(cause) ? cause : kind;

    public static HealthProblem Convert(HealthProblem old)
    {
        var kind = KindOf(old.Kind, old.Cause);
        var target = ProblemTarget.OfSubject(kind, old.Subject);
        var problem = old with
        {
            Kind = kind,
            Cause = KindsInCause.Contains(kind) ? null : old.Cause,
            Object = target.ToObject(),
            Facet = target.Facet,
            IsAtLeast = old.IsAtLeast ?? BoundIn(kind, old.Message),
        };
        return problem with { Evidence = EvidenceOf(problem) };
    }

    /// <param name="problem">The converted problem of the peak's alert.</param>
    public static AlertPeak Convert(AlertPeak old, HealthProblem problem)
    {
        var atPeak = problem with { Value = old.Value, Detail = old.Detail, Message = old.Message };
        return old with { Evidence = EvidenceOf(atPeak), IsAtLeast = old.IsAtLeast ?? BoundIn(problem.Kind, old.Message) };
    }

    /// <summary>Before 0.9.0, only the message said that the value is a lower bound.</summary>
    private static bool? BoundIn(string kind, string message) =>
        kind is ProblemKinds.ReaderStuck or ProblemKinds.ReaderBehind && Bound().IsMatch(message) ? true : null;

    /// <summary>Recovers what the gateway and the console decide by. The sentence stays as it was recorded.</summary>
    private static ProblemEvidence EvidenceOf(HealthProblem problem)
    {
        var detail = problem.Detail;
        var evidence = new ProblemEvidence
        {
            Recorded = new(problem.Message, OldSentences.InPastTense(problem)),
            Error = KindsWithErrors.Contains(problem.Kind) ? detail : null,
        };
        return (problem.Kind, detail) switch
        {
            (_, null) => evidence,
            (ProblemKinds.NodeAway, _) => evidence with { Node = NodeOf(problem) },
            (ProblemKinds.LockAwaited, _) => evidence with { Lock = LockOf(detail) with { Waiters = (int?)problem.Value } },
            (ProblemKinds.RegionBehind, _) => evidence with { Replication = new() { From = detail } },
            (ProblemKinds.SystemDegraded, _) => evidence with { System = new() { Server = detail } },
            (ProblemKinds.ReaderStuck, SystemCauses.RecordsLost) => evidence with { Lag = new() { HasLostRecords = true } },
            (ProblemKinds.ReaderStuck, _) => evidence with { Lag = new() { State = detail } },
            (ProblemKinds.JobsFailed, _) => evidence with { Jobs = new() { FailingState = detail } },
            (ProblemKinds.Custom, _) => evidence with { Series = SeriesOf(detail) },
            _ => evidence,
        };
    }

    /// <summary>The detail was the node's health. Since 0.9.0, the cause is the condition of a node that is not down.</summary>
    private static NodeEvidence NodeOf(HealthProblem problem) => new()
    {
        Condition = problem.Cause ?? OldNodes.ConditionOf(problem.Detail),
        IsStopped = problem.Detail == OldNodes.Stopped,
    };

    /// <param name="holders">Such as <c>r1, r2</c> or <c>r1, …, r10, +5</c>.</param>
    private static LockEvidence LockOf(string holders)
    {
        var names = holders.Split(", ");
        if (names.Length == JoinedNames.MaxNamed + 1 && int.TryParse(names[^1], CultureInfo.InvariantCulture, out var more))
        {
            return new() { Holders = names[..^1], HolderCount = JoinedNames.MaxNamed + more };
        }

        return new() { Holders = names, HolderCount = names.Length };
    }

    /// <param name="comparison">Such as <c>12 &gt; 10</c>.</param>
    private static SeriesEvidence? SeriesOf(string comparison)
    {
        if (comparison.Split(' ') is not [var left, var relation, var right])
        {
            return null;
        }

        var hasValue = double.TryParse(left, CultureInfo.InvariantCulture, out var value);
        var hasLimit = double.TryParse(right, CultureInfo.InvariantCulture, out var limit);
        return hasValue && hasLimit ? new(value, relation, limit) : null;
    }

    [GeneratedRegex(@" (is|was) more than [0-9,]+ [a-z]+ behind '")]
    private static partial Regex Bound();
}
