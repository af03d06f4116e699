using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>Adds a schema with one member for each topic of the hub, because OpenAPI cannot describe the hub itself.</summary>
internal sealed class TopicPayloadsFilter : IDocumentFilter
{
    public const string SchemaId = "TopicPayloads";

    private static readonly (string Topic, Type Payload)[] Payloads =
    [
        (Topics.SystemRows + SystemFacets.Members, typeof(RowsPayload<SystemMember>)),
        (Topics.SystemRows + SystemFacets.Leaders, typeof(RowsPayload<SystemLeader>)),
        (Topics.SystemRows + SystemFacets.Locks, typeof(RowsPayload<SystemLock>)),
        (Topics.SystemRows + SystemFacets.Queues, typeof(RowsPayload<SystemQueue>)),
        (Topics.SystemRows + SystemFacets.Lag, typeof(RowsPayload<SystemLag>)),
        (Topics.SystemRows + SystemFacets.Conflicts, typeof(RowsPayload<SystemConflict>)),
        (Topics.Systems, typeof(Page<SystemView>)),
        (Topics.Overview, typeof(OverviewView)),
        (Topics.Problems, typeof(ProblemsView)),
        (Topics.Incidents, typeof(Page<IncidentView>)),
        (Topics.OpenIncidents, typeof(OpenIncidentsView)),
        (Topics.Topology, typeof(Topology)),
        (Topics.Leaders, typeof(LeadersPayload)),
        (Topics.Locks, typeof(LocksPayload)),
        (Topics.Lag, typeof(LagPayload)),
        (Topics.Kv, typeof(KvPayload)),
        (Topics.KvWatch, typeof(KvWatchPayload)),
        (Topics.Events, typeof(EventsPayload)),
        (Topics.Bus, typeof(BusPayload)),
        (Topics.Elections, typeof(ElectionsPayload)),
        (Topics.Workflows, typeof(WorkflowsPayload)),
        (Topics.Proposals, typeof(ProposalsPayload)),
        (Topics.Blobs, typeof(BlobStatus)),
        (Topics.Cache, typeof(CachePayload)),
        (Topics.Metrics, typeof(MetricsPayload)),
    ];

    public void Apply(OpenApiDocument document, DocumentFilterContext context)
    {
        var schema = new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            Description = $"The payload of snapshots and deltas for each topic of the SignalR hub `{Routes.Hub}`. "
                + "No message has this form. Topics are named without their filters, prefix or pattern.",
            Properties = Payloads.ToDictionary(
                each => each.Topic, each => context.SchemaGenerator.GenerateSchema(each.Payload, context.SchemaRepository)),
        };
        document.AddComponent(SchemaId, schema);
    }
}
