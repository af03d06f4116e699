using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json.Serialization;

namespace Quorate.Gateway.Api.Input;

/// <summary>The members that an object in a request body can have, derived from its contract type. Users' values and dictionaries are opaque.</summary>
internal sealed class ObjectSchema
{
    /// <summary>Hand-written readers compare the names of these types exactly. The serializer, which reads all other types, ignores letter case.</summary>
    private static readonly Type[] CaseSensitiveTypes =
    [
        typeof(PutKeyRequest), typeof(PutDocumentRequest), typeof(ResolveConflictRequest), typeof(EnqueueRequest), typeof(NewQueueMessage),
        typeof(BatchRequest), typeof(TransactionRequest), typeof(Operation),
    ];

    /// <summary>These types select what a request affects, so an ignored filter would affect too much.</summary>
    private static readonly Type[] SelectingTypes =
    [
        typeof(PurgeRequest), typeof(RedriveRequest), typeof(RequeueRequest), typeof(DequeueRequest), typeof(ResolveConflictsRequest),
        typeof(AccessGrant), typeof(IssueTokenRequest),
    ];

    private readonly Member[] _members;
    private readonly ObjectVariant[] _variants;
    private readonly ReturnedShape[] _shapes;
    private readonly bool _ignoresCase;

    /// <param name="type">Null for an operation that takes no body.</param>
    /// <param name="responses">The types at the same place in the responses that a caller may write back.</param>
    /// <param name="shapes">The objects that a caller may send back, at any level.</param>
    public ObjectSchema(Type? type, IReadOnlyList<Type> responses, params ReturnedShape[] shapes)
    {
        var returned = responses.SelectMany(PropertiesOf).ToLookup(NameOf, property => ItemTypeOf(property.PropertyType));
        var properties = type is null ? [] : type.GetNestedTypes().Where(type.IsAssignableFrom).Prepend(type).SelectMany(PropertiesOf).DistinctBy(NameOf);
        _members = [.. properties.Select(property =>
            Member.Of(property, item => new(item, [.. returned[NameOf(property)]], shapes)))];
        Names = Array.ConvertAll(_members, member => member.Name);
        _variants = ObjectVariant.AllOf(type, Names);
        var hidden = type?.GetProperties(BindingFlags.NonPublic | BindingFlags.Instance) ?? [];
        var named = hidden.Select(property => property.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name);
        ReadBackNames = [.. named.OfType<string>()];
        _ignoresCase = !CaseSensitiveTypes.Contains(type);
        Selects = type is null || SelectingTypes.Contains(type);
        _shapes = SelectingTypes.Contains(type) ? [] : shapes;
        ResponseNames = returned.Select(member => member.Key).Except(Names).ToHashSet(StringComparer.OrdinalIgnoreCase);
        NestedNames =
        [
            .. from member in _members
               from name in member.Schema?.Names ?? []
               select new OtherInput(name, $"'{member.Name}{(member.IsList ? "[]" : "")}.{name}'"),
        ];
    }

    public string[] Names { get; }

    /// <summary>The members that only the matching responses have.</summary>
    public IReadOnlySet<string> ResponseNames { get; }

    /// <summary>The members that a handler reads only from a response that is sent back. They are not public.</summary>
    public string[] ReadBackNames { get; }

    /// <summary>The members one level down.</summary>
    public OtherInput[] NestedNames { get; }

    public bool Selects { get; }

    public static PropertyInfo[] PropertiesOf(Type type) => type.GetProperties(BindingFlags.Public | BindingFlags.Instance);

    public static string NameOf(PropertyInfo property) => JsonNamingPolicy.CamelCase.ConvertName(property.Name);

    public static Type ItemTypeOf(Type type) => type.IsGenericType && type.GetGenericArguments() is [var item] ? item : type.GetElementType() ?? type;

    public static bool IsContract(Type type) => type.IsClass && type.Assembly == typeof(Problem).Assembly;

    public string[] NamesOf(ulong mask) => [.. Names.Where((_, index) => (mask & (1UL << index)) != 0)];

    /// <summary>Whether the name is that of a member with no schema below it.</summary>
    public bool IsLeaf(ReadOnlySpan<byte> name) => IndexOf(name) is var index and >= 0 && _members[index].Schema is null;

