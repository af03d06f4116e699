using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The schema languages of a Schema Registry.</summary>
public static class SchemaTypes
{
    public const string Avro = "avro";
    public const string Protobuf = "protobuf";
    public const string Json = "json";
}

/// <summary>A key or value that refers to a schema in the system's Schema Registry, or whose type the caller has chosen.</summary>
/// <param name="Json">The data as JSON; null if there is an error. An integer beyond 53 bits is a string, except with a JSON Schema.</param>
/// <param name="Error">Why the bytes could not be decoded; null if they were.</param>
/// <param name="SchemaType">One of <see cref="SchemaTypes"/>; null if the schema is not available.</param>
/// <param name="SchemaId">The schema's number or GUID in the registry; null if the record has no valid id.</param>
/// <param name="MessageName">The full name of the Avro record or Protobuf message, or the title of the JSON Schema; null if there is none.</param>
public sealed record DecodedData(JsonElement? Json, string? Error, string? SchemaType, string? SchemaId, string? MessageName)
{
    /// <summary>
    /// The value to produce again, if <c>json</c> would lose something. It names the branches of similar Avro union
    /// members, and contains the bytes of unknown Protobuf fields. Absent if <c>json</c> is enough.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonElement? ExactJson { get; init; }

    /// <summary>The <c>keyType</c> or <c>valueType</c> of the request; absent if a schema applies.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Type { get; init; }

    /// <summary>The strings in <see cref="Json"/> that stand for decimals. The gateway's filters compare them as numbers.</summary>
    internal IReadOnlySet<string>? Decimals { get; init; }
}
