namespace Quorate.Dashboard.Model;

/// <summary>What is wrong or unknown in the scope of a page. While it exists, the page shows it instead of its own headline.</summary>
/// <param name="Severity">One of <see cref="RowSeverities"/>; never healthy.</param>
public sealed record ScopeHealth(string Severity, string Sentence)
{
    private const int MaxNamed = 4;

    /// <returns>Null if every row is known and none has a problem.</returns>
    public static ScopeHealth? Of(FacetSummary summary, Text text) => Of(summary, text, named: null);

    /// <param name="named">The sentence about the notable rows; null if there are none, or if they are not read yet.</param>
    internal static ScopeHealth? Of(FacetSummary summary, Text text, string? named)
    {
        var rows = summary.Troubled > 0
            ? named ?? text.Count("Scope.Troubled.systems", summary.Troubled)
            : Worst(summary.Problems, summary.Unknown, text) ?? named ?? Undecided(summary, text);

        // Without a quorum, the states of nodes and leaders are still known.
        var scopes = summary.Unknown.ToLookup(scope => IsObserved(summary.Facet, scope));
        var regions = string.Join(text["Quorum.Comma"], scopes[true].Select(scope => scope.Region));
        var quorum = !scopes[true].Any() ? null : regions.Length == 0 ? text["Quorum.None"] : text["Scope.NoQuorumIn", regions];
        return Join(quorum is null ? summary.Severity : RowSeverities.Critical,
            [quorum, rows, Unknown([.. scopes[false]], text)]);
    }

    /// <returns>Null if there is no problem and nothing is unknown.</returns>
    public static ScopeHealth? Of(IReadOnlyList<HealthProblem> problems, IReadOnlyList<UnknownScope> unknown, Text text) => Join(
        RowSeverities.Worst(problems.Select(problem => problem.Severity).Concat(unknown.Select(_ => RowSeverities.Unknown))),
        [Worst(problems, unknown, text), Unknown(unknown, text)]);

    /// <summary>Whether the facet's rows are known in spite of this scope.</summary>
    public static bool IsObserved(string? facet, UnknownScope scope) =>
        scope.Reason == UnknownReasons.NoQuorum && (facet is SystemFacets.Members or SystemFacets.Leaders);

    public static string NameOf(UnknownScope scope, Text text) => scope.System != SystemView.Own ? scope.System : scope.Region ?? text["Scope.Cluster"];

    private static ScopeHealth? Join(string severity, string?[] parts) =>
        parts.OfType<string>().ToList() is { Count: > 0 } said ? new ScopeHealth(severity, string.Join(" · ", said)) : null;

    private static string? Undecided(FacetSummary summary, Text text) =>
        summary.Unknown.Count == 0 && summary.States.ContainsKey(SystemStates.Unknown)
            ? text["Board.PartlyUnknown"]
            : null;

    private static string? Worst(IReadOnlyList<HealthProblem> problems, IReadOnlyList<UnknownScope> unknown, Text text) => problems
        .Where(problem => problem.Kind != ProblemKinds.NoQuorum || unknown.All(scope => scope.Reason != UnknownReasons.NoQuorum))
        .MaxBy(problem => RowSeverities.Rank(problem.Severity)) is { } worst
            ? (worst.Region is null ? "" : $"{worst.Region}: ") + text.Of(worst).TrimEnd('.', '。')
            : null;

    private static string? Unknown(IReadOnlyList<UnknownScope> scopes, Text text)
    {
        var isPartial = scopes.ToLookup(scope => scope.Reason == UnknownReasons.Partial);
        string?[] parts = [Unread([.. isPartial[false]], text), text.Unknown([.. isPartial[true]])];
        return Join(RowSeverities.Unknown, parts)?.Sentence;
    }

    private static string? Unread(List<UnknownScope> scopes, Text text)
    {
        var names = scopes.Take(MaxNamed).Select(scope =>
            text["Scope.Because", OverviewWords.NameOf(scope, text), text.Word("UnknownReason", scope.Reason)]);
        string[] more = scopes.Count > MaxNamed ? [text["Scope.More", scopes.Count - MaxNamed]] : [];
        return scopes.Count == 0 ? null : text["Board.Unknown", string.Join(text["Quorum.Comma"], names.Concat(more))];
    }
}
