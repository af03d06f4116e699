using Quorate.Node.Storage;

namespace Quorate.Gateway.Hosting;

/// <summary>
/// Checks <c>appsettings.json</c> before the framework loads it. The framework accepts byte order marks, UTF-16, comments and trailing commas. However, it
/// replaces bytes that it cannot decode, drops empty arrays and objects, and reports a syntax error with a stack trace.
/// </summary>
internal static class SettingsFile
{
    public const string Name = "appsettings.json";

    private static readonly JsonDocumentOptions Syntax = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>Does nothing if there is no such file.</summary>
    /// <exception cref="StartupException">Each line names the file, and the position or the key.</exception>
    public static void Check(string path)
    {
        var (text, errors) = ("", new List<string>());
        try
        {
            // A container runtime creates a directory when the file to mount does not exist.
            text = Directory.Exists(path) ? throw new IOException("This is a directory, not a file.") : File.Exists(path) ? SavedText.Read(path) : "{}";
            using var document = JsonDocument.Parse(
                string.IsNullOrWhiteSpace(text) ? throw new FormatException("The file is empty. Write {} in it, or delete it.") : text, Syntax);
            if (document.RootElement.ValueKind != JsonValueKind.Object)
            {
                throw new FormatException("The settings must be a JSON object, in { and }.");
            }

            Visit(document.RootElement, "", new HashSet<string>(StringComparer.OrdinalIgnoreCase), errors);
        }
        catch (JsonException error)
        {
            errors.Add(Describe(error, text));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException or InvalidOperationException)
        {
            errors.Add(error.Message);
        }

        if (errors.Count > 0)
        {
            throw new StartupException(errors.Select(error => $"{path}: {error}"));
        }
    }

    private static void Visit(JsonElement element, string key, HashSet<string> seen, List<string> errors)
    {
        List<(string Name, JsonElement Value)>? children = element.ValueKind switch
        {
            JsonValueKind.Object => [.. element.EnumerateObject().Select(member => (member.Name, member.Value))],
            JsonValueKind.Array => [.. element.EnumerateArray().Select((item, index) => (index.ToString(CultureInfo.InvariantCulture), item))],
            _ => null,
        };
        var setting = GatewaySettings.Find(key);
        if (children is null or [] && !seen.Add(key))
        {
            errors.Add($"{key} is set twice.");
        }
        else if (children is null && element.ToString().Any(letter => letter is '\t' or '\b' or '\f' or '\n' or '\r') && IsPath(key))
        {
            errors.Add($@"{key} contains a control character. In JSON, write each \ of a path as \\ or /.");
        }
        else if (setting is MapSetting map && element.ValueKind == JsonValueKind.Array && children is not [])
        {
            errors.Add($"{key} must be an object with a member for each {map.Placeholder}, not an array.");
        }
        else if (children is [] && setting is not (null or ListSetting or MapSetting) && setting != GatewaySettings.RegionTls)
        {
            errors.Add($"{key} must be a single value, not an array or an object.");
        }

        children?.ForEach(child => Visit(child.Value, key.Length == 0 ? child.Name : $"{key}:{child.Name}", seen, errors));
    }

    private static bool IsPath(string key) =>
        GatewaySettings.Keys.Contains(key, StringComparer.OrdinalIgnoreCase)
        && ((string[])["Directory", "File", "Tls"]).Any(suffix => key.EndsWith(suffix, StringComparison.OrdinalIgnoreCase));

    /// <summary>The parser counts lines and bytes from 0, and its own message can quote the rest of the file, secrets included.</summary>
    private static string Describe(JsonException error, string text)
    {
        var (lines, number) = (text.Split('\n'), (int)(error.LineNumber ?? 0));
        var line = System.Text.Encoding.UTF8.GetBytes(lines.ElementAtOrDefault(number) ?? "");
        var offset = (int)Math.Min(error.BytePositionInLine ?? 0, line.Length);
        var (before, after) = (System.Text.Encoding.UTF8.GetString(line, 0, offset), System.Text.Encoding.UTF8.GetString(line.AsSpan(offset)));
        var cause = after switch
        {
            _ when before.EndsWith('\\') => @"Write each \ in a string as \\.",
            ['\'' or '“' or '”' or '„' or '‘' or '’', ..] => "Use straight double quotes.",
            ['#', ..] => "Begin a comment with //.",
            ['\u00A0' or '\uFEFF' or '\u200B', ..] => "Remove the invisible character.",
            _ when string.IsNullOrWhiteSpace(after + string.Concat(lines.Skip(number + 1))) => "The file ends before its closing }.",
            _ when error.Message.Contains("after a value", StringComparison.Ordinal) => "A comma is missing before this position.",
            _ => "Check the quotes, colons, commas and brackets.",
        };
        return $"Line {number + 1}, column {before.Length + 1} is not valid JSON. {cause}";
    }
}
