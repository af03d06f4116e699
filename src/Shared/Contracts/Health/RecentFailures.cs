using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>
/// When the failures behind a problem happened: failed jobs or runs, dead letters, or blocking conflicts.
/// </summary>
/// <param name="LastAt">The time of the newest failure that is retained.</param>
/// <param name="HasStopped">Whether nothing has failed for much longer than the usual time between failures.</param>
public sealed record RecentFailures(DateTimeOffset LastAt, bool HasStopped)
{
    /// <summary>
    /// When the latest wave of failures began. Use it as <c>failedSince</c> to select the jobs of that wave. Absent if
    /// all retained failures are old, or the start is not known.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? NewSince { get; init; }

    /// <summary>
    /// The failures since <c>newSince</c>, including those that are no longer retained. Absent without it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? NewCount { get; init; }

    /// <summary>
    /// Whether <c>newCount</c> is only a lower bound, because failures were removed before they were read.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtLeast { get; init; }

    /// <summary>Whether a wave of failures is in progress.</summary>
    internal bool IsWave => NewSince is not null && !HasStopped;
}
