namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Settings = Api + "/settings";
}

/// <summary>This gateway's effective settings and the cluster-wide settings.</summary>
/// <param name="Version">The gateway's version.</param>
public sealed record SettingsView(string Version, IReadOnlyList<SettingView> Items);

/// <param name="Key">The configuration key, or the name of a setting stored in the cluster.</param>
/// <param name="Value">The value; null if it is unset or secret. A value of the cluster is also null until the gateway has loaded the state.</param>
/// <param name="Source">One of <see cref="SettingSources"/>.</param>
/// <param name="Place">The file or environment variable that supplies the value; null for other sources.</param>
/// <param name="Secret">Whether the value is secret and therefore never returned.</param>
public sealed record SettingView(string Key, string? Value, string Source, string? Place, bool Secret);

public static class SettingSources
{
    /// <summary>Nobody has set it.</summary>
    public const string Default = "default";

    public const string CommandLine = "command_line";
    public const string Environment = "environment";
    public const string File = "file";

    /// <summary>The cluster keeps it, the same for all gateways.</summary>
    public const string Cluster = "cluster";
}
