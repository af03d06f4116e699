using System.Globalization;

namespace Quorate.Dashboard.Model;

internal static class TopicSettings
{
    public const string RetentionMs = "retention.ms";
    public const string RetentionBytes = "retention.bytes";

    /// <summary>A duration or a size with its unit; null for other settings.</summary>
    public static string? Meaning(SystemTopicSetting? setting, Text text) =>
        !long.TryParse(setting?.Value, CultureInfo.InvariantCulture, out var number) ? null
        : number == long.MaxValue || (number < 0 && setting!.Name is (RetentionMs or RetentionBytes)) ? text["Topic.NoLimit"]
        : number < 0 ? null
        : setting!.Name.EndsWith(".ms", StringComparison.Ordinal) ? text.Milliseconds(number)
        : setting.Name.EndsWith(".bytes", StringComparison.Ordinal) ? Format.Bytes(number)
        : null;

    public static string Meaning(this SystemTopic topic, string name, Text text) =>
        Meaning(topic.Settings?.FirstOrDefault(setting => setting.Name == name), text) ?? Format.Unknown;

    /// <summary>Reads one <c>name=value</c> from each line.</summary>
    /// <returns>Null if a line has no name, or repeats one.</returns>
    public static Dictionary<string, string>? Parse(string? lines)
    {
        var settings = new Dictionary<string, string>();
        return (lines ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .All(line => line.Split('=', 2, StringSplitOptions.TrimEntries) is [[_, ..] name, var value] && settings.TryAdd(name, value)) ? settings : null;
    }
}
