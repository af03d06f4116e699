namespace Quorate.Testing;

/// <summary>Reads permissions from the tables of the manual, so that tests connect with exactly what users are told to grant.</summary>
internal static class DocumentedPermissions
{
    public const string Systems = "operations/system-permissions.md";
    public const string LogBackends = "operations/log-backends.md";

    /// <summary>The code spans in one column of the row for a purpose.</summary>
    /// <param name="heading">A heading above the table, if several tables have such a row.</param>
    public static string[] Of(string page, string purpose, int column = 1, string heading = "")
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "docs", page)))
        {
            folder = folder.Parent ?? throw new FileNotFoundException(page);
        }

        var row = File.ReadLines(Path.Combine(folder.FullName, "docs", page))
            .SkipWhile(line => !(line.StartsWith('#') && line.TrimStart('#', ' ').StartsWith(heading, StringComparison.Ordinal)))
            .Where(line => line.StartsWith('|'))
            .Select(line => line.Replace(@"\|", "\0").Split('|')[1..])
            .First(cells => cells[0].Replace("`", "").Trim() == purpose);
        return [.. row[column].Replace('\0', '|').Split('`').Where((_, index) => index % 2 == 1)];
    }
}
