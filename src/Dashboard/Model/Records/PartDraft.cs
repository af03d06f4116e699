using System.Buffers.Text;
using System.Globalization;
using System.Text.Json;

namespace Quorate.Dashboard.Model.Records;

/// <summary>The key, the value or a header of a record that is being edited.</summary>
public sealed class PartDraft
{
    /// <summary>The part is null, which differs from an empty one.</summary>
    internal const string None = "none";

    /// <summary>JSON is sent as the text that was typed. The choice only adds a syntax check.</summary>
    internal string Encoding { get; set; } = None;

    internal string? Content { get; set; }

    /// <summary>The name of a header.</summary>
    internal string? Name { get; set; } = "";

    /// <summary>The schema with which the gateway encodes the JSON; null if the part is sent as it is.</summary>
    internal SchemaChoice? Schema { get; private set; }

    /// <summary>Null unless the part is a copy of one that was decoded with a schema.</summary>
    internal DecodedPart? Original { get; private init; }

    /// <summary>Whether the part is text or JSON that no schema encodes.</summary>
    internal bool IsPlain => Schema is null && Encoding is RecordEncodings.Text or RecordEncodings.Json;

    internal bool IsValid => Encoding switch
    {
        RecordEncodings.Base64 => Base64.IsValid(Sent),
        RecordEncodings.Json => new JsonText(Sent!).Error is null,
        _ => true,
    };

    internal string? Sent => Encoding == None ? null : Content ?? "";

    internal string? SentAsBase64 =>
        Encoding == RecordEncodings.Text ? Convert.ToBase64String(new RecordPart(Sent, false).Bytes()) : Sent;

    /// <param name="isOneLine">A one-line field would drop line breaks, so such a part is edited in base64.</param>
    internal static PartDraft Of(RecordPart part, bool isOneLine, string name = "") => part switch
    {
        { Content: null } => new() { Name = name },
        { Decoded: { Error: null, SchemaId: not null } decoded } => OfDecoded(part, decoded),
        { IsBinary: false } when isOneLine && part.Content.Any(char.IsControl) =>
            new() { Name = name, Encoding = RecordEncodings.Base64, Content = Convert.ToBase64String(part.Bytes()) },
        _ => new() { Name = name, Encoding = !isOneLine
            && part.Kind == "json" ? RecordEncodings.Json : part.Encoding, Content = part.Content },
    };

    /// <summary>
    /// Switches between JSON with a schema and plain content. An unedited copy switches to its bytes and back.
    /// </summary>
    internal void Use(SchemaChoice? schema)
    {
        Schema = schema;
        if (schema is not null)
        {
            Content = Content == Original?.Base64 ? Original?.Json : Content;
            Encoding = RecordEncodings.Json;
        }
        else if (Original is not null && Content == Original.Json)
        {
            Content = Original.Base64;
            Encoding = RecordEncodings.Base64;
        }
    }

    internal (JsonElement Json, string? Encoding, SchemaChoice? Schema) ToRequest()
    {
        if (Schema is null)
        {
            return (
                JsonSerializer.SerializeToElement(Sent), Encoding == RecordEncodings.Base64 ? Encoding : null, null);
        }

        if (Schema == Original?.Schema && Content == Original.Json)
        {
            return (JsonSerializer.SerializeToElement(Original.Base64), RecordEncodings.Base64, null);
        }

        return (new JsonText(Sent!).Value, null, Schema);
    }

    private static PartDraft OfDecoded(RecordPart part, DecodedData decoded)
    {
        var message = decoded.SchemaType == SchemaTypes.Protobuf ? decoded.MessageName : null;
        var schema = int.TryParse(decoded.SchemaId, CultureInfo.InvariantCulture, out var id)
            ? new SchemaChoice(Id: id, Message: message)
            : new SchemaChoice(SchemaGuid: decoded.SchemaId, Message: message);
        var json = (decoded.ExactJson ?? decoded.Json) is { } value ? KeyEditor.Write(value) : "null";
        var draft = new PartDraft
        {
            Original = new(decoded.SchemaId!, schema, json, Convert.ToBase64String(part.Bytes())),
            Content = json,
        };
        draft.Use(schema);
        return draft;
    }

    /// <param name="Base64">The stored bytes, which are sent again as long as the JSON is not edited.</param>
    internal sealed record DecodedPart(string Id, SchemaChoice Schema, string Json, string Base64);
}
