namespace Quorate.Server.Platform.Metrics;

/// <summary>
/// The largest ups and downs of a backlog. A swing leads from one low point over a peak to the next low point. Smaller
/// swings appear when the part since the last turn is examined by itself. All times are in seconds.
/// </summary>
internal sealed class Swings
{
    /// <summary>Batches every 5 minutes, as the slowest polls see them. A longer swing is an outage.</summary>
    public const int MaxCycle = 345;

    /// <summary>A turn needs this share of the largest rise or the largest fall, whichever is smaller.</summary>
    private const double MinShare = 1.0 / 4;

    /// <summary>A setback that the main direction makes up within this time is no turn.</summary>
    private const int MaxSetback = 15;

    /// <summary>A rise or fall of this many times the usual size is no swing.</summary>
    private const int OutsizedFactor = 3;

    /// <summary>A move can be a batch or a commit if one step makes this share of it.</summary>
    private const double SuddenShare = 0.75;

    private readonly TrendPoint[] _points;
    private readonly bool _hasBatches;
    private readonly bool _hasCommits;
    private readonly bool _mayHaveCommits;

    /// <summary>The rises and falls since the last swing that was too long. The last one has not ended.</summary>
    private readonly List<Move> _moves;

    private Swings(TrendPoint[] points, List<Move> moves)
    {
        _points = points;
        var first = 0;
        for (var i = 1; i < moves.Count - 1; i++)
        {
            if (!moves[i].IsRise && moves[i].To.At - moves[i - 1].From.At > MaxCycle)
            {
                first = i + 1;
            }
        }

        _moves = moves[first..];

        // After an outage, a batch counts only if it arrives before the backlog is gone.
        _hasBatches = moves is [.., { IsRise: false }, { IsRise: true, IsSudden: true } batch, _]
            && (batch.From.Value > 0 || _moves.Count > 2);

        // A rise between two sudden falls shows a periodic consumer. The first one can precede the readings.
        for (var rise = Math.Max(first, moves.Count - 4); rise < moves.Count - 1; rise++)
        {
            var isCommitted = moves[rise].IsRise && moves[rise + 1].IsSudden;
            if (rise > 0)
            {
                _hasCommits |= isCommitted && moves[rise - 1].IsSudden;
            }
            else
            {
                _mayHaveCommits = isCommitted && moves[0].Start == 0 && moves[1].To.At - moves[0].From.At <= MaxCycle;
            }
        }
    }

    public TrendPoint[] SinceLastTurn => _points[_moves[^1].Start..];

    /// <summary>The low point of each swing. A fall below the last one counts before it has ended.</summary>
    public TrendPoint[] Lows
    {
        get
        {
            // The first reading can be in the middle of a rise.
            var whole = Rises.Where(rise => rise.Start > 0).DefaultIfEmpty(Rises.First());
            var lows = whole.Select(rise => rise.From).ToList();
            if (_moves[^1].To.Value < lows[^1].Value - Tolerance)
            {
                lows.Add(_moves[^1].To);
            }

            return [.. lows];
        }
    }

    /// <summary>How far a poll can have missed a true low point: by one step on its gentler side.</summary>
    public long Tolerance => Rises.Where(rise => rise.Start > 0).Select(GentlerStep).Append(1).Max();

    public long Size => Rises.Max(rise => rise.Size);

    /// <summary>Over this time, the uncertain time of a low point changes a rate by about a tenth.</summary>
    public double PreciseSpan => Math.Clamp(10 * Spacing, 60, MaxCycle);

    /// <summary>Whether the current swing is clearly longer or larger than those before it.</summary>
    public bool IsOverdue
    {
        get
        {
            var current = _moves.FindLastIndex(move => move.IsRise);
            var earlier = _moves[..current];
            var lastLow = _moves[^1] is { IsRise: false, IsSudden: true } fall ? fall.To : _moves[current].From;
            return _points[^1].At - lastLow.At > MaxCycle || _moves[current..].Exists(IsUnusual);

            bool IsUnusual(Move move)
            {
                // A move that was in progress at the first reading can have lasted for any time.
                var alike = earlier.Where(each => each.IsRise == move.IsRise).ToList();
                var isFirst = alike is [] or [{ Start: 0 }];
                var longest = isFirst ? MaxCycle : alike.Max(each => each.Seconds);
                var isLong = move.Seconds > (1.25 * longest) + Spacing;

                // Before a first batch, only a part of its predecessor was seen.
                var isComparable = !isFirst || (move is { IsRise: true, IsSudden: false } && earlier.Count > 0);
                return isLong || (isComparable && move.Size > OutsizedFactor * earlier.Max(each => each.Size));
            }
        }
    }

