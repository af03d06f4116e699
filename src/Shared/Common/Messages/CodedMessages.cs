using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorate.Common.Messages;

/// <summary>Creates coded messages, and fills their templates.</summary>
internal static partial class CodedMessages
{
    /// <summary>The arguments that append a sentence to any message. Each has a template of its name.</summary>
    private static readonly string[] Appended = ["measuredAt", "measuredWhen", "reason"];

    private static readonly string[] TimeFormats = ["yyyy-MM-dd HH:mm:ss 'UTC'", "yyyy-MM-dd HH:mm:ss'Z'"];

    extension(CodedMessage)
    {
        /// <summary>Creates a message without the arguments that are null.</summary>
        public static CodedMessage Of(string code, params (string Name, object? Value)[] arguments)
        {
            var given = arguments.Where(each => each.Value is not null);
            return new(code, given.ToDictionary(each => each.Name, each => FormattableString.Invariant($"{each.Value}")));
        }

        public static string TimeArgument(DateTimeOffset at) =>
            at.UtcDateTime.ToString(TimeFormats[0], CultureInfo.InvariantCulture);
    }

    public static CodedMessage With(this CodedMessage message, string name, string value) =>
        message with { Arguments = new Dictionary<string, string>(message.Arguments) { [name] = value } };

    /// <summary>Adds the time of the message's figures, unless that is the time of its event.</summary>
    public static CodedMessage Measured(this CodedMessage message, DateTimeOffset at, DateTimeOffset eventAt)
    {
        if ((at - eventAt).Duration() < TimeSpan.FromSeconds(1))
        {
            return message;
        }

        return message.With("measuredAt", CodedMessage.TimeArgument(at));
    }

    /// <summary>Rewrites the arguments that are times, for a reader in another time zone.</summary>
    public static CodedMessage WithTimes(this CodedMessage message, Func<DateTimeOffset, string> write)
    {
        return message with { Arguments = message.Arguments.ToDictionary(each => each.Key, each => Rewrite(each.Value)) };

        string Rewrite(string value)
        {
            var isTime = DateTimeOffset.TryParseExact(
                value, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at);
            return isTime ? write(at) : value;
        }
    }

    /// <summary>The text for the API. A message that does not fit its template is reported as its code and arguments.</summary>
    public static string ToEnglish(this CodedMessage message) =>
        message.Render(MessageTemplates.English.GetValueOrDefault, FormatPlain)
        ?? $"{message.Code} {string.Join(' ', message.Arguments)}";

    public static EventView ToEvent(
        this CodedMessage message, DateTimeOffset at, string topic, string severity, string? subject, string? who = null) =>
        new(0, at, topic, severity, subject, message.ToEnglish(), who) { Code = message.Code, Arguments = message.Arguments };

    /// <summary>
    /// Fills the template of the code, and those of the <see cref="Appended"/> arguments. <c>{name}</c> inserts an
    /// argument, and <c>{name:w}</c> the template <c>word.</c> followed by the argument. <c>:n</c>, <c>:b</c> and
    /// <c>:ms</c> format a count, bytes and milliseconds.
    /// </summary>
    /// <returns>Null if the template or an argument is missing, as with a message from a newer gateway.</returns>
    public static string? Render(
        this CodedMessage message, Func<string, string?> templates, Func<long, string, string> formatNumber)
    {
        var arguments = message.Arguments;
        if (templates(message.Code) is not { } first)
        {
            return null;
        }

        var template = string.Join(' ', Appended.Where(arguments.ContainsKey).Select(templates).Prepend(first));
        if (Placeholder().Matches(template).Any(match => !arguments.ContainsKey(match.Groups["name"].Value)))
        {
            return null;
        }

        return Placeholder().Replace(
            template, match => Fill(arguments[match.Groups["name"].Value], match.Groups["format"].Value));

        string Fill(string value, string format) => format switch
        {
            "" => value,
            "w" => templates($"word.{value}") ?? value,
            _ => long.TryParse(value, CultureInfo.InvariantCulture, out var number) ? formatNumber(number, format) : value,
        };
    }

    private static string FormatPlain(long number, string format)
    {
        var (value, unit) = format switch
        {
            "b" when number >= 1 << 20 => (number >> 20, " MiB"),
            "b" => (number, " bytes"),
            "ms" => (number, " ms"),
            _ => (number, ""),
        };
        return value.ToString("N0", CultureInfo.InvariantCulture) + unit;
    }

    [GeneratedRegex(@"\{(?<name>\w+)(:(?<format>\w+))?\}")]
    private static partial Regex Placeholder();
}
