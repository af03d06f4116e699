namespace Quorate.Dashboard.Model;

/// <summary>The sentences of headlines and panels. Each names its objects and their state.</summary>
internal static class FactWords
{
    /// <summary>The number of rows that a headline needs to choose from.</summary>
    public const int Candidates = 10;

    private const int MaxSentences = 2;
    private const int MaxNames = 3;

    /// <summary>
    /// Whether a headline names the row. Every backlog has a pending alert, so that of a queue is no news.
    /// </summary>
    public static bool IsNotable(SystemRow row) => row switch
    {
        { IsDormant: true } => false,
        { Severity: RowSeverities.Warning or RowSeverities.Critical } => true,
        (SystemMember or SystemLag { Node: not null }) and { State: SystemStates.CatchingUp } => true,
        SystemQueue or SystemLock => row.State == SystemStates.Unknown,
        _ => row.State is SystemStates.Unknown or SystemStates.Pending or SystemStates.NotReachable,
    };

    /// <summary>Names the first rows, and counts the others that need attention.</summary>
    /// <param name="rows">Worst first.</param>
    /// <param name="specific">Returns a sentence that replaces the general one, or null.</param>
    /// <returns>Null without rows.</returns>
    public static string? Headline(
        IEnumerable<SystemRow> rows, int troubled, Text text, Func<SystemRow, string?>? specific = null)
    {
        var alike = rows.GroupBy(row => (StateWords.Of(row), PlaceOf(row), Own: specific?.Invoke(row)));
        List<string> sentences = [];
        foreach (var same in alike.Take(MaxSentences))
        {
            var named = same.Take(MaxNames).ToList();
            sentences.Add(same.Key.Own ?? Of(named, text));
            troubled -= named.Count(row => RowSeverities.IsTroubled(row.Severity));
        }

        if (sentences is [])
        {
            return null;
        }

        if (troubled > 0)
        {
            sentences.Add(text.Count("Fact.More", troubled));
        }

        return string.Join(" · ", sentences);
    }

    /// <summary>The worst row of the overview's panels that needs attention; null if there is none.</summary>
    public static string? OfOverview(IReadOnlyList<OverviewPanel> panels, Text text)
    {
        var rows = panels.SelectMany(panel => panel.Listed).Where(row => RowSeverities.IsTroubled(row.Severity));
        if (rows.MaxBy(row => RowSeverities.Rank(row.Severity)) is not { } worst)
        {
            // A panel lists only some of its rows.
            var unlisted = panels.Sum(panel => panel.Unhealthy);
            return unlisted > 0 ? text.Count("Scope.Troubled.systems", unlisted) : null;
        }

        var place = worst.System == SystemView.Own ? worst.Region : worst.System;
        var name = worst switch
        {
            { Type: "raft" } => LogOf(place, text),
            SystemLag { Type: "region" } link => text["Fact.Link", link.Reads, link.Name],
            _ => Located(worst.Name, place, text),
        };
        return Sentence(name, 1, StateWords.Of(worst), text);
    }

    /// <param name="rows">They have the same state, in the same system and region.</param>
    public static string Of(IReadOnlyList<SystemRow> rows, Text text)
    {
        var name = NameOf(rows, text);
        var word = StateWords.Of(rows[0]);
        return rows switch
        {
            [{ State: SystemStates.Unknown }, ..] => text["Fact.Unknown", name],
            [SystemLeader { Type: ConsortiumRowNames.Consensus, State: SystemStates.UnderReplicated }] =>
                text["Consensus.Degraded"],
            [SystemConflict { System: SystemView.Own }] => text["Fact.Conflict", name],
            [SystemConflict { System: SystemView.Own }, ..] => text["Fact.Conflicts", name],
            [SystemConflict { Type: var type }, ..] => Sentence(name, rows.Count, text.Word("RowKind", type), text),
            [SystemLag { BehindSeconds: >= 1 } lag] when IsBehind(lag) =>
                text["Fact.Behind", name, text.Lag(lag.TimeLag)],
            [SystemLock { State: SystemStates.Stuck, Holders: [_, ..] } held] =>
                text["Fact.Stuck", name, JoinedNames.Of(held.Holders), Format.Number(held.Waiters)],
            _ => Sentence(name, rows.Count, word, text),
        };
    }

    /// <param name="word">One of <see cref="StateWords"/>.</param>
    public static string Sentence(string subject, int count, string word, Text text) =>
        text.Count($"Fact.{StateWords.FormOf(word)}", count, subject, text.State(word));

    public static string Located(string name, string? place, Text text) =>
        place is null ? name : text["Fact.In", name, place];

    private static bool IsBehind(SystemLag row) => row is { State: SystemStates.Slow or SystemStates.Behind } or
    {
        State: SystemStates.Alerting or SystemStates.Pending,
        Problems: [ProblemKinds.ReaderBehind or ProblemKinds.FollowerBehind or ProblemKinds.RegionBehind, ..],
    };

    private static string NameOf(IReadOnlyList<SystemRow> rows, Text text) => rows switch
    {
        [SystemLeader { Type: "raft" } log] => LogOf(PlaceOf(log), text),
        [SystemLeader { Type: ConsortiumRowNames.Consensus }] => text["Consensus.Title"],
        [SystemLeader { Type: "shard" } shard] => Located(text["Fact.Shard", shard.Name], shard.System, text),
        [SystemLag { Type: "region", System: SystemView.Own } link] => text["Fact.Link", link.Reads, link.Name],
        _ => Located(text.Join([.. rows.Select(TrendWords.NameOf)]), PlaceOf(rows[0]), text),
    };

    private static string LogOf(string? place, Text text) =>
        place is null ? text["Fact.Log"] : text["Fact.LogOf", place];

    /// <summary>Only the names of nodes, logs and partitions repeat in other systems and regions.</summary>
    private static string? PlaceOf(SystemRow row) => row switch
    {
        not (SystemMember or SystemLeader or SystemLag { Node: not null }
            or SystemLag { State: SystemStates.NotReachable }) => null,
        { System: SystemView.Own } => row.Region,
        _ => row.System,
    };
}