    private IEnumerable<Move> Rises => _moves.Where(move => move.IsRise);

    /// <summary>The time between the last polls.</summary>
    private double Spacing => Math.Clamp(_points[^1].At - _points[^2].At, 10, 45);

    /// <summary>The largest move against the main direction.</summary>
    public static long JitterOf(TrendPoint[] points) => Math.Min(LargestMove(points, 1), LargestMove(points, -1));

    /// <returns>Null if the backlog has moved in one direction only, apart from its jitter.</returns>
    public static Swings? Of(TrendPoint[] points)
    {
        var jitter = JitterOf(points);

        // A jump, such as a purge, makes up for nothing afterwards.
        var whole = Move.Of(points, 0, points.Length - 1);
        var pace = Math.Max(whole.Size - whole.LargestStep, 0) / Math.Max(whole.Seconds, 1);
        if (jitter <= MaxSetback * pace)
        {
            return null;
        }

        var threshold = MinShare * jitter;

        // A level low point ends where the rise begins, and a level peak begins where the rise ends.
        List<int> turns = [];
        var low = 0;
        var peak = 0;
        var direction = 0;
        for (var i = 1; i < points.Length; i++)
        {
            var value = points[i].Value;
            low = value <= points[low].Value ? i : low;
            peak = value > points[peak].Value ? i : peak;
            if (direction <= 0 && value - points[low].Value >= threshold)
            {
                turns.Add(low);
                peak = i;
                direction = 1;
            }
            else if (direction >= 0 && points[peak].Value - value >= threshold)
            {
                turns.Add(peak);
                low = i;
                direction = -1;
            }
        }

        // The last move ends at its extreme, even if the backlog has not turned far enough since.
        turns.Add(direction < 0 ? low : Array.FindLastIndex(points, point => point.Value == points[peak].Value));
        return new(points, [.. turns.Zip(turns.Skip(1), (from, to) => Move.Of(points, from, to))]);
    }

    /// <summary>
    /// Two swings are a pattern. So are a periodic consumer's first commits, and a batch after a fall.
    /// </summary>
    /// <param name="isStuck">Whether the consumer is known to be stuck, so that a sudden fall was a purge.</param>
    public bool AreRegular(bool isStuck) => Rises.Count() > 2 || _hasBatches || (_hasCommits && !isStuck);

    /// <summary>Whether the only sudden fall can be a periodic consumer's first commit, as well as a purge.</summary>
    public bool AreAmbiguous(bool isStuck) => _mayHaveCommits && !isStuck && !IsOverdue;

    /// <param name="sign">1 for a rise, and -1 for a fall.</param>
    private static long LargestMove(TrendPoint[] points, int sign)
    {
        var start = sign * points[0].Value;
        var largest = 0L;
        foreach (var point in points)
        {
            start = Math.Min(start, sign * point.Value);
            largest = Math.Max(largest, (sign * point.Value) - start);
        }

        return largest;
    }

    private long GentlerStep(Move rise) =>
        Math.Min(_points[rise.Start - 1].Value, _points[rise.Start + 1].Value) - rise.From.Value;

    /// <param name="Start">The index of its first point.</param>
    private sealed record Move(int Start, TrendPoint From, TrendPoint To, long LargestStep)
    {
        public bool IsRise => To.Value > From.Value;

        public double Seconds => To.At - From.At;

        public long Size => Math.Abs(To.Value - From.Value);

        public bool IsSudden => LargestStep >= SuddenShare * Size;

        public static Move Of(TrendPoint[] points, int from, int to)
        {
            var largest = 0L;
            for (var i = from; i < to; i++)
            {
                largest = Math.Max(largest, Math.Abs(points[i + 1].Value - points[i].Value));
            }

            return new(from, points[from], points[to], largest);
        }
    }
}
