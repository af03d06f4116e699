using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Cluster.Timeline;

/// <summary>Which entries of the timeline are asked for; null members stand for all.</summary>
internal sealed record TimelineQuery(
    string? Kind, string? Severity, string? Subject, string? Who, string? Search, DateTimeOffset? From, DateTimeOffset? To) : IBindable<TimelineQuery>
{
    private const string KindField = "kind";
    private const string SeverityField = "severity";
    private const string ObjectField = "object";
    private const string WhoField = "who";
    private const string SearchField = "search";

    /// <summary>From the least on.</summary>
    private static readonly string[] Severities = [ProblemSeverities.Info, ProblemSeverities.Warning, ProblemSeverities.Critical];

    /// <exception cref="InvalidArgumentException">A filter has a value that nothing can have.</exception>
    public static ValueTask<TimelineQuery?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var (from, to) = QueryFilters.Times(context);
        return ValueTask.FromResult<TimelineQuery?>(new TimelineQuery(
            Read(KindField), QueryFilters.Word(context, SeverityField, Severities), Read(ObjectField), Read(WhoField), Read(SearchField), from, to));

        string? Read(string field) => QueryFilters.Text(context, field);
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter) =>
    [
        new ParameterDoc(KindField, ParameterLocation.Query,
            "Returns only entries about this kind of object: the second segment of the topic, such as `lock` or `node`."),
        new ParameterDoc(SeverityField, ParameterLocation.Query, $"{ClosedSet.Describe(Severities)}: the minimum severity to return."),
        new ParameterDoc(ObjectField, ParameterLocation.Query, "Returns only entries about the object with exactly this name."),
        new ParameterDoc(WhoField, ParameterLocation.Query,
            "Returns only entries whose actor or affected client has a name that contains this string (case-insensitive)."),
        new ParameterDoc(SearchField, ParameterLocation.Query, "Returns only entries whose message, object or actor contains this string (case-insensitive)."),
        .. QueryFilters.TimeDocs,
    ];

    public bool Matches(EventView entry) =>
        (Kind is null || entry.Kind == Kind)
        && (Severity is null || Rank(entry.Severity) >= Rank(Severity))
        && (Subject is null || entry.Subject == Subject)
        && (Who is null || Has(entry.Who, Who))
        && (Search is null || Has(entry.Message, Search) || Has(entry.Subject, Search) || Has(entry.Who, Search))
        && !(entry.At < From) && !(entry.At >= To);

    public static int Rank(string severity) => Array.IndexOf(Severities, severity);

    private static bool Has(string? text, string part) => text?.Contains(part, StringComparison.OrdinalIgnoreCase) == true;
}
