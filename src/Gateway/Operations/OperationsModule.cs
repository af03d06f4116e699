using Quorate.Gateway.Alerts;
using Quorate.Gateway.Archive;
using Quorate.Gateway.Cluster;
using Quorate.Gateway.Demo;
using Quorate.Gateway.Evaluation;
using Quorate.Gateway.Health;
using Quorate.Gateway.History;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Incidents;
using Quorate.Gateway.Notifications;
using Quorate.Gateway.Overview;
using Quorate.Gateway.Records;
using Quorate.Gateway.Rounds;

namespace Quorate.Gateway;

/// <summary>The archive, health evaluation, alerts, the overview and the demo workload.</summary>
internal sealed class OperationsModule : GatewayModule
{
    private static readonly RecordCheck ArchivedRecords = new(new()
    {
        [RecordKinds.Incident] = row => Incident.IsIntact(row.Read<Incident>()),
        [RecordKinds.Picture] = row => row.Read<Pictures.Frame>() is { Things: not null },
        [RecordKinds.Overview] = row => row.Read<OverviewSnapshot>() is not null,
        [RecordKinds.OverviewSamples] = row => row.Read<List<OverviewSample>>() is not null,
    });

    public override void AddToProcess(WebApplicationBuilder builder) => builder.Services
        .AddArchive(ArchiveOptions.Read(builder.Configuration))
        .AddSingleton(ArchivedRecords)
        .AddNotifications(AlertChannels.Read(builder.Configuration));

    public override void AddToRegion(IServiceCollection services) => services
        .AddGateways()
        .AddHealth()
        .AddRegionEvaluation()
        .AddAlerts()
        .AddRegionIncidents()
        .AddHistory()
        .AddOverviewTopic();

    public override void AddAcrossRegions(WebApplicationBuilder builder)
    {
        builder.Services.AddEvaluation().AddOverview().AddIncidents().AddAlertRound();
        if (GatewaySettings.DemoEnabled.Read(builder.Configuration))
        {
            builder.Services.AddHostedService<DemoWorkload>().AddHostedService<DemoJobs>().AddHostedService<DemoKafka>();
        }
    }
}
