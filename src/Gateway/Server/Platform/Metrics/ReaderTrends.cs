namespace Quorate.Server.Platform.Metrics;

internal static class ReaderTrends
{
    /// <summary>Gives a reader its trend, and the predicted end that follows from it.</summary>
    public static SystemLag WithTrend(this SystemLag reader, RowTrend? trend) =>
        reader with { Trend = trend, CaughtUpInSeconds = trend?.EmptyInSeconds };
}
