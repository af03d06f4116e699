namespace Quorate.Dashboard.Model;

internal static class LeaderWords
{
    public static string Leader(SystemLeader row, Text text) =>
        row.Topic is { Leaders: > 1 } topic ? text["Map.Brokers", topic.Leaders] : RowWords.Leader(row.Leader, text);

    /// <summary>Only the term that begins the log is the initial election. A restart has the same cause.</summary>
    public static string Cause(LeaderTerm term, Text text)
    {
        if (term is { Cause: ElectionCauses.Bootstrap, Index: > 1 })
        {
            return text["Cause.start"];
        }

        return text.Word("Cause", term.Cause);
    }

    /// <returns>Null unless a candidate is waiting.</returns>
    public static string? Candidates(SystemElection? election) =>
        election is null ? null : JoinedNames.Of(election.Waiting, election.WaitingCount);

    /// <summary>The successor, and the number of candidates behind it.</summary>
    public static string? NextCandidate(SystemElection? election) =>
        election is { Waiting: [var next, ..] } ? JoinedNames.Of([next], election.WaitingCount) : null;

    /// <summary>The cause of the last change or, where that is unknown, what was observed.</summary>
    public static string? Cause(SystemLeader row, Text text)
    {
        if (row.LastChange is not { } change)
        {
            return null;
        }

        var former = Format.Name(change.Former ?? "");
        var isTopic = row.Topic?.Partitions > 1;
        var isBack = change.Former == row.Leader || row.Timeline is [.., { State: SystemStates.Leaderless }, _];
        return change switch
        {
            _ when row.Election?.TermEnd is { } end && text.Has($"Moved.Ended.{end}") =>
                text[$"Moved.Ended.{end}", former],
            { Cause: SystemStates.Unreachable } when isTopic => text.Count("Moved.Down", change.Partitions, former),
            { Cause: SystemStates.Unreachable } => text["Moved.Unreachable", former],
            { Cause: ElectionCauses.Bootstrap, Former: not null } => text["Cause.start"],
            { Cause: { } cause } => text.Word("Cause", cause),
            _ when isTopic && (former == "" || isBack || row.Topic!.Leaderless > 0) =>
                text.Count("Moved.Changed", change.Partitions),
            _ when isTopic => text.Count("Moved.Partitions", change.Partitions, former),
            { Former: null } => null,
            _ when row.Leader is null => text["Moved.Lost", former],
            _ when change.Former == row.Leader => text["Moved.Returned", former],
            _ => text["Moved.From", former],
        };
    }

    /// <summary>A sentence about the last change; null if none is known.</summary>
    public static string? LastChange(SystemLeader row, Text text) => row.LastChange is { } change
        ? text["Leaders.ChangedAgo", text.Age(change.At), Cause(row, text) ?? Leader(row, text)]
        : null;

    /// <param name="knownAt">Until when the row's last period is known to have lasted.</param>
    public static List<OverviewTerm> Terms(SystemLeader row, DateTimeOffset knownAt, DateTimeOffset now)
    {
        var periods = row.Timeline ?? [];
        List<OverviewTerm> terms = [];
        foreach (var (index, period) in periods.Index())
        {
            var to = periods.ElementAtOrDefault(index + 1)?.From ?? knownAt;
            terms.Add(
                new(period.From, to, period.State, period.Leader, period.Partitions ?? 1, period.Leaderless ?? 0));
        }

        if (knownAt < now)
        {
            terms.Add(new(knownAt, now, SystemStates.Unknown, null, 1, 0));
        }

        return terms;
    }
}
