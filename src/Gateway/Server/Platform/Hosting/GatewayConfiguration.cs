using System.Net;
using Quorate.Client.Coordination;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

/// <summary>Reads and checks the gateway's own settings.</summary>
internal static class GatewayConfiguration
{
    public const string BehindProxyKey = "Gateway:BehindProxy";
    public const string ModeKey = "Auth:Mode";
    public const string None = "None";

    /// <summary>Whether callers sign in. With <c>Auth:Mode=None</c> everybody may do everything.</summary>
    public static bool AsksWhoItIs(IConfiguration configuration) => configuration[ModeKey] != None;

    public static bool IsByzantine(IConfiguration configuration) => Deployment.Read(configuration, DeploymentMode.Cluster, []).Mode == DeploymentMode.P2P;

    /// <summary>Requests of one account in a second, <c>Auth:RequestsPerSecond</c>.</summary>
    public static int RequestsPerSecond(IConfiguration configuration) => (int)GatewaySettings.RequestsPerSecond.Read(configuration);

    /// <summary>Failed sign-in attempts allowed per address and minute, <c>Auth:FailuresPerMinute</c>.</summary>
    public static int FailuresPerMinute(IConfiguration configuration) => (int)GatewaySettings.FailuresPerMinute.Read(configuration);

    /// <summary>Whether a proxy passes on what others ask: then even a listener on loopback serves them.</summary>
    public static bool IsBehindProxy(IConfiguration configuration) => GatewaySettings.BehindProxy.Read(configuration);

    /// <summary>The proxies that are believed when they say whose request it is, <c>Gateway:Proxies</c>: by default those on this machine.</summary>
    /// <param name="errors">Gets a sentence for everything that is no network.</param>
    public static IPNetwork[] Proxies(IConfiguration configuration, List<string> errors) =>
        Array.ConvertAll(GatewaySettings.Proxies.Read(configuration, errors), text => SettingRules.Network(text)!.Value);

    /// <summary>All durable data of this process, <c>Cluster:DataDirectory</c>.</summary>
    public static string DataDirectory(IConfiguration configuration) => Path.GetFullPath(GatewaySettings.DataDirectory.Read(configuration));

    public static bool FaultInjectionEnabled(IConfiguration configuration) => GatewaySettings.FaultInjectionEnabled.Find(configuration)
        ?? !(IsBehindProxy(configuration) || GatewaySettings.Members.IsSet(configuration) || GatewaySettings.Log.IsSet(configuration)
            || GatewaySettings.Genesis.IsSet(configuration));

    public static void Apply(IConfiguration configuration, ClusterOptions cluster, GatewayOptions options)
    {
        options.MaxPayloadBytes = (int?)GatewaySettings.MaxPayloadBytes.Find(configuration) ?? options.MaxPayloadBytes;
        options.AllowedOrigins = AllowedOrigins.Read(configuration, []);
        options.EnvironmentName = GatewaySettings.EnvironmentName.Text(configuration) is { Length: > 0 } name ? name : options.EnvironmentName;
        options.EnvironmentColor = GatewaySettings.EnvironmentColor.Text(configuration) is { Length: > 0 } color ? color : options.EnvironmentColor;
        options.FaultInjectionEnabled = cluster.IsAllInOne && FaultInjectionEnabled(configuration);
    }

    /// <param name="errors">Gets everything that is wrong, each with its key.</param>
    public static void Validate(IConfiguration configuration, ClusterOptions cluster, List<string> errors)
    {
        SettingsCheck.Values(configuration, errors);
        ProviderConfiguration.Validate(configuration, errors);
        if (errors.Count == 0 && !cluster.IsAllInOne && GatewaySettings.FaultInjectionEnabled.Read(configuration))
        {
            errors.Add($"{GatewaySettings.FaultInjectionEnabled.Key} requires embedded nodes. "
                + "The gateway cannot stop external nodes.");
        }

        if (GatewaySettings.Follow.IsSet(configuration))
        {
            errors.Add($"{GatewaySettings.Follow.Key} is set, but this process would start as a gateway. Start a read replica with --follow URL.");
        }
    }
}
