namespace Quorate.Architecture.Tests;

/// <summary>A layer of the server uses only the layers below it. The files directly in the project's folder compose the layers.</summary>
public sealed class GatewayLayerTests
{
    private const string Project = "src/Gateway/Server";

    /// <summary>From the bottom up, as in docs/internals/source-layout.md.</summary>
    private static readonly string[] Layers = ["Platform", "Primitives", "Security", "Cluster", "Replication"];

    private static readonly Dictionary<string, string> Sources =
        Repository.Files(Project, "*.cs").ToDictionary(path => path[(Project.Length + 1)..], Repository.Read);

    [Fact]
    public void TopFolders_AreTheLayers() =>
        Assert.Equal(Layers.Order(), Sources.Keys.Where(path => path.Contains('/')).Select(path => path.Split('/')[0]).Distinct().Order());

    [Fact]
    public void Layers_UseNoLayerAboveThem() => AssertNone(UpwardReferences(Sources));

    [Fact]
    public void Primitives_DoNotAskForTheMode() => AssertNone(
        from source in Sources
        where source.Key.StartsWith("Primitives/", StringComparison.Ordinal)
        from word in new SourceFile(source.Key, source.Value, []).Words
        where word.Contains("Byzantine", StringComparison.Ordinal) || word.Contains("Consortium", StringComparison.Ordinal)
        select $"{source.Key} names {word}");

    [Theory]
    [InlineData("using Quorate.Gateway.Archive;", "Store store;", "Store")]
    [InlineData("using static Quorate.Gateway.Archive.Store;", "", "Store")]
    [InlineData("", "Archive.Store store;", "Store")]
    [InlineData("using Quorate.Gateway.Archive;", "int Count() => 1.Archived();", "Archived")]
    [InlineData("", "Root root;", "Root")]
    [InlineData("", "int Store; // Archive.Store", null)]
    public void UpwardReference_IsFound(string directive, string member, string? name)
    {
        var found = UpwardReferences(new()
        {
            ["Root.cs"] = "namespace Quorate.Gateway;\nclass Root(Archive.Store store);",
            ["Replication/Archive/Store.cs"] = "namespace Quorate.Gateway.Archive;\nclass Store { public static int Archived(this int count) => 0; }",
            ["Primitives/Locks/One.cs"] = $"{directive}\nnamespace Quorate.Gateway.Locks;\nclass One {{ {member}\n}}",
        });

        Assert.Equal(name is null ? [] : [name], found.Select(line => line.Split(' ')[2]));
    }

    private static void AssertNone(IEnumerable<string> violations) => Assert.True(!violations.Any(), string.Join('\n', violations));

    private static int LevelOf(string path) => path.Contains('/') ? Array.IndexOf(Layers, path.Split('/')[0]) : Layers.Length;

    private static IEnumerable<string> UpwardReferences(Dictionary<string, string> sources)
    {
        var globalUsings = ProjectFile.Load("src/Gateway/Module.props").Usings;
        var files = sources.Select(source => new SourceFile(source.Key, source.Value, globalUsings)).ToList();

        // A partial class belongs to the lowest layer that declares a part of it.
        var declarations = files.SelectMany(file => file.Declared, (file, name) => (File: file, Name: name))
            .GroupBy(declared => (declared.File.Namespace, declared.Name), (_, parts) => parts.MinBy(part => LevelOf(part.File.Path)))
            .ToLookup(declared => declared.Name, declared => declared.File);
        return
            from file in files
            from name in file.Words
            from other in declarations[name]
            where LevelOf(other.Path) > LevelOf(file.Path) && file.CanRefer(other.Namespace, name)
            select $"{file.Path} uses {name} of {other.Path}";
    }
}
