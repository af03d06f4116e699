using System.Runtime.InteropServices;

namespace Quorate.Gateway.Metrics;

/// <summary>One reading, packed into 9 bytes.</summary>
/// <param name="Tenths">Tenths of a second since the first reading of its track.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly record struct TrendPoint(int Tenths, float Value, bool FollowsGap)
{
    public double At => Tenths / 10.0;
}

/// <summary>
/// Estimates growth per second from readings at irregular times. A swing is a period in which the value moves in one
/// direction. The current swing is a trend if it exceeds the usual swings, which excludes noise and batch consumers.
/// A single jump, such as a purge or a bulk insert, is no trend. All times are in seconds.
/// </summary>
internal static class TrendSlope
{
    public const int MinSpan = 10;

    private const int RateSpan = 60;
    private const int MinChange = 3;
    private const int MinTurns = 4;

    /// <summary>A swing of this length is a trend whatever preceded it, and a pause of this length ends one.</summary>
    private const int LongSwing = 300;

    /// <summary>Filling and purging a queue twice does not make such swings usual.</summary>
    private const int UnusualSwings = 4;

    /// <summary>A move is a jump if it is this many times steeper or larger than all others.</summary>
    private const int JumpFactor = 3;

    /// <returns>Null if the readings cover too little time, or end with a sudden change.</returns>
    public static double? Of(ReadOnlySpan<TrendPoint> points)
    {
        if (points[^1].At - points[0].At < MinSpan)
        {
            return null;
        }

        var starts = SwingStarts(points);
        if (starts.Count == 0 || HasStopped(points))
        {
            return 0;
        }

        if (NetGrowth(points, starts) is { } net)
        {
            return net;
        }

        var noise = Math.Max(2 * UsualSwing(points, starts), MinChange);
        var swing = points[starts[^1]..];
        var span = swing[^1].At - swing[0].At;
        var isLarge = Math.Abs(swing[^1].Value - swing[0].Value) >= noise;
        if (points.Length == 2 || (isLarge && (span < MinSpan || swing.Length == 2)))
        {
            // The next readings tell a trend from a jump.
            return null;
        }

        if (isLarge || span >= LongSwing)
        {
            return RateOf(swing);
        }

        return Drift(points, RateSpan, noise) ?? Drift(points, 5 * RateSpan, noise) ?? 0;
    }

    private static List<int> SwingStarts(ReadOnlySpan<TrendPoint> points)
    {
        List<int> starts = [];
        var direction = 0;
        for (var i = 1; i < points.Length; i++)
        {
            var sign = Math.Sign(points[i].Value - points[i - 1].Value);
            if (sign != 0 && sign != direction)
            {
                starts.Add(i - 1);
            }

            if (sign != 0 || points[i].At - points[i - 1].At >= LongSwing)
            {
                direction = sign;
            }
        }

        return starts;
    }

    /// <summary>
    /// The rate over whole cycles, for batches that are only partly consumed before the next arrives. Null unless each
    /// peak and each trough is clearly above the one before, and the current swing is like its predecessor.
    /// </summary>
    private static double? NetGrowth(ReadOnlySpan<TrendPoint> points, List<int> starts)
    {
        if (starts.Count < MinTurns)
        {
            return null;
        }

        // The first point can be in the middle of a swing.
        List<TrendPoint> turns = [];
        foreach (var start in starts.TakeLast(Math.Clamp(starts.Count - 1, MinTurns, 2 * MinTurns)))
        {
            turns.Add(points[start]);
        }

        var sizes = turns.Zip(turns.Skip(1), (from, to) => Math.Abs(to.Value - from.Value)).ToList();
        var gains = turns.Zip(turns.Skip(2), (from, to) => to.Value - from.Value);
        var isRising = gains.Min() >= Math.Max(sizes.Max() / 6, MinChange);
        var isAlike = Math.Abs(points[^1].Value - turns[^1].Value) <= 1.5 * sizes[^2];
        var first = turns[(turns.Count - 1) % 2];
        return isRising && isAlike ? (turns[^1].Value - first.Value) / (turns[^1].At - first.At) : null;
    }

