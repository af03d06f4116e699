namespace Quorate.Server.Platform.Api;

/// <summary>Times of the replicated state as callers see them.</summary>
internal static class Times
{
    public static DateTimeOffset Of(HlcTimestamp time) => DateTimeOffset.FromUnixTimeMilliseconds(time.UnixMs);

    public static DateTimeOffset? Of(HlcTimestamp? time) => time is { } value ? Of(value) : null;

    public static DateTimeOffset Of(LeaseTime end, LeaseCalendar calendar) => Of(calendar.At(end));

    public static DateTimeOffset? Of(LeaseTime? end, LeaseCalendar calendar) => end is { } value ? Of(value, calendar) : null;

    public static string Text(HlcTimestamp time) => string.Create(CultureInfo.InvariantCulture, $"{time.UnixMs}.{time.Counter}");
}
