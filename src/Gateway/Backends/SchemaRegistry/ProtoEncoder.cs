using System.Text;
using System.Text.Json;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Converts JSON to Protobuf's binary encoding. It accepts what <see cref="ProtoDecoder"/> writes.</summary>
/// <remarks>
/// Fields are written in the order of their numbers, and implicit zeros are omitted, as generated code does. A key's
/// bytes choose its partition, so they must equal those of other producers.
/// </remarks>
internal sealed class ProtoEncoder(ProtoTypes types, ValueWalk walk)
{
    /// <summary>The member with the bytes of fields that the schema lacks, in base64.</summary>
    public const string UnknownFields = "@unknown";

    private const string TypeUrl = "@type";

    public byte[] Message(ProtoType type, JsonElement value)
    {
        var data = new WireWriter();
        var name = types.WellKnownNameOf(type);
        if (ProtoScalars.MessageOf(type, value) is { } bytes)
        {
            data.Raw(bytes);
        }
        else if (name == "Value")
        {
            var number = KindOf(value);
            Single(type.Fields[number], value).WriteTo(data, number);
        }
        else if (ProtoTypes.IsWrapper(name))
        {
            WriteField(1, type.Fields[1], value, data);
        }
        else if (name == "Any")
        {
            WriteAny(value, data);
        }
        else
        {
            WriteMembers(type, value, skipped: null, data);
        }

        walk.Step(data.Length);
        return data.ToArray();
    }

