namespace Quorate.Dashboard.Model;

/// <summary>The words for the trend of a queue or a reader.</summary>
internal static class TrendWords
{
    public static RowTrend? TrendOf(SystemRow row) => (row as SystemQueue)?.Trend ?? (row as SystemLag)?.Trend;

    public static string? RateNote(SystemQueue row, Text text) => row.Type == "topic" ? text["Trend.Offsets"] : null;

    public static string Of(SystemRow row, Text text) => TrendOf(row) switch
    {
        // Deleted records also shrink a lag.
        { EmptyInSeconds: not null } when row is SystemLag lag && LagWords.HasStillState(lag) => text["Topic.NotDraining"],
        { EmptyInSeconds: { } left } => text[row is SystemLag ? "Trend.CaughtUp" : "Trend.Empty", Roughly(left, text)],
        { GrowthPerSecond: > 0 } => "+" + Speed(row, text),
        { GrowthPerSecond: < 0 } => "−" + Speed(row, text),

        // A topic or stream without a group can grow, although nothing waits in it.
        { InPerSecond: > 0, OutPerSecond: null } when row is SystemQueue { Backlog: 0 } => text["Trend.NoBacklog"],
        { GrowthPerSecond: 0 } => text["Trend.Steady"],
        _ => Format.Unknown,
    };

    public static string Rate(double? perSecond) => Format.Number(perSecond, perSecond < 0.1 ? 2 : 1);

    /// <summary>A value in the unit of the row.</summary>
    public static string Amount(SystemRow row, double? value) =>
        row is SystemLag { Unit: "bytes" } ? Format.Bytes((long?)value) : Format.Number(value);

    /// <returns>Null unless the row grows.</returns>
    public static string? Growing(SystemRow? row, Text text) => row is not null && TrendOf(row)?.GrowthPerSecond > 0
        ? text[row is SystemLag ? "Trend.LagGrows" : "Trend.Grows", NameOf(row), Speed(row, text)]
        : null;

    /// <summary>The table's reading of a row, if it has one. A headline must not contradict the row below it.</summary>
    public static SystemRow? AsShown(SystemRow? row, IEnumerable<SystemRow> shown) =>
        shown.FirstOrDefault(each => each.Id == row?.Id && each.Region == row?.Region) ?? row;

    /// <inheritdoc cref="AsShown"/>
    public static IEnumerable<SystemRow> AllAsShown(IEnumerable<SystemRow> rows, IEnumerable<SystemRow> shown) =>
        rows.Select(row => AsShown(row, shown) ?? row);

    public static string NameOf(SystemRow row) =>
        row is SystemLag { System: SystemView.Own, Type: "region" } link ? $"{link.Reads} → {link.Name}" : row.Name;

    /// <summary>A slow change is given per minute, so that it does not read as 0.</summary>
    private static string Speed(SystemRow row, Text text)
    {
        var rate = Math.Abs(TrendOf(row)?.GrowthPerSecond ?? 0);
        var least = row is SystemLag { Unit: "bytes" } ? 1 : 0.1;
        if (rate < least)
        {
            return text["Trend.PerMinute", Amount(row, rate * 60)];
        }

        return row is SystemLag { Unit: "bytes" } ? $"{Amount(row, rate)}/s" : Format.PerSecond(rate);
    }

    private static string Roughly(double seconds, Text text)
    {
        var unit = ((int[])[86_400, 3600, 60]).FirstOrDefault(each => seconds >= 1.5 * each, 1);
        return text.Seconds(Math.Round(seconds / unit) * unit);
    }
}
