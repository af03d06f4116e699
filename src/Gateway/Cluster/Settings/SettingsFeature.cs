using System.Reflection;
using Microsoft.Extensions.Configuration.CommandLine;
using Microsoft.Extensions.Configuration.EnvironmentVariables;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Settings;

/// <summary>What this gateway runs with, and where each value comes from. Secrets leave it for nobody.</summary>
internal static class SettingsFeature
{
    /// <summary>All settings with what holds when they are not set, as <c>docs/reference/settings.md</c> explains them; null: nothing, or what depends on others.</summary>
    public static readonly IReadOnlyList<(string Key, string? Default)> Known =
    [
        ("urls", "http://localhost:5080"),
        ("Gateway:Http2Urls", null),
        ("Gateway:AllowedOrigins", null),
        ("Gateway:MaxPayloadBytes", "1048576"),
        ("Deployment:Mode", "Cluster"),
        ("Consensus:Algorithm", "Raft"),
        ("Cluster:DataDirectory", "./data"),
        ("Cluster:Embedded:Nodes", "3"),
        ("Cluster:Members", null),
        ("Cluster:Log", null),
        ("Cluster:HeartbeatMs", "50"),
        ("Cluster:ElectionTimeoutMs", "250-500"),
        ("Cluster:LeaseReads", "false"),
        ("Cluster:QuotaBytes", null),
        ("Cluster:Format", null),
        ("Cluster:Secret", null),
        ("Cluster:Tls", null),
        ("Gateway:Tls", null),
        ("ConnectionStrings:Redis", null),
        ("Cache:LocalBytes", "67108864"),
        ("Cache:StalenessMs", "1000"),
        ("Cache:RedisTimeoutMs", "100"),
        ("Auth:Mode", "Tokens"),
        ("Auth:RequestsPerSecond", "100000"),
        ("Auth:FailuresPerMinute", "60"),
        ("Auth:Oidc:Authority", null),
        ("Auth:Oidc:ClientId", null),
        ("Auth:Oidc:ClientSecret", null),
        ("Auth:Oidc:Scopes", null),
        ("Auth:Oidc:NameClaim", "preferred_username"),
        ("Auth:Oidc:GroupsClaim", "groups"),
        ("Auth:Jwt:Authority", null),
        ("Auth:Jwt:Audience", null),
        ("Auth:Jwt:NameClaim", "sub"),
        ("Auth:Jwt:GroupsClaim", "groups"),
        ("Gateway:BehindProxy", "false"),
        ("Gateway:Proxies", "127.0.0.0/8,::1"),
        ("Audit:MaxBytes", "1073741824"),
        ("Approvals:Operations", null),
        ("Approvals:Voters", null),
        ("Approvals:Quorum", "1"),
        ("ConnectionStrings:Archive", null),
        ("Archive:Enabled", "true"),
        ("Archive:MaxBytes", "2147483648"),
        ("Archive:Days", "30"),
        ("Archive:BufferBytes", "268435456"),
        ("Archive:IntervalMs", "5000"),
        ("Archive:AuditWrites", "false"),
        ("Alerts:Channels", null),
        ("Environment:Name", "local"),
        ("Environment:Color", "#3b82f6"),
        ("Replication:Followers", null),
        ("Regions:Embedded", null),
        ("Regions:NodesPerRegion", "1"),
        ("Regions:Self", null),
        ("Regions:Listen", null),
        ("Regions:Peers", null),
        ("Regions:Topic", null),
        ("Regions:Coordinator", null),
        ("Regions:Secret", null),
        ("Regions:Tls", null),
        ("Regions:ClockBudgetMs", "10000"),
        ("Regions:DeletionGuardShare", "0.5"),
        ("Regions:DeletionGuardMinimum", "100"),
        ("Regions:MaxOutbox", "1000000"),
        ("FaultInjection:Enabled", null),
        ("Demo:Enabled", "false"),
    ];

    public static IServiceCollection AddSettings(this IServiceCollection services) => services
        .AddRoutes(routes => routes.MapOperation(HttpMethods.Get, Routes.Settings, GetSettings).WithTags("Cluster").Needs(AccessAreas.Cluster));

    /// <summary>
    /// Returns this gateway's effective settings with the source of each value, and the cluster-wide settings. Secret values are omitted. Works without a
    /// quorum.
    /// </summary>
    private static Microsoft.AspNetCore.Http.HttpResults.Ok<SettingsView> GetSettings(IConfiguration configuration, ClusterClient cluster)
    {
        var version = typeof(SettingsFeature).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];
        return TypedResults.Ok(new SettingsView(version, All(configuration, cluster)));
    }

    /// <summary>Secrets without their values.</summary>
    public static IReadOnlyList<SettingView> All(IConfiguration configuration, ClusterClient cluster) =>
        [.. Known.Concat(Groups(configuration)).Select(setting => Of((IConfigurationRoot)configuration, setting.Key, setting.Default)), .. cluster.Peek(OfCluster)];

    private static IEnumerable<(string Key, string? Default)> Groups(IConfiguration configuration) =>
        ProviderConfiguration.RolesOfGroups(configuration).Keys.Order(StringComparer.Ordinal).Select(group => ($"{ProviderConfiguration.Groups}:{group}", (string?)null));

    private static SettingView Of(IConfigurationRoot configuration, string key, string? otherwise)
    {
        var secret = Secrets.Keys.Contains(key);
        if (secret && configuration[Secrets.FileOf(key)] is { Length: > 0 } file)
        {
            return new SettingView(key, null, SettingSources.File, file, secret);
        }

        var used = configuration.KeyInUse(key);
        var from = configuration.Providers.LastOrDefault(provider => provider.TryGet(used, out var value) && !string.IsNullOrEmpty(value));
        var (source, place) = from switch
        {
            null => (SettingSources.Default, null),
            CommandLineConfigurationProvider => (SettingSources.CommandLine, null),
            EnvironmentVariablesConfigurationProvider => (SettingSources.Environment, Secrets.VariableOf(used)),
            FileConfigurationProvider { Source: var json } => (SettingSources.File, json.FileProvider?.GetFileInfo(json.Path!).PhysicalPath ?? json.Path),
            _ => (SettingSources.CommandLine, null),
        };
        return new SettingView(key, secret ? null : from is null ? otherwise : configuration[used], source, place, secret);
    }

    private static IEnumerable<SettingView> OfCluster(ClusterState state) =>
    [
        InCluster("format", state.Formats.Version),
        InCluster("quotaBytes", state.Quota.Bytes),
        InCluster("sync.maxEntries", state.Sync.Retention.MaxEntries),
        InCluster("sync.maxBytes", state.Sync.Retention.MaxBytes),
        InCluster("events.rules", state.Events.Routing.Rules.Count),
    ];

    private static SettingView InCluster(string key, long? value) =>
        new(key, value?.ToString(CultureInfo.InvariantCulture), SettingSources.Cluster, null, Secret: false);
}
