using System.CommandLine;
using System.CommandLine.Parsing;
using Quorate.Cli;
using Quorate.Node.Commands;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>Every command has succeeded in some test, at least once without its optional arguments.</summary>
[Trait("Category", "Reach")]
public sealed class CommandReachTests
{
    /// <summary>Each of these is a usage error without one of its options, so it must run with exactly one.</summary>
    private static readonly string[] NeedOneOption = ["quorate consortium update", "quorate system cas", "quorate-node certs"];

    [ReachFact]
    public void Cli_HasRunEveryCommand() => AssertReached(CommandReach.Cli, CommandTree.Create());

    [ReachFact]
    public void Node_HasRunEveryCommand() => AssertReached(CommandReach.Node, NodeCommandLine.Root());

    private static void AssertReached(string program, Command root)
    {
        var configuration = new ParserConfiguration { ResponseFileTokenReplacer = null };

        // Help, completion and usage errors replace the command's action.
        var runs = CommandReach.Recorded(program)
            .Select(arguments => root.Parse(arguments, configuration))
            .Where(parsed => parsed.Errors.Count == 0 && parsed.Action == parsed.CommandResult.Command.Action)
            .ToLookup(parsed => parsed.CommandResult.Command, parsed => OptionalsIn(parsed.RootCommandResult));

        var gaps = new List<string>();
        foreach (var (name, command) in CommandsOf(program, root).Where(each => each.Command.Action is not null))
        {
            var needed = NeedOneOption.Contains(name) ? 1 : 0;
            if (!runs.Contains(command))
            {
                gaps.Add($"{name}: never succeeded");
            }
            else if (runs[command].Min() > needed)
            {
                gaps.Add($"{name}: never succeeded without its optional arguments");
            }
        }

        Assert.True(gaps.Count == 0, $"Run these commands in a test, with Shell or InProcess:\n{string.Join('\n', gaps)}");
    }

    private static IEnumerable<(string Name, Command Command)> CommandsOf(string name, Command command) =>
        command.Subcommands.SelectMany(each => CommandsOf($"{name} {each.Name}", each)).Prepend((name, command));

    /// <summary>The options that select the gateway do not count.</summary>
    private static int OptionalsIn(SymbolResult result) => result switch
    {
        CommandResult command => command.Children.Sum(OptionalsIn),
        OptionResult { Implicit: false, Option: { Required: false } option } when option != Call.Url
            && option != Call.ContextName => 1,
        ArgumentResult { Argument.Arity.MinimumNumberOfValues: 0, Tokens.Count: > 0 } => 1,
        _ => 0,
    };
}
