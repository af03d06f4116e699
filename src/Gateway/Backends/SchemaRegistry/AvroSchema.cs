namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <param name="kind">The name of a primitive or complex type, or <c>union</c>.</param>
internal sealed class AvroType(string kind)
{
    public string Kind => kind;

    public string? Name { get; set; }

    /// <summary>The definition of a type that is given by its name.</summary>
    public AvroType? Target { get; set; }

    public string? Logical { get; init; }

    public int Scale { get; init; }

    /// <summary>The most digits of a decimal; 0 if the schema sets no limit.</summary>
    public int Precision { get; init; }

    public int Size { get; init; }

    /// <summary>The field names of a record, or the symbols of an enum.</summary>
    public string[] Names { get; set; } = [];

    /// <summary>The types of a record's fields, of a union's branches, or of the items of an array or map.</summary>
    public AvroType[] Parts { get; set; } = [];

    /// <summary>The default of each field of a record; null if the field has none.</summary>
    public JsonElement?[] Defaults { get; set; } = [];

    public AvroType Resolved => Target ?? this;

    /// <summary>The position of each of <see cref="Names"/>.</summary>
    public ILookup<string, int> Positions => field ??= Names.Index().ToLookup(each => each.Item, each => each.Index);
}

/// <summary>Parses an Avro schema. Names are resolved after all references are parsed, so their order and their cycles do not matter.</summary>
internal sealed class AvroSchema : IRecordSchema
{
    private readonly Dictionary<string, AvroType> _named = [];
    private readonly List<(AvroType Use, string Scope)> _uses = [];
    private readonly SchemaSize _size;
    private readonly AvroType _root;

    /// <param name="sources">The schema, and then its references.</param>
    public AvroSchema(List<SchemaSource> sources, SchemaSize size)
    {
        _size = size;
        var root = sources.ConvertAll(source => Parse(JsonRecordSchema.Parse(source.Text), ""))[0];
        foreach (var (use, scope) in _uses)
        {
            use.Target = _named.GetValueOrDefault(Qualify(scope, use.Name!)) ?? _named.GetValueOrDefault(use.Name!)
                ?? throw new InvalidDataException($"The type '{use.Name}' is not defined.");
        }

        _root = root.Target ?? root;
    }

    public (string? Name, Action<ReadOnlyMemory<byte>, BoundedJson> Write) Select(WireReader framing) =>
        (_root.Name, _root.Kind == "bytes" ? (data, json) => new AvroDecoder(new(data), json).RunUnframed(_root)
            : (data, json) => new AvroDecoder(new(data), json).Run(_root));

    public string? Name => _root.Name;

    public bool HoldsNull => _root.Kind == "union" && _root.Parts.Any(branch => branch.Kind == "null");

    public (byte[] Framing, byte[] Data) Encode(JsonElement value, string? message, ValueWalk walk)
    {
        // Confluent's serializers write top-level bytes without their length.
        if (_root.Kind == "bytes")
        {
            return ([], AvroLogicalTypes.BytesOf(_root, value));
        }

        var data = new WireWriter();
        new AvroEncoder(walk).Write(_root, value, data);
        return ([], data.ToArray());
    }

    public void WriteExample(string? message, BoundedJson json) =>
        new AvroDecoder(new(AvroExample.Of(_root, json)), json).Run(_root);

    private static JsonElement? DefaultOf(JsonElement field) =>
        field.TryGetProperty("default", out var value) ? value : null;

    private static JsonElement Member(JsonElement owner, string name) =>
        owner.TryGetProperty(name, out var member) ? member : throw new InvalidDataException($"'{name}' is missing.");

    private static string? Text(JsonElement owner, string name) =>
        owner.TryGetProperty(name, out var member) && member.ValueKind == JsonValueKind.String ? member.GetString() : null;

    private static int Number(JsonElement owner, string name) =>
        owner.TryGetProperty(name, out var member) && int.TryParse(member.ToString(), CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <returns>Null if the logical type is not valid for the underlying type. Avro then requires the plain value.</returns>
    private static string? LogicalOf(JsonElement schema, string kind)
    {
        var logical = Text(schema, "logicalType");
        var precision = Number(schema, "precision");
        var isValid = logical switch
        {
            "decimal" => kind is "bytes" or "fixed" && (precision == 0 || Number(schema, "scale") <= precision),
            "uuid" => kind is "fixed" or "string",
            "duration" => kind == "fixed",
            "date" or "time-millis" => kind == "int",
            _ => kind == "long",
        };
        return isValid ? logical : null;
    }

    private string Qualify(string scope, string name) => name.Contains('.') ? name.TrimStart('.') : _size.Qualify(scope, name);

    private AvroType Parse(JsonElement schema, string scope)
    {
        if (schema.ValueKind == JsonValueKind.Array)
        {
            AvroType[] branches = [.. schema.EnumerateArray().Select(branch => Parse(branch, scope))];
            return branches.Any(branch => branch.Kind == "union") ? throw new InvalidDataException("A union contains a union.")
                : new("union") { Parts = branches };
        }

        var isObject = schema.ValueKind == JsonValueKind.Object;
        if ((isObject ? Text(schema, "type") : schema.ToString()) is not { } kind)
        {
            return Parse(Member(schema, "type"), scope);
        }

        var type = !isObject ? new AvroType(kind)
            : new(kind)
            {
                Logical = LogicalOf(schema, kind),
                Scale = Number(schema, "scale"),
                Precision = Number(schema, "precision"),
                Size = Number(schema, "size"),
            };
        switch (kind)
        {
            case "null" or "boolean" or "int" or "long" or "float" or "double" or "bytes" or "string":
                return type;
            case "array" or "map" when isObject:
                type.Parts = [Parse(Member(schema, kind == "map" ? "values" : "items"), scope)];
                return type;
            case "record" or "error" or "enum" or "fixed" when isObject:
                return Define(type, schema, scope);
            default:
                _uses.Add((new("reference") { Name = kind }, scope));
                return _uses[^1].Use;
        }
    }

    private AvroType Define(AvroType type, JsonElement schema, string scope)
    {
        var name = type.Name = Qualify(Text(schema, "namespace") ?? scope, Member(schema, "name").ToString());
        _named.TryAdd(name, type);
        if (type.Kind == "enum")
        {
            type.Names = [.. Member(schema, "symbols").EnumerateArray().Select(symbol => symbol.ToString())];
        }
        else if (type.Kind != "fixed")
        {
            var (fields, inner) = (Member(schema, "fields").EnumerateArray().ToList(), name[..Math.Max(name.LastIndexOf('.'), 0)]);
            type.Names = [.. fields.Select(field => Member(field, "name").ToString())];
            type.Parts = [.. fields.Select(field => Parse(Member(field, "type"), inner))];
            type.Defaults = [.. fields.Select(DefaultOf)];
        }

        return type;
    }
}
