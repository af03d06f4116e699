using System.IO.Enumeration;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>A member of a set <c>_kombu.binding.*</c>, which routes the messages of an exchange to a queue.</summary>
/// <param name="Separator">
/// The transport option <c>sep</c>. It also precedes the priority in the name of a list.
/// </param>
internal sealed record CeleryBinding(string Exchange, string Route, string Queue, string Separator)
{
    public const string DefaultSeparator = "\x06\x16";

    private const int MaxSeparator = 4;

    /// <summary>The member as Redis stores it.</summary>
    public string Text { get; init; } = "";

    /// <summary>
    /// A binding is the routing key, a pattern and the queue, with a separator between them that is not recorded. The
    /// pattern is empty, or the regular expression of a topic. Any other text is taken to end with the name of a queue,
    /// which stays guarded.
    /// </summary>
    public static CeleryBinding Parse(string exchange, string text)
    {
        var guesses =
            from length in Enumerable.Range(1, MaxSeparator).Reverse()
            from at in Enumerable.Range(0, Math.Clamp(text.Length - length, 0, Names.MaxBytes))
            where !char.IsLetterOrDigit(text[at])
            select text.Substring(at, length);
        foreach (var separator in guesses.Prepend(":").Prepend(DefaultSeparator))
        {
            if (text.Split(separator) is [var route, var pattern, not "" and var queue]
                && (pattern is "" or ['^', .., '$'] || separator == DefaultSeparator))
            {
                return new(exchange, route, queue, separator);
            }

            if (separator == ":" && text.Split("::", 2) is [var key, not "" and var name])
            {
                return new(exchange, key, name, separator);
            }
        }

        var last = string.Concat(
            text.Reverse().TakeWhile(letter => char.IsLetterOrDigit(letter) || ".-_".Contains(letter)).Reverse());
        return new(exchange, "", last, last.Length < text.Length ? $"{text[^(last.Length + 1)]}" : DefaultSeparator);
    }

    /// <summary>
    /// Ranks the bindings of an exchange for a routing key: the same key, then a topic with the wildcards <c>*</c> and
    /// <c>#</c>.
    /// </summary>
    public int Fit(string? routingKey) => Route == routingKey ? 2
        : FileSystemName.MatchesSimpleExpression(Route.Replace('#', '*'), routingKey, ignoreCase: false) ? 1
        : 0;
}
