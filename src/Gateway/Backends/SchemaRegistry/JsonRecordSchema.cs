using System.Runtime.InteropServices;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>
/// A JSON Schema. Its records are JSON text, which is shown and produced as written.
/// </summary>
internal sealed class JsonRecordSchema(string text, params List<SchemaSource> references) : IRecordSchema
{
    public static readonly JsonDocumentOptions Syntax =
        new() { MaxDepth = 256, CommentHandling = JsonCommentHandling.Skip };

    /// <summary>How long one request can spend on decoding and validating the records that it writes.</summary>
    public static readonly TimeSpan MaxCheckTime = TimeSpan.FromSeconds(5);

    private readonly Lazy<JsonSchemaValidator> _validator = new(() => new([new("", text), .. references]));

    private readonly string? _title = Parse(text) is { ValueKind: JsonValueKind.Object } root && root.TryGetProperty("title", out var title)
        && title.ValueKind == JsonValueKind.String ? title.GetString() : null;

    public string? Name => _title;

    public static JsonElement Parse(string schema) => JsonElement.Parse(schema, Syntax);

    public RecordFault? Validate(JsonElement value, TimeSpan limit) => _validator.Value.Validate(value, limit);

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
