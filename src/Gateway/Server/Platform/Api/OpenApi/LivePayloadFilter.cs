using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>What the live messages of an endpoint carry, as endpoint metadata.</summary>
internal sealed record LivePayloadDoc(Type Type);

/// <summary>Describes the payload of live messages: that of their topic, or word of what was missed.</summary>
internal sealed class LivePayloadFilter : IOperationFilter
{
    public void Apply(OpenApiOperation operation, OperationFilterContext context)
    {
        if (context.ApiDescription.ActionDescriptor.EndpointMetadata.OfType<LivePayloadDoc>().SingleOrDefault() is not { Type: var payload })
        {
            return;
        }

        var events = operation.Responses!["200"].Content!.Values.OfType<OpenApiMediaType>().Single();
        events.Schema = new OpenApiSchema
        {
            AllOf = [events.Schema!],
            Properties = new Dictionary<string, IOpenApiSchema> { ["payload"] = new OpenApiSchema { AnyOf = [SchemaOf(payload), SchemaOf(typeof(Missed))] } },
        };

        IOpenApiSchema SchemaOf(Type type) => context.SchemaGenerator.GenerateSchema(type, context.SchemaRepository);
    }
}
