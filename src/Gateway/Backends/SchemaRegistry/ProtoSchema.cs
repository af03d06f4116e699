using System.Text.Json;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>A Protobuf message or enum.</summary>
internal class ProtoType(string name)
{
    public string Name { get; set; } = name;

    public OrderedDictionary<int, ProtoField> Fields { get; } = [];

    /// <summary>The messages that are declared inside this one. Message indexes count them.</summary>
    public List<ProtoType> Nested { get; } = [];

    /// <summary>
    /// The maps and groups that a text declares before this message, in the same owner. A compiler adds a nested type
    /// for each, which the message indexes of some producers count.
    /// </summary>
    public int ImplicitTypesBefore { get; set; }

    /// <summary>Null for a message.</summary>
    public Dictionary<int, string>? Symbols { get; set; }

    /// <summary>The number of each symbol of an enum, including aliases.</summary>
    public Dictionary<string, int> Numbers { get; } = [];

    public bool IsMapEntry { get; set; }

    /// <summary>
    /// The numbers of the fields by their names, and by their names in lower camel case, as in Protobuf's JSON.
    /// </summary>
    public Dictionary<string, int> FieldNumbers => field ??= IndexFields();

    private static string CamelCaseOf(string name) => string.Concat(
        name.Split('_').Select(
            (word, place) => place == 0 || word == "" ? word : char.ToUpperInvariant(word[0]) + word[1..]));

    private Dictionary<string, int> IndexFields()
    {
        var numbers = new Dictionary<string, int>();
        foreach (var (number, field) in Fields)
        {
            numbers[field.Name] = number;
            numbers.TryAdd(CamelCaseOf(field.Name), number);
        }

        return numbers;
    }
}

/// <summary>A file, as a type that is named after the package and has the top-level messages as its nested ones.</summary>
internal sealed class ProtoFile() : ProtoType("")
{
    public List<string> PublicImports { get; } = [];
}

internal sealed record ProtoField(string Name, string TypeName)
{
    public bool IsRepeated { get; init; }

    /// <summary>Whether an absent scalar or enum means its zero value, as in proto3.</summary>
    public bool HasDefault { get; set; }

    /// <summary>Whether the field has the shape of a map, even if its type is not marked as an entry.</summary>
    public bool LooksLikeMap { get; set; }

    public string? Oneof { get; init; }

    public bool IsRequired { get; init; }

    /// <summary>Whether a message is written between two tags instead of after its length.</summary>
    public bool IsGroup { get; init; }

    /// <summary>Whether repeated numbers are written in one occurrence.</summary>
    public bool IsPacked { get; init; }

    /// <summary>Null for a scalar, or a type that is not defined.</summary>
    public ProtoType? Type { get; set; }
}

/// <summary>A .proto file and its references, with the types of their fields resolved.</summary>
internal sealed class ProtoSchema : IRecordSchema
{
    private readonly ProtoTypes _types;
    private readonly ProtoFile _file;
    private OrderedDictionary<string, (ProtoType Type, int[] Indexes)>? _indexed;

    /// <param name="sources">The schema, and then its references. Each is text or a descriptor.</param>
    public ProtoSchema(List<SchemaSource> sources, SchemaSize size)
    {
        _types = new(size, ProtoTypes.BuiltIn);
        var files = sources.ConvertAll(source => Parse(source.Text));
        _types.Resolve();

        // Message indexes of a file that only re-exports another file refer to that file.
        _file = files[0];
        for (var hops = 0; hops < files.Count && _file is { Nested: [], PublicImports: [var imported] }; hops++)
        {
            _file = files.ElementAtOrDefault(sources.FindIndex(source => source.Name == imported)) ?? _file;
        }
    }

    /// <summary>Whether the text leaves a message index or an encoding open.</summary>
    public bool NeedsDescriptor =>
        _types.HasUnreadEncoding || Indexed().Values.Any(each => each.Type.ImplicitTypesBefore > 0);

