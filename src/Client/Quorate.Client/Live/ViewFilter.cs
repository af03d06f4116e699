using System.Globalization;

namespace Quorate.Client;

/// <summary>Selects and orders the rows of a live view, as the query parameters of the same names do.</summary>
public sealed class ViewFilter
{
    /// <summary>An attached system, or <see cref="SystemView.Own"/> for the cluster. Null selects all.</summary>
    public string? System { get; init; }

    /// <summary>A region, or <c>all</c>. Null selects the region of the client or feed.</summary>
    public string? Region { get; init; }

    /// <summary>The name of a saved view.</summary>
    public string? View { get; init; }

    /// <summary>Selects only the row with this <see cref="SystemRow.Id"/>.</summary>
    public string? Id { get; init; }

    public string? Search { get; init; }

    /// <summary>A field, with a leading hyphen for descending order. <c>-state</c> lists the worst rows first.</summary>
    public string? Sort { get; init; }

    /// <summary>From 1 to 1,000. Default 1,000.</summary>
    public int? Limit { get; init; }

    /// <summary>For queues: selects only those of job libraries, or only the others.</summary>
    public bool? HasJobs { get; init; }

    /// <summary>For queues and lag: selects only the dormant objects, or only the others.</summary>
    public bool? Dormant { get; init; }

    /// <summary>For leaders: lists one row for each Kafka topic instead of its partitions.</summary>
    public bool? CollapseTopics { get; init; }

    /// <summary>Appends every parameter except the region.</summary>
    internal string AppendTo(string path) => QuorateClient.WithQuery(
        path,
        ("system", System),
        ("view", View),
        ("id", Id),
        ("search", Search),
        ("sort", Sort),
        ("limit", Limit?.ToString(CultureInfo.InvariantCulture)),
        ("hasJobs", Text(HasJobs)),
        ("dormant", Text(Dormant)),
        ("collapseTopics", Text(CollapseTopics)));

    private static string? Text(bool? flag) => flag?.ToString().ToLowerInvariant();
}
