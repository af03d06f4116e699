using System.Globalization;

namespace Quorate.Dashboard.Hosting;

/// <summary>Times of day in the operator's own time zone, which the browser tells; UTC until it has.</summary>
public sealed class Clock(TimeProvider time)
{
    private static readonly string[] FieldFormats = ["yyyy-MM-dd H:mm", "yyyy-MM-dd H:mm:ss", "yyyy-MM-dd", "yyyy-MM-dd'T'HH:mm", "s"];

    private TimeZoneInfo _zone = TimeZoneInfo.Utc;

    public DateTimeOffset Now => time.GetUtcNow();

    /// <summary>The time of the document, while it is prerendered and during the first render of its circuit.</summary>
    internal DateTimeOffset? LoadedAt { get; set; }

    /// <summary>The present, for the address of a request. A document and its circuit must request the same range.</summary>
    internal DateTimeOffset RangeEnd => LoadedAt ?? Now;

    /// <param name="zone">IANA name; one that this machine does not know leaves the clock as it was.</param>
    public void UseZone(string? zone)
    {
        if (zone is not null && TimeZoneInfo.TryFindSystemTimeZoneById(zone, out var found))
        {
            _zone = found;
        }
    }

    /// <summary><c>14:03</c>; with the date when that is not today.</summary>
    public string Minute(DateTimeOffset at) => Write(at, "HH:mm");

    /// <summary>The hour that it falls into: <c>14:00</c>; with the date when that is not today.</summary>
    public string Hour(DateTimeOffset at) => Write(at, "HH':00'");

    /// <summary><c>14:03:27</c>; with the date when that is not today.</summary>
    public string Second(DateTimeOffset at) => Write(at, "HH:mm:ss");

    /// <summary>Complete, with the offset from UTC: <c>2026-03-01 14:03:27.041 +01:00</c>.</summary>
    public string Absolute(DateTimeOffset at) =>
        TimeZoneInfo.ConvertTime(at, _zone).ToString("yyyy-MM-dd HH:mm:ss.fff zzz", CultureInfo.InvariantCulture);

    /// <summary>As short as tells it from the others on an axis of this length.</summary>
    public string OnAxis(DateTimeOffset at, TimeSpan length) =>
        TimeZoneInfo.ConvertTime(at, _zone).ToString(length.TotalHours > 30 ? "MM-dd" : at.Second == 0 ? "HH:mm" : "HH:mm:ss", CultureInfo.InvariantCulture);

    /// <summary>As a field for date and time has it.</summary>
    public string InField(DateTimeOffset at) => TimeZoneInfo.ConvertTime(at, _zone).ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);

    /// <summary>What such a field says; null when it is no time.</summary>
    public DateTimeOffset? FromField(string? text) =>
        DateTime.TryParseExact(text, FieldFormats, CultureInfo.InvariantCulture, DateTimeStyles.None, out var local)
        && local.Year is > 2000 and < 3000 ? new DateTimeOffset(local, _zone.GetUtcOffset(local)) : null;

    /// <summary>Gives a typed time the viewer's zone, because the API rejects one without a zone.</summary>
    /// <returns>The trimmed text if it is no such time.</returns>
    internal string WithZone(string typed)
    {
        var text = typed.Trim();
        var isLocal = DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.None, out var local)
            && local is { Kind: DateTimeKind.Unspecified, Year: > 1970 and < 3000 }
            && text is [_, _, _, _, '-', _, _, '-', _, _, 'T' or ' ', ..];
        if (!isLocal)
        {
            return text;
        }

        return new DateTimeOffset(local, _zone.GetUtcOffset(local)).ToString("O", CultureInfo.InvariantCulture);
    }

    /// <summary>The day that it falls into.</summary>
    public DateTime Day(DateTimeOffset at) => TimeZoneInfo.ConvertTime(at, _zone).Date;

    /// <summary>When a day begins, as it stands in an address.</summary>
    public string Beginning(DateTime day) => TimeZoneInfo.ConvertTimeToUtc(DateTime.SpecifyKind(day, DateTimeKind.Unspecified), _zone).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private string Write(DateTimeOffset at, string format)
    {
        var local = TimeZoneInfo.ConvertTime(at, _zone);
        var today = TimeZoneInfo.ConvertTime(Now, _zone).Date;
        return local.ToString(local.Date == today ? format : $"yyyy-MM-dd {format}", CultureInfo.InvariantCulture);
    }
}
