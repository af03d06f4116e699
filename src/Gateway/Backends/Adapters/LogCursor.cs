namespace Quorate.Gateway.Backends.Adapters;

/// <summary>
/// A position with the log that it belongs to: <c>position@log</c>. The cursor of a time range continues with <c>@from@to</c>.
/// Known leader epochs come last, as <c>@partition:epoch,…</c>.
/// </summary>
/// <param name="Position">As the caller wrote it.</param>
/// <param name="LogId">Null for a bare position.</param>
internal sealed record LogCursor(string? Position, string? LogId = null, TimestampRange? Range = null)
{
    /// <inheritdoc cref="LogPosition"/>
    public Dictionary<int, long> Epochs { get; init; } = [];

    /// <remarks>Any other text is returned as the position, which its reader validates.</remarks>
    public static LogCursor Parse(string? text)
    {
        var parts = text?.Split('@') ?? [];
        var epochs = parts.Length is 3 or 5 ? Positions.Parse(parts[^1]) : null;
        return parts[..(parts.Length - (epochs is null ? 0 : 1))] switch
        {
            [var position, var log] when IsLogId(log) => new(position, log) { Epochs = epochs ?? [] },
            [var position, var log, var from, var to]
                when IsLogId(log) && long.TryParse(from, out var start) && long.TryParse(to, out var end) =>
                new(position, log, new(start, end)) { Epochs = epochs ?? [] },
            _ => new(text),
        };
    }

    /// <returns>Null if the log has no identity.</returns>
    public string? Format()
    {
        var range = Range is null ? "" : FormattableString.Invariant($"@{Range.FromMs}@{Range.ToMs}");
        var epochs = Epochs.Count == 0 ? "" : $"@{Positions.Format(Epochs)}";
        return LogId is null ? null : $"{Position}@{LogId}{range}{epochs}";
    }

    private static bool IsLogId(string text) => text.Length > 0 && text.All(char.IsAsciiHexDigitLower);
}

/// <summary>In Unix milliseconds. It excludes its end.</summary>
internal sealed record TimestampRange(long FromMs, long ToMs)
{
    public bool Contains(DateTimeOffset time) => time.ToUnixTimeMilliseconds() >= FromMs && time.ToUnixTimeMilliseconds() < ToMs;
}
