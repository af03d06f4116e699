using System.Buffers.Binary;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>The wire types of Protobuf, by their numbers.</summary>
internal enum WireType
{
    /// <summary>Not on the wire: the zero value of any type.</summary>
    Absent = -1,
    Varint = 0,
    Fixed64 = 1,
    Delimited = 2,
    StartGroup = 3,
    EndGroup = 4,
    Fixed32 = 5,
}

/// <summary>One occurrence of a field in Protobuf's binary encoding.</summary>
internal readonly record struct ProtoValue(WireType Wire, ulong Bits = 0, ReadOnlyMemory<byte> Bytes = default)
{
    public static readonly ProtoValue Absent = new(WireType.Absent);

    /// <summary>Accounts for the memory of a value while its message is decoded.</summary>
    private const int Cost = 16;
    private const int MaxFieldNumber = (1 << 29) - 1;

    /// <summary>Whether a delimited value stands between two tags instead of after its length.</summary>
    public bool IsGroup { get; init; }

    /// <returns>Null if the type is not a scalar.</returns>
    public static WireType? WireTypeOf(string type) => type switch
    {
        "int32" or "int64" or "uint32" or "uint64" or "sint32" or "sint64" or "bool" => WireType.Varint,
        "fixed64" or "sfixed64" or "double" => WireType.Fixed64,
        "fixed32" or "sfixed32" or "float" => WireType.Fixed32,
        "string" or "bytes" => WireType.Delimited,
        _ => null,
    };

    /// <summary>Splits a message into its fields, by their numbers. Of a oneof, only the last field stays.</summary>
    public static Dictionary<int, List<ProtoValue>> ReadFields(ProtoType type, ReadOnlyMemory<byte> message, BoundedJson json)
    {
        var (fields, data) = (new Dictionary<int, List<ProtoValue>>(), new WireReader(message));
        var chosen = new Dictionary<string, int>(ReferenceEqualityComparer.Instance);
        while (data.Left > 0)
        {
            var (number, wire) = ReadTag(data, json);
            if (type.Fields.GetValueOrDefault(number)?.Oneof is { } oneof && chosen.GetValueOrDefault(oneof) != number)
            {
                fields.Remove(chosen.GetValueOrDefault(oneof));
                chosen[oneof] = number;
            }

            (fields[number] = fields.GetValueOrDefault(number) ?? []).Add(wire == WireType.StartGroup ? ReadGroup(message, data, json) : Read(wire, data));
        }

        return fields;
    }

    public static ProtoValue Read(WireType wire, WireReader data) => wire switch
    {
        WireType.Varint => new(wire, data.Varint()),
        WireType.Fixed64 => new(wire, BinaryPrimitives.ReadUInt64LittleEndian(data.Take(8).Span)),
        WireType.Fixed32 => new(wire, BinaryPrimitives.ReadUInt32LittleEndian(data.Take(4).Span)),
        WireType.Delimited => new(wire, 0, data.Take((long)data.Varint())),
        _ => throw new InvalidDataException($"The wire type {(int)wire} is not valid here."),
    };

    /// <returns>A primitive for <see cref="BoundedJson.Write"/>.</returns>
    public object As(string scalar) => scalar switch
    {
        "int32" or "sfixed32" => (long)(int)Bits,
        "int64" or "sfixed64" => (long)Bits,
        "uint32" or "fixed32" => (ulong)(uint)Bits,
        "uint64" or "fixed64" => Bits,
        "sint32" => WireReader.Unzigzag((uint)Bits),
        "sint64" => WireReader.Unzigzag(Bits),
        "bool" => Bits != 0,
        "float" => BitConverter.UInt32BitsToSingle((uint)Bits),
        "double" => BitConverter.UInt64BitsToDouble(Bits),
        "string" => WireReader.TextOf(Bytes),
        _ => Bytes,
    };

    /// <summary>Writes the value as an occurrence of a field.</summary>
    public void WriteTo(WireWriter data, int number)
    {
        var tag = (ulong)number << 3;
        if (IsGroup)
        {
            data.Varint(tag | (ulong)WireType.StartGroup);
            data.Raw(Bytes.Span);
            data.Varint(tag | (ulong)WireType.EndGroup);
            return;
        }

        data.Varint(tag | (ulong)(uint)Wire);
        WriteTo(data);
    }

    /// <summary>Writes the value without a tag, as in a packed field.</summary>
    public void WriteTo(WireWriter data)
    {
        switch (Wire)
        {
            case WireType.Varint:
                data.Varint(Bits);
                break;
            case WireType.Fixed32 or WireType.Fixed64:
                data.Fixed(Bits, Wire == WireType.Fixed32 ? sizeof(uint) : sizeof(ulong));
                break;
            default:
                data.Varint((ulong)Bytes.Length);
                data.Raw(Bytes.Span);
                break;
        }
    }

    private static (int Number, WireType Wire) ReadTag(WireReader data, BoundedJson json)
    {
        json.Step(Cost);
        var tag = data.Varint();
        return tag >> 3 is > 0 and <= MaxFieldNumber ? ((int)(tag >> 3), (WireType)(tag & 7)) : throw new InvalidDataException("A field number is not valid.");
    }

    /// <summary>A group is a message between two tags, so it becomes a delimited value.</summary>
    private static ProtoValue ReadGroup(ReadOnlyMemory<byte> message, WireReader data, BoundedJson json)
    {
        var (start, end) = (data.Position, 0);
        for (var depth = 1; depth > 0;)
        {
            end = data.Position;
            var wire = ReadTag(data, json).Wire;
            depth += wire == WireType.StartGroup ? 1 : wire == WireType.EndGroup ? -1 : 0;
            _ = wire is WireType.StartGroup or WireType.EndGroup ? default : Read(wire, data);
        }

        return new(WireType.Delimited, 0, message[start..end]) { IsGroup = true };
    }
}
