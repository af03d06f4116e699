namespace Quorate.Gateway.SchemaRegistry;

/// <summary>A Protobuf message or enum.</summary>
internal sealed class ProtoType(string name)
{
    public string Name { get; set; } = name;

    public OrderedDictionary<int, ProtoField> Fields { get; } = [];

    /// <summary>The messages that the text declares inside this one. Message indexes count them.</summary>
    public List<ProtoType> Nested { get; } = [];

    /// <summary>Null for a message.</summary>
    public Dictionary<int, string>? Symbols { get; set; }

    public bool IsMapEntry { get; set; }
}

internal sealed record ProtoField(string Name, string TypeName)
{
    public bool IsRepeated { get; init; }

    /// <summary>Whether an absent scalar or enum means its zero value, as in proto3.</summary>
    public bool HasDefault { get; init; }

    public string? Oneof { get; init; }

    /// <summary>Null for a scalar, or a type that is not defined.</summary>
    public ProtoType? Type { get; set; }
}

/// <summary>A .proto file and its references, with the types of their fields resolved.</summary>
internal sealed class ProtoSchema : IRecordSchema
{
    /// <summary>A registry lists no reference for the files that it has built in.</summary>
    private static readonly string[] BuiltIn =
    [
        """
        syntax = "proto3"; package google.protobuf;
        message Timestamp { int64 seconds = 1; int32 nanos = 2; }
        message Duration { int64 seconds = 1; int32 nanos = 2; }
        message Any { string type_url = 1; bytes value = 2; }
        message FieldMask { repeated string paths = 1; }
        message Empty {}
        message Struct { map<string, Value> fields = 1; }
        message ListValue { repeated Value values = 1; }
        enum NullValue { NULL_VALUE = 0; }
        message Value { oneof kind { NullValue a = 1; double b = 2; string c = 3; bool d = 4; Struct e = 5; ListValue f = 6; } }
        """ + string.Concat("Double Float Int64 UInt64 Int32 UInt32 Bool String Bytes".Split(' ')
            .Select(scalar => $"message {scalar}Value {{ {scalar.ToLowerInvariant()} value = 1; }}")),
        """
        syntax = "proto3"; package google.type;
        message Date { int32 year = 1; int32 month = 2; int32 day = 3; }
        message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }
        message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }
        message LatLng { double latitude = 1; double longitude = 2; }
        message Decimal { string value = 1; }
        message Interval { google.protobuf.Timestamp start_time = 1; google.protobuf.Timestamp end_time = 2; }
        message TimeZone { string id = 1; string version = 2; }
        message DateTime {
          int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5; int32 seconds = 6; int32 nanos = 7;
          oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }
        }
        message PostalAddress {
          int32 revision = 1; string region_code = 2; string language_code = 3; string postal_code = 4; string sorting_code = 5;
          string administrative_area = 6; string locality = 7; string sublocality = 8; repeated string address_lines = 9; repeated string recipients = 10;
          string organization = 11;
        }
        message PhoneNumber {
          message ShortCode { string region_code = 1; string number = 2; }
          oneof kind { string e164_number = 1; ShortCode short_code = 2; }
          string extension = 3;
        }
        message Color { float red = 1; float green = 2; float blue = 3; google.protobuf.FloatValue alpha = 4; }
        message Expr { string expression = 1; string title = 2; string description = 3; string location = 4; }
        message Fraction { int64 numerator = 1; int64 denominator = 2; }
        message Quaternion { double x = 1; double y = 2; double z = 3; double w = 4; }
        enum CalendarPeriod { CALENDAR_PERIOD_UNSPECIFIED = 0; DAY = 1; WEEK = 2; FORTNIGHT = 3; MONTH = 4; QUARTER = 5; HALF = 6; YEAR = 7; }
        enum DayOfWeek { DAY_OF_WEEK_UNSPECIFIED = 0; MONDAY = 1; TUESDAY = 2; WEDNESDAY = 3; THURSDAY = 4; FRIDAY = 5; SATURDAY = 6; SUNDAY = 7; }
        enum Month {
          MONTH_UNSPECIFIED = 0; JANUARY = 1; FEBRUARY = 2; MARCH = 3; APRIL = 4; MAY = 5; JUNE = 6; JULY = 7; AUGUST = 8; SEPTEMBER = 9; OCTOBER = 10;
          NOVEMBER = 11; DECEMBER = 12;
        }
        """,
        """syntax = "proto3"; package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }""",
    ];

    private readonly Dictionary<string, ProtoType> _types = [];
    private readonly ProtoType _file;

    /// <param name="sources">The schema, and then its references.</param>
    public ProtoSchema(List<string> sources, SchemaSize size)
    {
        size.Add(BuiltIn.Sum(source => source.Length));
        _file = BuiltIn.Concat(sources).Select(source => new ProtoParser(source, _types, size).Parse()).ToList()[BuiltIn.Length];
        foreach (var type in _types.Values)
        {
            foreach (var field in type.Fields.Values.Where(field => field.Type is null && ProtoValue.WireTypeOf(field.TypeName) is null))
            {
                field.Type = Resolve(type.Name, field.TypeName, size);
            }
        }
    }

    /// <remarks>The framing has the number of indexes and then the indexes. No index means the first message.</remarks>
    public (string? Name, Action<ReadOnlyMemory<byte>, BoundedJson> Write) Select(WireReader framing)
    {
        var count = framing.Left == 0 ? 0 : framing.Zigzag();
        var message = count == 0 ? NestedAt(_file, 0) : count > 0 ? _file : throw new InvalidDataException("The message indexes are not valid.");
        for (; count > 0; count--)
        {
            message = NestedAt(message, framing.Zigzag());
        }

        return (message.Name, (data, json) => new ProtoDecoder(_types, json).WriteMessage(message, data));
    }

    private static ProtoType NestedAt(ProtoType owner, long index) =>
        index >= 0 && index < owner.Nested.Count ? owner.Nested[(int)index] : throw new InvalidDataException($"The schema has no message at index {index}.");

    /// <summary>Searches from the innermost scope outwards.</summary>
    private ProtoType? Resolve(string scope, string name, SchemaSize size)
    {
        for (; scope.Length > 0 && name[0] != '.'; scope = scope[..Math.Max(scope.LastIndexOf('.'), 0)])
        {
            // These names are not retained, so they count for less.
            size.Add((scope.Length + name.Length) / 16);
            if (_types.TryGetValue($"{scope}.{name}", out var type))
            {
                return type;
            }
        }

        return _types.GetValueOrDefault(name.TrimStart('.'));
    }
}
