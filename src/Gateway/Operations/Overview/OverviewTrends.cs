namespace Quorate.Gateway.Operations.Overview;

/// <summary>Turns samples into the charts and timelines of one view. Time that was not observed stays a gap.</summary>
internal sealed class OverviewTrends
{
    public static readonly TimeSpan Longest = TimeSpan.FromHours(1);

    /// <summary>The shortest window that contains all samples is used, so that a new gateway's charts are not mostly empty.</summary>
    private static readonly Window[] Windows =
        [new(60, 5, 5), new(120, 5, 5), new(180, 5, 10), new(300, 5, 15), new(600, 10, 30), new(900, 15, 45), new(1800, 30, 90), new(3600, 60, 180)];

    private readonly List<OverviewSample> _samples;
    private readonly Window _window;
    private readonly DateTimeOffset _at;

    /// <param name="samples">Oldest first.</param>
    /// <param name="includes">Selects the sources by system and region.</param>
    public OverviewTrends(IEnumerable<OverviewSample> samples, DateTimeOffset at, Func<string, string?, bool> includes)
    {
        _at = at;
        _samples =
        [
            .. from sample in samples
               where sample.At <= at
               select sample with { Sources = [.. sample.Sources.Where(source => includes(source.System, source.Region))] },
        ];
        var age = _samples.Count == 0 ? 0 : (at - _samples[0].At).TotalSeconds;
        _window = Windows.FirstOrDefault(window => age <= window.Seconds, Windows[^1]);
    }

    public DateTimeOffset From => _at.AddSeconds(-_window.Seconds);

    /// <summary>Whether the observation was interrupted since <see cref="From"/>, as by a restart.</summary>
    public bool HasGap => _samples.Skip(1).Any(sample => !sample.IsContinuous && sample.At > From);

    /// <summary>Each sample with its successor, if the time between them was observed.</summary>
    private IEnumerable<(OverviewSample First, OverviewSample Second)> Observed => _samples.Zip(_samples.Skip(1)).Where(pair => pair.Second.IsContinuous);

    /// <summary>Returns the highest value in each interval. An observed interval without a sample of its own is interpolated.</summary>
    /// <param name="combine">Combines the values of the known sources.</param>
    /// <param name="isBound">Whether a source's value is only a lower bound.</param>
    public OverviewTrend Line(
        Func<SourceSample, double?> read, Func<IEnumerable<double>, double> combine,
        Func<SourceSample, bool>? isBound = null)
    {
        var line = new Intervals(_at, _window.Seconds, _window.LineStep);
        (int Index, double? Value, bool IsIncomplete) previous = default;
        foreach (var sample in _samples)
        {
            var known = sample.Sources.Select(read).OfType<double>().ToList();
            var (index, isIncomplete) = (line.IndexOf(sample.At), sample.Sources.Any(source => source.IsIncomplete || read(source) is null));
            isIncomplete |= isBound is not null && sample.Sources.Any(isBound);
            double? value = known.Count == 0 ? null : combine(known);
            for (var between = Math.Max(previous.Index + 1, 0); sample.IsContinuous && between < index; between++)
            {
                var share = (double)(between - previous.Index) / (index - previous.Index);
                line.Merge(between, previous.Value + ((value - previous.Value) * share), isIncomplete || previous.IsIncomplete, Math.Max);
            }

            line.Merge(index, value, isIncomplete, Math.Max);
            previous = (index, value, isIncomplete);
        }

        return line.ToTrend();
    }

    /// <summary>Returns the document conflicts detected in each interval.</summary>
    public OverviewTrend ConflictBars()
    {
        var bars = new Intervals(_at, _window.Seconds, _window.BarStep);
        foreach (var (first, second) in Observed)
        {
            var (detected, last) = (NewConflicts(first, second, counts => counts.Detected), bars.IndexOf(second.At));
            for (var index = Math.Max(bars.IndexOf(first.At), 0); detected is not null && index <= last; index++)
            {
                bars.Merge(index, index == last ? detected : 0, isIncomplete: false, (left, right) => left + right);
            }
        }

        return bars.ToTrend();
    }

