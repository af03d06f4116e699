using System.Text.RegularExpressions;

namespace Quorate.Architecture.Tests;

/// <summary>Which namespaces of a project know which others, by what stands in its sources. A namespace is a folder.</summary>
internal sealed partial class FolderReferences
{
    private readonly Dictionary<string, HashSet<string>> _types = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HashSet<string>> _known = new(StringComparer.Ordinal);

    /// <param name="sources">Texts of C# files, each with one file-scoped namespace.</param>
    /// <param name="wholes">Namespaces whose subfolders only sort the files of one component.</param>
    public FolderReferences(IEnumerable<string> sources, params string[] wholes)
    {
        var subfolder = new Regex($@"\b({string.Join('|', wholes.Select(Regex.Escape))})(\.\w+)+;");
        if (wholes.Length > 0)
        {
            sources = sources.Select(source => subfolder.Replace(source, "$1;"));
        }

        var files = sources.Select(source => (Namespace: NamespaceOf().Match(source).Groups[1].Value, Code: Prose().Replace(source, ""))).Where(file => file.Namespace.Length > 0).ToList();
        foreach (var (folder, code) in files)
        {
            Of(_types, folder).UnionWith(Declaration().Matches(code).Select(match => match.Groups[1].Value));
        }

        foreach (var (folder, code) in files)
        {
            // Registrations stand in a namespace of the framework, which others use for its own sake.
            Of(_known, folder).UnionWith(Using().Matches(code).Select(match => match.Groups[1].Value).Where(used => _types.ContainsKey(used) && !used.StartsWith("Microsoft.", StringComparison.Ordinal)));
            Of(_known, folder).UnionWith(Qualified().Matches(code).Select(match => Resolve(folder, match.Value)).OfType<string>());
            _known[folder].Remove(folder);
        }
    }

    /// <summary>Folders that know each other, but for one that lies in the other: a parent registers what is in it.</summary>
    public IEnumerable<string> Pairs() =>
        from left in _known.Keys
        from right in _known[left]
        where string.CompareOrdinal(left, right) < 0 && _known[right].Contains(left) && !AreFamily(left, right)
        orderby left, right
        select $"{left} <-> {right}";

    /// <summary>The folders that stand in any circle, or can only be reached through one.</summary>
    public IReadOnlyList<string> Tangled()
    {
        var left = _known.ToDictionary(pair => pair.Key, pair => pair.Value.Where(other => !AreFamily(pair.Key, other)).ToHashSet(StringComparer.Ordinal), StringComparer.Ordinal);
        while (left.Where(pair => !pair.Value.Any(left.ContainsKey)).Select(pair => pair.Key).ToList() is { Count: > 0 } free)
        {
            free.ForEach(folder => left.Remove(folder));
        }

        return [.. left.Keys.Order(StringComparer.Ordinal)];
    }

    private static bool AreFamily(string left, string right) =>
        left.StartsWith(right + ".", StringComparison.Ordinal) || right.StartsWith(left + ".", StringComparison.Ordinal);

    private static HashSet<string> Of(Dictionary<string, HashSet<string>> sets, string folder) =>
        sets.TryGetValue(folder, out var set) ? set : sets[folder] = new HashSet<string>(StringComparer.Ordinal);

    /// <summary>The namespace of a type that is named with a part of it, as the compiler looks it up: from here outwards.</summary>
    private string? Resolve(string folder, string name)
    {
        for (var scope = folder; ; scope = scope[..Math.Max(0, scope.LastIndexOf('.'))])
        {
            for (var dot = name.LastIndexOf('.'); dot > 0; dot = name.LastIndexOf('.', dot - 1))
            {
                var candidate = scope.Length == 0 ? name[..dot] : $"{scope}.{name[..dot]}";
                if (_types.TryGetValue(candidate, out var types) && types.Contains(name[(dot + 1)..].Split('.')[0]))
                {
                    return candidate;
                }
            }

            if (scope.Length == 0)
            {
                return null;
            }
        }
    }

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    internal static partial Regex NamespaceOf();

    [GeneratedRegex("""//.*|"(?:[^"\\\n]|\\.)*" """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Prose();

    [GeneratedRegex(@"^(?:\w+ )*?(?:class|record struct|record|struct|interface|enum|delegate \S+) ([A-Z]\w*)", RegexOptions.Multiline)]
    internal static partial Regex Declaration();

    [GeneratedRegex(@"^using (?:static )?([\w.]+);", RegexOptions.Multiline)]
    internal static partial Regex Using();

    [GeneratedRegex(@"(?<![\w.])(?:[A-Z]\w*\.)+[A-Z]\w*")]
    private static partial Regex Qualified();
}
