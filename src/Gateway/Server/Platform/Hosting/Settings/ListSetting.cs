namespace Quorate.Server.Platform.Hosting.Settings;

/// <summary>A list, written as one string with separators or as an array. If both forms are set, the later configuration source wins.</summary>
/// <param name="Rule">Completes "must be" in the error for an item that <paramref name="IsValid"/> rejects.</param>
internal sealed record ListSetting(string Key, char Separator, string Meaning, string? Rule = null, Func<string, bool>? IsValid = null) : Setting(Key, Meaning)
{
    public string? Preset { get; init; }

    /// <summary>Whether the values of an object count as items.</summary>
    public bool AllowsNamedItems { get; init; }

    public override string? Default => Preset;

    public static bool IsIndex(string segment) => segment.Length > 0 && segment.All(char.IsAsciiDigit);

    public string[] Read(IConfiguration configuration, List<string>? errors = null) => Split(ValidText(configuration, errors) ?? Preset ?? "");

    public override string? Text(IConfiguration configuration)
    {
        var text = configuration[Key];
        var items = configuration.GetSection(Key).GetChildren().ToList();
        if (items.Count == 0)
        {
            return text;
        }

        var ofText = Precedence(configuration, Key);
        var ofItems = items.Max(item => Precedence(configuration, item.Path));
        if (ofText > ofItems)
        {
            return text;
        }

        // One source can have both forms, as in Key=a and Key__0=b.
        List<string?> values = [.. items.Select(item => item.Value)];
        return string.Join(Separator, ofText == ofItems ? Split(text ?? "").Except(values).Concat(values) : values);
    }

    protected override IEnumerable<string> Problems(string text) =>
        Split(text).Where(item => IsValid?.Invoke(item) is false).Select(item => $"must be {Rule}, but has '{item}'");

    protected override string? ShapeProblem(IConfigurationSection section) =>
        section.GetChildren().FirstOrDefault(item => !(AllowsNamedItems || IsIndex(item.Key)) || item.GetChildren().Any()) is { } nested
            ? $"must be a string or an array of strings, but {nested.Path} is {(IsIndex(nested.Key) ? "an array or an object" : "set")}"
            : null;

    /// <summary>The position of the last configuration source that has the key; -1 if none has it.</summary>
    private static int Precedence(IConfiguration configuration, string key) =>
        (configuration as IConfigurationRoot)?.Providers.ToList().FindLastIndex(each => each.TryGet(key, out _)) ?? 0;

    private string[] Split(string text) => text.Split(Separator, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}

/// <summary>A section whose keys are names that the user chooses. The feature that reads the section validates its entries.</summary>
internal sealed record MapSetting(string Key, string Placeholder, string Meaning) : Setting(Key, Meaning)
{
    public string Pattern => $"{Key}:<{Placeholder}>";

    protected override IEnumerable<string> Problems(string text) => [];

    protected override string? ShapeProblem(IConfigurationSection section) => null;
}
