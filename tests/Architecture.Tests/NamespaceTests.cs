namespace Quorate.Architecture.Tests;

public sealed class NamespaceTests
{
    /// <summary>docs/internals/source-layout.md gives the reasons.</summary>
    private static readonly string[] Exempt =
        ["src/Shared/", "src/Client/", "src/Cli/Server/", "src/Cli/Startup/", "src/Cluster/Node/Storage/Files/"];

    [Fact]
    public void Namespaces_FollowTheirProjectsAndFolders()
    {
        var projects = ProjectFile.Shipped.OrderByDescending(project => FolderOf(project.Path).Length).ToList();

        Assert.Empty(
            from path in Repository.Files("src", "*.cs")
            where !Array.Exists(Exempt, folder => path.StartsWith(folder, StringComparison.Ordinal))
            let declared = FolderReferences.NamespaceOf().Match(Repository.Read(path)).Groups[1].Value
            let project = projects.First(each => path.StartsWith(FolderOf(each.Path) + "/", StringComparison.Ordinal))
            let expected = project.Name + FolderOf(path)[FolderOf(project.Path).Length..].Replace('/', '.')
            where declared != "" && declared != expected
            select $"{path} is in {declared}");
    }

    private static string FolderOf(string path) => path[..path.LastIndexOf('/')];
}
