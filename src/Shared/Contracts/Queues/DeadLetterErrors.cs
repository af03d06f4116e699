using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The dead letters of a queue, grouped by their errors.</summary>
/// <param name="Groups">At most 200 groups, the largest first.</param>
/// <param name="Others">The examined dead letters whose group is not listed.</param>
/// <param name="Scanned">The dead letters that were examined: at most the first 100,000, by id.</param>
/// <param name="Total">All dead letters.</param>
public sealed record DeadLetterErrors(IReadOnlyList<DeadLetterGroup> Groups, long Others, long Scanned, long Total)
{
    /// <summary>True if the caller may not read the queue's payloads. The groups then have only counts and times.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PayloadsHidden { get; init; }
}

/// <summary>Dead letters whose errors differ only in numbers, ids and addresses.</summary>
/// <param name="Id">The value for <c>errorGroup</c> in a list or a redrive.</param>
/// <param name="Error">The first line of one of the errors. Empty for the dead letters without an error.</param>
/// <param name="FirstAt">When the first of them became a dead letter.</param>
/// <param name="LastAt">When the last of them became a dead letter.</param>
public sealed record DeadLetterGroup(string Id, string Error, long Count, DateTimeOffset FirstAt, DateTimeOffset LastAt)
{
    /// <summary>The first line with <c>&lt;*&gt;</c> for the parts that differ; absent if none do.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Pattern { get; init; }
}
