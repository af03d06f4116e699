using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>
/// Python writes the literals <c>NaN</c> and <c>Infinity</c>, which JSON lacks. They are read as strings with an
/// escaped letter. Python never escapes a letter, so the original bytes can be restored.
/// </summary>
internal static partial class PythonJson
{
    private static readonly Dictionary<string, string> Quoted = new()
    {
        ["NaN"] = "\"\\u004eaN\"",
        ["Infinity"] = "\"\\u0049nfinity\"",
        ["-Infinity"] = "\"-\\u0049nfinity\"",
    };

    private static readonly Dictionary<string, string> Bare = Quoted.ToDictionary(each => each.Value, each => each.Key);

    public static JsonElement Parse(byte[]? json) => JobData.Json(Quote(json ?? []));

    public static byte[] Quote(byte[] json) => Replace(json, Quoted);

    public static byte[] BytesOf(JsonElement value) => Replace(value.AsBytes(), Bare);

    private static byte[] Replace(byte[] json, Dictionary<string, string> tokens)
    {
        if (json.AsSpan().IndexOf("aN"u8) < 0 && json.AsSpan().IndexOf("nfinity"u8) < 0)
        {
            return json;
        }

        // Latin-1 keeps every byte.
        var text = Encoding.Latin1.GetString(json);
        var replaced = StringOrLiteral().Replace(text, token => tokens.GetValueOrDefault(token.Value, token.Value));
        return Encoding.Latin1.GetBytes(replaced);
    }

    [GeneratedRegex("""NaN|-?Infinity|"(?>(?:[^"\\]+|\\.)*)"?""")]
    private static partial Regex StringOrLiteral();
}
