namespace Quorate.Gateway.Tests.Compatibility.Names;

/// <summary>The committed list of public names: one per line, each beginning with its kind. See README.md.</summary>
internal static class NameList
{
    private const string UpdateVariable = "UPDATE_PUBLIC_NAMES";
    private const string Folder = "tests/Gateway.Tests/Compatibility/Names";
    private const string FileName = "public-names.txt";

    public static string Repository { get; } = FindRepository(new DirectoryInfo(AppContext.BaseDirectory));

    public static string[] All => [.. File.ReadLines(PathOf(FileName)).Where(line => line.Length > 0)];

    public static string PathOf(string file) => Path.Combine(Repository, Folder, file);

    /// <summary>Fails if the product lacks a listed name of this kind, or has one that is not listed.</summary>
    public static void AssertMatches(string kind, IEnumerable<string> names)
    {
        var product = names.Select(name => $"{kind} {name}").ToHashSet();
        if (Environment.GetEnvironmentVariable(UpdateVariable) == "1")
        {
            var lines = All.Where(line => !IsOfKind(line)).Concat(product).Order(StringComparer.Ordinal);
            File.WriteAllText(PathOf(FileName), Join(lines));
        }

        var listed = All.Where(IsOfKind).ToList();
        var changes = Describe(listed.Except(product), "These names are gone. Give each an upgrade step in the changelog:")
            + Describe(product.Except(listed), "These names are new:");
        Assert.True(
            changes.Length == 0,
            $"{changes}Rewrite the list: {UpdateVariable}=1 dotnet test tests/Gateway.Tests --filter PublicNamesTests");

        bool IsOfKind(string line) => line.StartsWith(kind + " ", StringComparison.Ordinal);
    }

    private static string Describe(IEnumerable<string> lines, string advice) =>
        lines.Order(StringComparer.Ordinal).ToList() is [_, ..] sorted ? $"{advice}\n{Join(sorted)}" : "";

    private static string Join(IEnumerable<string> lines) => string.Concat(lines.Select(line => line + "\n"));

    private static string FindRepository(DirectoryInfo directory) =>
        Directory.Exists(Path.Combine(directory.FullName, Folder)) ? directory.FullName : FindRepository(directory.Parent!);
}
