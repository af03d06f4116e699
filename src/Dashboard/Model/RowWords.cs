namespace Quorate.Dashboard.Model;

internal static class RowWords
{
    public static string Leader(string? leader, Text text) =>
        leader == ConsortiumRowNames.Rotating ? text["Consensus.Rotating"] : Format.Name(leader ?? Format.Unknown);

    /// <summary>A depth or backlog, marked if it is an upper bound.</summary>
    public static string Count(SystemQueue row, long? count) => (row.IsAtMost && count > 0 ? "≤ " : "") + Format.Number(count);

    /// <summary>The messages that wait for a consumer, marked if their number is a bound.</summary>
    public static string Waiting(SystemQueue row, Text text) =>
        row.IsAtLeast ? text["Lag.MoreThan", Format.Number(row.Waiting)] : Count(row, row.Waiting);

    /// <summary>A lag that cannot be computed is not shown as 0.</summary>
    public static string Behind(SystemLag row, Text text) =>
        row is { Behind: 0, Lost: null } and ({ State: SystemStates.Unknown, Caveats: not null } or { IsAtLeast: true })
        ? Format.Unknown
        : row.Unit == "bytes" ? Format.Bytes(row.Behind)
        : (row.Caveats?.Contains(SystemCaveats.NoCommit) == true ? "≤ " : "")
            + Count(row.Behind, row.IsCountCapped, text) + Note(row.Lost, null, text);

    public static string Behind(SystemPosition part, Text text) =>
        (part.Caveat == SystemCaveats.CommitBeyondEnd
            ? Format.Unknown
            : Count(Math.Max(part.End - part.Position, 0), part.IsCountCapped, text))
        + Note(part.Lost, part.Caveat, text);

    public static string Position(SystemPosition part) =>
        part.IsCountCapped ? Format.Unknown : Format.Number(part.Position);

    private static string Count(long records, bool isCapped, Text text) =>
        isCapped ? text["Lag.MoreThan", Format.Number(records)] : Format.Number(records);

    /// <summary>The number behind a queue's problem, with its label; null if the problem is about no such number.</summary>
    public static string? Failures(string? kind, long? count, Text text) => (kind, count) switch
    {
        (ProblemKinds.DeadLetters, > 0) => text.Count("Board.Dead", count.Value),
        (ProblemKinds.JobsFailed, > 0) => text.Count("Board.FailedJobs", count.Value),
        _ => null,
    };

    public static string Kinds(RowDormancy dormant, Text text) =>
        string.Join(text["Quorum.Comma"], dormant.Problems.Select(kind => text.Word("RowProblem", kind)));

    /// <summary>Whether the row's problem of this kind is dormant, and therefore no warning.</summary>
    public static bool IsQuiet(this SystemRow row, string kind) => row.Dormant?.Problems.Contains(kind) == true;

    /// <summary>The gateway words the reason in English. Other languages have a sentence for each known cause.</summary>
    public static string? WhyRejectsWrites(SystemRow row, Text text) => row.RejectsWrites is null
        ? null
        : text.Translation("SystemCause", row.Cause ?? "rejects_writes", row.System, "", row.Name) ?? row.RejectsWrites;

    /// <summary>The word for a row's evaluated state, with the figure that it is about.</summary>
    public static string Of(SystemRow row, Text text, DateTimeOffset now)
    {
        var word = text.State(StateWords.Of(row));
        if (row.State == SystemStates.Unknown || row.IsDormant)
        {
            return word;
        }

        if (NodeOf(row) is { Condition: NodeConditions.CatchingUp, Snapshot: not null } node)
        {
            return ConditionWords.Of(node, text);
        }

        if (row is SystemQueue { State: SystemStates.Alerting, Problems: [var kind, ..] } queue
            && Failures(kind, RowFigures.FailuresOf(queue), text) is { } counted)
        {
            return FailureWords.OfRow(text.Word("RowProblem", kind), counted, queue.Failures, text, now);
        }

        return word;
    }

    public static NodeView? NodeOf(SystemRow row) => (row as SystemMember)?.Node ?? (row as SystemLag)?.Node;

    private static string Note(long? lost, string? caveat, Text text) =>
        lost > 0 ? $" ({text["Group.LostShort", Format.Number(lost)]})" : caveat is null ? "" : $" ({text.Word("PartCaveat", caveat)})";
}
