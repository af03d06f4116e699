using Quorate.Bench.Load;
using Quorate.Bench.Peers;

namespace Quorate.Bench.Measure;

/// <param name="Used">By all processes of the system; null if not recorded.</param>
/// <param name="Invalid">Why the figures do not count; null when they do.</param>
internal sealed record Round(LoadResult Load, Usage? Used, string? Invalid);

/// <param name="ColdPerSecond">The rate in the first second.</param>
/// <param name="IsSteady">False if the warm-up reached its time limit.</param>
internal sealed record WarmUp(double ColdPerSecond, int Seconds, bool IsSteady);

/// <summary>The rounds of one contender. Each figure is the median over the rounds.</summary>
internal sealed record CycleFigures(IReadOnlyList<Round> Rounds, WarmUp WarmUp)
{
    public Figures PerSecond => Of(Rounds.Select(round => round.Load.PerSecond));

    public Figures MedianMs => LatencyMs(0.5);

    public Figures P95Ms => LatencyMs(0.95);

    /// <summary>For each operation.</summary>
    public Figures CpuMicroseconds => PerOperation(used => used.CpuSeconds * 1e6);

    /// <summary>For each operation.</summary>
    public Figures AllocatedBytes => PerOperation(used => used.AllocatedBytes);

    public Figures LatencyMs(double share) =>
        Of(Rounds.Where(round => round.Load.CycleMs.Count > 0).Select(round => Figures.Median(round.Load.CycleMs).Percentile(share)));

    private Figures PerOperation(Func<Usage, double> quantity) =>
        Of(Rounds.Where(round => round.Used is not null).Select(round => quantity(round.Used!.Value) / round.Load.Done));

    private Figures Of(IEnumerable<double> values) =>
        Figures.Median(values, Rounds.Select(round => round.Invalid).FirstOrDefault(reason => reason is not null));
}
