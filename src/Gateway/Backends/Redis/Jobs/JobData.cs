using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>Reads values that other programs wrote. A malformed value is null, and never an exception.</summary>
internal static class JobData
{
    public const int MaxInflated = 64 << 20;

    private static readonly JsonDocumentOptions Nested = new() { MaxDepth = 256 };

    /// <returns>An undefined element if the value is not JSON.</returns>
    public static JsonElement Json(byte[]? value)
    {
        try
        {
            return value is null or [] ? default : JsonElement.Parse(value, Nested);
        }
        catch (JsonException)
        {
            return default;
        }
    }

    public static JsonElement Json(string? value) => Json(value is null ? null : Encoding.UTF8.GetBytes(value));

    public static JsonElement Member(this JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out var member) ? member : default;

    /// <summary>The members of an object that are not null, without the named ones.</summary>
    public static Dictionary<string, JsonElement> MembersExcept(this JsonElement value, params string[] names)
    {
        var members = new Dictionary<string, JsonElement>();
        try
        {
            foreach (var member in value.EnumerateObject().Where(member => member.Value.ValueKind != JsonValueKind.Null))
            {
                if (!names.Contains(member.Name))
                {
                    members[member.Name] = ApiJson.ElementOf(member.Value);
                }
            }
        }
        catch (Exception error) when (error is InvalidOperationException or JsonException)
        {
            // The value is no object, or has half of a surrogate pair, which cannot be written again.
        }

        return members;
    }

    public static JsonElement[] Elements(this JsonElement value) => value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray()] : [];

    /// <summary>The content of a string, or the JSON of any other value but null.</summary>
    public static string? AsText(this JsonElement value)
    {
        try
        {
            return value.ValueKind switch
            {
                JsonValueKind.Undefined or JsonValueKind.Null => null,
                JsonValueKind.String => value.GetString(),
                _ => Encoding.UTF8.GetString(value.AsBytes()),
            };
        }
        catch (InvalidOperationException)
        {
            // The string has invalid UTF-8, or half of a surrogate pair.
            return Encoding.UTF8.GetString(value.AsBytes()).Trim('"');
        }
    }

    public static byte[] AsBytes(this JsonElement value) =>
        value.ValueKind == JsonValueKind.Undefined ? [] : JsonMarshal.GetRawUtf8Value(value).ToArray();

    /// <summary>An object with one member set to this JSON. All other bytes stay as they are.</summary>
    public static byte[] With(this JsonElement value, string name, byte[] json)
    {
        var text = JsonMarshal.GetRawUtf8Value(value);
        if (value.TryGetProperty(name, out var member))
        {
            // Both spans are parts of the parsed document.
            var old = JsonMarshal.GetRawUtf8Value(member);
            text.Overlaps(old, out var start);
            return [.. text[..start], .. json, .. text[(start + old.Length)..]];
        }

        var separator = value.GetPropertyCount() == 0 ? ""u8 : ","u8;
        var quoted = JsonSerializer.SerializeToUtf8Bytes(name);
        return [(byte)'{', .. quoted, (byte)':', .. json, .. separator, .. text[1..]];
    }

    public static string? TextOf(this JsonElement value, string name) => value.Member(name).AsText();

    public static double? NumberOf(this JsonElement value, string name) => NumberOf(value.TextOf(name));

    public static double? NumberOf(string? text) => text switch
    {
        "inf" => double.PositiveInfinity,
        "-inf" => double.NegativeInfinity,
        _ => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && !double.IsNaN(number) ? number : null,
    };

    /// <summary>Reads a Unix time. Values from 10^11 are milliseconds, and smaller ones are seconds.</summary>
    public static DateTimeOffset? TimeOf(double? unix) =>
        unix is > 0 and < 2.5e14 ? DateTimeOffset.FromUnixTimeMilliseconds((long)(unix.Value < 1e11 ? unix.Value * 1000 : unix.Value)) : null;

    /// <summary>Reads a Unix time or an ISO 8601 time. The default zone is UTC.</summary>
    public static DateTimeOffset? TimeOf(string? text) => NumberOf(text) is { } unix ? TimeOf(unix)
        : DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time.ToUniversalTime()
        : null;

    public static string? Cut(string? text, int length) =>
        text is null || text.Length <= length ? text : text[..(char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)];

    public static byte[]? FromBase64(string? text)
    {
        var bytes = new byte[text?.Length ?? 0];
        return text is not null && Convert.TryFromBase64String(text, bytes, out var length) ? bytes[..length] : null;
    }

    public static byte[]? Inflate(byte[]? compressed) =>
        Decompress(new ZLibStream(new MemoryStream(compressed ?? []), CompressionMode.Decompress));

    /// <summary>Reads up to <see cref="MaxInflated"/> bytes, and disposes the stream.</summary>
    public static byte[]? Decompress(Stream decompressor)
    {
        try
        {
            using var source = decompressor;
            using var result = new MemoryStream();
            var buffer = new byte[4096];
            while (result.Length < MaxInflated && source.Read(buffer) is > 0 and var read)
            {
                result.Write(buffer, 0, read);
            }

            return result.Length == 0 ? null : result.ToArray();
        }
        catch (Exception error) when (error is InvalidDataException or IOException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <returns>Null if the key has another prefix.</returns>
    public static string? After(string key, string prefix) => key.StartsWith(prefix, StringComparison.Ordinal) ? key[prefix.Length..] : null;

    public static string[] Strings(RedisResult reply) => [.. RedisServers.Items(reply).Select(each => $"{each}")];
}
