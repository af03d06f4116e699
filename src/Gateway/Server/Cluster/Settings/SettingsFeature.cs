using System.Reflection;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Cluster.Settings;

/// <summary>What this gateway runs with, and where each value comes from. Secrets leave it for nobody.</summary>
internal static class SettingsFeature
{
    public static readonly string Version = typeof(SettingsFeature).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];

    public static IServiceCollection AddSettings(this IServiceCollection services) => services
        .AddRoutes(routes => routes.MapOperation(HttpMethods.Get, Routes.Settings, GetSettings).WithTags("Cluster").Needs(AccessAreas.Cluster));

    /// <summary>
    /// Returns this gateway's effective settings with the source of each value, and the cluster-wide settings. Secret values are omitted. Works without a
    /// quorum.
    /// </summary>
    private static Microsoft.AspNetCore.Http.HttpResults.Ok<SettingsView> GetSettings(
        IConfiguration configuration, ClusterClient cluster) =>
        TypedResults.Ok(new SettingsView(Version, All(configuration, cluster)));

    /// <summary>Secrets without their values.</summary>
    public static IReadOnlyList<SettingView> All(IConfiguration configuration, ClusterClient cluster) =>
    [
        .. GatewaySettings.All.Where(setting => setting is not (MapSetting or { IsForReplica: true })).Select(setting => Of(configuration, setting)),
        .. ProviderConfiguration.RolesOfGroups(configuration).OrderBy(group => group.Key, StringComparer.Ordinal)
            .Select(group => Of(configuration, $"{ProviderConfiguration.Groups}:{group.Key}", string.Join(',', group.Value))),
        .. cluster.Peek(state => OfCluster(cluster.IsReplaying ? null : state)),
    ];

    private static SettingView Of(IConfiguration configuration, Setting setting) =>
        setting.IsSecret && configuration[Secrets.FileOf(setting.Key)] is { Length: > 0 } file ? new(setting.Key, null, SettingSources.File, file, Secret: true)
        : !setting.IsSet(configuration) ? new(setting.Key, setting.Default, SettingSources.Default, null, setting.IsSecret)
        : Of(configuration, setting.Key, setting.IsSecret ? null : setting.Display(configuration)) with { Secret = setting.IsSecret };

    private static SettingView Of(IConfiguration configuration, string key, string? value)
    {
        var (source, place) = SettingOrigin.Of(configuration, key);
        return new SettingView(key, value, source, place, Secret: false);
    }

    /// <param name="state">Null during a replay, whose values are those of the past.</param>
    private static IEnumerable<SettingView> OfCluster(ClusterState? state) =>
    [
        InCluster("format", state?.Formats.Version),
        InCluster("quotaBytes", state?.Quota.Bytes),
        InCluster("sync.maxEntries", state?.Sync.Retention.MaxEntries),
        InCluster("sync.maxBytes", state?.Sync.Retention.MaxBytes),
        InCluster("events.rules", state?.Events.Routing.Rules.Count),
    ];

    private static SettingView InCluster(string key, long? value) =>
        new(key, value?.ToString(CultureInfo.InvariantCulture), SettingSources.Cluster, null, Secret: false);
}
