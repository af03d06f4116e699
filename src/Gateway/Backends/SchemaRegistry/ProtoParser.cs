using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>
/// Reads the messages and enums of one .proto file: proto2, proto3 or an edition. It skips what the wire format does
/// not need.
/// </summary>
internal sealed partial class ProtoParser(string source, ProtoTypes types)
{
    private const int MaxNesting = 32;

    private readonly Queue<string> _tokens = Tokenize(source);

    /// <summary>The fields that have the file's presence. The file can set it after their declaration.</summary>
    private readonly List<ProtoField> _inheriting = [];

    /// <summary>The number of maps and groups that each message has declared so far.</summary>
    private readonly Dictionary<ProtoType, int> _implicitTypes = [];
    private bool _isImplicit;
    private bool _packsByDefault;

    /// <summary>The option <c>packed</c> of the statement that was skipped last.</summary>
    private bool? _isPacked;

    public ProtoFile Parse()
    {
        var file = new ProtoFile();
        while (_tokens.TryDequeue(out var token))
        {
            if (token == "syntax")
            {
                Expect("=");
                _isImplicit = Next().Contains("proto3", StringComparison.Ordinal);
                _packsByDefault = _isImplicit;
            }
            else if (token == "package")
            {
                file.Name = ReadName(Next());
            }
            else if (token == "option")
            {
                _isImplicit = Skip() ?? _isImplicit;
            }
            else if (token == "import" && Peek() == "public")
            {
                Expect("public");
                file.PublicImports.Add(Next().Trim('"', '\''));
                Skip();
            }
            else if (!TryStatement(token, file, depth: 0))
            {
                throw Unexpected(token);
            }
        }

        foreach (var field in _inheriting)
        {
            field.HasDefault = _isImplicit;
        }

        return file;
    }

    private static Queue<string> Tokenize(string source)
    {
        var tokens = new Queue<string>();
        foreach (var match in Token().EnumerateMatches(source))
        {
            if (source.AsSpan(match.Index, match.Length) is not ['/', _, ..] and var token)
            {
                tokens.Enqueue(token.ToString());
            }
        }

        return tokens;
    }

    private static InvalidDataException Unexpected(string token) => new($"'{token}' is unexpected.");

    [GeneratedRegex("""//[^\n]*|/\*[\s\S]*?(?:\*/|\z)|"(?>[^"\\\n]+|\\.)*"?|'(?>[^'\\\n]+|\\.)*'?|[-\w.]+|[^\s\uFEFF]""")]
    private static partial Regex Token();

    /// <returns>False if the token can only begin a field.</returns>
    private bool TryStatement(string token, ProtoType owner, int depth)
    {
        switch (token)
        {
            case "message":
                owner.Nested.Add(ParseBody(types.Define(owner, Next()), depth + 1));
                owner.Nested[^1].ImplicitTypesBefore = _implicitTypes.GetValueOrDefault(owner);
                return true;
            case "enum":
                ParseEnum(types.Define(owner, Next()));
                return true;
            case "option" when _tokens.Take(3).SequenceEqual(["map_entry", "=", "true"]):
                owner.IsMapEntry = true;
                Skip();
                return true;
            case "option" or "reserved" or "extensions" or "extend":
            case "import" or "edition" or "service" when depth == 0:
                _packsByDefault |= token == "edition";
                Skip();
                return true;
            default:
                return token == ";" || (token is "export" or "local" && Peek() is "message" or "enum");
        }
    }

    private ProtoType ParseBody(ProtoType message, int depth, string? oneof = null)
    {
        Expect(depth <= MaxNesting ? "{" : throw new InvalidDataException($"Its messages are nested more than {MaxNesting} levels deep."));
        while (Next() is not "}" and var token)
        {
            if (token == "oneof")
            {
                ParseBody(message, depth + 1, Next());
            }
            else if (!TryStatement(token, message, depth))
            {
                ParseField(token, message, depth, oneof);
            }
        }

        return message;
    }

