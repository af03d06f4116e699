using System.Text.RegularExpressions;

namespace Quorate.Gateway.Tests.Compatibility.Names;

/// <summary>
/// What the Python and TypeScript packages export. The members of their generated <c>api</c> types are left out: the test of docs/openapi.json guards them.
/// TypeScript is read from its sources, because types do not exist at run time and the compiler is a download.
/// </summary>
internal static class ClientNames
{
    private static readonly string Python = Path.Combine(NameList.Repository, "clients", "python");
    private static readonly string Sources = Path.Combine(NameList.Repository, "clients", "typescript", "src");

    /// <summary>A top-level declaration: its first line, and the indented lines that follow.</summary>
    private static readonly Regex Declaration = new(
        @"^(?<export>export )?(?:abstract |async )?(?<kind>class|interface|type|enum|const|function)\*? (?<name>\w+)(?<head>.*)(?<body>(?:\n(?: .*)?(?=\n))*)",
        RegexOptions.Multiline);

    private static readonly Regex ReExport = new("""^export (type )?(?:\*|\{([^}]*)\}) from "\./([\w/-]+)\.js";""", RegexOptions.Multiline);

    /// <summary>A public member of a class or interface, or a parameter property of a constructor.</summary>
    private static readonly Regex Member = new(
        @"^  (?:(?:public|static|override|readonly|async|get|set) )*\*?(?!constructor\b)(?<name>\w+)\??(?:[(<:;]| =)"
        + @"|[(,]\s*(?:public )?readonly (?<name>\w+)(?:\??:| =)",
        RegexOptions.Multiline);

    public static async Task<string[]> PythonAsync() => (await LocalServer.RunAsync("python3", "-B", NameList.PathOf("exports.py"), Python)).Split('\n');

    public static IEnumerable<string> Variables() =>
        Variables("python", Path.Combine(Python, "quorate"), "*.py").Concat(Variables("typescript", Sources, "*.ts"));

    public static IEnumerable<string> TypeScript() => Exports("index").SelectMany(export =>
        (export.Module == "api" ? [] : Members(export.Declaration)).Select(member => $"{export.Name}.{member}").Prepend(export.Name)
        .Concat(export.IsValue ? [$"{export.Name} value"] : []));

    private static IEnumerable<string> Variables(string client, string folder, string files) =>
        Directory.EnumerateFiles(folder, files, SearchOption.AllDirectories)
            .SelectMany(file => Regex.Matches(File.ReadAllText(file), @"env(?:iron)?(?:\.get)?\W+(QUORATE_\w+)"))
            .Select(match => $"{client} {match.Groups[1].Value}");

    private static string Read(string module) => File.ReadAllText(Path.Combine(Sources, module + ".ts")).ReplaceLineEndings("\n");

    private static IEnumerable<Export> Exports(string module)
    {
        var text = Read(module);
        var exports = Declaration.Matches(text).Where(match => match.Groups["export"].Success)
            .Select(match => new Export(match.Groups["name"].Value, module, match, match.Groups["kind"].Value is not ("interface" or "type"))).ToList();
        foreach (var line in ReExport.Matches(text).Select(match => match.Groups))
        {
            var offered = Exports(line[3].Value).Select(export => export with { IsValue = export.IsValue && !line[1].Success }).ToList();
            exports.AddRange(!line[2].Success ? offered : Regex.Matches(line[2].Value, @"(type )?(\w+)(?: as (\w+))?").SelectMany(item => offered
                .Where(export => export.Name == item.Groups[2].Value)
                .Select(export => export with
                {
                    Name = item.Groups[3].Success ? item.Groups[3].Value : export.Name,
                    IsValue = export.IsValue && !item.Groups[1].Success,
                })));
        }

        return exports;
    }

    /// <summary>Its own, those that it picks from other types, and those that it inherits from a type of the package.</summary>
    private static IEnumerable<string> Members(Match declaration)
    {
        if (declaration.Groups["kind"].Value is "const" or "function")
        {
            return [];
        }

        var head = declaration.Groups["head"].Value;
        var bases = Regex.Matches(head, @"(?:extends|,) (\w+)(?=,| \{)").Select(match => match.Groups[1].Value).ToList();
        var inherited = Directory.EnumerateFiles(Sources, "*.ts")
            .SelectMany(file => Declaration.Matches(Read(Path.GetFileNameWithoutExtension(file))))
            .Where(other => bases.Contains(other.Groups["name"].Value))
            .SelectMany(Members);
        return Member.Matches(declaration.Groups["body"].Value).Concat(Regex.Matches(head, "\"(?<name>\\w+)\""))
            .Select(member => member.Groups["name"].Value).Concat(inherited);
    }

    /// <param name="IsValue">Whether JavaScript can import it too.</param>
    private sealed record Export(string Name, string Module, Match Declaration, bool IsValue);
}
