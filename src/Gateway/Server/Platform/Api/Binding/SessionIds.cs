namespace Quorate.Server.Platform.Api.Binding;

/// <summary>Session ids as clients see them: the log index of the entry that opened the session, in decimal digits.</summary>
internal static class SessionIds
{
    /// <exception cref="UnknownSessionException">The text is no id that was ever given out.</exception>
    public static long Parse(string id) => ParseOrNone(id) is > 0 and var session ? session : throw new UnknownSessionException(id);

    /// <summary>For one operation of several, which is refused by itself: 0, which no session has, when the text is no id that was ever given out.</summary>
    public static long ParseOrNone(string id) => long.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var session) ? session : 0;

    public static string? Text(long? session) => session?.ToString(CultureInfo.InvariantCulture);
}
