using System.CommandLine;
using Quorate.Cli;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>The shortcuts that make a command start quickly give the same results as the general code.</summary>
public sealed class StartupTests
{
    [Fact]
    public void Commands_AreListedUnderTheirNames() => Assert.All(CommandTree.Commands, each => Assert.Equal(each.Key, each.Value().Name));

    [Fact]
    public void CommandName_SkipsTheValueOfEveryGlobalOption() => Assert.All(
        CommandTree.Create().Options.Where(option => option.Arity.MinimumNumberOfValues > 0).SelectMany(option => option.Aliases.Append(option.Name)),
        name => Assert.Equal("kv", CommandName.In([name, "dev", "kv", "get", "dev"])));

    [Theory]
    [InlineData("kv get a", false)]
    [InlineData("--context dev -o json kv get a", false)]
    [InlineData("lock a -- ls --help", false)]
    [InlineData("kv get --help", true)]
    [InlineData("kv get -h", true)]
    [InlineData("kv get /?", true)]
    [InlineData("dev -?", true)]
    [InlineData("--version", true)]
    [InlineData("[suggest:2] kv", true)]
    [InlineData("kv get", true)]
    [InlineData("kv", true)]
    [InlineData("vk", true)]
    public void Parse_BuildsTheWholeTree_OnlyForHelpAndErrors(string line, bool isWhole) =>
        Assert.Equal(isWhole, CommandTree.Parse(line.Split(' ')).RootCommandResult.Command is RootCommand);
}
