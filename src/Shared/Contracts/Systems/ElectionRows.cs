using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The details of an application's election in the list of leaders.</summary>
/// <param name="Waiting">The first 10 waiting candidates, in order of succession.</param>
/// <param name="WaitingCount">The number of waiting candidates, including those that are not listed.</param>
public sealed record SystemElection(IReadOnlyList<string> Waiting, int WaitingCount)
{
    /// <summary>The type of an election's row.</summary>
    internal const string RowType = "election";

    /// <summary>
    /// One of <see cref="TermEnds"/>: why the term ended that the last change replaced. Absent if no term ended then.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TermEnd { get; init; }

    /// <summary>An election can have the name of the log's row, so its id has a segment of its own.</summary>
    internal static string IdOf(string? name) => $"{SystemView.Own}/elections/{name}";
}

/// <summary>The share of applications' elections in the totals of the leaders.</summary>
/// <param name="Total">The number of elections, including those whose state is unknown.</param>
/// <param name="Vacant">The number of elections without a leader.</param>
/// <param name="Troubled">The number of elections whose severity is <c>warning</c> or <c>critical</c>.</param>
public sealed record ElectionCounts(int Total, int Vacant, int Troubled);
