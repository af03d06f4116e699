using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>How the waiting messages of a queue, or the lag of a reader, change as observed by this gateway.</summary>
/// <param name="GrowthPerSecond">
/// Negative while the value shrinks, and 0 while it is constant or only fluctuates. Null if the readings do not
/// decide.
/// </param>
/// <param name="EmptyInSeconds">The estimated time until the value reaches 0; null unless it is shrinking.</param>
/// <param name="InPerSecond">
/// The rate of arrivals; null if it was not measured. For a Kafka topic it counts offsets, which include transaction
/// markers and aborted records.
/// </param>
/// <param name="OutPerSecond">
/// The rate of consumption, for a topic or stream that of its slowest group; null if it was not measured.
/// </param>
public sealed record RowTrend(
    double? GrowthPerSecond, double? EmptyInSeconds, double? InPerSecond, double? OutPerSecond)
{
    internal static readonly RowTrend Unknown = new(null, null, null, null);

    /// <summary>The highest reading in each of up to 30 intervals, over at most 15 minutes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OverviewTrend? History { get; init; }
}
