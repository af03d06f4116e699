namespace Quorate.Server.Platform.Hosting.Settings;

/// <summary>Keys that were settings once. Each stops the start, with an error that names its replacement.</summary>
internal static class RemovedSettings
{
    private const string TlsDirectory = "Regions:Tls, a directory with tls.crt, tls.key and ca.crt";

    public static readonly IReadOnlyDictionary<string, string> Replacements =
        new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase)
        {
            ["Laboratory:Enabled"] = "FaultInjection:Enabled",
            ["Regions:BrakeShare"] = "Regions:DeletionGuardShare",
            ["Regions:BrakeMinimum"] = "Regions:DeletionGuardMinimum",
            ["Regions:Tls:Certificate"] = TlsDirectory,
            ["Regions:Tls:Key"] = TlsDirectory,
            ["Regions:Tls:Authority"] = TlsDirectory,
        };
}
