using System.Text;

namespace Quorate.Dashboard.Model;

/// <summary>What stands where a JSON value is to be typed.</summary>
public sealed class JsonText
{
    private static readonly JsonElement Ellipsis = JsonElement.Parse("\"…\"");

    public JsonText(string text)
    {
        Text = text;
        try
        {
            Value = JsonElement.Parse(text);
        }
        catch (JsonException exception)
        {
            (Value, Error) = (Ellipsis, PositionOf(exception, text));
        }
    }

    public string Text { get; }

    /// <summary>Identifies this text without keeping it in memory.</summary>
    internal object Id { get; } = new();

    /// <summary>The <see cref="Id"/> of the text that the browser displayed when this one was typed; null if it was not typed.</summary>
    internal object? TypedOver { get; init; }

    /// <summary>For commands that are shown it is an ellipsis while there is an <see cref="Error"/>.</summary>
    public JsonElement Value { get; }

    /// <summary>Where the text is not JSON, as line and column; null when it is.</summary>
    public string? Error { get; }

    /// <summary>The parser counts bytes of UTF-8, and an editor counts characters.</summary>
    private static string PositionOf(JsonException error, string text)
    {
        var line = Encoding.UTF8.GetBytes(text.Split('\n').ElementAtOrDefault((int)(error.LineNumber ?? 0)) ?? "");
        return $"{error.LineNumber + 1}:{Encoding.UTF8.GetCharCount(line, 0, (int)Math.Min(error.BytePositionInLine ?? 0, line.Length)) + 1}";
    }
}
