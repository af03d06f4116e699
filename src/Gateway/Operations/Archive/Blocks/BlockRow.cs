using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive.Blocks;

/// <summary>
/// The points of one metric in one tier and window, or the samples of a batch that awaits its rollup.
/// </summary>
/// <param name="Step">The tier, or <see cref="Pending"/>.</param>
/// <param name="At">The start of the window in Unix seconds, or the number of the batch.</param>
/// <param name="Metric">The hash of <see cref="NameOf"/>, or of the batch's gateway.</param>
/// <param name="Part">Numbers the blocks of one window, oldest first.</param>
/// <param name="Data">A <see cref="Bundle"/> of points by labels, or <see cref="SeriesCodec.PackBatch"/>.</param>
internal sealed record BlockRow(int Step, long At, long Metric, int Part, byte[] Data)
{
    public const int Pending = 0;

    /// <summary>A larger block is not rewritten. That bounds a rollup's work when names come and go.</summary>
    public const int FullBytes = 64 << 10;

    public static string NameOf(string region, string metric) => $"{region} {metric}";

    public static long MetricOf(string region, string metric) => RecordRow.HashOf(NameOf(region, metric));

    /// <summary>In seconds. Queries rely on these lengths to find stored blocks.</summary>
    public static long WindowOf(int step) => step switch
    {
        1 => 300,
        10 => 1800,
        60 => 7200,
        _ => PointRow.Day,
    };

    public static long StartOf(int step, long at) => at / WindowOf(step) * WindowOf(step);

    public object[] ToValues() => [Step, At, Metric, Part, Data];
}
