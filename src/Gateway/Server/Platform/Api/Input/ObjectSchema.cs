using System.Runtime.InteropServices;
using System.Text;
using static Quorate.Server.Platform.Api.Input.ContractTypes;

namespace Quorate.Server.Platform.Api.Input;

/// <summary>
/// The members that an object in a request body can have, derived from its contract type. Users' values and
/// dictionaries are opaque.
/// </summary>
internal sealed class ObjectSchema
{
    private const string Truncated =
        "The object comes from a list that omitted its large content. Read the object itself, and send that.";

    /// <summary>The readers of these types compare names exactly. The serializer ignores letter case.</summary>
    private static readonly Type[] CaseSensitiveTypes =
    [
        typeof(PutKeyRequest), typeof(PutDocumentRequest), typeof(ResolveConflictRequest), typeof(EnqueueRequest),
        typeof(NewQueueMessage), typeof(BatchRequest), typeof(TransactionRequest), typeof(Operation),
    ];

    /// <summary>
    /// These types select what a request affects or permits. A member of a returned object would look like a limit.
    /// </summary>
    private static readonly Type[] SelectingTypes =
    [
        typeof(PurgeRequest), typeof(RedriveRequest), typeof(RequeueRequest), typeof(DequeueRequest),
        typeof(ResolveConflictsRequest), typeof(AccessGrant), typeof(IssueTokenRequest), typeof(SystemActionRequest),
    ];

    private readonly Member[] _members;
    private readonly ObjectVariant[] _variants;
    private readonly ReturnedShape[] _shapes;
    private readonly OtherInput[] _nested;
    private readonly bool _ignoresCase;

    /// <param name="type">Null for an operation that takes no body.</param>
    /// <param name="returned">The response types that a caller can send back at this place.</param>
    /// <param name="anywhere">Those that a caller can send back at this place and below it.</param>
    public ObjectSchema(Type? type, IEnumerable<Type> returned, Type[] anywhere)
    {
        Type[] accepted = SelectingTypes.Contains(type) ? [] : [.. returned.Concat(anywhere).Distinct()];
        var below = accepted.SelectMany(PropertiesOf).ToLookup(NameOf, property => ItemTypeOf(property.PropertyType));
        Type[] forms = type is null ? [] : [type, .. type.GetNestedTypes().Where(type.IsAssignableFrom)];
        _members = [.. forms.SelectMany(PropertiesOf).DistinctBy(NameOf).Select(property =>
        {
            var name = NameOf(property);
            var item = ItemTypeOf(property.PropertyType);
            var schema = IsContract(item) ? new ObjectSchema(item, below[name], anywhere) : null;
            return new Member(name, Encoding.UTF8.GetBytes(name), schema, IsList: item != property.PropertyType);
        })];
        Names = Array.ConvertAll(_members, member => member.Name);
        _variants = ObjectVariant.AllOf(type, Names);
        _shapes = Array.ConvertAll(accepted, each => new ReturnedShape(each));
        _nested = [.. _members.SelectMany(member => member.NamesBelow())];
        _ignoresCase = !CaseSensitiveTypes.Contains(type);
    }

    public string[] Names { get; }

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

    /// <summary>Whether the name is that of a member with no schema below it.</summary>
    public bool IsLeaf(ReadOnlySpan<byte> name) => IndexOf(name) is var index and >= 0 && _members[index].Schema is null;

    /// <summary>
    /// Whether the text is an object of distinct, known members with scalar values. Always false for a schema with
    /// variants.
    /// </summary>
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
                if (index < 0 || (given & (1UL << index)) != 0)
                {
                    return false;
                }

