using System.Buffers;
using System.Globalization;
using System.Text.Json;

namespace Quorate.Gateway.Http;

/// <summary>Finds the member that is given twice in a JSON text of which it is known that something is wrong.</summary>
internal static class RepeatedMember
{
    /// <returns>Where it stands, as in <c>operations[3].key</c>; null when the text ends, or is no JSON any more, before there is any.</returns>
    public static string? Find(in ReadOnlySequence<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        try
        {
            return reader.Read() ? In(ref reader, "") : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Reads the value that the reader stands on to its end. The reader bounds how deep it may be nested.</summary>
    private static string? In(ref Utf8JsonReader reader, string at)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        var isObject = reader.TokenType == JsonTokenType.StartObject;
        if (!isObject && reader.TokenType != JsonTokenType.StartArray)
        {
            return null;
        }

        for (var i = 0; reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray); i++)
        {
            var place = string.Create(CultureInfo.InvariantCulture, $"{at}[{i}]");
            if (isObject)
            {
                var name = reader.GetString()!;
                place = at.Length == 0 ? name : $"{at}.{name}";
                if (!names.Add(name))
                {
                    return place;
                }

                reader.Read();
            }

            if (In(ref reader, place) is { } found)
            {
                return found;
            }
        }

        return null;
    }
}
