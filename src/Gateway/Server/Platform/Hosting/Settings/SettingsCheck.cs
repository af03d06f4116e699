namespace Quorate.Server.Platform.Hosting.Settings;

/// <summary>Validates each setting by itself, before anything reads it. Rules that involve several settings are with the options that they build.</summary>
internal static class SettingsCheck
{
    private static readonly string[] PathSuffixes = ["Directory", "File", "Tls"];

    /// <summary>For a process whose whole configuration is ours: a gateway or a read replica.</summary>
    /// <exception cref="StartupException">A value is invalid, or a key is unknown; lists every error.</exception>
    public static void Process(IConfiguration configuration)
    {
        List<string> errors = [.. UnknownKeys.Errors(configuration)];
        Values(configuration, errors);
        Framework(configuration, errors);
        if (errors.Count > 0)
        {
            throw new StartupException(errors);
        }
    }

    /// <param name="errors">Receives a line for each problem, beginning with the key.</param>
    public static void Values(IConfiguration configuration, List<string> errors)
    {
        var files = Secrets.Keys.Select(Secrets.FileOf).Select(key => new TextSetting(key, null, ""));
        foreach (var setting in GatewaySettings.All.Concat(files))
        {
            setting.Check(configuration, errors);
        }

        // In JSON, "C:\temp" is valid, but has a tab.
        errors.AddRange(
            from key in GatewaySettings.Keys
            where IsPath(key) && configuration[key]?.AsSpan().ContainsAny("\t\b\f\n\r") is true
            select $@"{key} contains a control character. In JSON, write each \ of a path as \\ or /.");

        // An array arrives as the names 0, 1 and so on.
        errors.AddRange(
            from map in GatewaySettings.All.OfType<MapSetting>()
            where SettingOrigin.Of(configuration, $"{map.Key}:0").Source == SettingSources.File
            select $"{map.Key} must be an object with a member for each {map.Placeholder}, not an array.");

        // An unset shell variable must not select the default directory.
        if (GatewaySettings.DataDirectory.Text(configuration) is { } directory && (string.IsNullOrWhiteSpace(directory) || directory.Contains('\0')))
        {
            errors.Add($"{GatewaySettings.DataDirectory.Key} must not be empty.");
        }
    }

    /// <summary>Values for which ASP.NET Core throws an exception that does not name the key.</summary>
    private static void Framework(IConfiguration configuration, List<string> errors)
    {
        errors.AddRange(
            from pair in configuration.GetSection("Logging").AsEnumerable()
            where pair.Key.Contains(":LogLevel:", StringComparison.OrdinalIgnoreCase)
            where !string.IsNullOrEmpty(pair.Value) && !Enum.TryParse<LogLevel>(pair.Value, ignoreCase: true, out _)
            select $"{pair.Key} must be one of {string.Join(", ", Enum.GetNames<LogLevel>())}, but is '{pair.Value}'.");
        errors.AddRange(
            from endpoint in configuration.GetSection(Listeners.EndpointsKey).GetChildren()
            where !IsBindingAddress(endpoint["Url"])
            select $"{endpoint.Path}:Url must be http:// or https:// with a host and an optional port, but is '{endpoint["Url"]}'.");
        errors.AddRange(
            from setting in (ListSetting[])[GatewaySettings.Urls, GatewaySettings.Http2Urls]
            from url in setting.Read(configuration, [])
            where BindingAddress.Parse(url) is { Port: 0 } address && address.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            select $"{setting.Key} has '{url}', but port 0 needs an IP address such as 127.0.0.1.");
    }

    private static bool IsPath(string key) =>
        PathSuffixes.Any(suffix => key.EndsWith(suffix, StringComparison.Ordinal));

    private static bool IsBindingAddress(string? url)
    {
        try
        {
            return BindingAddress.Parse(url ?? "") is { Port: <= ushort.MaxValue } address && address.Scheme.ToLowerInvariant() is "http" or "https";
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
