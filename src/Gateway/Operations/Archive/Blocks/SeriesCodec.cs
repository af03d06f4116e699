using System.Collections.Concurrent;

namespace Quorate.Gateway.Operations.Archive.Blocks;

/// <summary>
/// The <see cref="Columns"/> of samples and of points. Their order and predictions are stored formats.
/// </summary>
internal static class SeriesCodec
{
    private const int At = 0;
    private const int Last = 1;
    private const int Max = 2;
    private const int Min = 3;
    private const int Count = 4;
    private const int Sum = 5;
    private const int LastAt = 6;

    /// <summary>The year 5138.</summary>
    private const double MaxSecond = 1e11;

    /// <summary>
    /// Returns a bundle of metrics. Each is a bundle of its series, so a query decompresses only one.
    /// </summary>
    public static byte[] PackBatch(List<BatchSeries> series)
    {
        var encoded = new ConcurrentDictionary<(object, object?, object), byte[]>();
        var metrics = series.GroupBy(
            each => BlockRow.NameOf(each.Region, each.Text[..each.NameLength]),
            each => KeyValuePair.Create(each.Text[each.NameLength..], EncodeOnce(each)));
        return Bundle.Seal(metrics.Select(metric => KeyValuePair.Create(metric.Key, Bundle.Pack(metric))));

        // Series with equal samples share their lists.
        byte[] EncodeOnce(BatchSeries each) =>
            encoded.GetOrAdd((each.Times, each.ReadTimes, each.Values), _ => EncodeSamples(each));
    }

    /// <summary>Joins the samples that one series has in several batches. The result has no name.</summary>
    public static BatchSeries DecodeSamples(IEnumerable<byte[]> parts)
    {
        var series = new BatchSeries("", "", [], []) { ReadTimes = [] };
        foreach (var part in parts)
        {
            var columns = Columns.Decode(part, 3, PredictSample);
            series.Times.AddRange(Array.ConvertAll(columns[0], at => (long)at));
            series.ReadTimes.AddRange(Array.ConvertAll(columns[1], at => (long)at));
            series.Values.AddRange(columns[2]);
        }

        return series;
    }

    public static byte[] EncodePoints(int step, PointRow[] points)
    {
        double[][] columns =
        [
            Column(point => point.At), Column(point => point.Last), Column(point => point.Max),
            Column(point => point.Min), Column(point => point.Count), Column(point => point.Sum),
            Column(point => point.LastAt),
        ];
        return Columns.Encode(columns, PredictPoint(step));

        double[] Column(Converter<PointRow, double> read) => Array.ConvertAll(points, read);
    }

    public static IEnumerable<PointRow> DecodePoints(int step, long series, byte[] bytes)
    {
        var columns = Columns.Decode(bytes, LastAt + 1, PredictPoint(step));
        return columns[At].Select((at, row) => new PointRow(
            step, series, (long)at, columns[Min][row], columns[Max][row], columns[Sum][row], (int)columns[Count][row],
            columns[Last][row], (long)columns[LastAt][row]));
    }

    /// <summary>Decodes only the maxima of the points from one Unix second until before another.</summary>
    public static IEnumerable<double> DecodeMaxima(int step, byte[] bytes, long from, long to)
    {
        var columns = Columns.Decode(bytes, Max + 1, PredictPoint(step));
        return columns[Max].Where((_, row) => columns[At][row] >= from && columns[At][row] < to);
    }

    /// <summary>Decodes one series of a block that has no checksum.</summary>
    /// <remarks>For a corrupt series, it throws what <see cref="CorruptRow.IsCause"/> lists.</remarks>
    public static void Verify(int step, byte[] bytes)
    {
        var isPending = step == BlockRow.Pending;
        var columns = isPending
            ? Columns.Decode(bytes, 3, PredictSample)
            : Columns.Decode(bytes, LastAt + 1, PredictPoint(step));
        var times = columns[At].Concat(columns[isPending ? 1 : LastAt]);
        var hasCounts = isPending || columns[Count].All(count => count is >= 1 and <= int.MaxValue);
        if (!hasCounts || !times.All(at => at is >= 0 and < MaxSecond))
        {
            throw new InvalidDataException("The series is corrupt.");
        }
    }

    private static byte[] EncodeSamples(BatchSeries series) =>
        Columns.Encode([[.. series.Times], [.. series.ReadTimes ?? series.Times], [.. series.Values]], PredictSample);

    private static double PredictSample(double[][] columns, int column, int row) => column switch
    {
        1 => columns[0][row],
        _ when row == 0 => 0,
        0 => columns[0][row - 1] + 1,
        _ => columns[column][row - 1],
    };

    private static Columns.Prediction PredictPoint(int step) => (columns, column, row) => column switch
    {
        Min or Max => columns[Last][row],
        Sum => columns[Last][row] * columns[Count][row],
        _ when row == 0 => 0,
        At or LastAt => columns[column][row - 1] + step,
        _ => columns[column][row - 1],
    };
}
