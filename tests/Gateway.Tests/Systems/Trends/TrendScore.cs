namespace Quorate.Gateway.Tests.Systems;

/// <summary>Compares what two gateways state every 10 seconds with the truth, and with each other.</summary>
internal sealed class TrendScore
{
    /// <summary>The documented time until a stopped consumer reads as growing.</summary>
    private const int GrowthDelay = 120;

    /// <summary>The documented time until a recovery no longer reads as growing, counted until the last poll.</summary>
    private const int OtherDelay = 30;

    public int Statements { get; private set; }

    public int Unknown { get; private set; }

    public int Comparisons { get; private set; }

    public int Differing { get; private set; }

    public List<string> False { get; } = [];

    public void Play(int seed)
    {
        var workload = new GeneratedWorkload(seed);
        SimulatedGateway[] gateways = [new(workload, new(~seed)), new(workload, new(seed + 1_000_000))];
        for (var second = 0; second < GeneratedWorkload.Seconds; second++)
        {
            Array.ForEach(gateways, gateway => gateway.AdvanceTo(second));
            if (second % 10 != 0)
            {
                continue;
            }

            var stated = gateways.Where(each => each.IsRunning).Select(each => Check(seed, workload, each, second)).ToList();
            if (stated is [{ } one, { } other])
            {
                Comparisons++;
                Differing += one == other ? 0 : 1;
            }
        }
    }

    public override string ToString() =>
        $"{Statements} statements: {(double)False.Count / Statements:P2} false, {(double)Unknown / Statements:P1} unknown. "
        + $"{Comparisons} comparisons: {(double)Differing / Comparisons:P1} differ.";

    /// <returns>The stated direction; null for a dash.</returns>
    private int? Check(int seed, GeneratedWorkload workload, SimulatedGateway gateway, int second)
    {
        Statements++;
        var trends = gateway.Rows.Select(row => (row as SystemQueue)?.Trend ?? (row as SystemLag)?.Trend).ToList();
        if (trends is not [{ GrowthPerSecond: { } growth } trend, ..])
        {
            Unknown++;
            return null;
        }

        var stated = Math.Sign(growth);
        var from = workload.DirectionAt(second) > 0 ? second - GrowthDelay : gateway.PolledAt - OtherDelay;
        var recently = Enumerable.Sequence(from - (workload.Cycle * 5 / 4), second, 1).ToList();

        // One batch that is being worked off does drain, although the workload as a whole is steady.
        var isWorkedOff = recently.Exists(each => workload.DirectionAt(each) == 0)
            && workload.BacklogAt(gateway.PolledAt) < workload.BacklogAt(gateway.PolledAt - OtherDelay);

        // A backlog is also steady if it has not changed for a minute, or has been empty within its last cycle.
        var isConstant = BacklogsOf(60).Distinct().Count() == 1;
        var wasEmpty = BacklogsOf(workload.Cycle).Contains(0);
        var isTrue = recently.Exists(each => workload.DirectionAt(each) == stated)
            || (stated < 0 && isWorkedOff)
            || (stated == 0 && (isConstant || wasEmpty));
        var hasFalseEnd = trend.EmptyInSeconds is not null && !recently.Exists(workload.HasEndAt);
        var disagrees = trends.Exists(each => each?.GrowthPerSecond != growth);
        if (!isTrue || hasFalseEnd || disagrees)
        {
            False.Add($"{workload.DirectionAt(second)} as {stated}: seed {seed}, second {second}, {workload}");
        }

        return stated;

        IEnumerable<long> BacklogsOf(int seconds) =>
            Enumerable.Sequence(gateway.PolledAt - seconds, gateway.PolledAt, 1).Select(workload.BacklogAt);
    }
}
