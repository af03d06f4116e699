using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>Describes the headers of successful responses, and what a read with an <c>ETag</c> answers to whoever has the version already.</summary>
internal sealed class ResponseHeaderFilter : IOperationFilter
{
    public void Apply(OpenApiOperation operation, OperationFilterContext context)
    {
        foreach (var doc in context.ApiDescription.ActionDescriptor.EndpointMetadata.OfType<ResponseHeaderDoc>())
        {
            if (doc.Name == HeaderNames.ETag && context.ApiDescription.HttpMethod is "GET" or "HEAD")
            {
                DescribeNotModified(operation);
            }

            foreach (var response in operation.Responses?.Where(response => response.Key.StartsWith('2')).Select(response => response.Value) ?? [])
            {
                if (response is OpenApiResponse described)
                {
                    described.Headers ??= new Dictionary<string, IOpenApiHeader>();
                    described.Headers[doc.Name] = doc.ToHeader();
                }
            }
        }
    }

    private static void DescribeNotModified(OpenApiOperation operation)
    {
        operation.Parameters ??= [];
        operation.Parameters.Add(new OpenApiParameter
        {
            Name = HeaderNames.IfNoneMatch,
            In = ParameterLocation.Header,
            Description = "An ETag from an earlier response. The gateway returns 304 if that version is still current.",
            Schema = new OpenApiSchema { Type = JsonSchemaType.String },
        });
        operation.Responses!["304"] = new OpenApiResponse { Description = "Not modified: the version in If-None-Match is still current." };
    }
}
