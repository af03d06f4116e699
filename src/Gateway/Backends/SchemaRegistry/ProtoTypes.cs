using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using Google.Type;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>The Protobuf types of one schema by their full names. The first definition of a name stays.</summary>
internal sealed class ProtoTypes(SchemaSize size, ProtoTypes? inherited)
{
    public const string Google = "google.protobuf.";

    private const string ConfluentTypes = """
        syntax = "proto3"; package confluent.type;
        message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }
        message Variant { bytes metadata = 1; bytes value = 2; }
        """;

    private readonly Dictionary<string, ProtoType> _named = [];
    private readonly List<ProtoType> _all = [];

    /// <summary>A registry lists no reference for the files that it has built in.</summary>
    public static ProtoTypes BuiltIn { get; } = ReadBuiltIn();

    /// <summary>
    /// Whether a file's text sets the feature <c>message_encoding</c>, which the text parser does not follow.
    /// </summary>
    public bool HasUnreadEncoding { get; set; }

    public ProtoType? Find(string name) => inherited?.Find(name) ?? _named.GetValueOrDefault(name);

    /// <summary>Whether the JSON form of a well-known type is that of its only field.</summary>
    public static bool IsWrapper(string? name) => name is "Struct" or "ListValue" or "DoubleValue" or "FloatValue"
        or "Int64Value" or "UInt64Value" or "Int32Value" or "UInt32Value" or "BoolValue" or "StringValue" or "BytesValue";

    /// <returns>A name such as <c>Timestamp</c>; null if the type is not one of Google's.</returns>
    public string? WellKnownNameOf(ProtoType type) =>
        type.Name.StartsWith(Google, StringComparison.Ordinal)
            && Find(type.Name) == type ? type.Name[Google.Length..] : null;

    public ProtoType Define(ProtoType owner, string name)
    {
        var type = new ProtoType(size.Qualify(owner.Name, name));
        _named.TryAdd(type.Name, type);
        _all.Add(type);
        return type;
    }

    /// <summary>Links fields to their types. Call it after all files are read.</summary>
    public void Resolve()
    {
        foreach (var type in _all)
        {
            foreach (var field in type.Fields.Values.Where(field => field.Type is null && ProtoValue.WireTypeOf(field.TypeName) is null))
            {
                field.Type = Resolve(type.Name, field.TypeName);
                field.LooksLikeMap = LooksLikeMap(type, field);
            }
        }
    }

    /// <summary>Whether each type of another reading of the schema has the same fields or symbols here.</summary>
    public bool Defines(ProtoTypes other) => other._named.Values.Where(type => !type.IsMapEntry).All(
        type => _named.TryGetValue(type.Name, out var own) && OutlineOf(own).SetEquals(OutlineOf(type)));

    private static HashSet<string> OutlineOf(ProtoType type) =>
    [
        .. type.Numbers.Select(symbol => $"{symbol}"),
        .. type.Fields.Select(each => $"{each.Key} {each.Value.Name} {each.Value.IsRepeated} {TypeOf(each.Value)}"),
    ];

    /// <summary>An entry type has no name in a text, so the types of the key and value identify a map.</summary>
    private static string TypeOf(ProtoField field)
    {
        IEnumerable<ProtoField> parts = field.Type is { IsMapEntry: true } entry ? entry.Fields.Values : [field];
        return string.Join(' ', parts.Select(part => part.Type?.Name ?? part.TypeName));
    }

    /// <summary>Karapace drops the option <c>map_entry</c>, but keeps the name and shape that the compiler gives to a map's entry type.</summary>
    private static bool LooksLikeMap(ProtoType owner, ProtoField field)
    {
        if (field is not { IsRepeated: true, Type.Fields.Count: 2 } || !field.Type.Name.StartsWith(owner.Name, StringComparison.Ordinal))
        {
            return false;
        }

        var expected = $".{field.Name.Replace("_", "", StringComparison.Ordinal)}Entry";
        return field.Type.Name.AsSpan(owner.Name.Length).Equals(expected, StringComparison.OrdinalIgnoreCase)
            && field.Type.Fields.GetValueOrDefault(2) is { Name: "value", IsRepeated: false }
            && field.Type.Fields.GetValueOrDefault(1) is { Name: "key", IsRepeated: false, TypeName: not ("bytes" or "float" or "double") } key
            && ProtoValue.WireTypeOf(key.TypeName) is not null;
    }

    private static ProtoTypes ReadBuiltIn()
    {
        FileDescriptor[] files =
        [
            AnyReflection.Descriptor, ApiReflection.Descriptor, DescriptorReflection.Descriptor, DurationReflection.Descriptor,
            EmptyReflection.Descriptor, FieldMaskReflection.Descriptor, SourceContextReflection.Descriptor, StructReflection.Descriptor,
            TimestampReflection.Descriptor, TypeReflection.Descriptor, WrappersReflection.Descriptor,
            CalendarPeriodReflection.Descriptor, ColorReflection.Descriptor, DateReflection.Descriptor, DatetimeReflection.Descriptor,
            DayofweekReflection.Descriptor, DecimalReflection.Descriptor, ExprReflection.Descriptor, FractionReflection.Descriptor,
            IntervalReflection.Descriptor, LatlngReflection.Descriptor, LocalizedTextReflection.Descriptor, MoneyReflection.Descriptor,
            MonthReflection.Descriptor, PhoneNumberReflection.Descriptor, PostalAddressReflection.Descriptor,
            QuaternionReflection.Descriptor, TimeofdayReflection.Descriptor,
        ];
        var types = new ProtoTypes(new(), inherited: null);
        foreach (var file in files)
        {
            new ProtoDescriptors(file.ToProto(), types).Parse();
        }

        new ProtoParser(ConfluentTypes, types).Parse();
        types.Resolve();
        return types;
    }

    /// <summary>Searches from the innermost scope outwards.</summary>
    private ProtoType? Resolve(string scope, string name)
    {
        for (; scope.Length > 0 && name[0] != '.'; scope = scope[..Math.Max(scope.LastIndexOf('.'), 0)])
        {
            // These names are not retained, so they count for less.
            size.Add((scope.Length + name.Length) / 16);
            if (Find($"{scope}.{name}") is { } type)
            {
                return type;
            }
        }

        return Find(name.TrimStart('.'));
    }
}