    /// <returns>The field of <c>google.protobuf.Value</c> that holds such a value.</returns>
    private static int KindOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => 1,
        JsonValueKind.Number => 2,
        JsonValueKind.String => 3,
        JsonValueKind.Object => 5,
        JsonValueKind.Array => 6,
        _ => 4,
    };

    /// <summary>In Protobuf's JSON, null leaves a field unset, unless null is a value of its type.</summary>
    private static bool IsUnset(ProtoField field, JsonElement value) => value.ValueKind == JsonValueKind.Null
        && (field.IsRepeated
            || field.Type?.Name is not (ProtoTypes.Google + "Value" or ProtoTypes.Google + "NullValue"));

    private static byte[] UnknownOf(ProtoType type, JsonElement value)
    {
        var bytes = JsonScalars.Bytes(value);
        using var budget = new BoundedJson(BoundedJson.MaxCost);
        try
        {
            if (!ProtoValue.ReadFields(type, bytes, budget).Keys.Any(type.Fields.ContainsKey))
            {
                return bytes;
            }
        }
        catch (InvalidDataException)
        {
            // The rule below describes both mistakes.
        }

        throw JsonScalars.Expected($"the encoding of fields that {type.Name} does not have");
    }

    private void WriteMembers(ProtoType type, JsonElement value, string? skipped, WireWriter data)
    {
        var fields = new SortedDictionary<int, WireWriter>();
        var oneofs = new Dictionary<string, string>();
        byte[] unknown = [];
        foreach (var member in walk.Members(value).Where(member => member.Name != skipped))
        {
            if (member.Name == UnknownFields)
            {
                unknown = UnknownOf(type, member.Value);
                continue;
            }

            if (!type.FieldNumbers.TryGetValue(member.Name, out var number))
            {
                var names = SchemaCache.Shorten(string.Join(", ", type.Fields.Values.Select(each => each.Name)));
                throw new InvalidDataException($"is not a field of {type.Name}. Its fields are {names}");
            }

            var field = type.Fields[number];
            if (IsUnset(field, member.Value))
            {
                continue;
            }

            var isNew = fields.TryAdd(number, new WireWriter());
            if (!isNew)
            {
                throw new InvalidDataException("is given twice");
            }

            if (field.Oneof is { } oneof && oneofs.TryGetValue(oneof, out var other))
            {
                throw new InvalidDataException($"excludes '{other}', because both belong to the oneof '{oneof}'");
            }

            oneofs[field.Oneof ?? ""] = member.Name;
            WriteField(number, field, member.Value, fields[number]);
        }

        walk.Step(type.Fields.Count);
        if (type.Fields.FirstOrDefault(
            each => each.Value.IsRequired && !fields.ContainsKey(each.Key)).Value is { } missing)
        {
            walk.Enter($".{missing.Name}");
            throw new InvalidDataException("is required");
        }

        foreach (var field in fields.Values)
        {
            data.Raw(field.ToArray());
        }

        data.Raw(unknown);
    }

    private void WriteField(int number, ProtoField field, JsonElement value, WireWriter data)
    {
        var isMap = field is { IsRepeated: true, Type.IsMapEntry: true }
            || (field.LooksLikeMap && value.ValueKind == JsonValueKind.Object);
        if (isMap)
        {
            WriteMap(number, field.Type!, value, data);
            return;
        }

        if (field.IsRepeated)
        {
            WriteRepeated(number, field, value, data);
            return;
        }

        var single = Single(field, value);
        var isImplicit = field.HasDefault && field.Type is not { Symbols: null };
        if (!isImplicit || single.Bits != 0 || !single.Bytes.IsEmpty)
        {
            single.WriteTo(data, number);
        }
    }

    private void WriteRepeated(int number, ProtoField field, JsonElement value, WireWriter data)
    {
        var isPacked = field.IsPacked && ProtoDecoder.WireTypeOf(field) != WireType.Delimited;
        var packed = new WireWriter();
        foreach (var item in walk.Items(value))
        {
            if (isPacked)
            {
                Single(field, item).WriteTo(packed);
            }
            else
            {
                Single(field, item).WriteTo(data, number);
            }
        }

        if (packed.Length > 0)
        {
            new ProtoValue(WireType.Delimited, 0, packed.ToArray()).WriteTo(data, number);
        }
    }

    private void WriteMap(int number, ProtoType entry, JsonElement value, WireWriter data)
    {
        if (!entry.Fields.TryGetValue(1, out var keys) || !entry.Fields.TryGetValue(2, out var values)
            || ProtoValue.WireTypeOf(keys.TypeName) is null)
        {
            throw new InvalidDataException("has a map type that is not valid");
        }

        var numbers = new HashSet<ulong>();
        foreach (var member in walk.Members(value))
        {
            // Different names, such as 1 and 1.0, can be one number.
            var key = ProtoScalars.KeyOf(keys.TypeName, member.Name);
            var isNew = key.Wire == WireType.Delimited || numbers.Add(key.Bits);
            if (!isNew)
            {
                throw new InvalidDataException("is given twice");
            }

            var pair = new WireWriter();
            key.WriteTo(pair, 1);
            Single(values, member.Value).WriteTo(pair, 2);
            new ProtoValue(WireType.Delimited, 0, pair.ToArray()).WriteTo(data, number);
        }
    }

    private ProtoValue Single(ProtoField field, JsonElement value)
    {
        if (ProtoDecoder.IsUndefined(field))
        {
            throw new InvalidDataException(
                $"has the type {field.TypeName}, which the schema and its references do not define");
        }

        return field.Type switch
        {
            null => ProtoScalars.Of(field.TypeName, value),
            { Symbols: not null } => ProtoScalars.SymbolOf(field.Type, value),
            _ => new(WireType.Delimited, 0, Message(field.Type, value)) { IsGroup = field.IsGroup },
        };
    }

    private void WriteAny(JsonElement value, WireWriter data)
    {
        JsonScalars.Require(value, JsonValueKind.Object, "an object");
        if (!value.TryGetProperty(TypeUrl, out var given) || given.ValueKind != JsonValueKind.String)
        {
            throw JsonScalars.Expected($"an object with the member '{TypeUrl}'");
        }

        var url = given.GetString()!;
        var type = types.Find(url[(url.LastIndexOf('/') + 1)..]) is { Symbols: null } found ? found : null;
        var content = new WireWriter();
        if (type is not null && !type.Name.StartsWith(ProtoTypes.Google, StringComparison.Ordinal))
        {
            WriteMembers(type, value, TypeUrl, content);
        }
        else
        {
            foreach (var member in walk.Members(value).Where(member => member.Name != TypeUrl))
            {
                if (member.Name != "value")
                {
                    throw new InvalidDataException($"is not expected: the type {url} takes only the member 'value'");
                }

                content.Raw(type is null ? JsonScalars.Bytes(member.Value) : Message(type, member.Value));
            }
        }

        foreach (var (number, bytes) in new[] { (1, Encoding.UTF8.GetBytes(url)), (2, content.ToArray()) })
        {
            if (bytes.Length > 0)
            {
                new ProtoValue(WireType.Delimited, 0, bytes).WriteTo(data, number);
            }
        }
    }
}
