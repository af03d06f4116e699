using Quorate.Gateway.Operations.Alerts;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Rounds;

internal static class RoundFeature
{
    /// <summary>Registers the round, which uses the services of all regions.</summary>
    public static IServiceCollection AddAlertRound(this IServiceCollection services) => services
        .AddSingleton<IReadOnlyList<MonitoredRegion>>(process =>
        [
            .. process.GetRequiredService<RegionSet>().Served.Select(process.GetRequiredService<RegionServices>().Of)
                .Select(region => region.GetRequiredService<MonitoredRegion>()),
        ])
        .AddSingleton<NotificationQueue>().AddSingleton<AlertSender>()
        .AddSingleton<AlertRound>().AddHostedService(provider => provider.GetRequiredService<AlertRound>());
}
