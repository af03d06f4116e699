using Microsoft.Extensions.Configuration.EnvironmentVariables;

namespace Quorate.Gateway.Hosting;

/// <param name="Suggestion">The setting that was probably meant.</param>
/// <param name="StopsStart">Ignoring the key could leave a protection off.</param>
internal sealed record UnknownKey(string Key, string? Suggestion, bool StopsStart, SettingOrigin Origin)
{
    /// <summary>Never contains the value, which may be a secret.</summary>
    public string Message =>
        $"{Key}{(Origin.Place is { } place ? $" (from {place})" : "")} is not a setting. "
        + (Suggestion is null ? "See --help." : $"Did you mean {Suggestion}?");
}

/// <summary>Finds keys that nothing reads, in our sections and in sections whose names resemble ours.</summary>
/// <remarks>The configuration also holds the whole environment and the framework's sections, so any other key is left alone.</remarks>
internal static partial class UnknownKeys
{
    private const string Product = "quorate";

    private static readonly string[] Guarded = ["Auth", "Approvals", "FaultInjection"];
    private static readonly string[][] Paths = [.. GatewaySettings.Keys.Where(key => key.Contains(':')).Select(key => key.Split(':'))];
    private static readonly string[] Sections = [.. Paths.Select(path => path[0]).Distinct()];
    private static readonly Dictionary<string, string> ByLetters = GatewaySettings.Keys.ToDictionary(Letters);

