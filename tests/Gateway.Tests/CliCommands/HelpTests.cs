using System.CommandLine;
using System.Text.RegularExpressions;
using Quorate.Cli;

namespace Quorate.Gateway.Tests.CliCommands;

public sealed class HelpTests
{
    private const string Heading = "Byzantine mode (experimental):";

    private static readonly string[] Byzantine =
        ["consortium", "genesis", "motion", "policy", "stake", "link", "relay", "receipt", "verify"];

    /// <summary>A usage error prints the help too.</summary>
    [Theory]
    [InlineData("--help", 0)]
    [InlineData("-h", 0)]
    [InlineData("", 1)]
    [InlineData("vk", 1)]
    public void Help_ListsTheCommandsOfByzantineMode_UnderTheirOwnHeading(string line, int code)
    {
        var parts = HelpOf(line, code).Split(Heading);

        Assert.Equal(2, parts.Length);
        Assert.Equal(CommandTree.Commands.Keys.Except(Byzantine), CommandsIn(parts[0]));
        Assert.Equal(Byzantine, CommandsIn(parts[1]));
    }

    /// <summary>The arguments of both commands are required, and a request for help must not report that.</summary>
    [Theory]
    [InlineData("kv get --help", "get <key>")]
    [InlineData("verify --help", "--genesis")]
    public void Help_OfOneCommand_HasNoSuchHeading(string line, string expected)
    {
        var help = HelpOf(line, 0);

        Assert.Contains(expected, help);
        Assert.DoesNotContain(Heading, help);
    }

    [Fact]
    public void Completion_OffersTheCommandsOfByzantineMode() =>
        Assert.Empty(Byzantine.Except(CommandTree.Create().Parse("").GetCompletions().Select(item => item.Label)));

    private static string HelpOf(string line, int code)
    {
        using var help = new StringWriter();
        var parsed = CommandTree.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal(code, parsed.Invoke(new InvocationConfiguration { Output = help, Error = TextWriter.Null }));
        return help.ToString();
    }

    private static IEnumerable<string> CommandsIn(string help) => Regex
        .Matches(help, @"^  ([a-z]+) ", RegexOptions.Multiline)
        .Select(row => row.Groups[1].Value)
        .Where(CommandTree.Commands.ContainsKey);
}
