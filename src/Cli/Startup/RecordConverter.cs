using System.Collections;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Quorate.Cli;

/// <summary>Reads and writes a record as <see cref="ContractJson"/> specifies. It boxes every member, so it needs no code for each value type.</summary>
internal sealed class RecordConverter<T> : JsonConverter<T>, ReflectedRecords.IConverter
    where T : class
{
    private readonly ConstructorInfo _constructor = typeof(T).GetConstructors()[0];
    private readonly List<Member> _members = [];
    private readonly Dictionary<string, Member> _byName = new(StringComparer.OrdinalIgnoreCase);
    private readonly object?[] _defaults;
    private readonly PropertyInfo? _extensions;

    public RecordConverter()
    {
        var parameters = _constructor.GetParameters();
        _defaults = Array.ConvertAll(parameters, parameter => parameter.HasDefaultValue ? parameter.DefaultValue : null);
        foreach (var property in typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            var attribute = property.GetCustomAttributes(typeof(JsonAttribute), inherit: false).FirstOrDefault();
            var omitted = attribute is JsonIgnoreAttribute ignore ? ignore.Condition : JsonIgnoreCondition.Never;
            if (attribute is JsonExtensionDataAttribute)
            {
                _extensions = property;
            }
            else if (omitted != JsonIgnoreCondition.Always)
            {
                var position = Array.FindIndex(parameters, parameter => property.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase));
                _members.Add(_byName[property.Name] = new(property, position, omitted));
            }
        }
    }

    public JsonTypeInfo Describe(JsonSerializerOptions options) => JsonMetadataServices.CreateValueInfo<T>(options, this);

    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        Expect(ref reader, JsonTokenType.StartObject);
        var (arguments, assigned, unknown) = ((object?[])_defaults.Clone(), new Dictionary<PropertyInfo, object?>(), (Dictionary<string, JsonElement>?)null);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.GetString()!;
            reader.Read();
            if (_byName.TryGetValue(name, out var member) && member.Position >= 0)
            {
                arguments[member.Position] = ReadValue(ref reader, member.Property.PropertyType, options);
            }
            else if (member is { Property.CanWrite: true })
            {
                assigned[member.Property] = ReadValue(ref reader, member.Property.PropertyType, options);
            }
            else if (member is null && _extensions is not null)
            {
                assigned[_extensions] = unknown = With(unknown, name, ref reader);
            }
            else
            {
                // A converter always receives the whole value, so this succeeds.
                reader.TrySkip();
            }
        }

        var record = (T)_constructor.Invoke(arguments);
        foreach (var (property, value) in assigned)
        {
            property.SetValue(record, value);
        }

        return record;
    }

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        foreach (var member in _members)
        {
            var content = member.Property.GetValue(value);
            if (!member.Omits(content))
            {
                writer.WritePropertyName(JsonNamingPolicy.CamelCase.ConvertName(member.Property.Name));
                WriteValue(writer, content, member.Property.PropertyType, options);
            }
        }

        if (_extensions?.GetValue(value) is IDictionary unknown)
        {
            foreach (DictionaryEntry member in unknown)
            {
                writer.WritePropertyName((string)member.Key);
                WriteValue(writer, member.Value, typeof(object), options);
            }
        }

        writer.WriteEndObject();
    }

    private static Dictionary<string, JsonElement> With(Dictionary<string, JsonElement>? members, string name, ref Utf8JsonReader reader)
    {
        (members ??= [])[name] = JsonElement.ParseValue(ref reader);
        return members;
    }

    private static object? ReadValue(ref Utf8JsonReader reader, Type declared, JsonSerializerOptions options)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        return reader.TokenType == JsonTokenType.Null && (type != declared || !type.IsValueType) ? null
            : type == typeof(string) ? reader.GetString()
            : type == typeof(long) ? reader.GetInt64()
            : type == typeof(int) ? reader.GetInt32()
            : type == typeof(double) ? reader.GetDouble()
            : type == typeof(bool) ? reader.GetBoolean()
            : type == typeof(DateTimeOffset) ? reader.GetDateTimeOffset()
            : type == typeof(JsonElement) ? JsonElement.ParseValue(ref reader)
            : ItemTypeOf(type) is { } item ? ReadList(ref reader, item, options)
            : JsonSerializer.Deserialize(ref reader, options.GetTypeInfo(type));
    }

    private static object ReadList(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options)
    {
        Expect(ref reader, JsonTokenType.StartArray);
        var items = new ArrayList();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            items.Add(ReadValue(ref reader, type, options));
        }

        return items.ToArray(type);
    }

    private static void WriteValue(Utf8JsonWriter writer, object? value, Type declared, JsonSerializerOptions options)
    {
        switch (value)
        {
            case null:
                writer.WriteNullValue();
                break;
            case string text:
                writer.WriteStringValue(text);
                break;
            case long or int:
                writer.WriteNumberValue(value is int small ? small : (long)value);
                break;
            case bool flag:
                writer.WriteBooleanValue(flag);
                break;
            case DateTimeOffset time:
                writer.WriteStringValue(time);
                break;
            case JsonElement json:
                new CompactValues().Write(writer, json, options);
                break;
            case IEnumerable items when ItemTypeOf(declared) is { } type:
                writer.WriteStartArray();
                foreach (var item in items)
                {
                    WriteValue(writer, item, type, options);
                }

                writer.WriteEndArray();
                break;
            default:
                JsonSerializer.Serialize(writer, value, options.GetTypeInfo(declared));
                break;
        }
    }

    private static Type? ItemTypeOf(Type type) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>) ? type.GenericTypeArguments[0] : null;

    /// <summary>The serializer adds the message and the position.</summary>
    private static void Expect(ref Utf8JsonReader reader, JsonTokenType token)
    {
        if (reader.TokenType != token)
        {
            throw new JsonException();
        }
    }

    /// <param name="Position">In the constructor; negative if the constructor does not take it.</param>
    private sealed record Member(PropertyInfo Property, int Position, JsonIgnoreCondition Omitted)
    {
        public bool Omits(object? value) => Omitted switch
        {
            JsonIgnoreCondition.WhenWritingNull => value is null,
            JsonIgnoreCondition.WhenWritingDefault =>
                value is null || (Property.PropertyType.IsValueType && value.Equals(Activator.CreateInstance(Property.PropertyType))),
            _ => false,
        };
    }
}
