using System.Text.RegularExpressions;

namespace Quorate.Architecture.Tests;

/// <summary>The manuals name events of the log by their numbers, and operators filter by them.</summary>
public sealed partial class LogEventTests
{
    [Fact]
    public void Events_HaveNumbersOfTheirOwn() =>
        Assert.Distinct(Repository.Files("src", "*.cs").SelectMany(file => Declaration().Matches(Repository.Read(file))).Select(match => match.Groups["id"].Value));

    [GeneratedRegex(@"\[LoggerMessage\((EventId = )?(?<id>\d+)")]
    private static partial Regex Declaration();
}
