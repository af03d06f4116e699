namespace Quorate.Architecture.Tests;

/// <summary>Folders of a project do not know each other both ways: each can be read, tested and changed with what lies beneath it alone.</summary>
public sealed class FolderCircleTests
{
    private static readonly string[] Wholes =
    [
        "Quorate.Byzantine", "Quorate.Peers", "Quorate.Tendermint",
        "Quorate.Dashboard.Components.Pages", "Quorate.Gateway.Backends.Redis",
        "Quorate.Gateway.Backends.Systems", "Quorate.Gateway.Operations.Archive", "Quorate.Gateway.Operations.Health",
    ];

    private static readonly FolderReferences[] Projects =
        [.. ProjectFile.Shipped.Select(project => new FolderReferences(SourcesOf(project), Wholes))];

    [Fact]
    public void Folders_KnowEachOtherOneWayOnly() => Assert.Empty(Projects.SelectMany(project => project.Pairs()));

    [Fact]
    public void Folders_AreInNoLongerCircle() => Assert.Empty(Projects.SelectMany(project => project.Tangled()));

    [Fact]
    public void References_AreReadFromUsingsAndQualifiedNames()
    {
        var references = new FolderReferences(
        [
            "using P.B;\nnamespace P.A;\npublic class One;",
            "namespace P.B;\ninternal sealed record Two(A.One One, string Text = \"C.Three\");",
            "using P.A;\nnamespace P.C;\nclass Three; // B.Two",
            "using P.A;\nnamespace P;\nclass Root;",
        ]);

        Assert.Equal(["P.A <-> P.B"], references.Pairs());
        Assert.Equal(["P.A", "P.B", "P.C"], references.Tangled());
    }

    /// <summary>A converter in <c>Upgrades</c> returns the types of the folder whose reader calls it.</summary>
    private static IEnumerable<string> SourcesOf(ProjectFile project) =>
        Repository.Files(project.Path[..project.Path.LastIndexOf('/')], "*.cs")
            .Where(file => !file.Contains("/Upgrades/", StringComparison.Ordinal)).Select(Repository.Read);
}
