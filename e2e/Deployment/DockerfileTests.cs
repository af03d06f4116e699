using System.IO.Enumeration;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Quorate.EndToEnd.Deployment;

/// <summary>Docker repeats the build stage when a file that it copies has changed. These tests read the files; no image is built.</summary>
public sealed class DockerfileTests
{
    private static readonly string[] BuildStage =
        Regex.Split(Read("deploy/compose/Dockerfile"), "(?m)^FROM ")[1].Split('\n');

    /// <summary>The files that MSBuild finds by searching the parent folders.</summary>
    private static readonly string[] ImplicitInputs = [".editorconfig", "global.json", "Directory.Build.props", "Directory.Packages.props"];

    [LinuxFact(Needs.UnixFiles)]
    public void BuildStage_copiesNoFileThatAContainerMountsOrRuns()
    {
        var files = ComposeFile.Read().Values.SelectMany(service => service.Files.Values)
            .Where(path => Path.IsPathRooted(path) && File.Exists(path))
            .Select(path => Path.GetRelativePath(Paths.Repository, path))
            .ToList();

        Assert.Contains("deploy/compose/quorate.yaml", files);
        Assert.DoesNotContain([.. files, "docker-compose.yml", "README.md", "docs/operations/deploy.md", "test.sh"], IsCopied);
    }

    [LinuxFact(Needs.UnixFiles)]
    public void BuildStage_copiesEverythingThatTheProjectsReferTo()
    {
        var inputs = new HashSet<string>();
        foreach (Match publish in Regex.Matches(string.Join('\n', BuildStage), @"dotnet publish (\S+)"))
        {
            Collect(Directory.GetFiles(Paths.Repository + publish.Groups[1].Value, "*.csproj").Single(), inputs);
        }

        // A target of those projects publishes this one.
        Collect(Paths.Repository + "deploy/native-node/Quorate.Node.Native.csproj", inputs);

        Assert.Superset(new HashSet<string> { "docs/operations/runbook.md", "deploy/Platform.targets" }, inputs);
        Assert.All(inputs.Concat(ImplicitInputs), input => Assert.True(IsCopied(input), $"The Dockerfile does not copy {input}."));
    }

    [Fact]
    public void BuildStage_compilesLibrariesOnceForAllPrograms() => Assert.All(
        BuildStage.Where(line => line.Contains("dotnet publish") && line.Contains(" -r ")),
        line => Assert.Contains("-p:IsRidAgnostic=true", line));

    [Fact]
    public void Context_omitsWhatGitIgnores_inEveryFolder() => Assert.Subset(
        Read(".dockerignore").Split('\n').ToHashSet(),
        Read(".gitignore").Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => $"**/{line.TrimEnd('/')}").ToHashSet());

    private static string Read(string path) => File.ReadAllText(Paths.Repository + path);

    /// <summary>Whether a <c>COPY</c> puts the file at the same path as in the repository.</summary>
    private static bool IsCopied(string path)
    {
        foreach (var words in BuildStage.Where(line => line.StartsWith("COPY ", StringComparison.Ordinal)).Select(line => line.Split(' ')))
        {
            var destination = Path.TrimEndingDirectorySeparator(Path.GetFullPath(words[^1], Paths.Repository));
            foreach (var source in words[1..^1].Select(word => Path.GetFullPath(word, Paths.Repository)))
            {
                var file = Paths.Repository + path;
                var isInFolder = source == destination && file.StartsWith(source + "/", StringComparison.Ordinal);
                var isNamed = Path.GetDirectoryName(file) == destination && FileSystemName.MatchesSimpleExpression(source, file);
                if (isInFolder || isNamed)
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>Adds an MSBuild file, and the files that it imports or includes. A publish does not read the files of a NuGet package.</summary>
    private static void Collect(string file, HashSet<string> inputs)
    {
        var isNew = inputs.Add(Path.GetRelativePath(Paths.Repository, file));
        if (!isNew || Path.GetExtension(file) is not (".csproj" or ".props" or ".targets"))
        {
            return;
        }

        var folder = Path.GetDirectoryName(file)!;
        var paths = XDocument.Load(file).Descendants()
            .Where(element => element.Attribute("Pack") is null)
            .SelectMany(element => element.Attributes())
            .Where(attribute => attribute.Name.LocalName is "Project" or "Include")
            .SelectMany(attribute => attribute.Value.Replace("$(MSBuildThisFileDirectory)", "").Split(';'))
            .Select(path => Path.GetFullPath(path, folder));
        foreach (var path in paths.Where(path => File.Exists(path) || !path.StartsWith(folder, StringComparison.Ordinal)))
        {
            if (path.StartsWith(Paths.Repository, StringComparison.Ordinal))
            {
                Collect(path, inputs);
            }
        }
    }
}
