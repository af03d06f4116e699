using System.Text.RegularExpressions;

namespace Quorate.Gateway.Tests.Compatibility.Names;

/// <summary>
/// The documented <c>data-testid</c>s, and whether the markup of the console can produce them. It reads the Razor sources, because many ids are rendered
/// only in dialogs and error states. <c>*</c> stands for a part that is computed at run time, as in <c>node-card-*</c>.
/// </summary>
internal sealed class TestIdNames
{
    private static readonly Regex Attribute = new(
        """(?:(?:data-testid|TestId)(?:=|", | => \$)|@Link\(\$?)"(?:@\((?<expression>.*?)\)"(?=[\s>/])|(?<text>.*?)"(?=[\s>/;)]|, Text\[))""");

    private readonly Dictionary<string, string> _files = Directory
        .EnumerateFiles(Path.Combine(NameList.Repository, "src", "Dashboard"), "*.*", SearchOption.AllDirectories)
        .Where(file => Path.GetExtension(file) is ".razor" or ".cs" && !Regex.IsMatch(Path.GetRelativePath(NameList.Repository, file), @"[/\\](bin|obj)[/\\]"))
        .GroupBy(file => Path.GetFileName(file).Split('.')[0])
        .ToDictionary(component => component.Key, component => string.Join('\n', component.Select(File.ReadAllText)));

    private readonly HashSet<string> _patterns;
    private readonly HashSet<string> _strings;
    private readonly HashSet<string> _identifiers;

    public TestIdNames()
    {
        var source = string.Join('\n', _files.Values);
        _patterns = [.. _files.SelectMany(file => Attribute.Matches(file.Value).SelectMany(Templates)
            .SelectMany(template => Expand(file.Key, template, source)))];
        _strings = [.. Regex.Matches(source, """(?<!class=)"/?([\w-]+)(?=")""").Select(match => match.Groups[1].Value)];
        _identifiers = Regex.Matches(source, @"(?<=[.(])(?:[A-Z]\w+)|\b\d+\b").Select(match => match.Value).ToHashSet(StringComparer.OrdinalIgnoreCase);

        // The first column of each table of ids, and the ids that the text mentions.
        var manual = File.ReadAllLines(Path.Combine(NameList.Repository, "docs", "reference", "ui-test-ids.md"));
        Documented =
        [
            .. manual.Where(line => Regex.IsMatch(line, @"^\| `[a-z]")).SelectMany(line => Code(line.Split('|')[1])),
            .. manual.Where(line => !line.StartsWith('|')).SelectMany(Code).Where(id => !id.Contains('*') && _patterns.Contains(id)),
        ];

        static IEnumerable<string> Code(string text) =>
            Regex.Matches(text, "`([^`]+)`").Select(code => Regex.Replace(code.Groups[1].Value, @"[{<]\w+[}>]", "*"));
    }

    public HashSet<string> Documented { get; }

    /// <summary>A pattern that is documented as such is filled with data. Any other must be filled with a string or an identifier of the sources.</summary>
    public bool IsInConsole(string id) =>
        _patterns.Contains(id) || _patterns.Any(pattern => pattern.Contains('*') && !Documented.Contains(pattern) && Produces(pattern, id));

    private bool Produces(string pattern, string id) =>
        Regex.Match(id, $"^{pattern.Replace("*", "(.+?)", StringComparison.Ordinal)}$") is { Success: true } match
        && match.Groups.Values.Skip(1).Select(part => part.Value)
            .All(part => part == "*" || _strings.Contains(part) || (pattern != "*" && _identifiers.Contains(part)));

    /// <summary>The possible values of an attribute, with <c>{expression}</c> for each computed part.</summary>
    private static IEnumerable<string> Templates(Match attribute) => attribute.Groups["expression"].Value switch
    {
        "" => [Regex.Replace(attribute.Groups["text"].Value, @"@([\w.()]+)", "{$1}")],
        ['$', '"', .. var interpolated, '"'] => [interpolated],
        var conditional => Quoted(conditional),
    };

    private static IEnumerable<string> Quoted(string expression) => Regex.Matches(expression, """[?:] "([\w-]+)(?=")""").Select(match => match.Groups[1].Value);

    private IEnumerable<string> Expand(string component, string template, string source)
    {
        if (Regex.Match(template, @"\{([^}]*)\}") is not { Success: true } hole)
        {
            return [template];
        }

        var expression = hole.Groups[1].Value;
        var values = expression.EndsWith("Id", StringComparison.Ordinal) && char.IsUpper(expression[0]) && !expression.Contains('.')
            ? Arguments(component, expression, source)
            : Quoted(expression).DefaultIfEmpty("*");
        return values.SelectMany(value => Expand(component, template[..hole.Index] + value + template[(hole.Index + hole.Length)..], source));
    }

    /// <summary>The default of a component's parameter, and the constants that its users pass.</summary>
    private IEnumerable<string> Arguments(string component, string parameter, string source) =>
        Regex.Matches(source, $"""<{component}\b(?:(?!<[A-Z]\w*\s)[\s\S])*?\s{parameter}="([\w-]+)(?=")""")
            .Concat(Regex.Matches(_files[component], $$"""string {{parameter}} \{ get; set; \} = "([\w-]+)(?=")"""))
            .Select(match => match.Groups[1].Value);
}