    /// <summary>What other products call the same thing.</summary>
    private static readonly Dictionary<string, string> Synonyms = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Disabled"] = "Enabled",
        ["Disable"] = "Enabled",
        ["Active"] = "Enabled",
        ["Approvers"] = "Voters",
        ["Actions"] = "Operations",
        ["Ops"] = "Operations",
        ["Issuer"] = "Authority",
        ["Roles"] = "Groups",
        ["OpenId"] = "Oidc",
    };

    public static IReadOnlyList<UnknownKey> Find(IConfiguration configuration) =>
    [
        .. configuration.GetChildren().Where(top => MayBeOurs(configuration, top)).SelectMany(top => top.AsEnumerable())
            .Where(pair => !string.IsNullOrEmpty(pair.Value) && !IsKnown(pair.Key) && !IsComment(pair.Key))
            .Select(pair => string.Join(':', pair.Key.Split(':').TakeWhile((part, index) => index == 0 || !ListSetting.IsIndex(part))))
            .Distinct(StringComparer.OrdinalIgnoreCase).Order(StringComparer.OrdinalIgnoreCase)
            .Select(key => Examine(configuration, key)).OfType<UnknownKey>(),
    ];

    public static void Warn(IConfiguration configuration, ILogger logger)
    {
        foreach (var key in Find(configuration))
        {
            Ignored(logger, key.Message);
        }
    }

    /// <summary>Skips most environment variables without the cost of a comparison.</summary>
    private static bool MayBeOurs(IConfiguration configuration, IConfigurationSection top) =>
        Sections.Contains(top.Key, StringComparer.OrdinalIgnoreCase) || Exact(top.Key) is not null
        || ((top.Value is null || !IsVariable(configuration, top.Key)) && !IsHostVariable(top.Key));

    private static UnknownKey? Examine(IConfiguration configuration, string key)
    {
        var parts = key.Contains(':') ? key.Split(':') : key.Split(["__", "."], StringSplitOptions.RemoveEmptyEntries);
        var suggestion = Exact(key);
        var stops = suggestion is not null;
        if (suggestion is null)
        {
            if (parts.Length == 0 || IsBareVariable(configuration, key) || NameSimilarity.Closest(parts[0], Sections) is not { } section)
            {
                return null;
            }

            var isOurs = section.Equals(parts[0], StringComparison.OrdinalIgnoreCase);
            suggestion = ByPath(parts) ?? (isOurs ? ByLastPart(section, parts[^1]) : null);
            if (suggestion is null && parts[0].Equals("Authentication", StringComparison.OrdinalIgnoreCase))
            {
                // ASP.NET Core reads this section.
                return null;
            }

            stops = Guarded.Contains(section) || section == "Laboratory";
        }

        suggestion = GatewaySettings.All.FirstOrDefault(setting => setting.Alias is not null && setting.Alias == suggestion)?.Key ?? suggestion;
        var origin = SettingOrigin.Of(configuration, key);
        var isGuarded = stops && suggestion is not null && Guarded.Contains(suggestion.Split(':')[0]);
        return new(key, suggestion, isGuarded && (origin.Source != SettingSources.Environment || IsOurVariable(key, suggestion!)), origin);
    }

    /// <summary>
    /// Programs share an environment, so <c>AUTH_MODE</c> can belong to any of them. Many .NET programs also have a section <c>Auth</c>: there, only a
    /// misspelling of a whole key is ours, and <c>Auth__ClientId</c> is not.
    /// </summary>
    private static bool IsOurVariable(string key, string meant) =>
        key.StartsWith(Product, StringComparison.OrdinalIgnoreCase) || (key.Contains(':') && (!meant.StartsWith("Auth:", StringComparison.Ordinal)
            || NameSimilarity.Closest(key, [meant]) is not null));

    /// <summary>A real key with other separators, or nested under the product's name or one of our sections.</summary>
    private static string? Exact(string key)
    {
        var letters = Letters(key);
        return ByLetters.GetValueOrDefault(letters)
            ?? (letters.StartsWith(Product, StringComparison.Ordinal) ? ByLetters.GetValueOrDefault(letters[Product.Length..]) : null)
            ?? (key.Split(':', 2) is [var outer, var inner] && inner.Contains(':') && Sections.Contains(outer, StringComparer.OrdinalIgnoreCase)
                ? ByLetters.GetValueOrDefault(Letters(inner))
                : null);
    }

    /// <summary>Corrects the key part by part. For a value that was given to a whole section, it returns the section's first key.</summary>
    private static string? ByPath(string[] parts)
    {
        var paths = Paths;
        for (var depth = 0; depth < parts.Length && Array.FindAll(paths, path => path.Length > depth) is [var first, ..] level; depth++)
        {
            if (first[depth].StartsWith('<'))
            {
                return string.Join(':', first[..depth].Concat(parts[depth..]));
            }

            string[] names = [.. level.Select(path => path[depth]).Distinct()];
            var name = NameSimilarity.Closest(parts[depth], names) ?? Synonyms.GetValueOrDefault(parts[depth]);
            paths = Array.FindAll(level, path => path[depth] == name);
        }

        return paths is [var found, ..] ? string.Join(':', found) : null;
    }

    /// <summary>A key at the wrong depth of its section, or the only key of that name in another section.</summary>
    private static string? ByLastPart(string section, string last)
    {
        var own = Array.FindAll(Paths, path => path[0] == section && !path[^1].StartsWith('<'));
        var name = NameSimilarity.Closest(last, own.Select(path => path[^1]));
        var found = Array.Find(own, path => path[^1] == name)
            ?? (Array.FindAll(Paths, path => Letters(path[^1]) == Letters(last) && !path[^1].StartsWith('<')) is [var only] ? only : null);
        return found is null ? null : string.Join(':', found);
    }

    /// <summary>A key below a setting counts as known, because the setting validates its own shape.</summary>
    private static bool IsKnown(string key) =>
        GatewaySettings.Keys.Select(known => known.Split(":<") is [var map, _] ? (Key: map, IsMap: true) : (Key: known, IsMap: false)).Any(known =>
            key.StartsWith(known.Key + ":", StringComparison.OrdinalIgnoreCase) || (!known.IsMap && key.Equals(known.Key, StringComparison.OrdinalIgnoreCase)));

    /// <summary>JSON members such as <c>"//"</c> and <c>"_comment"</c>.</summary>
    private static bool IsComment(string key) => key.Split(':').Any(part => part is ['/' or '#' or '$' or '_', ..]);

    /// <summary>Variables such as <c>CLUSTER</c> and <c>AUTH</c> belong to other programs, and <c>environment</c> belongs to ASP.NET Core.</summary>
    private static bool IsBareVariable(IConfiguration configuration, string key) =>
        !key.Contains(':') && (key.Equals("environment", StringComparison.OrdinalIgnoreCase) ? configuration[key] is not null
            : configuration[key] is not null && IsVariable(configuration, key) && !Sections.Contains(key));

    private static bool IsVariable(IConfiguration configuration, string key) =>
        configuration is IConfigurationRoot root && root.Providers.OfType<EnvironmentVariablesConfigurationProvider>()
            .Any(provider => provider.TryGet(key, out _));

    /// <summary>The host reads these a second time, without the prefix.</summary>
    private static bool IsHostVariable(string name) =>
        name.StartsWith("ASPNETCORE_", StringComparison.OrdinalIgnoreCase) || name.StartsWith("DOTNET_", StringComparison.OrdinalIgnoreCase);

    private static string Letters(string key) => string.Concat(key.Where(char.IsLetterOrDigit)).ToLowerInvariant();

    [LoggerMessage(3297, LogLevel.Warning, "A configured value is ignored: {Problem}")]
    private static partial void Ignored(ILogger logger, string problem);
}
