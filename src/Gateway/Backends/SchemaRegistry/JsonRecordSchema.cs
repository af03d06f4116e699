using System.Runtime.InteropServices;

namespace Quorate.Gateway.SchemaRegistry;

/// <summary>
/// A JSON Schema. Its records are JSON text, which is shown and produced as written, and is not validated.
/// </summary>
internal sealed class JsonRecordSchema(string text) : IRecordSchema
{
    private const int MaxSchemaDepth = 256;

    private readonly string? _title = Parse(text) is { ValueKind: JsonValueKind.Object } root && root.TryGetProperty("title", out var title)
        && title.ValueKind == JsonValueKind.String ? title.GetString() : null;

    public static JsonElement Parse(string schema) =>
        JsonElement.Parse(schema, new() { MaxDepth = MaxSchemaDepth, CommentHandling = JsonCommentHandling.Skip });

    public (string? Name, Action<ReadOnlyMemory<byte>, BoundedJson> Write) Select(WireReader framing) =>
        (_title, (data, json) => JsonElement.Parse(WireReader.TextOf(data), new() { MaxDepth = BoundedJson.MaxDepth }).WriteTo(json.Writer));

    public (byte[] Framing, byte[] Data) Encode(JsonElement value, string? message, ValueWalk walk)
    {
        var data = JsonMarshal.GetRawUtf8Value(value).ToArray();
        walk.Step(data.Length);
        return ([], data);
    }

    public void WriteExample(string? message, BoundedJson json)
    {
        var root = Parse(text);
        new JsonSchemaExample(root, json).Write(root, depth: 0);
    }
}
