using System.CommandLine.Parsing;
using System.Text.Unicode;
using Quorate.Common.Hosting;

namespace Quorate.Cli;

/// <summary>What commands are made of.</summary>
internal static class Syntax
{
    private const string RawArguments = "/proc/self/cmdline";
    private const long MaxDurationMs = 1_000_000_000_000;

    public static Command Runs(this Command command, Func<Call, Task> action)
    {
        command.SetAction(async (parsed, _) =>
        {
            using var signals = new Signals();
            var call = new Call(parsed, signals);
            try
            {
                RefuseSlips(parsed);
                await action(call);
            }
            catch (OperationCanceledException) when (signals.Stop.IsCancellationRequested)
            {
                call.Exit = Exit.Signalled + signals.Last;
            }
            catch (OperationCanceledException)
            {
                Call.Complain("The request timed out.");
                call.Exit = Exit.Unavailable;
            }
            catch (Exception error) when (ExitException.CodeOf(error) is { } code)
            {
                foreach (var detail in (error as ExitException)?.Details ?? [])
                {
                    Call.Complain(detail);
                }

                Call.Complain(error is QuorateException { Code: ErrorCodes.AgreementRequired } ? $"{error.Message} See 'quorate motion'." : error.Message);
                call.Exit = code;
            }

            if (signals.Last == Signals.Interrupt && call.Exit == Exit.Signalled + Signals.Interrupt)
            {
                Signals.DieOfInterrupt();
            }

            return (int)call.Exit;
        });
        return command;
    }

    public static Argument<string> Word(string name, string description, bool isOptional = false) =>
        new(name) { Description = description, Arity = isOptional ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne };

    public static Option<T> Flag<T>(string name, string description) => new(name) { Description = description };

    /// <summary>The condition of a destructive command. See <see cref="Call.ClientIf"/>.</summary>
    public static Option<long?> IfRevisionOf(string what) =>
        Flag<long?>("--if-revision", $"Proceed only if the {what} has this revision, as '-o json' prints it.");

    public static Option<TimeSpan?> Duration(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "duration",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (Quantity.DurationOrSeconds(text) is < MaxDurationMs and var milliseconds)
            {
                return TimeSpan.FromMilliseconds((double)milliseconds);
            }

            result.AddError($"{name} must be a duration such as 500ms, 30s, 1m30s, 2h or 1d, but is '{text}'.");
            return null;
        },
    };

    /// <summary>An argument, or all of the standard input where it is left out or <c>-</c>.</summary>
    public static async Task<string> OrInputAsync(string? argument, CancellationToken stop) =>
        argument is null or "-" ? await StandardStreams.ReadAllAsync(stop) : argument;

    /// <summary>The text of a file, or all of the standard input if the path is omitted or <c>-</c>.</summary>
    public static async Task<string> FileOrInputAsync(string? path, CancellationToken stop) =>
        path is null or "-" ? await StandardStreams.ReadAllAsync(stop) : SavedText.Read(path);

    /// <summary>The parser takes a mistyped option for a name or a value, and the runtime replaces bytes that are no UTF-8.</summary>
    private static void RefuseSlips(ParseResult parsed)
    {
        var words = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens);
        if (parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash).Intersect(words).FirstOrDefault(word => word.Value is ['-', not (>= '0' and <= '9'), ..]) is { } slip)
        {
            throw new ExitException(Exit.Usage, $"There is no option {slip.Value}. Put arguments that begin with a hyphen after --.");
        }

        if (parsed.Tokens.Any(token => token.Value.Contains('\uFFFD')) && !ArgumentsAreUtf8())
        {
            throw new ExitException(Exit.Usage, "An argument is not valid UTF-8.");
        }
    }

    /// <summary>Distinguishes a typed U+FFFD from one that replaces invalid bytes, where the system shows the original bytes.</summary>
    private static bool ArgumentsAreUtf8() => OperatingSystem.IsWindows() || (File.Exists(RawArguments) && Utf8.IsValid(File.ReadAllBytes(RawArguments)));
}
