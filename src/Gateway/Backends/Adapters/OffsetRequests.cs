namespace Quorate.Gateway.Backends.Adapters;

/// <summary>What the offset actions of Kafka and Redis share: the check of the group, and the words of their previews.</summary>
internal static class OffsetRequests
{
    /// <returns>Null if the text is not a time.</returns>
    /// <exception cref="InvalidArgumentException">The time has no zone.</exception>
    public static DateTimeOffset? TimeOf(string to)
    {
        var culture = CultureInfo.InvariantCulture;
        if (!to.Contains('T') || !DateTimeOffset.TryParse(to, culture, DateTimeStyles.AssumeUniversal, out var time))
        {
            return null;
        }

        // A wrong guess of the zone would skip, repeat or delete hours of records.
        var hasZone = DateTime.Parse(to, culture, DateTimeStyles.AdjustToUniversal).Kind != DateTimeKind.Unspecified;
        ActionRequests.Require(hasZone, "to", $"must end with Z or a zone such as +01:00, but is '{to}'");
        return time;
    }

    /// <summary>Refuses a reset whose <c>newGroup</c> contradicts the system. Otherwise a mistyped name would create a group.</summary>
    public static void RequireGroup(string group, SystemActionRequest request, bool hasOffsets)
    {
        if (hasOffsets && request.NewGroup == true)
        {
            throw Plan.Refuse($"The group '{group}' already has offsets in '{request.Topic}'. Omit 'newGroup' to reset them.");
        }

        if (!hasOffsets && request.NewGroup != true && request.To != ResetTargets.Previous)
        {
            throw Plan.Refuse($"The group '{group}' has no offsets in '{request.Topic}'. To start a new group, set 'newGroup'.");
        }
    }

    /// <param name="bound">Precedes a number that is not exact, such as <c>at least </c>.</param>
    public static List<string> Describe(long skipped, long repeated, string bound = "")
    {
        List<string> effects = [];
        if (skipped > 0)
        {
            effects.Add($"will skip {bound}{Records(skipped)}");
        }

        if (repeated > 0)
        {
            effects.Add($"will read {bound}{Records(repeated)} again");
        }

        if (effects is [])
        {
            effects = ["will skip no record", "will read no record again"];
        }

        return [$"The group {string.Join(", and ", effects)}."];
    }

    public static string Moved(OffsetChange undone) =>
        $"The group has moved since the change at {TextOf(undone.At)}. The undo also discards that progress.";

    public static string TextOf(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    public static string Records(long count) => count == 1 ? "1 record" : string.Create(CultureInfo.InvariantCulture, $"{count:N0} records");
}