    /// <summary>The counters are replicated, so they also cover a gap that lies within the window.</summary>
    public long? AutomaticConflicts()
    {
        var known = _samples.FindAll(sample => sample.Sources.Any(source => source.Conflicts is not null));
        var recorded = known.Zip(known.Skip(1))
            .Where(pair => pair.First.At >= From || (pair.Second.At > From && pair.Second.IsContinuous))
            .Select(pair => NewConflicts(pair.First, pair.Second, counts => counts.Automatic)).OfType<long>().ToList();
        return recorded.Count == 0 ? null : recorded.Sum();
    }

    /// <summary>Returns a source's leadership over time, and how often a different leader took over.</summary>
    public (List<OverviewTerm> Terms, int Changes) Leadership(string system, string? region)
    {
        var (terms, changes) = (new List<OverviewTerm>(), 0);
        LeaderSample? current = null, lastLed = null;
        var isOpen = false;
        foreach (var sample in _samples)
        {
            var source = sample.Sources.FirstOrDefault(each => each.System == system && each.Region == region);
            if (isOpen && sample.IsContinuous)
            {
                terms[^1] = terms[^1] with { To = sample.At };
            }

            if (source is not null && (!isOpen || !sample.IsContinuous || source.Leaders != current))
            {
                terms.Add(TermOf(sample.At, source.Leaders));
            }

            if (source?.Leaders is { } now && now.Leaderless < now.Partitions)
            {
                // The loss of a leader is no change until another has taken over.
                var isSameSet = lastLed?.Partitions == now.Partitions && now.Leaderless <= lastLed.Leaderless;
                changes += sample.At > From && isSameSet && lastLed!.Hash != now.Hash ? 1 : 0;
                lastLed = now;
            }

            (isOpen, current) = (source is not null, source?.Leaders);
        }

        return ([.. terms.Where(term => term.To > From).Select(term => term.From < From ? term with { From = From } : term)], changes);
    }

    private static OverviewTerm TermOf(DateTimeOffset at, LeaderSample? leaders) => leaders is null
        ? new(at, at, SystemStates.Unknown, null, 0, 0)
        : new(at, at, leaders.Leaderless > 0 ? SystemStates.Leaderless : SystemStates.Ok, leaders.Leader, leaders.Partitions, leaders.Leaderless);

    private static IEnumerable<(SourceSample Before, SourceSample After)> Pairs(OverviewSample first, OverviewSample second) =>
        first.Sources.Join(second.Sources, each => (each.System, each.Region), each => (each.System, each.Region), (before, after) => (before, after));

    /// <summary>Every region detects the same conflicts, so the first known region counts them.</summary>
    private static long? NewConflicts(OverviewSample first, OverviewSample second, Func<ConflictCounts, long> read) =>
        Pairs(first, second).Where(pair => pair.Before.Conflicts is not null && pair.After.Conflicts is not null)
            .Select(pair => (long?)Math.Max(0, read(pair.After.Conflicts!) - read(pair.Before.Conflicts!))).FirstOrDefault();

    /// <summary>A length of time and the intervals of its charts, in seconds.</summary>
    private sealed record Window(int Seconds, int LineStep, int BarStep);

    /// <summary>Intervals begin at multiples of their length, so that a chart moves only once per interval.</summary>
    private sealed class Intervals(DateTimeOffset at, int seconds, int step)
    {
        private readonly long _first = (at.ToUnixTimeSeconds() / step) + 1 - (seconds / step);
        private readonly double?[] _values = new double?[seconds / step];
        private readonly SortedSet<int> _incomplete = [];

        /// <returns>A negative number for a time before the first interval.</returns>
        public int IndexOf(DateTimeOffset time) => (int)((time.ToUnixTimeSeconds() / step) - _first);

        public void Merge(int index, double? value, bool isIncomplete, Func<double, double, double> merge)
        {
            if (index < 0 || value is not { } added)
            {
                return;
            }

            _values[index] = Math.Round(_values[index] is { } existing ? merge(existing, added) : added, 3);
            if (isIncomplete)
            {
                _incomplete.Add(index);
            }
        }

        public OverviewTrend ToTrend() => new(DateTimeOffset.FromUnixTimeSeconds(_first * step), step, _values, [.. _incomplete]);
    }
}
