using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>Metadata of endpoints that answer bytes with the type that somebody gave them.</summary>
internal sealed class AnswersAnyType;

/// <summary>
/// A body of any type is described as bytes: clients send the type that they read here, and <c>*/*</c> is none. An answer of any type is described as both.
/// </summary>
internal sealed class AnyContentFilter : IOperationFilter
{
    private const string Any = "*/*";
    private const string Bytes = "application/octet-stream";

    public void Apply(OpenApiOperation operation, OperationFilterContext context)
    {
        if (operation.RequestBody?.Content is { } content && content.Remove(Any, out var body))
        {
            content[Bytes] = body;
        }

        if (context.ApiDescription.ActionDescriptor.EndpointMetadata.OfType<AnswersAnyType>().Any())
        {
            foreach (var answer in operation.Responses!.Values.Select(response => response.Content).Where(answer => answer?.ContainsKey(Bytes) == true))
            {
                answer![Any] = answer[Bytes];
            }
        }
    }
}
