namespace Quorate.Gateway.Backends.Adapters;

/// <summary>The offsets of one partition that replays with a filter have copied.</summary>
/// <param name="Bounds">The first offset and the exclusive end of each range, in ascending order.</param>
internal sealed record ReplayedRanges(long[] Bounds)
{
    public static readonly ReplayedRanges None = new([]);

    /// <returns>The first offset from this one on that no range contains.</returns>
    public long Skip(long offset)
    {
        var index = Array.BinarySearch(Bounds, offset);
        var passed = index >= 0 ? index + 1 : ~index;
        return passed % 2 == 1 ? Bounds[passed] : offset;
    }

    public bool Contains(long offset) => Skip(offset) > offset;

    public long CountIn(long from, long end) =>
        Pairs().Sum(range => Math.Max(Math.Min(range.End, end) - Math.Max(range.From, from), 0));

    /// <summary>Drops the offsets that the position of the replay has passed.</summary>
    public ReplayedRanges From(long position) =>
        Merge(Pairs().Where(range => range.End > position).Select(range => (Math.Max(range.From, position), range.End)));

    public ReplayedRanges With(IEnumerable<(long From, long End)> ranges) => Merge(Pairs().Concat(ranges));

    private static ReplayedRanges Merge(IEnumerable<(long From, long End)> ranges)
    {
        List<long> bounds = [];
        foreach (var (from, end) in ranges.Order())
        {
            if (bounds is [.., var last] && from <= last)
            {
                bounds[^1] = Math.Max(last, end);
            }
            else
            {
                bounds.AddRange(from, end);
            }
        }

        return new([.. bounds]);
    }

    private IEnumerable<(long From, long End)> Pairs() => Bounds.Chunk(2).Select(pair => (pair[0], pair[1]));
}
