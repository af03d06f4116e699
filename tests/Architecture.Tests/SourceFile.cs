using System.Text.RegularExpressions;

namespace Quorate.Architecture.Tests;

/// <summary>The names that a C# file with a file-scoped namespace declares and mentions.</summary>
internal sealed partial class SourceFile
{
    private readonly string _code;
    private readonly HashSet<string> _imported;

    public SourceFile(string path, string text, IEnumerable<string> globalUsings)
    {
        _code = Comment().Replace(text, "");
        _imported = [.. globalUsings, .. Captured(FolderReferences.Using())];
        Path = path;
        Namespace = FolderReferences.NamespaceOf().Match(_code).Groups[1].Value;
        Declared = [.. Captured(FolderReferences.Declaration()), .. Captured(ExtensionMethod())];
        Words = [.. Captured(Word())];
    }

    public string Path { get; }

    public string Namespace { get; }

    /// <summary>Top-level types and extension methods.</summary>
    public HashSet<string> Declared { get; }

    public HashSet<string> Words { get; }

    /// <summary>Whether a mention of the name can mean its declaration in the given namespace.</summary>
    public bool CanRefer(string space, string name) =>
        _imported.Contains(space)
        || $"{Namespace}.".StartsWith($"{space}.", StringComparison.Ordinal)
        || Regex.IsMatch(_code, $@"\b{space.Split('.')[^1]}\.{name}\b");

    private IEnumerable<string> Captured(Regex pattern) => pattern.Matches(_code).Select(match => match.Groups[1].Value);

    [GeneratedRegex(@"(?<!:)//.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"(?:public|internal) static [^=(]*?(\w+)(?:<[\w, ]+>)?\(\s*this ")]
    private static partial Regex ExtensionMethod();

    [GeneratedRegex(@"\b([A-Z]\w*)")]
    private static partial Regex Word();
}
