using System.Text.Json.Nodes;
using Quorate.Packaging;

namespace Quorate.Architecture.Tests;

/// <summary>The release check verifies that the images and the released files contain the result.</summary>
public sealed class NoticeTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quorate-notices-");

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>The command-line tool contains the gateway and the node.</summary>
    [Fact]
    public void Notices_OfTheCommandLineTool_NameEachLibraryWithItsLicense()
    {
        var assets = JsonNode.Parse(Repository.Read("src/Cli/obj/project.assets.json"))!;
        var packages = assets["libraries"]!.AsObject().Where(library => $"{library.Value!["type"]}" == "package").ToList();
        var files = new List<string>();
        foreach (var folder in assets["packageFolders"]!.AsObject())
        {
            files.AddRange(packages.Select(package => Path.Combine(folder.Key, $"{package.Value!["path"]}", "lib", "a.dll")));
        }

        var notices = Compose([.. files]);

        Assert.All(packages, package => Assert.Contains($"\n{package.Key.Replace('/', ' ')}\n  License: ", notices));
        Assert.Contains("=\nQuorate\n", notices);
        Assert.Contains("The Npgsql Development Team", notices);
        Assert.Contains("\nPostgreSQL License\n", notices);
        Assert.Contains("LICENSE.lz4", notices);
        Assert.All(Files("embedded"), file => Assert.Contains(File.ReadAllLines(file)[0], notices));
    }

    [Fact]
    public void Text_ThatPackagesShare_AppearsOnce()
    {
        var first = Package("one", """<license type="file">terms.md</license>""", "terms.md");
        var second = Package("two", "", "LICENSE");

        var notices = Compose([second, first, first]);

        Assert.Contains("=\none 1.0\ntwo 1.0\n=", notices);
        Assert.Equal(2, notices.Split("The terms.").Length);
    }

    [Theory]
    [InlineData("""<license type="expression">MPL-2.0</license>""", "Add deploy/notices/licenses/MPL-2.0.txt")]
    [InlineData("<licenseUrl>https://example.org/terms</licenseUrl>", "neither a license expression nor a license file")]
    public void Package_WithAnUnknownLicense_FailsThePublish(string license, string message)
    {
        var file = Package("one", license, "README.md");

        var error = Assert.Throws<InvalidDataException>(() => Compose([file]));

        Assert.Contains("one 1.0", error.Message);
        Assert.Contains(message, error.Message);
    }

    private static string[] Files(string folder) => Directory.GetFiles(Path.Combine(Repository.Root, "deploy/notices", folder));

    private static string Compose(string[] files)
    {
        var task = new WriteNotices
        {
            Files = files,
            Licenses = Files("licenses"),
            Embedded = Files("embedded"),
            ApacheLicense = Path.Combine(Repository.Root, "LICENSE"),
        };
        return task.Compose();
    }

    private string Package(string id, string license, string textFile)
    {
        var folder = _folder.CreateSubdirectory($"{id}/1.0").FullName;
        var manifest = $"<package><metadata><id>{id}</id><version>1.0</version>{license}</metadata></package>";
        File.WriteAllText(Path.Combine(folder, $"{id}.nuspec"), manifest);
        File.WriteAllText(Path.Combine(folder, textFile), "The terms.");
        return Path.Combine(folder, "lib", "net10.0", $"{id}.dll");
    }
}