    private static double UsualSwing(ReadOnlySpan<TrendPoint> points, List<int> starts)
    {
        List<double> sizes = [];
        for (var i = 1; i < starts.Count; i++)
        {
            sizes.Add(Math.Abs(points[starts[i]].Value - points[starts[i - 1]].Value));
        }

        return sizes.OrderDescending().ElementAtOrDefault(UnusualSwings);
    }

    /// <summary>Whether the value has been constant for much longer than it was before its last move.</summary>
    private static bool HasStopped(ReadOnlySpan<TrendPoint> points)
    {
        var moved = StartOfPause(points);
        var movedBefore = StartOfPause(points[..moved]);
        var patience = Math.Clamp(2 * (points[moved - 1].At - points[movedBefore].At), MinSpan, 2 * RateSpan);
        return points[^1].At - points[moved].At >= patience;
    }

    private static int StartOfPause(ReadOnlySpan<TrendPoint> points)
    {
        var start = points.Length - 1;
        while (start > 0 && points[start - 1].Value == points[^1].Value)
        {
            start--;
        }

        return start;
    }

    /// <summary>
    /// The mean rate at the end of a swing, without a jump. A move includes the pause before it, so that periodic
    /// batches have the same rate at any time between them.
    /// </summary>
    private static double RateOf(ReadOnlySpan<TrendPoint> swing)
    {
        List<Move> moves = [];
        var end = StartOfPause(swing);
        while (end > 0 && (moves.Sum(move => move.Seconds) < RateSpan || moves.Count < 2))
        {
            var start = StartOfPause(swing[..end]);
            var began = IsHalt(swing[..end], start) ? swing[end - 1] : swing[start];
            moves.Add(new(swing[end].Value - began.Value, swing[end].At - began.At));
            end = start;
        }

        if (moves.Count < 2)
        {
            return 0;
        }

        RemoveJump(moves, move => Math.Abs(move.Change / move.Seconds));
        RemoveJump(moves, move => Math.Abs(move.Change));
        return moves.Sum(move => move.Change) / moves.Sum(move => move.Seconds);
    }

    /// <summary>Whether a pause interrupts continuous work. It then says nothing about the rate afterwards.</summary>
    private static bool IsHalt(ReadOnlySpan<TrendPoint> points, int start)
    {
        if (points[^1].At - points[start].At < 2 * MinSpan || points[..start] is not [.., var a, var b, var c])
        {
            return false;
        }

        return a.Value != b.Value && b.Value != c.Value;
    }

    private static void RemoveJump(List<Move> moves, Func<Move, double> sizeOf)
    {
        var largest = moves.OrderByDescending(sizeOf).ToList();
        if (largest is [var first, var second, ..] && sizeOf(first) > JumpFactor * sizeOf(second))
        {
            moves.Remove(first);
        }
    }

    /// <summary>The mean rate of a fluctuating value; null unless both halves of the span contribute to it.</summary>
    private static double? Drift(ReadOnlySpan<TrendPoint> points, int span, double noise)
    {
        var last = points[^1];
        var first = FirstFrom(points, last.At - span);
        var middle = FirstFrom(points, (first.At + last.At) / 2);
        var change = last.Value - first.Value;
        var share = (middle.Value - first.Value) / change;
        var isDrift = Math.Abs(change) >= noise && share is > 0.25f and < 0.75f && last.At - first.At >= MinSpan;
        return isDrift ? change / (last.At - first.At) : null;
    }

    private static TrendPoint FirstFrom(ReadOnlySpan<TrendPoint> points, double at)
    {
        var index = 0;
        while (points[index].At < at)
        {
            index++;
        }

        return points[index];
    }

    private sealed record Move(double Change, double Seconds);
}
