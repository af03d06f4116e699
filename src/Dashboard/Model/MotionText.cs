using System.Text.Encodings.Web;

namespace Quorate.Dashboard.Model;

/// <summary>A motion's change as text. Another member wrote it, so invisible and reordering characters are shown by their code points.</summary>
internal static class MotionText
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The JSON, followed by each string that has several lines, such as a procedure's source.</summary>
    public static IEnumerable<string> Blocks(JsonElement change) => Multiline(change).Prepend(JsonSerializer.Serialize(change, Indented)).Select(Visible);

    /// <summary>The permission to propose or vote on a kind of motion. An admitted key receives a copy of everything.</summary>
    public static Permission Needs(string kind) => Permission.Manage(
        kind switch
        {
            MotionKinds.Admit or MotionKinds.Update => AccessAreas.Everything,
            MotionKinds.Write or MotionKinds.OpenLink or MotionKinds.ResumeLink or MotionKinds.CloseLink => AccessAreas.Data,
            _ => AccessAreas.Members,
        },
        name: null);

    private static IEnumerable<string> Multiline(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => Multiline(member.Value)),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(Multiline),
        JsonValueKind.String when value.GetString() is { } text && text.Contains('\n') => [text],
        _ => [],
    };

    private static string Visible(string text) => string.Join(
        '\n',
        from line in text.Replace("\r\n", "\n", StringComparison.Ordinal).Split('\n')
        let content = line.TrimStart(' ', '\t')
        select line[..^content.Length] + Format.Name(content));
}
