using System.Text.RegularExpressions;

namespace Quorate.Gateway.SchemaRegistry;

/// <summary>Reads the messages and enums of one .proto file: proto2, proto3 or an edition. It skips everything that decoding does not need.</summary>
/// <param name="types">Receives the types by their full names. The first definition of a name stays.</param>
internal sealed partial class ProtoParser(string source, Dictionary<string, ProtoType> types, SchemaSize size)
{
    private const int MaxNesting = 32;

    private readonly Queue<string> _tokens = Tokenize(source);
    private bool _isProto3;

    /// <returns>A type that has the file's top-level messages as its nested ones.</returns>
    public ProtoType Parse()
    {
        var file = new ProtoType("");
        while (_tokens.TryDequeue(out var token))
        {
            if (token == "syntax")
            {
                Expect("=");
                _isProto3 = Next().Contains("proto3", StringComparison.Ordinal);
            }
            else if (token == "package")
            {
                file.Name = Next();
            }
            else if (!TryStatement(token, file, depth: 0))
            {
                throw Unexpected(token);
            }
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
                owner.Nested.Add(ParseBody(Define(owner, Next()), depth + 1));
                return true;
            case "enum":
                ParseEnum(Define(owner, Next()));
                return true;
            case "option" when _tokens.Take(3).SequenceEqual(["map_entry", "=", "true"]):
                owner.IsMapEntry = true;
                Skip();
                return true;
            case "option" or "reserved" or "extensions" or "extend":
            case "import" or "edition" or "service" when depth == 0:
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
        ProtoType? inline = null;
        if (type == "map" && Peek() == "<")
        {
            var (_, key, _, value, _) = (Next(), Next(), Next(), Next(), Next());
            (label, inline) = ("repeated", Define(message, $"<{types.Count}>"));
            (inline.IsMapEntry, inline.Fields[1], inline.Fields[2]) = (true, new("key", key), new("value", value));
        }

        var name = Next();
        var number = NextNumber();
        Skip(until: type == "group" ? "{" : null);
        inline ??= type == "group" ? ParseBody(Define(message, name), depth + 1) : null;
        message.Fields[number] = new(type == "group" ? name.ToLowerInvariant() : name, type)
        {
            IsRepeated = label == "repeated",
            HasDefault = _isProto3 && label is null && oneof is null,
            Oneof = oneof,
            Type = inline,
        };
    }

    private void ParseEnum(ProtoType type)
    {
        Expect("{");
        type.Symbols = [];
        while (Next() is not "}" and var token)
        {
            if (token != ";")
            {
                _ = Peek() == "=" && type.Symbols.TryAdd(NextNumber(), token);
                Skip();
            }
        }
    }

    private ProtoType Define(ProtoType owner, string name)
    {
        var type = new ProtoType(size.Qualify(owner.Name, name));
        return types.TryAdd(type.Name, type) || types.TryAdd($"{type.Name}<{types.Count}>", type) ? type : throw Unexpected(name);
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
    private void Skip(string? until = null)
    {
        for (var depth = 0; depth > 0 || Peek() != until;)
        {
            var token = Next();
            depth += token is "{" or "[" ? 1 : token is "}" or "]" ? -1 : 0;
            if (depth <= 0 && token is ";" or "}")
            {
                return;
            }
        }
    }

    private void Expect(string expected) => _ = Next() is var token && token == expected ? token : throw Unexpected(token);

    private string Peek() => _tokens.TryPeek(out var token) ? token : "";

    private string Next() => _tokens.TryDequeue(out var token) ? token : throw new InvalidDataException("Its text ends too early.");
}
