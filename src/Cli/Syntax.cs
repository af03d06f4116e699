using System.Globalization;

namespace Quorate.Cli;

/// <summary>What commands are made of.</summary>
internal static class Syntax
{
    private static readonly Dictionary<string, double> UnitMs = new() { ["ms"] = 1, [""] = 1000, ["s"] = 1000, ["m"] = 60_000, ["h"] = 3_600_000, ["d"] = 86_400_000 };

    public static Command Runs(this Command command, Func<Call, Task> action)
    {
        command.SetAction(async (parsed, _) =>
        {
            using var signals = new Signals();
            var call = new Call(parsed, signals);
            try
            {
                await action(call);
                return (int)call.Exit;
            }
            catch (OperationCanceledException) when (signals.Stop.IsCancellationRequested)
            {
                return (int)Exit.Signalled + signals.Last;
            }
            catch (Exception error) when (ExitException.CodeOf(error) is { } code)
            {
                Call.Complain(error.Message);
                return (int)code;
            }
        });
        return command;
    }

    public static Argument<string> Word(string name, string description, bool isOptional = false) =>
        new(name) { Description = description, Arity = isOptional ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne };

    public static Option<T> Flag<T>(string name, string description) => new(name) { Description = description };

    public static Option<TimeSpan?> Duration(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "duration",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            var number = text.TrimEnd('m', 's', 'h', 'd');
            if (UnitMs.TryGetValue(text[number.Length..], out var unit) && double.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var count) && count * unit is >= 0 and < 1e12)
            {
                return TimeSpan.FromMilliseconds(count * unit);
            }

            result.AddError($"{name} must be a duration such as 500ms, 30s, 5m, 2h or 1d, but is '{text}'.");
            return null;
        },
    };

    /// <summary>JSON as it is, and other text as a string. What begins like JSON and is none is a mistake: a broken file must not be rolled out as text.</summary>
    public static JsonElement ValueOf(string text, bool isString)
    {
        try
        {
            return isString ? JsonSerializer.SerializeToElement(text) : JsonElement.Parse(text);
        }
        catch (JsonException error)
        {
            return text.TrimStart() is "" or ['{' or '[', ..] ? throw new ExitException(Exit.Usage, $"The value is no valid JSON; --string takes it as text. {error.Message}") : ValueOf(text, isString: true);
        }
    }

    /// <summary>An argument, or all of the standard input where it is left out or <c>-</c>.</summary>
    public static async Task<string> OrInputAsync(string? argument, CancellationToken stop) => argument is null or "-" ? (await Task.Run(Console.In.ReadToEnd).WaitAsync(stop)).TrimEnd('\r', '\n') : argument;
}
