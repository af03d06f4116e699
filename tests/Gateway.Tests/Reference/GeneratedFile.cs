using Quorate.Gateway.Tests.Compatibility.Names;

namespace Quorate.Gateway.Tests.Reference;

/// <summary>Compares a generated file of the repository with what the code yields now, or rewrites it.</summary>
internal static class GeneratedFile
{
    public const string Update = "UPDATE_REFERENCE=1 dotnet test tests/Gateway.Tests --filter Generated";

    private const string Marker = "<!-- Generated tables -->\n";

    /// <summary>The part of the page above the marker is written by hand.</summary>
    public static void AssertTables(string page, string tables) => AssertCurrent(page, Read(page).Split(Marker)[0] + Marker + tables);

    public static void AssertCurrent(string path, string expected)
    {
        if (Environment.GetEnvironmentVariable("UPDATE_REFERENCE") == "1")
        {
            File.WriteAllText(Path.Combine(NameList.Repository, path), expected);
        }

        Assert.True(Read(path) == expected.ReplaceLineEndings("\n"), $"{path} differs from the code. Run: {Update}");
    }

    public static string Section(string title, string[] columns, IEnumerable<string[]> rows) => $"\n## {title}\n\n{Table(columns, rows)}";

    public static string Table(string[] columns, IEnumerable<string[]> rows) =>
        $"{Row(columns)}|{string.Concat(columns.Select(_ => "---|"))}\n{string.Concat(rows.Select(Row))}";

    public static string CodeList(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"`{name}`"));

    private static string Row(string[] cells) => $"| {string.Join(" | ", cells.Select(cell => cell.Replace("|", "\\|", StringComparison.Ordinal)))} |\n";

    private static string Read(string path) => File.ReadAllText(Path.Combine(NameList.Repository, path)).ReplaceLineEndings("\n");
}
