namespace Quorate.Gateway.Hosting;

/// <summary>Old setting keys that still work as aliases. A renamed setting declares its old key as <see cref="Setting.Alias"/>.</summary>
internal static partial class DeprecatedSettings
{
    public const string FaultInjection = "FaultInjection:Enabled";
    public const string RegionTls = "Regions:Tls";

    /// <summary>The certificate, its key and the CA certificate, which together stand for the directory <see cref="RegionTls"/>.</summary>
    public static readonly IReadOnlyList<string> RegionTlsFiles = ["Regions:Tls:Certificate", "Regions:Tls:Key", "Regions:Tls:Authority"];

    private static IEnumerable<(string Old, string New)> Renamed =>
        from setting in GatewaySettings.All where setting.Alias is not null select (setting.Alias!, setting.Key);

    /// <summary>
    /// The key that supplies a setting's value: <paramref name="key"/> or its alias. If both are set, the later configuration source wins, and within one
    /// source the current key. Fault injection can stop nodes, so there a key that turns it off wins regardless of its source.
    /// </summary>
    public static string KeyInUse(this IConfiguration configuration, string key)
    {
        if (GatewaySettings.Find(key)?.Alias is not { } old || !configuration.Has(old))
        {
            return key;
        }

        if (key == FaultInjection && Array.Find([key, old], each => bool.TryParse(configuration[each], out var enabled) && !enabled) is { } disabling)
        {
            return disabling;
        }

        return !configuration.Has(key) || Precedence(configuration, old) > Precedence(configuration, key) ? old : key;
    }

    /// <summary>Whether the certificates of the region come from <see cref="RegionTlsFiles"/>.</summary>
    public static bool UsesRegionTlsFiles(this IConfiguration configuration) =>
        !configuration.Has(RegionTls) && RegionTlsFiles.Any(key => configuration.Has(key));

    /// <summary>Logs one line for all deprecated keys that are set, and nothing if there are none.</summary>
    public static void Warn(IConfiguration configuration, ILogger logger)
    {
        string[] notes =
        [
            .. Renamed.Order().Where(pair => configuration.Has(pair.Old)).Select(pair => Note(pair.Old, pair.New, configuration.KeyInUse(pair.New))),
            .. RegionTlsFiles.Where(old => configuration.Has(old)).Select(old => Note(old, RegionTls, RegionTls)),
        ];
        if (notes.Length > 0)
        {
            Deprecated(logger, string.Join("; ", notes));
        }

        string Note(string old, string key, string winner) =>
            configuration.Has(key) ? $"{old} (use {key}; both are set, and {winner}={configuration[winner]} applies)" : $"{old} (use {key})";
    }

    private static bool Has(this IConfiguration configuration, string key) => !string.IsNullOrEmpty(configuration[key]);

    /// <summary>The position of the last configuration source that has the key; -1 if none has it.</summary>
    public static int Precedence(this IConfiguration configuration, string key) =>
        (configuration as IConfigurationRoot)?.Providers.ToList().FindLastIndex(provider => provider.TryGet(key, out _)) ?? 0;

    [LoggerMessage(3290, LogLevel.Warning, "These settings are deprecated: {Settings}.")]
    private static partial void Deprecated(ILogger logger, string settings);
}
