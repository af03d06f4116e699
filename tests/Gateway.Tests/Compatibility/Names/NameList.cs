using System.Security.Cryptography;
using System.Text;

namespace Quorate.Gateway.Tests.Compatibility.Names;

/// <summary>The committed list of public names: one per line, each beginning with its kind. README.md beside it explains the two files.</summary>
internal static class NameList
{
    private const string UpdateVariable = "UPDATE_PUBLIC_NAMES";
    private const string Folder = "tests/Gateway.Tests/Compatibility/Names";

    public static string Repository { get; } = FindRepository(new DirectoryInfo(AppContext.BaseDirectory));

    public static string[] Released => Read("released.txt");

    public static string[] All => [.. Released, .. Read("unreleased.txt")];

    /// <summary>The same with any line endings.</summary>
    public static string ReleasedChecksum => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Join(Released))));

    public static string PathOf(string file) => Path.Combine(Repository, Folder, file);

    /// <summary>Fails if the product lacks a listed name of this kind, or has one that is not listed.</summary>
    public static void AssertMatches(string kind, IEnumerable<string> names)
    {
        var product = names.Select(name => $"{kind} {name}").ToHashSet();
        if (Environment.GetEnvironmentVariable(UpdateVariable) == "1")
        {
            var others = Read("unreleased.txt").Where(line => !IsOfKind(line));
            File.WriteAllText(PathOf("unreleased.txt"), Join(others.Concat(product.Except(Released)).Order(StringComparer.Ordinal)));
        }

        var listed = All.Where(IsOfKind).ToList();
        var problems = Describe(listed.Except(product), "The product no longer has these names. Programs use them: restore them, if necessary as aliases.")
            + Describe(
                product.Except(listed),
                $"Add these lines to {Folder}/unreleased.txt, or run: {UpdateVariable}=1 dotnet test tests/Gateway.Tests --filter PublicNamesTests");
        Assert.True(problems.Length == 0, problems);

        bool IsOfKind(string line) => line.StartsWith(kind + " ", StringComparison.Ordinal);
    }

    private static string Describe(IEnumerable<string> lines, string advice) =>
        lines.Order(StringComparer.Ordinal).ToList() is [_, ..] sorted ? $"{advice}\n{Join(sorted)}" : "";

    private static string Join(IEnumerable<string> lines) => string.Concat(lines.Select(line => line + "\n"));

    private static string[] Read(string file) => [.. File.ReadLines(PathOf(file)).Where(line => line.Length > 0)];

    private static string FindRepository(DirectoryInfo directory) =>
        Directory.Exists(Path.Combine(directory.FullName, Folder)) ? directory.FullName : FindRepository(directory.Parent!);
}