    private void ParseField(string token, ProtoType message, int depth, string? oneof)
    {
        var (label, type) = token is "optional" or "required" or "repeated" ? (token, Next()) : (null, token);
        type = ReadName(type);
        ProtoType? inline = null;
        if (type == "map" && Peek() == "<")
        {
            label = "repeated";
            inline = ParseMapEntry(message);
        }

        var name = Next();
        var number = NextNumber();
        var isImplicit = Skip(until: type == "group" ? "{" : null);
        inline ??= type == "group" ? ParseBody(types.Define(message, name), depth + 1) : null;
        var field = new ProtoField(type == "group" ? name.ToLowerInvariant() : name, type)
        {
            IsRepeated = label == "repeated",
            IsRequired = label == "required",
            IsGroup = type == "group",
            IsPacked = _isPacked ?? _packsByDefault,
            HasDefault = isImplicit == true && oneof is null,
            Oneof = oneof,
            Type = inline,
        };
        message.Fields[number] = field;
        if (inline is not null)
        {
            _implicitTypes[message] = _implicitTypes.GetValueOrDefault(message) + 1;
        }

        if (isImplicit is null && label is null && oneof is null)
        {
            _inheriting.Add(field);
        }
    }

    private ProtoType ParseMapEntry(ProtoType message)
    {
        var entry = types.Define(message, "<entry>");
        entry.IsMapEntry = true;
        Expect("<");
        entry.Fields[1] = new("key", Next());
        Expect(",");
        entry.Fields[2] = new("value", ReadName(Next()));
        Expect(">");
        return entry;
    }

    /// <summary>White space and comments can surround the dots of a qualified name.</summary>
    private string ReadName(string first)
    {
        var name = new StringBuilder(first);
        while (name[^1] == '.' || Peek().StartsWith('.'))
        {
            name.Append(Next());
        }

        return name.ToString();
    }

    private void ParseEnum(ProtoType type)
    {
        Expect("{");
        type.Symbols = [];
        while (Next() is not "}" and var token)
        {
            if (token != ";")
            {
                if (Peek() == "=")
                {
                    type.Numbers[token] = NextNumber();
                    type.Symbols.TryAdd(type.Numbers[token], token);
                }

                Skip();
            }
        }
    }

    /// <summary>Reads <c>= number</c>, in decimal, hexadecimal or octal.</summary>
    private int NextNumber()
    {
        Expect("=");
        var token = Next();
        var digits = token.TrimStart('-');
        return (int)Convert.ToInt64(digits, digits is ['0', 'x' or 'X', ..] ? 16 : digits is ['0', ..] ? 8 : 10) * (token[0] == '-' ? -1 : 1);
    }

    /// <summary>Skips the rest of a statement, with its options and its block.</summary>
    /// <returns>Whether the statement makes field presence implicit; null if it does not set that feature.</returns>
    private bool? Skip(string? until = null)
    {
        bool? isImplicit = null;
        _isPacked = null;
        for (var depth = 0; depth > 0 || Peek() != until;)
        {
            var token = Next();
            depth += token is "{" or "[" ? 1 : token is "}" or "]" ? -1 : 0;
            if (token is "features.field_presence" or "field_presence" && Peek() is "=" or ":")
            {
                isImplicit = _tokens.ElementAtOrDefault(1) == "IMPLICIT";
            }

            if (token == "packed" && Peek() == "=")
            {
                _isPacked = _tokens.ElementAtOrDefault(1) == "true";
            }

            types.HasUnreadEncoding |= token is "features.message_encoding" or "message_encoding";
            if (depth <= 0 && token is ";" or "}")
            {
                break;
            }
        }

        return isImplicit;
    }

    private void Expect(string expected) => _ = Next() is var token && token == expected ? token : throw Unexpected(token);

    private string Peek() => _tokens.TryPeek(out var token) ? token : "";

    private string Next() => _tokens.TryDequeue(out var token) ? token : throw new InvalidDataException("Its text ends too early.");
}
