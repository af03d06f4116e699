namespace Quorate.Dashboard.Model;

/// <summary>A part of the time axis, in per cent of its width.</summary>
public readonly record struct Stretch(double Left, double Width);

/// <param name="Open">The term lasts.</param>
public sealed record TermBar(LeaderTerm Term, Stretch Place, bool Open);

/// <summary>A time without a leader.</summary>
/// <param name="EndedBy">The term that ended it; null while it lasts.</param>
/// <param name="Label">Where there is room to write its duration beside it.</param>
public sealed record LeaderGap(LeaderTerm? EndedBy, TimeSpan Duration, Stretch Place, LabelSide Label);

/// <summary>A time for which it is unknown whether any node led.</summary>
public sealed record UnrecordedSpan(TimeGap Gap, Stretch Place);

public enum LabelSide
{
    None,
    Left,
    Right,
    Inside,
}

public sealed record TermLane(string Node, IReadOnlyList<TermBar> Bars);

/// <summary>The terms on a time axis, one lane per node.</summary>
/// <remarks>
/// The axis ends on a step of its own length, so that nothing moves on the screen until a step has passed. A term ends where the next
/// leader's leaderless time begins, as nobody led from there on.
/// </remarks>
public sealed record TermTimeline(DateTimeOffset From, DateTimeOffset To, IReadOnlyList<TermLane> Lanes, IReadOnlyList<LeaderGap> Gaps)
{
    /// <summary>The smallest span shown, so that a young cluster's first seconds do not fill the whole width.</summary>
    public static readonly TimeSpan ShortestSpan = TimeSpan.FromMinutes(1);

    /// <summary>Steps per span.</summary>
    private const int Steps = 240;

    /// <summary>Per cent of the width that a label of a gap takes.</summary>
    private const double LabelWidth = 18;

    public IReadOnlyList<UnrecordedSpan> Unrecorded { get; init; } = [];

    /// <summary>The duration of a term without its unrecorded parts.</summary>
    public static TimeSpan Led(LeaderTerm term, DateTimeOffset now) =>
        (term.Unrecorded ?? []).Aggregate((term.To ?? now) - term.From, (led, gap) => led - (gap.To - gap.From));

    /// <param name="terms">Newest first.</param>
    /// <param name="nodes">The members; nodes that led once and are gone get a lane too.</param>
    /// <param name="leaderlessSince">Since when nobody leads; null while somebody does.</param>
    /// <param name="range">How far back to look; null: as far as the terms go.</param>
    public static TermTimeline Of(
        IReadOnlyList<LeaderTerm> terms, IEnumerable<string> nodes, DateTimeOffset? leaderlessSince, DateTimeOffset now, TimeSpan? range)
    {
        var (from, to) = Span(terms, now, range);
        var gaps = new List<LeaderGap>();
        var bars = new List<TermBar>();
        var unrecorded = new List<UnrecordedSpan>();
        for (var i = terms.Count - 1; i >= 0; i--)
        {
            var term = terms[i];
            var next = i > 0 ? terms[i - 1] : null;
            if (term.LeaderlessMs is > 0 and var gap)
            {
                AddGap(term, term.From.AddMilliseconds(-gap), term.From);
            }

            var end = next is not null ? next.From.AddMilliseconds(-next.LeaderlessMs ?? 0)
                : leaderlessSince ?? term.To ?? to;
            var start = term.From;
            foreach (var unknown in term.Unrecorded ?? [])
            {
                AddBar(term, start, unknown.From, isOpen: false);
                start = unknown.To;
                if (unknown.To > from && Place(unknown.From, unknown.To) is { } place)
                {
                    unrecorded.Add(new UnrecordedSpan(unknown, place));
                }
            }

            if (term.Unrecorded is null || end > start)
            {
                AddBar(term, start, end, next is null && leaderlessSince is null && term.To is null);
            }
        }

        if (leaderlessSince is { } since)
        {
            AddGap(null, since, now);
        }

        var lanes = nodes.Union(bars.Select(bar => bar.Term.Leader)).Order(StringComparer.Ordinal)
            .Select(node => new TermLane(node, [.. bars.Where(bar => bar.Term.Leader == node)]));
        return new TermTimeline(from, to, [.. lanes], Labelled(gaps)) { Unrecorded = unrecorded };

        void AddBar(LeaderTerm term, DateTimeOffset start, DateTimeOffset end, bool isOpen)
        {
            if (end > from && Place(start, end) is { } place)
            {
                bars.Add(new TermBar(term, place, isOpen));
            }
        }

        void AddGap(LeaderTerm? endedBy, DateTimeOffset start, DateTimeOffset end)
        {
            if (end > from && Place(start, end) is { } place)
            {
                gaps.Add(new LeaderGap(endedBy, end - start, place, LabelSide.None));
            }
        }

        Stretch? Place(DateTimeOffset start, DateTimeOffset end)
        {
            var left = Math.Clamp((start - from) / (to - from), 0, 1) * 100;
            var right = Math.Clamp((end - from) / (to - from), 0, 1) * 100;
            return right >= left ? new Stretch(left, right - left) : null;
        }
    }

    /// <summary>
    /// The longest gaps get their labels first. A label covers no other label and no longer gap, and a gap has one only
    /// if all longer ones do.
    /// </summary>
    private static List<LeaderGap> Labelled(List<LeaderGap> gaps)
    {
        List<Stretch> taken = [];
        foreach (var gap in gaps.OrderByDescending(gap => gap.Duration).ToList())
        {
            var side = SideOf(gap.Place);
            if (side == LabelSide.None)
            {
                break;
            }

            taken.AddRange(gap.Place, PlaceOf(gap.Place, side));
            gaps[gaps.IndexOf(gap)] = gap with { Label = side };
        }

        return gaps;

        LabelSide SideOf(Stretch gap) => gap.Width >= LabelWidth
            ? LabelSide.Inside
            : new[] { LabelSide.Right, LabelSide.Left }.FirstOrDefault(side => IsFree(PlaceOf(gap, side)));

        static Stretch PlaceOf(Stretch gap, LabelSide side) => side switch
        {
            LabelSide.Right => new(gap.Left + gap.Width, LabelWidth),
            LabelSide.Left => new(gap.Left - LabelWidth, LabelWidth),
            _ => gap,
        };

        bool IsFree(Stretch wanted) =>
            wanted.Left >= 0
            && wanted.Left + wanted.Width <= 100
            && taken.All(other => other.Left + other.Width <= wanted.Left || other.Left >= wanted.Left + wanted.Width);
    }

    private static (DateTimeOffset From, DateTimeOffset To) Span(IReadOnlyList<LeaderTerm> terms, DateTimeOffset now, TimeSpan? range)
    {
        var oldest = terms.Count == 0 ? now : terms[^1].From.AddMilliseconds(-terms[^1].LeaderlessMs ?? 0);
        var from = range is { } back && now - back > oldest ? now - back : oldest;
        var span = now - from < ShortestSpan ? ShortestSpan : now - from;
        var step = Math.Max(span.Ticks / Steps, TimeSpan.TicksPerSecond);
        var to = new DateTimeOffset(((now.UtcTicks + step - 1) / step) * step, TimeSpan.Zero);
        return (to - span, to);
    }
}
