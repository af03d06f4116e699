using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>Redis does not report the lag of a group with a deleted entry ahead, and a poll counts only some.</summary>
internal static class CappedCounts
{
    /// <summary>
    /// A group that has not moved still lacks what it lacked before, plus the new entries, less at most the deleted
    /// ones. That bound replaces a capped count that is lower.
    /// </summary>
    public static PartitionObservation WithBestBound(PartitionObservation now, PartitionObservation before)
    {
        if (!now.IsCountCapped || now.Cursor is null || now.Cursor != before.Cursor || now.End < before.End)
        {
            return now;
        }

        var bound = before.Behind + now.Retained - before.Retained;
        return bound > now.Behind ? now with { Position = now.End - bound } : now;
    }
}
