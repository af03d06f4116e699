using System.Net;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Hosting;

/// <summary>Reads and checks the gateway's own settings.</summary>
internal static partial class GatewayConfiguration
{
    private const int MinPayload = 1 << 10;
    private const int MaxPayload = 64 << 20;

    private const int MaxRequests = 10_000_000;
    private const string RequestsKey = "Auth:RequestsPerSecond";
    private const string FailuresKey = "Auth:FailuresPerMinute";
    private const string ProxiesKey = "Gateway:Proxies";

    public const string BehindProxyKey = "Gateway:BehindProxy";
    public const string ModeKey = "Auth:Mode";
    public const string None = "None";
    private const string Tokens = "Tokens";

    /// <summary>Whether callers sign in. With <c>Auth:Mode=None</c> everybody may do everything.</summary>
    public static bool AsksWhoItIs(IConfiguration configuration) => configuration[ModeKey] != None;

    /// <summary>Requests of one account in a second, <c>Auth:RequestsPerSecond</c>.</summary>
    public static int RequestsPerSecond(IConfiguration configuration) => configuration.GetValue(RequestsKey, 100_000);

    /// <summary>How often somebody at one address may fail to say who he is in a minute, <c>Auth:FailuresPerMinute</c>.</summary>
    public static int FailuresPerMinute(IConfiguration configuration) => configuration.GetValue(FailuresKey, 60);

    /// <summary>Whether a proxy passes on what others ask: then even a listener on loopback serves them.</summary>
    public static bool IsBehindProxy(IConfiguration configuration) => configuration.GetValue<bool>(BehindProxyKey);

    /// <summary>The proxies that are believed when they say whose request it is, <c>Gateway:Proxies</c>: by default those on this machine.</summary>
    /// <param name="errors">Gets a sentence for everything that is no network.</param>
    public static IPNetwork[] Proxies(IConfiguration configuration, List<string> errors)
    {
        var networks = new List<IPNetwork>();
        foreach (var text in (configuration[ProxiesKey] is { Length: > 0 } set ? set : "127.0.0.0/8,::1").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (IPNetwork.TryParse(text, out var network) || (IPAddress.TryParse(text, out var address) && IPNetwork.TryParse($"{address}/{address.GetAddressBytes().Length * 8}", out network)))
            {
                networks.Add(network);
            }
            else
            {
                errors.Add($"{ProxiesKey} must be addresses or networks such as 10.0.0.0/8, separated by commas, but has '{text}'.");
            }
        }

        return [.. networks];
    }

    /// <summary>All durable data of this process, <c>Cluster:DataDirectory</c>.</summary>
    public static string DataDirectory(IConfiguration configuration) => Path.GetFullPath(configuration["Cluster:DataDirectory"] ?? "./data");

    public static bool FaultInjectionEnabled(IConfiguration configuration) =>
        configuration.GetValue(
            configuration.KeyInUse(DeprecatedSettings.FaultInjection),
            defaultValue: !IsBehindProxy(configuration) && string.IsNullOrEmpty(configuration["Cluster:Members"] + configuration[Secrets.Log]));

    public static void Apply(IConfiguration configuration, ClusterOptions cluster, GatewayOptions options)
    {
        options.MaxPayloadBytes = configuration.GetValue("Gateway:MaxPayloadBytes", options.MaxPayloadBytes);
        options.AllowedOrigins = AllowedOrigins.Read(configuration, []);
        options.EnvironmentName = configuration["Environment:Name"] ?? options.EnvironmentName;
        options.EnvironmentColor = configuration["Environment:Color"] ?? options.EnvironmentColor;
        options.FaultInjectionEnabled = cluster.EmbeddedNodes > 0 && FaultInjectionEnabled(configuration);
    }

    /// <param name="errors">Gets everything that is wrong, each with its key.</param>
    public static void Validate(IConfiguration configuration, ClusterOptions cluster, List<string> errors)
    {
        Number("Gateway:MaxPayloadBytes", MinPayload, MaxPayload);
        Number(RequestsKey, 1, MaxRequests);
        Number(FailuresKey, 1, MaxRequests);
        AllowedOrigins.Read(configuration, errors);
        Proxies(configuration, errors);
        if (configuration[ModeKey] is { Length: > 0 } and not (Tokens or None))
        {
            errors.Add($"{ModeKey} must be {Tokens} or {None}, but is '{configuration[ModeKey]}'.");
        }

        ProviderConfiguration.Validate(configuration, errors);
        Flag(BehindProxyKey);
        Flag(DeprecatedSettings.FaultInjection);
        Flag(DeprecatedSettings.Laboratory);
        Flag("Demo:Enabled");
        if (configuration["Environment:Name"] is { } name && name.Length is 0 or > 40)
        {
            errors.Add("Environment:Name must have 1 to 40 characters.");
        }

        if (configuration["Environment:Color"] is { } color && !Color().IsMatch(color))
        {
            errors.Add($"Environment:Color must be a CSS colour name or #rrggbb, but is '{color}'.");
        }

        var faults = configuration.KeyInUse(DeprecatedSettings.FaultInjection);
        if (errors.Count == 0 && cluster.EmbeddedNodes == 0 && configuration[faults] is not null && FaultInjectionEnabled(configuration))
        {
            errors.Add($"{faults} needs embedded nodes: nodes run elsewhere are not stopped from here.");
        }

        foreach (var key in (string[])[Listeners.UrlsKey, Listeners.Http2UrlsKey])
        {
            foreach (var url in Listeners.Split(configuration[key]).Where(url => !Url().IsMatch(url) || BindingAddress.Parse(url).Port > ushort.MaxValue))
            {
                errors.Add($"{key} must be http:// or https:// with a host and perhaps a port, but has '{url}'.");
            }
        }

        void Number(string key, int min, int max)
        {
            if (configuration[key] is { Length: > 0 } text && !(int.TryParse(text, out var number) && number >= min && number <= max))
            {
                errors.Add($"{key} must be a whole number from {min} to {max}, but is '{text}'.");
            }
        }

        void Flag(string key)
        {
            if (configuration[key] is { Length: > 0 } text && !bool.TryParse(text, out _))
            {
                errors.Add($"{key} must be true or false, but is '{text}'.");
            }
        }
    }

    [GeneratedRegex("^(#[0-9a-fA-F]{6}|[a-zA-Z]{3,30})$")]
    private static partial Regex Color();

    [GeneratedRegex(@"^https?://[^/\s:]+(:\d{1,5})?/?$|^https?://\[[0-9a-fA-F:]+\](:\d{1,5})?/?$")]
    private static partial Regex Url();
}
