using System.Text.RegularExpressions;

namespace Quorate.EndToEnd.Deployment;

public sealed class SystemdTests
{
    private static readonly string Folder = Path.Combine(Paths.Repository, "deploy/systemd");

    [ServerFact("systemd-analyze")]
    public async Task Units_areUnderstoodWithoutAWarning()
    {
        // It wants the programs to be there.
        using var units = new TempDirectory();
        foreach (var unit in Directory.GetFiles(Folder, "quorate-*"))
        {
            File.WriteAllText(Path.Combine(units.Path, Path.GetFileName(unit)), Regex.Replace(File.ReadAllText(unit), @"/opt/quorate/\S+", "/bin/true"));
        }

        Assert.DoesNotContain("quorate-", await LocalServer.RunAsync("sh", "-c", "systemd-analyze verify \"$0\"/* 2>&1", units.Path));
    }

    [Theory]
    [InlineData("node")]
    [InlineData("backup")]
    public void Variables_ofAUnit_standInItsFile(string name) => Assert.All(
        Regex.Matches(File.ReadAllText($"{Folder}/quorate-{name}.service"), @"(?<=\$\{?)\w+"),
        variable => Assert.Matches($"(?m)^{variable}=", File.ReadAllText($"{Folder}/{name}.env")));
}
