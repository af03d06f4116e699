using System.Buffers;
using System.Text.Json;

namespace Quorate.Server.Platform.Api;

/// <summary>
/// The JSON of responses. Stored values keep their bytes, so a client can write back what it has read.
/// </summary>
/// <remarks>Hashes and fingerprints use <see cref="ContractJson.Options"/>, whose output must never change.</remarks>
internal static class ApiJson
{
    public static readonly JsonSerializerOptions Options = ContractJson.ConfigureUnescaped(new());

    private static readonly JsonSerializerOptions Plain = new() { Encoder = Options.Encoder };

    /// <summary>Converts a value for a response, and escapes only what JSON requires.</summary>
    public static JsonElement ElementOf<T>(T value) => JsonSerializer.SerializeToElement(value, Plain);

    /// <summary>A writer uses its own encoder, not that of the serializer's options.</summary>
    public static Utf8JsonWriter WriterOn(IBufferWriter<byte> body) => new(body, new() { Encoder = Options.Encoder });
}
