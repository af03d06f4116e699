using System.Runtime.InteropServices;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>Small JSON values that the replicated state passes on without reading them. No bytes stand for null.</summary>
internal static class Payloads
{
    public const int MaxBytes = 65_536;

    /// <exception cref="InvalidArgumentException">It is too large, or no JSON that can be given back.</exception>
    public static ReadOnlyMemory<byte> Require(string field, JsonElement? value)
    {
        var bytes = value is { } json ? JsonBody.Checked(JsonMarshal.GetRawUtf8Value(json), field) : [];
        return bytes.Length <= MaxBytes
            ? bytes
            : throw new InvalidArgumentException(
                field, $"'{field}' must have at most {MaxBytes} bytes, but has {bytes.Length}. Store it as a blob, and pass its id.");
    }

    public static JsonElement? ViewOf(ReadOnlyMemory<byte>? bytes) => bytes is { IsEmpty: false } json ? JsonElement.Parse(json.Span) : null;
}
