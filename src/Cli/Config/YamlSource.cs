using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Quorate.Cli.Config;

/// <summary>
/// Parses one YAML document, with its anchors and merge keys. It uses only the library's parser, which needs no reflection.
/// </summary>
internal sealed partial class YamlSource(string text)
{
    private const string StringTag = "tag:yaml.org,2002:str";

    /// <summary>Aliases of aliases can make a small file expand without bound.</summary>
    private const int MaxValues = 1_000_000;

    /// <summary>So can many aliases of one long text.</summary>
    private const int MaxAliasedCharacters = 16_000_000;

    /// <summary>YAML's own limit for a key on one line. The path of each nested value repeats the key.</summary>
    private const int MaxKeyLength = 1024;

    private readonly Parser _parser = new(new StringReader(text));
    private readonly Dictionary<AnchorName, (SourceNode Node, int Values, long Characters)> _anchors = [];
    private int _values;
    private long _characters;
    private long _aliasedCharacters;

    /// <summary>The field that was read last.</summary>
    public string Path { get; private set; } = "";

    /// <returns>Null if the text has no content.</returns>
    /// <exception cref="YamlException">The text is not one YAML document.</exception>
    public SourceNode? Parse()
    {
        try
        {
            return ReadDocuments();
        }
        catch (Exception error) when (error is InvalidOperationException or ArgumentException)
        {
            // The library reports some unclosed brackets and invalid escapes in this way.
            var position = _parser.Current?.End ?? Mark.Empty;
            throw new YamlException(position, position, "A bracket, a quote or an escape sequence is not valid here.", error);
        }
    }

    /// <summary>
    /// Returns the field that begins in a line with a syntax error. The parser reads ahead, so it can fail before it reaches
    /// that field. This method therefore parses the text again, up to the key of that line.
    /// </summary>
    /// <returns>Null if the line has no key, or if the error precedes the key's value.</returns>
    public string? FieldAt(int line)
    {
        var lines = text.Split('\n');
        var key = LeadingKey().Match(lines.ElementAtOrDefault(line - 1) ?? "");
        if (!key.Success)
        {
            return null;
        }

        var head = new YamlSource(string.Join('\n', [.. lines[..(line - 1)], $"{key.Value} x"]));
        try
        {
            head.Parse();
        }
        catch (YamlException)
        {
            return null;
        }

        return head.Path;
    }

    [GeneratedRegex("""^ *(?:- +)?(?:"[^"]*"|'[^']*'|[\w.@-]+):(?= )""")]
    private static partial Regex LeadingKey();

    private static YamlException Error(ParsingEvent at, string message) => new(at.Start, at.End, message);

    private SourceNode? ReadDocuments()
    {
        SourceNode? root = null;
        _parser.Consume<StreamStart>();
        while (_parser.TryConsume<DocumentStart>(out var start))
        {
            var document = Read("", depth: 0);
            _parser.Consume<DocumentEnd>();
            if (document is SourceNode.Scalar { IsNull: true })
            {
                continue;
            }

            if (root is not null)
            {
                Path = "";
                throw Error(start, "A second document begins here. Merge the documents.");
            }

            root = document;
        }

        return root;
    }

    private SourceNode Read(string path, int depth)
    {
        Path = path;
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            return Resolve(alias);
        }

        var start = _parser.Consume<NodeEvent>();
        if (start.Tag is { IsEmpty: false, IsNonSpecific: false, Value: not StringTag })
        {
            throw Error(start, "Tags are not supported. Put a value that begins with '!' in quotes.");
        }

        if (depth > SourceNode.MaxDepth)
        {
            throw Error(start, $"The values are nested more than {SourceNode.MaxDepth} levels deep.");
        }

        var line = (int)start.Start.Line;
        var valuesBefore = _values++;
        var charactersBefore = _characters;
        _characters += (start as Scalar)?.Value.Length ?? 0;
        SourceNode node = start switch
        {
            Scalar scalar => new SourceNode.Scalar(line, scalar.Value, scalar.Style != ScalarStyle.Plain || !scalar.Tag.IsEmpty),
            SequenceStart => ReadSequence(line, path, depth + 1),
            _ => ReadMapping(line, path, depth + 1),
        };
        if (!start.Anchor.IsEmpty)
        {
            _anchors[start.Anchor] = (node, _values - valuesBefore, _characters - charactersBefore);
        }

        return node;
    }

    private SourceNode Resolve(AnchorAlias alias)
    {
        if (!_anchors.TryGetValue(alias.Value, out var anchor))
        {
            throw Error(alias, "The alias has no anchor before it. Put a value that begins with '*' in quotes.");
        }

        _characters += anchor.Characters;
        _aliasedCharacters += anchor.Characters;
        _values += anchor.Values;
        if (_aliasedCharacters > MaxAliasedCharacters)
        {
            throw Error(alias, $"The aliases expand to more than {MaxAliasedCharacters} characters.");
        }

        return _values <= MaxValues ? anchor.Node : throw Error(alias, $"The aliases expand to more than {MaxValues} values.");
    }

    private SourceNode.Sequence ReadSequence(int line, string path, int depth)
    {
        var items = new List<SourceNode>();
        while (!_parser.TryConsume<SequenceEnd>(out _))
        {
            items.Add(Read($"{path}[{items.Count}]", depth));
        }

        return new(line, items);
    }

    private SourceNode.Mapping ReadMapping(int line, string path, int depth)
    {
        var members = new List<(SourceNode.Scalar Key, SourceNode Value)>();
        var merged = new List<(SourceNode.Scalar Key, SourceNode Value)>();
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            var start = _parser.Current!;
            var key = Read(path, depth) as SourceNode.Scalar ?? throw Error(start, "A key must be a string.");
            if (key.Text.Length > MaxKeyLength)
            {
                throw Error(start, $"A key can have at most {MaxKeyLength} characters.");
            }

            var value = Read(ConfigErrors.Join(path, key.Text), depth);
            if (key is not { Text: "<<", IsQuoted: false })
            {
                members.Add((key, value));
                continue;
            }

            foreach (var source in (value as SourceNode.Sequence)?.Items ?? [value])
            {
                merged.AddRange((source as SourceNode.Mapping)?.Members ?? throw Error(start, "'<<' must refer to a mapping."));
            }
        }

        var inherited = merged.ExceptBy(members.Select(member => member.Key.Text), member => member.Key.Text);
        return new(line, [.. members, .. inherited]);
    }
}
