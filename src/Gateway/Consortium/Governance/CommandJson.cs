using System.Buffers;
using System.Collections;
using System.Reflection;
using Quorate.Core.StateMachine.Definitions;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>
/// Shows a command to the people who vote on it. It writes every field, so that no part of a command can be hidden from them and a new command needs no code.
/// The command may be hostile, and the result must still be JSON that any response can contain.
/// </summary>
internal static class CommandJson
{
    private const int MaxDepth = 24;

    private static readonly JsonDocumentOptions ValueLimits = new() { MaxDepth = 32, AllowDuplicateProperties = false };

    /// <summary>The command's type and the first name in it.</summary>
    public static string SummaryOf(Command command)
    {
        command = ConditionalChange.Unwrap(command);
        var words = JsonNamingPolicy.SnakeCaseLower.ConvertName(command.GetType().Name).Replace('_', ' ');
        var name = FieldsOf(command.GetType()).Select(field => field.GetValue(command)).OfType<string>().FirstOrDefault();
        return $"{char.ToUpperInvariant(words[0])}{words[1..]} {name}".TrimEnd();
    }

    public static JsonElement Of(object command)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(bytes))
        {
            Write(writer, command);
        }

        return JsonElement.Parse(bytes.WrittenSpan);
    }

    private static void Write(Utf8JsonWriter writer, object? value)
    {
        switch (value)
        {
            case null or string or bool or int or long or short or byte or uint or ulong:
                JsonSerializer.Serialize(writer, value);
                break;
            case Enum or IFormattable:
                writer.WriteStringValue(Convert.ToString(value, CultureInfo.InvariantCulture));
                break;
            case ReadOnlyMemory<byte> bytes:
                writer.WriteRawValue(ValueOf(bytes), skipInputValidation: true);
                break;
            case var _ when writer.CurrentDepth >= MaxDepth:
                writer.WriteStringValue("(omitted: nested too deeply)");
                break;
            case IEnumerable items:
                writer.WriteStartArray();
                foreach (var item in items)
                {
                    Write(writer, item);
                }

                writer.WriteEndArray();
                break;
            default:
                writer.WriteStartObject();
                writer.WriteString("$type", value.GetType().Name);
                foreach (var field in FieldsOf(value.GetType()))
                {
                    // A property's field is named <Name>k__BackingField.
                    writer.WritePropertyName(JsonNamingPolicy.CamelCase.ConvertName(field.Name.TrimStart('<', '_').Split('>')[0]));
                    Write(writer, field.GetValue(value));
                }

                writer.WriteEndObject();
                break;
        }
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) => type is null ? [] : FieldsOf(type.BaseType)
        .Concat(type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly));

    /// <returns>The bytes if they are unambiguous JSON, and otherwise an object with their Base64.</returns>
    private static byte[] ValueOf(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return bytes.IsEmpty ? "null"u8.ToArray() : JsonSerializer.SerializeToUtf8Bytes(JsonElement.Parse(bytes.Span, ValueLimits));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, byte[]> { ["$base64"] = bytes.ToArray() });
        }
    }
}
