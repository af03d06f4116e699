using Microsoft.OpenApi;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>Which rows of a view a request or a topic selects, apart from its search, order and page.</summary>
/// <param name="Facet">One of <see cref="SystemFacets"/>.</param>
/// <param name="Region">Null for all regions.</param>
internal sealed record RowFilter(string Facet, string? Region)
{
    public static readonly ParameterDoc SystemDoc = new("system", ParameterLocation.Query,
        "Returns only rows of this system. Use `quorate` for the cluster itself.");

    public static readonly ParameterDoc AtDoc = new("at", ParameterLocation.Query,
        "Returns the rows as they were archived at most 2 minutes before this time, such as 2026-05-01T12:30:00Z. "
        + "Needs read access to the cluster. Default: now.");

    private static readonly ParameterDoc IdDoc = new("id", ParameterLocation.Query, "Returns only the row with this id.");

    private static readonly ParameterDoc HasJobsDoc =
        Flag("hasJobs", "`true` returns only the queues of job libraries, and `false` only the others.");

    private static readonly ParameterDoc DormantDoc =
        Flag("dormant", "`true` returns only the dormant objects, and `false` only the others. Default: all.");

    private static readonly ParameterDoc CollapseDoc =
        Flag("collapseTopics", "`true` returns one row for each Kafka topic instead of its partitions.");

    private static readonly ParameterDoc ExpandDoc = new("expandedTopic", ParameterLocation.Query,
        "With `collapseTopics`, the id of a topic's row. Its partitions are listed after it.")
    {
        IsRepeatable = true,
    };

    public string? System { get; private init; }

    public string? SavedView { get; private init; }

    /// <summary>Null for the present.</summary>
    public DateTimeOffset? At { get; private init; }

    /// <summary>Whether a user is waiting. External systems and remote regions are then polled more often.</summary>
    public bool IsWatched { get; private init; }

    public bool CollapsesTopics { get; private init; }

    public string? ExpandedTopic { get; private init; }

    private string? Id { get; init; }

    private bool? HasJobs { get; init; }

    private bool? IsDormant { get; init; }

    /// <summary>The parameters that a view's list and its topic have in common.</summary>
    public static ParameterDoc[] DocsOf(string facet) => facet switch
    {
        SystemFacets.Leaders => [SystemDoc, IdDoc, ViewParameter.Doc, CollapseDoc, ExpandDoc],
        SystemFacets.Queues => [SystemDoc, IdDoc, ViewParameter.Doc, HasJobsDoc, DormantDoc],
        SystemFacets.Lag => [SystemDoc, IdDoc, ViewParameter.Doc, DormantDoc],
        _ => [SystemDoc, IdDoc, ViewParameter.Doc],
    };

    /// <summary>The caller has already rejected the parameters that the facet does not have.</summary>
    /// <exception cref="InvalidArgumentException">A parameter is invalid.</exception>
    public static RowFilter Read(HttpContext context, string facet, string? region) => new(facet, region)
    {
        System = QueryFilters.Text(context, SystemDoc.Name),
        SavedView = QueryFilters.Text(context, ViewParameter.Name),
        At = QueryFilters.Time(context, AtDoc.Name),
        IsWatched = context.Request.Headers[RemoteRegionReader.IdleHeader] != bool.TrueString,
        CollapsesTopics = ReadFlag(context, CollapseDoc) == true,
        ExpandedTopic = context.Request.Query[ExpandDoc.Name],
        Id = context.Request.Query[IdDoc.Name],
        HasJobs = ReadFlag(context, HasJobsDoc),
        IsDormant = ReadFlag(context, DormantDoc),
    };

    /// <summary>Applies <c>id</c>, <c>hasJobs</c> and <c>dormant</c>.</summary>
    public bool Includes(SystemRow row) =>
        (Id is null || row.Id == Id)
        && (HasJobs is null || HasJobs == (row is SystemQueue { Jobs: not null }))
        && (IsDormant is null || IsDormant == row.IsDormant);

    private static ParameterDoc Flag(string name, string description) =>
        new(name, ParameterLocation.Query, description) { Type = JsonSchemaType.Boolean };

    private static bool? ReadFlag(HttpContext context, ParameterDoc parameter) =>
        QueryFilters.Word(context, parameter.Name, ["true", "false"]) is { } word ? word == "true" : null;
}
