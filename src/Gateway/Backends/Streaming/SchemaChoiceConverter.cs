using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>Lets <c>id</c> take the <c>schemaId</c> that a record shows: a string with a number or a GUID.</summary>
internal sealed class SchemaChoiceConverter : JsonConverter<SchemaChoice>
{
    public override SchemaChoice? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var given = JsonNode.Parse(ref reader, new() { PropertyNameCaseInsensitive = true })!;
        try
        {
            var choice = given.AsObject();
            var id = choice["id"]?.ToString();
            if (int.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                choice["id"] = number;
            }
            else if (Guid.TryParse(id, out _) && choice["schemaGuid"] is null)
            {
                choice.Remove("id");
                choice["schemaGuid"] = id;
            }

            return choice.Deserialize<SchemaChoice>(ContractJson.Options);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            // The serializer adds the path within the request only to an exception that has none.
            throw new JsonException(message: null, error);
        }
    }

    public override void Write(Utf8JsonWriter writer, SchemaChoice value, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(writer, value, ContractJson.Options);
}
