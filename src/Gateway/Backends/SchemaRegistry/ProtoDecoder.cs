using Fields = System.Collections.Generic.Dictionary<int, System.Collections.Generic.List<Quorate.Gateway.Backends.SchemaRegistry.ProtoValue>>;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Converts Protobuf's binary encoding to JSON, with the schema's field names. A field that the schema lacks is written under its number.</summary>
internal sealed class ProtoDecoder(ProtoTypes types, BoundedJson json)
{
    private const string Google = ProtoTypes.Google;

    private Utf8JsonWriter Writer => json.Writer;

    public void WriteMessage(ProtoType type, ReadOnlyMemory<byte> data)
    {
        json.Step();
        var fields = ProtoValue.ReadFields(type, data, json);
        var name = types.WellKnownNameOf(type);
        if (name is not null || type.Name == "confluent.type.Decimal")
        {
            RequireWireTypes(type, fields);
        }

        var text = TextOf(type, fields);
        var isTooLong = (long)Last(fields, 1).Bits is > ProtoScalars.MaxDuration or < -ProtoScalars.MaxDuration;
        if (name is "Timestamp" or "Duration" && (text is null || isTooLong))
        {
            json.NoteInvalidTime(name);
        }

        // The encoder would read a capital letter in the string form as camel case.
        var needsFields = name == "FieldMask" && text!.Any(char.IsAsciiLetterUpper);
        json.NeedsExact |= needsFields;
        if (type.Name == "confluent.type.Decimal" && json.DecimalOf(Last(fields, 1).Bytes.Span, (int)Last(fields, 3).Bits) is { } amount)
        {
            json.Write(amount);
        }
        else if (text is not null && !(needsFields && json.IsExact))
        {
            json.Write(text);
        }
        else if (name == "Value")
        {
            var (number, field) = type.Fields.FirstOrDefault(each => fields.ContainsKey(each.Key), type.Fields.GetAt(0));
            WriteField(field, fields.GetValueOrDefault(number));
        }
        else if (ProtoTypes.IsWrapper(name))
        {
            WriteField(type.Fields[1], fields.GetValueOrDefault(1));
        }
        else
        {
            Writer.WriteStartObject();
            (name == "Any" ? WriteAny : (Action<ProtoType, Fields>)WriteMembers)(type, fields);
            Writer.WriteEndObject();
        }
    }

    private static ProtoValue Last(Fields fields, int number) => fields.GetValueOrDefault(number)?[^1] ?? ProtoValue.Absent;

    /// <returns>The string form of a well-known type; null for other types, and for values outside their range.</returns>
    private static string? TextOf(ProtoType type, Fields fields) => (type.Name, (long)Last(fields, 1).Bits, (int)Last(fields, 2).Bits) switch
    {
        (Google + "Timestamp", var seconds, var nanos) when BoundedJson.TimeOf(seconds, nanos) is { } time => time + "Z",
        (Google + "Duration", > long.MinValue and var seconds, > -1_000_000_000 and < 1_000_000_000 and var nanos) when Math.Sign(seconds) * nanos >= 0 =>
            $"{(seconds < 0 || nanos < 0 ? "-" : "")}{Math.Abs(seconds)}{BoundedJson.FractionOf(Math.Abs(nanos))}s",
        (Google + "FieldMask", _, _) => string.Join(',', (fields.GetValueOrDefault(1) ?? []).Select(path => WireReader.TextOf(path.Bytes))),
        _ => null,
    };

    public static WireType WireTypeOf(ProtoField field) =>
        field.Type is { } type ? type.Symbols is null ? WireType.Delimited : WireType.Varint
        : ProtoValue.WireTypeOf(field.TypeName) ?? WireType.Delimited;

    public static bool IsUndefined(ProtoField field) =>
        field.Type is null && ProtoValue.WireTypeOf(field.TypeName) is null;

    /// <summary>Without a type, a value is either bytes or a number.</summary>
    private static object Untyped(ProtoValue value) => value.As(value.Wire is WireType.Delimited or WireType.Absent ? "bytes" : "uint64");

    private static ProtoValue Checked(ProtoField field, ProtoValue value) => value.Wire == WireTypeOf(field) || value.Wire == WireType.Absent
        ? value
        : throw new InvalidDataException($"The field '{field.Name}' does not have the wire type of '{field.TypeName}'.");

    /// <summary>The short forms of well-known types would read a field of another wire type as zero.</summary>
    private static void RequireWireTypes(ProtoType type, Fields fields)
    {
        foreach (var (number, field) in type.Fields.Where(each => !each.Value.IsRepeated))
        {
            _ = Checked(field, Last(fields, number));
        }
    }

    /// <summary>A repeated number can have many values in one occurrence.</summary>
    private static IEnumerable<ProtoValue> Unpack(ProtoField field, ProtoValue value)
    {
        if (value.Wire != WireType.Delimited || WireTypeOf(field) == WireType.Delimited)
        {
            yield return value;
            yield break;
        }

        for (var packed = new WireReader(value.Bytes); packed.Left > 0;)
        {
            yield return ProtoValue.Read(WireTypeOf(field), packed);
        }
    }

