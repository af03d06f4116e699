using System.Buffers;
using System.Globalization;
using System.Text.Json;

namespace Quorate.Server.Platform.Http;

/// <summary>Finds the member that is given twice in a JSON text of which it is known that something is wrong.</summary>
internal static class RepeatedMember
{
    /// <returns>Where it stands, as in <c>operations[3].key</c>; null when the text ends, or is no JSON any more, before there is any.</returns>
    public static string? Find(in ReadOnlySequence<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        try
        {
            var path = reader.Read() ? In(ref reader) : null;
            return path is ['.', .. var member] ? member : path;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Reads the value that the reader stands on to its end. The reader bounds how deep it may be nested.</summary>
    /// <returns>The path below that value. It is built on the way out, because a path for every item would take quadratic memory.</returns>
    private static string? In(ref Utf8JsonReader reader)
    {
        var isObject = reader.TokenType == JsonTokenType.StartObject;
        if (!isObject && reader.TokenType != JsonTokenType.StartArray)
        {
            return null;
        }

        var names = new HashSet<string>(StringComparer.Ordinal);
        for (var i = 0; reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray); i++)
        {
            var name = isObject ? reader.GetString()! : null;
            if (name is not null)
            {
                if (!names.Add(name))
                {
                    return $".{name}";
                }

                reader.Read();
            }

            if (In(ref reader) is { } below)
            {
                return name is null ? string.Create(CultureInfo.InvariantCulture, $"[{i}]{below}") : $".{name}{below}";
            }
        }

        return null;
    }
}
