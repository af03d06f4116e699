using System.Text.Json.Serialization;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>A partition that a gateway has seen stand still for long. Other gateways continue to count from there.</summary>
/// <param name="Cursor">Where it stands in that partition.</param>
/// <param name="Since">When it was first seen there, in Unix milliseconds.</param>
internal sealed record ReaderStall(int Partition, string Cursor, long Since)
{
    /// <summary>For each system, at about 110 bytes each. The newest are kept.</summary>
    public const int MaxShared = 2000;

    /// <inheritdoc cref="PartitionProgress.WasSkipped"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Skipped { get; init; }

    [JsonIgnore]
    public DateTimeOffset At => DateTimeOffset.FromUnixTimeMilliseconds(Since);

    public static ReaderStall Of(PartitionProgress part) =>
        new(part.Last.Partition, CursorOf(part.Last), part.CountsFrom.ToUnixTimeMilliseconds())
        {
            Skipped = part.WasSkipped,
        };

    public bool Holds(PartitionObservation part) => part.Partition == Partition && CursorOf(part) == Cursor;

    private static string CursorOf(PartitionObservation part) =>
        part.Cursor ?? part.Position.ToString(CultureInfo.InvariantCulture);
}
