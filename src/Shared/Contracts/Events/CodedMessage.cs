using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorate.Contracts;

/// <summary>A message as a code and arguments, for clients that translate or evaluate it.</summary>
/// <param name="Code">Identifies the message independently of its wording, such as <c>membership.even_voters</c>.</param>
/// <param name="Arguments">The values in the message, by name. Numbers are unformatted.</param>
public sealed partial record CodedMessage(string Code, IReadOnlyDictionary<string, string> Arguments)
{
    /// <summary>The arguments that append a sentence to any message. Each has a template of its name.</summary>
    private static readonly string[] Appended = ["measuredAt", "measuredWhen", "reason"];

    private static readonly string[] TimeFormats = ["yyyy-MM-dd HH:mm:ss 'UTC'", "yyyy-MM-dd HH:mm:ss'Z'"];

    /// <summary>Creates a message without the arguments that are null.</summary>
    internal static CodedMessage Of(string code, params (string Name, object? Value)[] arguments) => new(
        code, arguments.Where(each => each.Value is not null).ToDictionary(each => each.Name, each => FormattableString.Invariant($"{each.Value}")));

    /// <summary>Creates the message of an alert, with the values from which a client translates the problem.</summary>
    internal static CodedMessage Of(string code, HealthProblem problem) => Of(
        code, ("problem", problem.Message), ("kind", problem.Kind), ("subject", problem.Subject), ("value", problem.Value),
        ("detail", problem.Detail), ("cause", problem.Cause), ("isAtLeast", problem.IsAtLeast));

    internal CodedMessage With(string name, string value) =>
        this with { Arguments = new Dictionary<string, string>(Arguments) { [name] = value } };

    /// <summary>Adds the time of the message's figures, unless that is the time of its event.</summary>
    internal CodedMessage Measured(DateTimeOffset at, DateTimeOffset eventAt)
    {
        if ((at - eventAt).Duration() < TimeSpan.FromSeconds(1))
        {
            return this;
        }

        return With("measuredAt", TimeArgument(at));
    }

    internal static string TimeArgument(DateTimeOffset at) =>
        at.UtcDateTime.ToString(TimeFormats[0], CultureInfo.InvariantCulture);

    /// <summary>Rewrites the arguments that are times, for a reader in another time zone.</summary>
    internal CodedMessage WithTimes(Func<DateTimeOffset, string> write)
    {
        return this with { Arguments = Arguments.ToDictionary(each => each.Key, each => Rewrite(each.Value)) };

        string Rewrite(string value)
        {
            var isTime = DateTimeOffset.TryParseExact(
                value, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at);
            return isTime ? write(at) : value;
        }
    }

    /// <summary>The text for the API. A message that does not fit its template is reported as its code and arguments.</summary>
    internal string ToEnglish() => Render(MessageTemplates.English.GetValueOrDefault, FormatPlain) ?? $"{Code} {string.Join(' ', Arguments)}";

    internal EventView ToEvent(DateTimeOffset at, string topic, string severity, string? subject, string? who = null) =>
        new(0, at, topic, severity, subject, ToEnglish(), who) { Code = Code, Arguments = Arguments };

    /// <summary>
    /// Fills the template of the code, and those of the <see cref="Appended"/> arguments. <c>{name}</c> inserts an argument, and <c>{name:w}</c> the
    /// template <c>word.</c> followed by the argument. <c>:n</c>, <c>:b</c> and <c>:ms</c> format a count, bytes and milliseconds.
    /// </summary>
    /// <returns>Null if the template or an argument is missing, as with a message from a newer gateway.</returns>
    internal string? Render(Func<string, string?> templates, Func<long, string, string> formatNumber)
    {
        var template = templates(Code);
        if (template is not null)
        {
            template = string.Join(' ', Appended.Where(Arguments.ContainsKey).Select(templates).Prepend(template));
        }

        return template is null || Placeholder().Matches(template).Any(match => !Arguments.ContainsKey(match.Groups["name"].Value))
            ? null
            : Placeholder().Replace(template, match => Fill(Arguments[match.Groups["name"].Value], match.Groups["format"].Value));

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