    /// <summary>Whether the text is an object of distinct, known members with scalar values. Always false for a schema with variants.</summary>
    public bool IsFlatObject(ReadOnlySpan<byte> json)
    {
        var given = 0UL;
        var reader = new Utf8JsonReader(json);
        try
        {
            if (_variants.Length > 0 || !reader.Read() || reader.TokenType != JsonTokenType.StartObject)
            {
                return false;
            }

            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                var index = IndexOf(reader.ValueSpan);
                if (index < 0 || (given & (1UL << index)) != 0 || !reader.Read() || reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
                {
                    return false;
                }

                given |= 1UL << index;
            }

            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>Appends the unknown members at every level to <paramref name="found"/>. Allocates nothing if there are none.</summary>
    /// <remarks>A value of the wrong kind is left to the endpoint's reader, which reports it.</remarks>
    public void FindUnknown(JsonElement value, ref List<UnknownMember>? found)
    {
        if (value.ValueKind != JsonValueKind.Object)
        {
            return;
        }

        var (hasUnknown, given, op) = (false, 0UL, default(JsonElement));
        foreach (var property in value.EnumerateObject())
        {
            if (IndexOf(property) is not (var index and >= 0))
            {
                hasUnknown = true;
            }
            else if (property.Value.ValueKind != JsonValueKind.Null)
            {
                given |= 1UL << index;
                op = _members[index].Name == ObjectVariant.OpMember ? property.Value : op;
                _members[index].FindUnknown(property.Value, ref found);
            }
        }

        var variant = ObjectVariant.Find(_variants, op, given);
        var unread = variant is null ? 0 : given & ~variant.Read;
        if (hasUnknown || unread != 0)
        {
            AddUnknown(value, new InputObject(variant, given), unread, found ??= []);
        }
    }

    public static string Decode(JsonProperty property)
    {
        try
        {
            return property.Name;
        }
        catch (InvalidOperationException)
        {
            // Invalid UTF-8, or half of a surrogate pair.
            return Encoding.UTF8.GetString(JsonMarshal.GetRawUtf8PropertyName(property));
        }
    }

    /// <param name="unread">The members that belong to other variants.</param>
    private void AddUnknown(JsonElement value, InputObject input, ulong unread, List<UnknownMember> found)
    {
        var (names, unknown) = (new List<string>(), new List<string>());
        foreach (var property in value.EnumerateObject())
        {
            var index = IndexOf(property);
            var name = index < 0 ? Decode(property) : Names[index];
            names.Add(name);
            if (index < 0 || (unread & (1UL << index)) != 0)
            {
                unknown.Add(name);
                found.Add(new UnknownMember("", name, UnknownMember.ValueOf(property.Value), this, input));
            }
            else if (name is "value" or "body" && property.Value.ValueKind == JsonValueKind.Null)
            {
                input.StoresNull = input.Variant?.Names.Contains(name) != false;
            }
        }

        input.Shapes = Array.FindAll(_shapes, shape => shape.Matches(names, unknown));
    }

    private int IndexOf(JsonProperty property)
    {
        var raw = JsonMarshal.GetRawUtf8PropertyName(property);
        return IndexOf(raw) is var index and >= 0 ? index : raw.Contains((byte)'\\') ? IndexOf(Encoding.UTF8.GetBytes(Decode(property))) : -1;
    }

    private int IndexOf(ReadOnlySpan<byte> name)
    {
        for (var i = 0; i < _members.Length; i++)
        {
            var known = _members[i].Utf8Name;
            if (known.Length == name.Length && (name.SequenceEqual(known) || (_ignoresCase && Ascii.EqualsIgnoreCase(name, known))))
            {
                return i;
            }
        }

        return -1;
    }

    /// <param name="Schema">Of the value, or of its items; null if that is not one of the contract's objects.</param>
    private sealed record Member(string Name, byte[] Utf8Name, ObjectSchema? Schema, bool IsList)
    {
        public static Member Of(PropertyInfo property, Func<Type, ObjectSchema> schemaOf)
        {
            var (name, item) = (NameOf(property), ItemTypeOf(property.PropertyType));
            var schema = IsContract(item) ? schemaOf(item) : null;
            return new Member(name, Encoding.UTF8.GetBytes(name), schema, IsList: item != property.PropertyType);
        }

        public void FindUnknown(JsonElement value, ref List<UnknownMember>? found)
        {
            if (Schema is not null && !IsList)
            {
                FindIn(value, index: null, ref found);
            }
            else if (Schema is not null && value.ValueKind == JsonValueKind.Array)
            {
                var index = 0;
                foreach (var item in value.EnumerateArray())
                {
                    FindIn(item, index++, ref found);
                }
            }
        }

        private void FindIn(JsonElement value, int? index, ref List<UnknownMember>? found)
        {
            var first = found?.Count ?? 0;
            Schema!.FindUnknown(value, ref found);
            if (found?.Count > first)
            {
                var path = index is null ? $"{Name}." : string.Create(CultureInfo.InvariantCulture, $"{Name}[{index}].");
                foreach (ref var member in CollectionsMarshal.AsSpan(found)[first..])
                {
                    member = member with { Parent = path + member.Parent };
                }
            }
        }
    }
}
