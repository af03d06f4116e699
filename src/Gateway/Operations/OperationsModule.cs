using System.Text.Json.Nodes;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Demo;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.History;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Gateway.Operations.Overview;
using Quorate.Gateway.Operations.Rounds;
using Quorate.Server;
using Quorate.Server.Cluster.Gateways;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations;

/// <summary>The archive, health evaluation, alerts, the overview and the demo workload.</summary>
internal sealed class OperationsModule : GatewayModule
{
    private static readonly RecordCheck ArchivedRecords = new(new()
    {
        [RecordKinds.Incident] = row => Incident.IsIntact(row.Read<Incident>()),
        [RecordKinds.Picture] = row => row.Read<Pictures.Frame>() is { Things: not null },
        [RecordKinds.Overview] = row => row.Read<JsonObject>() is { } json && ArchivedOverview.Unpack(json) is not null,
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