    /// <summary>Reads the schema with a descriptor in place of its first source.</summary>
    /// <returns>Null if there is no valid descriptor.</returns>
    public static ProtoSchema? TryDescriptor(string? descriptor, List<SchemaSource> sources, SchemaSize size)
    {
        if (string.IsNullOrEmpty(descriptor) || !ProtoDescriptors.IsDescriptor(descriptor))
        {
            return null;
        }

        try
        {
            size.Add(descriptor.Length);
            return new([new("", descriptor), .. sources[1..]], size);
        }
        catch (Exception error) when (error is IOException or InvalidDataException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Karapace's descriptors lack groups, options and the entry types of maps.</summary>
    public bool Matches(ProtoSchema text) => _types.Defines(text._types)
        && _file.Nested.Select(each => each.Name).SequenceEqual(text._file.Nested.Select(each => each.Name));

    /// <remarks>The framing has the number of indexes and then the indexes. No index means the first message.</remarks>
    public (string? Name, Action<ReadOnlyMemory<byte>, BoundedJson> Write) Select(WireReader framing)
    {
        var count = framing.Left == 0 ? 0 : framing.Zigzag();
        var message = count == 0 ? NestedAt(_file, 0) : count > 0 ? _file : throw new InvalidDataException("The message indexes are not valid.");
        for (; count > 0; count--)
        {
            message = NestedAt(message, framing.Zigzag());
        }

        if (message.IsMapEntry)
        {
            throw new InvalidDataException("The message indexes select the entry type of a map.");
        }

        return (message.Name, (data, json) => new ProtoDecoder(_types, json).WriteMessage(message, data));
    }

    public IReadOnlyList<string> Messages => [.. Indexed().Keys];

    public bool HasSeveralRoots => _file.Nested.Count > 1;

    public (byte[] Framing, byte[] Data) Encode(JsonElement value, string? message, ValueWalk walk)
    {
        if (_types.HasUnreadEncoding)
        {
            throw new InvalidDataException(
                "cannot be encoded, because the registry returns only the text of a schema that sets message_encoding");
        }

        var (type, indexes) = Find(message);

        // The first message has a short form.
        var framing = new WireWriter();
        int[] numbers = indexes is [0] ? [0] : [indexes.Length, .. indexes];
        foreach (var number in numbers)
        {
            framing.Zigzag(number);
        }

        return (framing.ToArray(), new ProtoEncoder(_types, walk).Message(type, value));
    }

    public void WriteExample(string? message, BoundedJson json)
    {
        var type = Find(message).Type;
        new ProtoDecoder(_types, json).WriteMessage(type, ProtoExample.Of(type, json));
    }

    private static void AddMessages(ProtoType owner, int[] path, OrderedDictionary<string, (ProtoType, int[])> found)
    {
        foreach (var (index, message) in owner.Nested.Index().Where(each => !each.Item.IsMapEntry))
        {
            int[] indexes = [.. path, index];
            found.TryAdd(message.Name, (message, indexes));
            AddMessages(message, indexes, found);
        }
    }

    private OrderedDictionary<string, (ProtoType Type, int[] Indexes)> Indexed()
    {
        if (_indexed is null)
        {
            var found = new OrderedDictionary<string, (ProtoType, int[])>();
            AddMessages(_file, [], found);
            _indexed = found;
        }

        return _indexed;
    }

    private (ProtoType Type, int[] Indexes) Find(string? message)
    {
        if (Indexed().Count == 0)
        {
            throw new InvalidDataException("cannot be encoded, because the schema has no message");
        }

        return message is null ? Indexed().GetAt(0).Value : Indexed()[message];
    }

    /// <remarks>Java's serializer counts only the declared messages. Others also count the implicit types.</remarks>
    private static ProtoType NestedAt(ProtoType owner, long index)
    {
        var candidates = owner.Nested.Where((each, at) => index >= at && index <= at + each.ImplicitTypesBefore);
        return candidates.Take(2).ToList() switch
        {
            [var only] => only,
            [var first, var second] => throw new InvalidDataException(
                $"The message index {index} can mean {first.Name} or {second.Name}, because producers count the "
                + "preceding maps differently. The registry returns no valid descriptor."),
            _ => throw new InvalidDataException($"The schema has no message at index {index}."),
        };
    }

    private ProtoFile Parse(string source) => ProtoDescriptors.IsDescriptor(source)
        ? new ProtoDescriptors(ProtoDescriptors.Decode(source), _types).Parse()
        : new ProtoParser(source, _types).Parse();
}
