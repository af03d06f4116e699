using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>Filters of lists that are asked for in the query; null where there is none.</summary>
internal static class QueryFilters
{
    private const string FromField = "from";
    private const string ToField = "to";

    public static readonly ParameterDoc[] TimeDocs =
    [
        new(FromField, ParameterLocation.Query, "Start of the time range (inclusive), such as 2026-05-01T12:30:00Z."),
        new(ToField, ParameterLocation.Query, "End of the time range (exclusive)."),
    ];

    /// <summary>Null when it is left out.</summary>
    /// <exception cref="InvalidArgumentException">It is no whole number from 0.</exception>
    public static long? Number(HttpContext context, string field) => Text(context, field) is not { } text ? null
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw new InvalidArgumentException(field, $"'{field}' must be a non-negative integer, but is '{text}'.");

    /// <exception cref="InvalidArgumentException">The text is longer than any name.</exception>
    public static string? Text(HttpContext context, string field)
    {
        var text = context.Request.Query[field].ToString();
        Names.RequireText(field, text, Names.MaxBytes);
        return text.Length == 0 ? null : text;
    }

    /// <exception cref="InvalidArgumentException">The text is none of the words.</exception>
    public static string? Word(HttpContext context, string field, string[] words) => Text(context, field) is not { } word || words.Contains(word)
        ? Text(context, field)
        : throw new InvalidArgumentException(field, $"'{field}' must be one of {string.Join(", ", words)}, but is '{word}'.");

    /// <summary>The time that entries have at least, and the one that they are before.</summary>
    /// <exception cref="InvalidArgumentException">One is no time.</exception>
    public static (DateTimeOffset? From, DateTimeOffset? To) Times(HttpContext context) => (Time(context, FromField), Time(context, ToField));

    /// <exception cref="InvalidArgumentException">It is no time.</exception>
    public static DateTimeOffset? Time(HttpContext context, string field) => Text(context, field) is not { } text ? null
        : DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time
        : throw new InvalidArgumentException(field, $"'{field}' must be a time such as 2026-05-01T12:30:00Z, but is '{text}'.");
}
