using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration.CommandLine;
using Microsoft.Extensions.Configuration.EnvironmentVariables;

namespace Quorate.Server.Platform.Hosting.Settings;

/// <summary>Finds the keys that are meant for Quorate, but are not settings. Each of them stops the start.</summary>
/// <remarks>A configuration also holds the whole environment, and a file can have sections of other programs.</remarks>
internal static partial class UnknownKeys
{
    private const string ConnectionStrings = "ConnectionStrings";

    /// <summary>The sections that ASP.NET Core and its libraries read, and the one that test fixtures set.</summary>
    private static readonly string[] FrameworkSections =
        ["Logging", "Kestrel", "Authentication", "Metrics", "OpenTelemetry", "Internal"];

    /// <param name="keys">The keys to examine. Default: all.</param>
    /// <returns>One line for each key. It never contains the value, which may be a secret.</returns>
    public static IEnumerable<string> Errors(IConfiguration configuration, IEnumerable<string>? keys = null)
    {
        var providers = (configuration as IConfigurationRoot)?.Providers ?? [];
        var errors =
            from key in keys ?? configuration.AsEnumerable().Select(pair => pair.Key)
            from provider in providers
            where IsRejected(key, provider)
            select Describe(WithoutIndex(key), provider);
        return errors.Distinct().Order(StringComparer.OrdinalIgnoreCase);
    }

    private static bool IsRejected(string key, IConfigurationProvider provider)
    {
        if (!provider.TryGet(key, out var value))
        {
            return false;
        }

        if (RemovedSettings.Replacements.ContainsKey(key))
        {
            return true;
        }

        if (IsKnown(key, value))
        {
            return false;
        }

        return provider switch
        {
            EnvironmentVariablesConfigurationProvider => IsOurVariable(key),
            CommandLineConfigurationProvider => IsOurOption(key),
            _ => !IsComment(key) && (IsOurs(key) || KeySuggestions.Shortened(key) is not null),
        };
    }

    private static bool IsKnown(string key, string? value)
    {
        // The host's own option has the name of one of our sections.
        if (key.Equals(HostDefaults.EnvironmentKey, StringComparison.OrdinalIgnoreCase))
        {
            return true;
        }

        // A key below a setting counts as known, because the setting validates its own shape.
        return GatewaySettings.Keys.Any(known => IsWithin(key, known))
            || GatewaySettings.All.OfType<MapSetting>().Any(map => IsBelow(key, map.Key))
            || (string.IsNullOrEmpty(value) && GatewaySettings.Keys.Any(known => IsBelow(known, key)));
    }

    /// <summary>Every .NET program can add connection strings, so only a misspelling of ours counts there.</summary>
    private static bool IsOurs(string key) =>
        (KeySuggestions.IsInSection(key) && !IsWithin(key, ConnectionStrings))
        || KeySuggestions.Misspelled(WithoutIndex(key)) is not null;

    /// <summary>No other program reads the command line. <see cref="CommandLine"/> checks the short options.</summary>
    private static bool IsOurOption(string key) =>
        key.Contains(':') && !FrameworkSections.Any(section => IsWithin(key, section));

    private static bool IsOurVariable(string key)
    {
        // A name without a section, such as CLUSTER_PORT or AUTH_MODE, can belong to any program.
        if (!key.Contains(':'))
        {
            return key.StartsWith(KeySuggestions.Product, StringComparison.OrdinalIgnoreCase)
                && KeySuggestions.Misspelled(key) is not null;
        }

        if (ServiceLink().IsMatch(key))
        {
            return false;
        }

        // Many .NET programs have variables such as Auth__ClientId.
        if (IsBelow(key, "Auth") && key.Count(letter => letter == ':') == 1)
        {
            return KeySuggestions.Misspelled(key) is not null;
        }

        return IsOurs(key);
    }

    private static string Describe(string key, IConfigurationProvider provider)
    {
        var subject = key;
        if (SettingOrigin.Of(provider, key).Place is { } place)
        {
            subject = $"{key} (from {place})";
        }

        if (RemovedSettings.Replacements.TryGetValue(key, out var replacement))
        {
            return $"{subject} was removed. Use {replacement}.";
        }

        var meant = KeySuggestions.Misspelled(key) ?? KeySuggestions.Shortened(key) ?? KeySuggestions.Misplaced(key);
        if (meant is not null)
        {
            return $"{subject} is not a setting. Did you mean {meant}?";
        }

        return $"{subject} is not a setting. See --help.";
    }

    private static bool IsWithin(string key, string section) =>
        key.Equals(section, StringComparison.OrdinalIgnoreCase) || IsBelow(key, section);

    private static bool IsBelow(string key, string section) =>
        key.StartsWith(section + ":", StringComparison.OrdinalIgnoreCase);

    /// <summary>The items of an array make one error.</summary>
    private static string WithoutIndex(string key) =>
        string.Join(':', key.Split(':').TakeWhile((part, index) => index == 0 || !ListSetting.IsIndex(part)));

    /// <summary>JSON members such as <c>"//"</c> and <c>"_comment"</c>.</summary>
    private static bool IsComment(string key) => key.Split(':').Any(part => part is ['/' or '#' or '$' or '_', ..]);

    /// <summary>Kubernetes sets <c>GATEWAY__EU_PORT</c> and others for a service named <c>gateway--eu</c>.</summary>
    [GeneratedRegex("_(SERVICE_HOST$|PORT(_|$))")]
    private static partial Regex ServiceLink();
}
