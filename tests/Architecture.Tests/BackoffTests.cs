using System.Text.RegularExpressions;

namespace Quorate.Architecture.Tests;

public sealed partial class BackoffTests
{
    [Fact]
    public void Doubling_IsWrittenOncePerSide() => Assert.Equal(
        ["src/Client/Quorate.Client/RetryDelay.cs", "src/Cluster/Core/Clocks/Backoff.cs"],
        Repository.Files("src", "*.cs").Where(file => Doubling().IsMatch(Repository.Read(file))));

    [GeneratedRegex(
        @"(pause|delay|backoff)\w* \*=? 2\b|\b2 \* [\w.]*(pause|delay|backoff)|Math\.(Pow\(2,|ScaleB)|<< Math\.(Min|Clamp)", RegexOptions.IgnoreCase)]
    private static partial Regex Doubling();
}
