using System.Text.RegularExpressions;

namespace Quorate.Architecture.Tests;

/// <summary>
/// CI runs only on Linux, with every program installed. This guard finds the tests that would fail elsewhere.
/// It reads each test's own body, and knows the common helpers by name.
/// </summary>
public sealed partial class PortabilityTests
{
    [Theory]
    [InlineData("Fact", """File.ReadAllText("/proc/self/status");""", true)]
    [InlineData("Theory", """await _shell.RunAsync("quorate status");""", true)]
    [InlineData("Fact", """Process.Start(new ProcessStartInfo("curl"));""", true)]
    [InlineData("Fact", """await ClusterFixture.StartAsync("--Deployment:Mode=P2P");""", true)]
    [InlineData("Fact", "await RedisServer.StartAsync();", true)]
    [InlineData("Fact", """Process.Start("dotnet", "/procedures");""", false)]
    [InlineData("Fact", "if (OperatingSystem.IsLinux()) { File.GetUnixFileMode(path); }", false)]
    [InlineData("LinuxFact(Needs.UnixFiles)", "File.GetUnixFileMode(path);", false)]
    public void Rule_FindsAnUnmarkedTest(string attribute, string statement, bool isFault)
    {
        var source = $"    [{attribute}]\n    public void Test()\n    {{\n\n        {statement}\n    }}\n}}";

        Assert.Equal(isFault, FaultsIn(source).Any());
    }

    [Fact]
    public void TestsThatNeedLinuxOrAProgram_AreMarked()
    {
        var faults = Repository.Files("tests", "*.cs").Concat(Repository.Files("e2e", "*.cs"))
            .Where(file => !file.StartsWith("tests/Architecture.Tests/", StringComparison.Ordinal))
            .SelectMany(file => FaultsIn(Repository.Read(file)).Select(fault => $"{file}: {fault}"))
            .ToList();

        Assert.True(faults is [], $"Use [LinuxFact] or [ServerFact], or their theories:\n{string.Join('\n', faults)}");
    }

    private static IEnumerable<string> FaultsIn(string source) =>
        from test in UnmarkedTest().Matches(source)
        where !test.Value.Contains("OperatingSystem.Is", StringComparison.Ordinal)
        let use = Unportable().Match(test.Groups["body"].Value)
        where use.Success
        select $"{test.Groups["name"]} uses {use}";

    /// <summary>A body ends before the next member, or with its class.</summary>
    [GeneratedRegex(@"(?ms)^    \[(Fact|Theory)\b.*?public [\w ]+ (?<name>\w+)\((?<body>.*?)(?=\n\n    \S|^\})")]
    private static partial Regex UnmarkedTest();

    [GeneratedRegex(
        """
        "/(proc|dev|sys|bin|usr)/ | UnixFileMode | SymbolicLink | \bSignals\.Kill | \.Terminate\(\)
        | [sS]hell\.(RunAsync|Start)\( | AllInOneProcess\. | \bNpm\. | (RedisServer|LocalEtcd)\.Start
        | (Process\.Start|ProcessStartInfo|LocalServer\.RunAsync)\(\s*"(?!dotnet")\w+
        | (Parse\("|://)127\.0\.0\.[2-9] | SslProtocols\.Tls13 | (ByzantineMember|LocalConsortium)\.Start
        | Mode=P2P | Algorithm=(Byzantine|PoS)
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Unportable();
}
