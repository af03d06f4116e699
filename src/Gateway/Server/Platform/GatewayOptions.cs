using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform;

/// <summary>Settings of the gateway that come from configuration; see docs/reference/settings.md for the keys.</summary>
public sealed class GatewayOptions
{
    /// <summary>Largest request body in bytes, <c>Gateway:MaxPayloadBytes</c>; 1 KiB to 64 MiB. Default 1 MiB.</summary>
    public int MaxPayloadBytes { get; set; } = (int)GatewaySettings.MaxPayloadBytes.Preset!.Value;

    /// <summary>Origins of web pages that may use the gateway beside its own, <c>Gateway:AllowedOrigins</c>. Default: none.</summary>
    public IReadOnlyList<string> AllowedOrigins { get; set; } = [];

    /// <summary>What the environment is called, <c>Environment:Name</c>; 1 to 40 characters.</summary>
    public string EnvironmentName { get; set; } = GatewaySettings.EnvironmentName.Preset!;

    /// <summary>CSS colour of its badge, <c>Environment:Color</c>.</summary>
    public string EnvironmentColor { get; set; } = GatewaySettings.EnvironmentColor.Preset!;

    /// <summary>Whether nodes can be stopped and isolated over the API, <c>FaultInjection:Enabled</c>. Default: true with embedded nodes only.</summary>
    public bool FaultInjectionEnabled { get; set; }
}