                reader.Read();
                if (reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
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

    /// <summary>Finds an unknown member at any level. Allocates nothing if all members are known.</summary>
    /// <param name="condition">A member of this object that is read as a condition, beside those of its type.</param>
    /// <remarks>A value of the wrong kind is left to the endpoint's reader, which reports it.</remarks>
    public UnknownName? FindUnknown(JsonElement value, string? condition = null)
    {
        if (value.ValueKind != JsonValueKind.Object)
        {
            return null;
        }

        var hasUnknown = false;
        var given = 0UL;
        var op = default(JsonElement);
        foreach (var property in value.EnumerateObject())
        {
            var index = IndexOf(property);
            hasUnknown |= index < 0;
            if (index < 0 || property.Value.ValueKind == JsonValueKind.Null)
            {
                continue;
            }

            if (_members[index].FindUnknown(property.Value) is { } below)
            {
                return below;
            }

            given |= 1UL << index;
            if (_members[index].Name == ObjectVariant.OpMember)
            {
                op = property.Value;
            }
        }

        var variant = ObjectVariant.Find(_variants, op, given);
        var unread = variant is null ? 0 : given & ~variant.Read;
        return hasUnknown || unread != 0 ? FindRejected(value, variant, unread, condition) : null;
    }

    /// <summary>Whether the object would store null as its content.</summary>
    private static bool StoresNull(JsonElement value, string[] known) => value.EnumerateObject().Any(property =>
        property.Value.ValueKind == JsonValueKind.Null
        && (Decode(property) is "value" or "body")
        && known.Contains(Decode(property)));

    /// <summary>Only the read-only members of a returned object can remain unread.</summary>
    /// <param name="unread">The members that belong to other variants.</param>
    private UnknownName? FindRejected(JsonElement value, ObjectVariant? variant, ulong unread, string? condition)
    {
        var given = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        var unknown = new List<(string Name, JsonElement Value)>();
        foreach (var property in value.EnumerateObject())
        {
            var index = IndexOf(property);
            var name = Decode(property);
            given.Add(name);
            if (index < 0 || (unread & (1UL << index)) != 0)
            {
                unknown.Add((name, property.Value));
            }
        }

        var names = unknown.ConvertAll(member => member.Name);
        var shapes = Array.FindAll(_shapes, shape => shape.Matches(given, names));
        var known = variant?.Names ?? Names;
        foreach (var (name, member) in unknown)
        {
            if (string.Equals(name, condition, StringComparison.OrdinalIgnoreCase))
            {
                continue;
            }

            // The result of a preview must not make the change.
            var isSet = member.ValueKind == JsonValueKind.True;
            if (!Array.Exists(shapes, shape => shape.Has(name)) || (isSet && name == "dryRun"))
            {
                // The misspelled member may be the one that selects the variant, as 'colection' would.
                var ofVariants = Names.Except(known).Except([name]).Select(each => new OtherInput(each, $"'{each}'"));
                return new UnknownName(name, known, [.. ofVariants, .. _nested]);
            }

            if (isSet && name == "truncated" && StoresNull(value, known))
            {
                return new UnknownName(name, known, []) { Reason = Truncated };
            }
        }

        return null;
    }

    private int IndexOf(JsonProperty property)
    {
        var raw = JsonMarshal.GetRawUtf8PropertyName(property);
        return raw.Contains((byte)'\\') ? IndexOf(Encoding.UTF8.GetBytes(Decode(property))) : IndexOf(raw);
    }

    private int IndexOf(ReadOnlySpan<byte> name)
    {
        for (var i = 0; i < _members.Length; i++)
        {
            var known = _members[i].Utf8Name;
            if (name.SequenceEqual(known) || (_ignoresCase && Ascii.EqualsIgnoreCase(name, known)))
            {
                return i;
            }
        }

        return -1;
    }

    /// <param name="Schema">Of the value, or of its items; null if that is not one of the contract's objects.</param>
    private sealed record Member(string Name, byte[] Utf8Name, ObjectSchema? Schema, bool IsList)
    {
        public IEnumerable<OtherInput> NamesBelow()
        {
            var parent = IsList ? $"{Name}[]" : Name;
            return Schema?.Names.Select(name => new OtherInput(name, $"'{parent}.{name}'")) ?? [];
        }

        public UnknownName? FindUnknown(JsonElement value)
        {
            if (Schema is null)
            {
                return null;
            }

            if (!IsList || value.ValueKind != JsonValueKind.Array)
            {
                var unknown = IsList ? null : Schema.FindUnknown(value);
                return unknown is null ? null : unknown with { Parent = $"{Name}.{unknown.Parent}" };
            }

            var index = 0;
            foreach (var item in value.EnumerateArray())
            {
                if (Schema.FindUnknown(item) is { } unknown)
                {
                    return unknown with { Parent = FormattableString.Invariant($"{Name}[{index}].{unknown.Parent}") };
                }

                index++;
            }

            return null;
        }
    }
}
