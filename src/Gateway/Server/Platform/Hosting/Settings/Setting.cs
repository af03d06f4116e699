namespace Quorate.Server.Platform.Hosting.Settings;

/// <summary>
/// Declares one configuration key: how its value is parsed and validated, and how it is documented. <see cref="GatewaySettings"/> has them all.
/// </summary>
/// <remarks>An empty value counts as not set. A read adds the problem with an invalid value to <c>errors</c> and returns the default.</remarks>
/// <param name="Meaning">Markdown for the reference. <c>--help</c> shows it as plain text.</param>
internal abstract record Setting(string Key, string Meaning)
{
    /// <summary>Null if there is no default, or if it depends on other settings.</summary>
    public virtual string? Default => null;

    /// <summary>Replaces <see cref="Default"/> in the reference.</summary>
    public string? DefaultNote { get; init; }

    /// <summary>The short option of the command line.</summary>
    public string? Option { get; init; }

    /// <summary>The value is never shown, and can come from the file that the key with the suffix <c>File</c> names.</summary>
    public bool IsSecret { get; init; }

    /// <summary>Only a read replica uses it.</summary>
    public bool IsForReplica { get; init; }

    public bool IsSet(IConfiguration configuration) => !string.IsNullOrEmpty(Text(configuration));

    /// <summary>The value as it was written.</summary>
    public virtual string? Text(IConfiguration configuration) => configuration[Key];

    /// <summary>The value as the settings page shows it.</summary>
    public virtual string? Display(IConfiguration configuration) => Text(configuration);

    /// <summary>Validates the value and its shape.</summary>
    public void Check(IConfiguration configuration, List<string> errors)
    {
        if (ShapeProblem(configuration.GetSection(Key)) is { } problem)
        {
            errors.Add($"{Key} {problem}.");
            return;
        }

        ValidText(configuration, errors);
    }

    /// <returns>The rest of a sentence that begins with the key, for each problem.</returns>
    protected abstract IEnumerable<string> Problems(string text);

    protected virtual string? ShapeProblem(IConfigurationSection section) =>
        section.GetChildren().FirstOrDefault(child => !RemovedSettings.Replacements.ContainsKey(child.Path)) is { } nested
            ? $"must be a single value, not an array or an object, but {nested.Path} is set"
            : null;

    /// <returns>Null if the value is not set or is invalid.</returns>
    /// <exception cref="StartupException">The value is invalid, and <paramref name="errors"/> is null.</exception>
    protected string? ValidText(IConfiguration configuration, List<string>? errors)
    {
        var text = Text(configuration);
        if (string.IsNullOrEmpty(text))
        {
            return null;
        }

        List<string> problems = [.. Problems(text).Select(problem => $"{Key} {problem.ReplaceLineEndings(" ")}.")];
        if (problems.Count == 0)
        {
            return text;
        }

        (errors ?? throw new StartupException(problems)).AddRange(problems);
        return null;
    }
}

/// <param name="Rule">Completes "must be" in the error for a value that <paramref name="IsValid"/> rejects.</param>
internal sealed record TextSetting(string Key, string? Preset, string Meaning, string? Rule = null, Func<string, bool>? IsValid = null) : Setting(Key, Meaning)
{
    public override string? Default => Preset;

    /// <returns>Empty if there is neither a value nor a default.</returns>
    public string Read(IConfiguration configuration, List<string>? errors = null) => ValidText(configuration, errors) ?? Preset ?? "";

    protected override IEnumerable<string> Problems(string text) => IsValid?.Invoke(text) is false ? [$"must be {Rule}, but is '{text}'"] : [];
}

internal sealed record FlagSetting(string Key, bool? Preset, string Meaning) : Setting(Key, Meaning)
{
    public override string? Default => Preset is { } preset ? (preset ? "true" : "false") : null;

    public bool? Find(IConfiguration configuration, List<string>? errors = null) =>
        ValidText(configuration, errors) is { } text ? bool.Parse(text) : Preset;

    public bool Read(IConfiguration configuration, List<string>? errors = null) => Find(configuration, errors) is true;

    protected override IEnumerable<string> Problems(string text) => bool.TryParse(text, out _) ? [] : [$"must be true or false, but is '{text}'"];
}

/// <summary>A fraction above 0 and at most 1.</summary>
internal sealed record ShareSetting(string Key, double Preset, string Meaning) : Setting(Key, Meaning)
{
    public override string Default => Preset.ToString(CultureInfo.InvariantCulture);

    public double Read(IConfiguration configuration, List<string>? errors = null) =>
        Parse(ValidText(configuration, errors)) ?? Preset;

    protected override IEnumerable<string> Problems(string text) => Parse(text) is null ? [$"must be a number above 0 and at most 1, but is '{text}'"] : [];

    private static double? Parse(string? text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var share) && !text.Contains(',') && share is > 0 and <= 1 ? share : null;
}
