using System.Text.RegularExpressions;

namespace Quorate.Architecture.Tests;

/// <summary>A new primitive is a matter of few files. The guide shows it with barriers, and names every file that knows of them.</summary>
public sealed partial class PrimitiveTests
{
    private const int MaxFiles = 18;

    [Fact]
    public void FilesOfTheExample_AreThoseOfTheGuide_AndFew()
    {
        var files = Repository.Files("src").Where(file => !file.Contains("/PublicAPI.", StringComparison.Ordinal))
            .Where(file => NameOfTheExample().IsMatch(Repository.Read(file))).ToArray();
        var guide = Repository.Lines("docs/internals/extending.md").Where(line => line.StartsWith("| `src/", StringComparison.Ordinal)).Select(line => line.Split('`')[1]);

        Assert.Equal(files, guide.Order(StringComparer.Ordinal));
        Assert.InRange(files.Length, 1, MaxFiles);
    }

    [GeneratedRegex(@"\bBarrier")]
    private static partial Regex NameOfTheExample();
}
