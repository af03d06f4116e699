namespace Quorate.Gateway.Operations.Overview;

/// <summary>
/// Joins the samples of several gateways. They poll at different times, so interleaved samples would count one change
/// of a leader several times, and would show one gateway's restart as a gap.
/// </summary>
internal static class Recordings
{
    /// <summary>Follows one uninterrupted run to its end, and continues with the run that then lasts longest.</summary>
    /// <param name="gateways">The samples of each gateway. The first has precedence among equals.</param>
    public static List<OverviewSample> Join(IEnumerable<IEnumerable<OverviewSample>> gateways)
    {
        var runs = gateways.SelectMany(RunsOf).ToList();
        List<OverviewSample> joined = [];
        var end = DateTimeOffset.MinValue;
        while (runs.Count > 0)
        {
            var overlapping = runs.Where(run => run[0].At <= end).MaxBy(run => run[^1].At);
            var next = overlapping ?? runs.MinBy(run => run[0].At)!;
            var samples = next.FindAll(sample => sample.At > end);
            if (joined.Count > 0)
            {
                samples[0] = samples[0] with { IsContinuous = overlapping is not null };
            }

            joined.AddRange(samples);
            end = next[^1].At;
            runs.RemoveAll(run => run[^1].At <= end);
        }

        return joined;
    }

    private static List<List<OverviewSample>> RunsOf(IEnumerable<OverviewSample> samples)
    {
        List<List<OverviewSample>> runs = [];
        foreach (var sample in samples.OrderBy(each => each.At))
        {
            if (runs.Count == 0 || !sample.IsContinuous)
            {
                runs.Add([]);
            }

            runs[^1].Add(sample);
        }

        return runs;
    }
}
