namespace Quorate.Architecture.Tests;

/// <summary>A user's build must work with any .NET 10 SDK.</summary>
public sealed class BuildFileTests
{
    private static readonly string[] Files =
    [
        .. ProjectFile.All.Select(project => project.Path),
        .. from folder in (string[])["", "deploy"]
           from file in Directory.GetFiles(Path.Combine(Repository.Root, folder))
           where Path.GetExtension(file) is ".props" or ".targets"
           select Path.GetRelativePath(Repository.Root, file),
    ];

    [Fact]
    public void BuildFiles_NameNoPrivateTargetPropertyOrItemOfTheSdk() =>
        Assert.All(Files, file => Assert.DoesNotMatch("""([$@%]\(|<|Targets="([^"]*;)?)_[A-Z]""", Repository.Read(file)));

    /// <summary>The native compiler is the exception: its warnings mean that the program can fail at run time.</summary>
    [Fact]
    public void BuildFiles_DoNotTurnWarningsIntoErrors() =>
        Assert.All(Files, file => Assert.DoesNotMatch("(?<!IlcTreat)WarningsAsErrors", Repository.Read(file)));
}
