namespace Quorate.Gateway.Backends.Adapters;

/// <summary>The text form of the next offset of each partition: <c>0:17,1:4</c>. A partition that is left out starts at its oldest record.</summary>
internal static class Positions
{
    public const string Earliest = "earliest";
    public const string Latest = "latest";

    public static long At(this Dictionary<int, long> offsets, int partition) => offsets.GetValueOrDefault(partition, IRecordLog.Oldest);

    public static Dictionary<int, long> Only(this Dictionary<int, long> offsets, IEnumerable<int> partitions) =>
        partitions.ToDictionary(partition => partition, offsets.At);

    public static string Format(Dictionary<int, long> offsets) =>
        string.Join(',', from each in offsets where each.Value >= 0 orderby each.Key select $"{each.Key}:{each.Value}") is [_, ..] text ? text : Earliest;

    /// <returns>Null if the text is not a position.</returns>
    public static Dictionary<int, long>? Parse(string text)
    {
        var offsets = new Dictionary<int, long>();
        return text == Earliest || text.Split(',').All(pair => pair.Split(':') is [var left, var right]
            && int.TryParse(left, NumberStyles.None, null, out var partition) && long.TryParse(right, NumberStyles.None, null, out var offset)
            && offsets.TryAdd(partition, offset)) ? offsets : null;
    }
}
