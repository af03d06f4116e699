using System.ComponentModel;
using Quorate.Cli;

namespace Quorate.Gateway.Tests.CliCommands;

public sealed class BatchArgumentTests
{
    [Theory]
    [InlineData("--flag", "--flag")]
    [InlineData(@"C:\data\", @"C:\data\")]
    [InlineData("", "\"\"")]
    [InlineData("a&b", "\"a&b\"")]
    [InlineData("\"&calc", "\"\"\"&calc\"")]
    [InlineData(@"my data\", "\"my data\\\\\"")]
    [InlineData("%PATH%", "\"%_QUORATE_PERCENT%PATH%_QUORATE_PERCENT%\"")]
    public void Argument_StaysText(string argument, string quoted) =>
        Assert.Equal(quoted, WindowsCommand.Quote(argument));

    [Fact]
    public void Argument_WithALineBreak_IsRejected() => Assert.Throws<Win32Exception>(() => WindowsCommand.Quote("a\nb"));
}
