using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>Describes the body of an operation with <see cref="OptionalBody"/> as not required.</summary>
internal sealed class OptionalBodyFilter : IOperationFilter
{
    public void Apply(OpenApiOperation operation, OperationFilterContext context)
    {
        var isOptional = context.ApiDescription.ActionDescriptor.EndpointMetadata.OfType<OptionalBody>().Any();
        if (isOptional && operation.RequestBody is OpenApiRequestBody body)
        {
            body.Required = false;
        }
    }
}
