using static Quorate.Server.Platform.Safeguards.ActionRequests;

namespace Quorate.Server.Platform.Safeguards;

/// <summary>The members of an action that describe a Kafka topic.</summary>
internal static class TopicRequests
{
    public const string RetentionMs = "retention.ms";
    public const string RetentionBytes = "retention.bytes";

    private const int MaxPartitions = 10_000;
    private const int MaxSettings = 100;
    private const int MaxSettingLength = 4096;

    /// <exception cref="InvalidArgumentException">A value is not valid.</exception>
    public static void Validate(ActionInfo action, SystemActionRequest request)
    {
        Require(request.Partitions is null or (>= 1 and <= MaxPartitions), "partitions", $"must be 1 to {MaxPartitions}");
        Require(request.ReplicationFactor is null or (>= 1 and <= short.MaxValue), "replicationFactor", $"must be 1 to {short.MaxValue}");
        Require(request.RetentionMs is null or >= -1, "retentionMs", "must not be negative, except -1 for no limit");
        Require(request.RetentionBytes is null or >= -1, "retentionBytes", "must not be negative, except -1 for no limit");
        Require(request.Settings is not { Count: > MaxSettings }, "settings", $"must have at most {MaxSettings} entries");
        Require(
            request.Settings?.All(each => each.Key != "" && IsText(each.Key) && IsText(each.Value)) != false,
            "settings", $"must have names and string values of at most {MaxSettingLength} characters, without control characters");
        Require(request.RetentionMs is null || request.Settings?.ContainsKey(RetentionMs) != true, "retentionMs", "is also given in 'settings'");
        Require(request.RetentionBytes is null || request.Settings?.ContainsKey(RetentionBytes) != true, "retentionBytes", "is also given in 'settings'");
        Require(request.Defaults is not { Count: > MaxSettings }, "defaults", $"must have at most {MaxSettings} names");
        foreach (var name in request.Defaults ?? [])
        {
            Require(name != "" && IsText(name), "defaults", "must contain names of settings");
            Require(
                request.Settings?.ContainsKey(name) != true,
                "defaults", $"has '{name}', which is also given in 'settings'");
        }

        var namesSetting = request.Settings?.Count > 0 || request.Defaults?.Count > 0;
        Require(namesSetting || !action.Reads("defaults"), "settings", "or 'defaults' must name a setting");
    }

    /// <summary>All topic settings of a request, by their names in Kafka.</summary>
    public static Dictionary<string, string> SettingsOf(SystemActionRequest request) =>
        new[] { (Name: RetentionMs, Value: request.RetentionMs), (Name: RetentionBytes, Value: request.RetentionBytes) }.Where(each => each.Value is not null)
            .Select(each => KeyValuePair.Create(each.Name, each.Value.GetValueOrDefault().ToString(CultureInfo.InvariantCulture)))
            .Concat(request.Settings?.AsEnumerable() ?? []).ToDictionary();

    private static bool IsText(string? text) => text is { Length: <= MaxSettingLength } && !text.Any(char.IsControl);
}
