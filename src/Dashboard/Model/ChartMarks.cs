namespace Quorate.Dashboard.Model;

/// <param name="Label">What happened.</param>
public sealed record ChartMark(DateTimeOffset At, string Label);

/// <summary>What may explain a bend in the lines of a chart.</summary>
public static class ChartMarks
{
    /// <summary>Elections, and those events that the texts have a short name for.</summary>
    public static IReadOnlyList<ChartMark> Of(LiveStore store, Text text) =>
    [
        .. store.Terms.Select(term => new ChartMark(term.From, text["Overview.ElectionMark", term.Leader, term.Term])),
        .. (store.Problems?.Items ?? []).DistinctBy(problem => problem.Kind).Select(problem => new ChartMark(problem.Since, text["Mark.system.alert.fired", problem.Subject ?? problem.Kind])),
        .. store.Events.SelectMany(item => text.Mark(item) is { } label ? (ChartMark[])[new(item.At, label)] : []),
    ];
}
