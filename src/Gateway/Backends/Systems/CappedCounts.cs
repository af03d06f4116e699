namespace Quorate.Gateway.Systems;

/// <summary>Redis does not report the lag of a group with a deleted entry ahead, and a poll counts only some.</summary>
internal static class CappedCounts
{
    /// <summary>
    /// A group that has not moved still lacks what it lacked before, plus the new entries, less at most the deleted
    /// ones. That bound replaces a capped count that is lower.
    /// </summary>
    public static SystemLag WithBestBound(SystemLag reader, SystemLag? last)
    {
        if (reader.Parts is not [{ IsCountCapped: true, Cursor: not null } now] || last?.Parts is not [var before])
        {
            return reader;
        }

        var bound = last.Behind + now.Retained - before.Retained;
        if (now.Cursor != before.Cursor || now.End < before.End || bound <= reader.Behind)
        {
            return reader;
        }

        return reader with { Parts = [now with { Position = now.End - bound }] };
    }
}
