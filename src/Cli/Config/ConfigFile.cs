using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorate.Common.Hosting;
using YamlDotNet.Core;

namespace Quorate.Cli.Config;

/// <summary>A configuration file that matches the schema, and whose environment variables are set.</summary>
internal sealed partial class ConfigFile
{
    /// <param name="source">The file's name in errors.</param>
    /// <param name="environment">Returns the value of a variable, or null.</param>
    /// <exception cref="ExitException">The file has errors.</exception>
    public ConfigFile(string source, string text, Func<string, string?> environment)
    {
        Errors = new(source);
        text = text.Replace("\r\n", "\n").Replace('\r', '\n');

        // Standard input arrives without its final line break, which is part of a block scalar.
        text = text.EndsWith('\n') ? text : text + '\n';
        var root = Parse(text);
        var document = root is null ? null : new SchemaReader(Errors).Read(root, ConfigSchema.Root, "", root.Line);
        if (Errors.Any && FalseSpace().Match(text) is { Success: true } space)
        {
            Errors.Add(LineAt(text, space.Index), "", "This line has a non-breaking space. Replace it with an ordinary space.");
        }

        if (Errors.Any && text.IndexOf('\uFEFF') is >= 0 and var mark)
        {
            Errors.Add(LineAt(text, mark), "", "This line has a byte order mark. Remove that invisible character.");
        }

        if (Errors.Any && ConflictMarker().Match(text) is { Success: true } marker)
        {
            Errors.Add(LineAt(text, marker.Index), "", "This line begins a merge conflict. Resolve it.");
        }

        Sections = ConfigSection.Where(section => document?[section.Name] is not null);
        foreach (var section in Sections.Where(each => document![each.Name] is not null))
        {
            foreach (var (name, body) in document![section.Name]!.AsObject().Where(each => each.Value is not null))
            {
                Add(new(section, name), body!.AsObject(), environment);
            }
        }

        Errors.ThrowIfAny();
    }

    public ConfigErrors Errors { get; }

    /// <summary>The sections that the file has, even if they are empty.</summary>
    public List<ConfigSection> Sections { get; }

    /// <summary>In the order of <see cref="ConfigSection.All"/>. Secret fields still have their references.</summary>
    public OrderedDictionary<ObjectId, JsonObject> Objects { get; } = [];

    /// <summary>The value of each object's secret field. It must never be printed.</summary>
    public Dictionary<ObjectId, string> Secrets { get; } = [];

    private void Add(ObjectId id, JsonObject body, Func<string, string?> environment)
    {
        Objects[id] = body;
        if (id.Name is "" or "." or "..")
        {
            Errors.Add(id, null, "A name cannot be empty, '.' or '..'.");
        }

        if (id.Section == ConfigSection.Overrides && id.Name.Split(' ', 3) is not [not "", "object" or "prefix", not ""])
        {
            Errors.Add(id, null, "Expected a rule, 'object' or 'prefix', and a subject: jobs_failed object cache/bull:mail.");
        }

        if (id.Section.SecretField is not { } field || body[field] is not { } template)
        {
            return;
        }

        try
        {
            Secrets[id] = SecretReferences.Expand((string)template!, environment);

            // A password cannot be masked in text of another form, such as 'host:6379,password=...'.
            if (id.Section == ConfigSection.Systems && !SystemAddress().IsMatch(ConnectionText.Parse(Secrets[id]).Address))
            {
                Errors.Add(id, field, "Expected a URL with redis://, kafka:// or etcd://, such as redis://:${PASSWORD}@host:6379.");
            }
        }
        catch (FormatException error)
        {
            Errors.Add(id, field, error.Message);
        }
    }

    private SourceNode? Parse(string text)
    {
        var json = new JsonSource(text);
        var yaml = new YamlSource(text);
        JsonException? notJson = null;
        try
        {
            if (text.TrimStart() is ['{' or '/', ..])
            {
                return json.Parse();
            }
        }
        catch (JsonException error)
        {
            notJson = error;
        }

        // A flow mapping of YAML also begins with a brace, but its first key has no quotes.
        if (notJson is not null && (json.Path.Length > 0 || text.TrimStart() is ['/', ..]))
        {
            Errors.Add((int)notJson.LineNumber.GetValueOrDefault() + 1, json.Path, $"Invalid JSON. {JsonText.CauseOf(notJson)}");
            return null;
        }

        try
        {
            var root = yaml.Parse();
            if (root is null)
            {
                Errors.Add(1, "", "The file is empty.");
            }

            return root;
        }
        catch (YamlException error)
        {
            // For a tab, the library reports the line where the enclosing mapping begins.
            var tab = TabIndent().Match(text, (int)Math.Min(error.Start.Index, text.Length));
            var isTab = tab.Success && error.Message.Contains("tab", StringComparison.Ordinal);
            var line = isTab ? LineAt(text, tab.Index) : Math.Max((int)error.Start.Line, 1);
            AddSyntaxError(yaml, line, error.Message + HintFor(text.Split('\n').ElementAtOrDefault(line - 1)));
            return null;
        }
    }

    private void AddSyntaxError(YamlSource yaml, int line, string cause)
    {
        if (yaml.FieldAt(line) is { } field)
        {
            var isInside = yaml.Path.StartsWith($"{field}.", StringComparison.Ordinal);
            Errors.Add(line, isInside ? yaml.Path : field, $"Invalid YAML. {cause}");
            return;
        }

        var place = yaml.Path.Length == 0 ? "" : " in or after this field";
        Errors.Add(line, yaml.Path, $"Invalid YAML{place}. {cause}");
    }

    private static string HintFor(string? line) => line switch
    {
        not null when line.TrimStart(' ').StartsWith('\t') => " Indent with spaces, not with tabs.",
        not null when line.Contains("${", StringComparison.Ordinal) => " Put a value with ${NAME} in quotes.",
        not null when line.Contains(": *", StringComparison.Ordinal) => " Write * as \"*\".",
        not null when line.StartsWith("```", StringComparison.Ordinal) => " Remove the Markdown fence.",
        not null when line.Split(": ").Length > 2 => " Put a value that contains ': ' in quotes.",
        _ => "",
    };

    private static int LineAt(string text, int index) => text.AsSpan(0, index).Count('\n') + 1;

    [GeneratedRegex(@"^(?i:redis|kafka|etcd)s?://(?:.*@)?[^=@/]+(?:/[^@]*)?$", RegexOptions.Singleline)]
    private static partial Regex SystemAddress();

    [GeneratedRegex("^<{7}", RegexOptions.Multiline)]
    private static partial Regex ConflictMarker();

    [GeneratedRegex(@"^ *\t", RegexOptions.Multiline)]
    private static partial Regex TabIndent();

    /// <summary>A space of another kind where the syntax needs an ordinary one.</summary>
    [GeneratedRegex(@"(?:^ *-?|:)[\p{Zs}-[ ]]", RegexOptions.Multiline)]
    private static partial Regex FalseSpace();
}