    private void WriteAny(ProtoType any, Fields fields)
    {
        var (url, data) = (WireReader.TextOf(Last(fields, 1).Bytes), Last(fields, 2).Bytes);
        var type = types.Find(url[(url.LastIndexOf('/') + 1)..]);
        Writer.WriteString("@type", url);
        if (type is { Symbols: null } && !type.Name.StartsWith(Google, StringComparison.Ordinal))
        {
            WriteMembers(type, ProtoValue.ReadFields(type, data, json));
            return;
        }

        Writer.WritePropertyName("value");
        WriteValue(any.Fields[2] with { Type = type is { Symbols: null } ? type : null }, new(WireType.Delimited, 0, data));
    }

    private void WriteMembers(ProtoType type, Fields fields)
    {
        foreach (var (number, field) in type.Fields)
        {
            var before = json.Cost;
            json.Step();
            if (fields.Remove(number, out var values) || field.IsRepeated
                || (field.HasDefault && (field.Type?.Symbols is not null || ProtoValue.WireTypeOf(field.TypeName) is not null)))
            {
                Writer.WritePropertyName(field.Name);
                json.Field = field.Name;
                WriteField(field, values);
            }

            if (values is null)
            {
                json.Allow(json.Cost - before);
            }
        }

        // The plain form of an unknown field lacks its wire type.
        json.NeedsExact |= fields.Count > 0;
        if (json.IsExact && fields.Count > 0)
        {
            WriteUnknown(fields);
            return;
        }

        foreach (var (number, values) in fields)
        {
            Writer.WriteStartArray($"{number}");
            values.ForEach(value => json.Write(Untyped(value)));
            Writer.WriteEndArray();
        }
    }

    private void WriteUnknown(Fields fields)
    {
        var data = new WireWriter();
        foreach (var (number, values) in fields)
        {
            foreach (var value in values)
            {
                value.WriteTo(data, number);
            }
        }

        Writer.WriteBase64String(ProtoEncoder.UnknownFields, data.ToArray());
    }

    private void WriteField(ProtoField field, List<ProtoValue>? values)
    {
        if (field is { IsRepeated: true, Type: { } entry } && PairsOf(field, entry, values ?? []) is { } pairs)
        {
            Writer.WriteStartObject();
            foreach (var (name, value) in pairs)
            {
                Writer.WritePropertyName(name);
                WriteValue(entry.Fields[2], Merge(entry.Fields[2], value));
            }

            Writer.WriteEndObject();
        }
        else if (field.IsRepeated)
        {
            Writer.WriteStartArray();
            foreach (var value in (values ?? []).SelectMany(value => Unpack(field, value)))
            {
                WriteValue(field, value);
            }

            Writer.WriteEndArray();
        }
        else
        {
            WriteValue(field, Merge(field, values));
        }
    }

    /// <returns>Null if the field is not a map.</returns>
    private OrderedDictionary<string, List<ProtoValue>?>? PairsOf(ProtoField field, ProtoType entry, List<ProtoValue> values)
    {
        if (!(entry.IsMapEntry || field.LooksLikeMap) || !entry.Fields.TryGetValue(1, out var key) || !entry.Fields.ContainsKey(2))
        {
            return null;
        }

        var last = new OrderedDictionary<string, List<ProtoValue>?>();
        foreach (var pair in values.Select(value => ProtoValue.ReadFields(entry, Checked(field, value).Bytes, json)))
        {
            var name = Checked(key, Last(pair, 1)).As(key.TypeName);
            var text = Convert.ToString(name, CultureInfo.InvariantCulture)!;
            last[name is bool ? text.ToLowerInvariant() : text] = pair.GetValueOrDefault(2);
        }

        // If a field that only looks like a map repeats a key, an object would lose values.
        return entry.IsMapEntry || last.Count == values.Count ? last : null;
    }

    /// <summary>The last occurrence of a scalar counts. The occurrences of a message are merged, which equals concatenating them.</summary>
    private ProtoValue Merge(ProtoField field, List<ProtoValue>? values)
    {
        if (values is not { Count: > 1 } || field.Type is not { Symbols: null })
        {
            return values?[^1] ?? ProtoValue.Absent;
        }

        json.Step(values.Sum(value => value.Bytes.Length));
        return new(WireType.Delimited, 0, values.SelectMany(value => Checked(field, value).Bytes.ToArray()).ToArray());
    }

    private void WriteValue(ProtoField field, ProtoValue value)
    {
        json.Step();
        if (IsUndefined(field))
        {
            throw new InvalidDataException(
                $"The field '{field.Name}' has the type {field.TypeName}, which the schema does not define.");
        }

        value = Checked(field, value);
        if (field.Type is { Symbols: null } message)
        {
            WriteMessage(message, value.Bytes);
        }
        else
        {
            json.Write(field.Type is not { Symbols: { } symbols } ? value.As(field.TypeName)
                : field.Type.Name == Google + "NullValue" ? null
                : symbols.GetValueOrDefault((int)value.Bits) ?? value.As("int32"));
        }
    }
}
