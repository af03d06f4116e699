namespace Quorate.Dashboard.Model;

/// <param name="Label">What happened.</param>
public sealed record ChartMark(DateTimeOffset At, string Label);

/// <summary>What may explain a bend in the lines of a chart.</summary>
public static class ChartMarks
{
    /// <summary>Elections, alerts, and those events that the texts have a short name for.</summary>
    /// <param name="page">The address of the page that the chart belongs to; null for a chart of the whole cluster.</param>
    /// <param name="subject">The queue or other object that the chart shows; null for all objects of the page.</param>
    public static IReadOnlyList<ChartMark> Of(LiveStore store, Text text, string? page = null, string? subject = null) =>
    [
        .. store.Terms.Where(_ => store.Topology?.Consortium is null)
            .Select(term => new ChartMark(term.From, text["Overview.ElectionMark", term.Leader, term.Term])),
        .. (store.Problems?.Items ?? []).Where(problem => Concerns(problem, page, subject)).DistinctBy(problem => problem.Kind)
            .Select(problem => new ChartMark(problem.Since, text["Mark.system.alert.fired", problem.Subject ?? problem.Kind])),
        .. store.Events.Where(item => Concerns(item, page, subject))
            .SelectMany(item => text.Mark(item) is { } label ? (ChartMark[])[new(item.At, label)] : []),
    ];

    /// <summary>Whether an event can explain a chart. The parameters are those of <see cref="Of"/>.</summary>
    internal static bool Concerns(EventView item, string? page, string? subject) => item.Kind switch
    {
        "alert" => Concerns(AlertMessages.ProblemOf(item), page, subject),
        "redis" => IsGeneral(page) || page == Addresses.Cache,
        "region" => IsGeneral(page) || page is Addresses.Replication or Addresses.Conflicts,
        _ => true,
    };

    /// <summary>A lost quorum affects every chart. The series of a custom alert has a label that names the object.</summary>
    private static bool Concerns(HealthProblem problem, string? page, string? subject) => IsGeneral(page) || problem.Kind switch
    {
        ProblemKinds.NoQuorum => true,
        ProblemKinds.Custom when page == Addresses.Queues =>
            problem.Object.Labels?.GetValueOrDefault("queue") is { } queue && (subject is null || subject == queue),
        var kind => TopicOf(ProblemPlaces.PageOf(kind)) == TopicOf(page) && (subject is null || subject == problem.Subject),
    };

    private static string? TopicOf(string? page) => page switch
    {
        Addresses.Leaders or Addresses.Consensus => Addresses.Topology,
        Addresses.Systems => Addresses.Replication,
        _ => page,
    };

    private static bool IsGeneral(string? page) => page is null or Addresses.Overview;
}
