using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Quorate.Cli;

/// <summary>Lists the commands of Byzantine mode under their own heading in the help of <c>quorate</c>.</summary>
/// <remarks>
/// The parser's layout is not public, and has one list of commands. This action therefore renders the help once for
/// each group, with the other group hidden. The commands are not hidden permanently, because completion needs them.
/// </remarks>
internal sealed class GroupedHelpAction : SynchronousCommandLineAction
{
    private const string Heading = "Byzantine mode (experimental):";

    private static readonly HashSet<string> Byzantine =
        ["consortium", "genesis", "motion", "policy", "stake", "link", "relay", "receipt", "verify"];

    private readonly HelpAction _standard = new();

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        if (parseResult.CommandResult.Command is not RootCommand)
        {
            return _standard.Invoke(parseResult);
        }

        var general = Render(parseResult, isByzantine: false);
        var byzantine = Render(parseResult, isByzantine: true);

        // The commands are the last section. Its rows are indented, and its heading is not.
        var rows = byzantine[(Array.FindLastIndex(byzantine, line => line is [not ' ', ..]) + 1)..];
        string[] lines = [.. general, "", Heading, .. rows, ""];
        foreach (var line in lines)
        {
            parseResult.InvocationConfiguration.Output.WriteLine(line);
        }

        return 0;
    }

    /// <returns>The lines of the standard help, with the commands of one group.</returns>
    private string[] Render(ParseResult parseResult, bool isByzantine)
    {
        var configuration = parseResult.InvocationConfiguration;
        var output = configuration.Output;
        var others = parseResult.CommandResult.Command.Subcommands
            .Where(command => !command.Hidden && Byzantine.Contains(command.Name) != isByzantine)
            .ToList();
        using var text = new StringWriter();
        try
        {
            configuration.Output = text;
            SetHidden(others, true);
            _standard.Invoke(parseResult);
        }
        finally
        {
            SetHidden(others, false);
            configuration.Output = output;
        }

        return text.ToString().TrimEnd().Split(text.NewLine);
    }

    private static void SetHidden(List<Command> commands, bool isHidden)
    {
        foreach (var command in commands)
        {
            command.Hidden = isHidden;
        }
    }
}
